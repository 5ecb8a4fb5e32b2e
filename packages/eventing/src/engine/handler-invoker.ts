import { UnreadableMessage } from '../core/codec.js';
import type { CloudEvent } from '../core/event.js';
import type { EventTypes } from '../core/event-types.js';
import { type WithExtensions, withGivenId } from '../core/extensions.js';
import { isPromise } from '../core/realms.js';
import { matchesTopic } from '../core/topics.js';
import { validate } from '../core/validation.js';
import type { Attempt } from './attempt.js';
import type { HandlerScope, KeyGuard } from './handler-scope.js';
import { type Middleware, type MiddlewareCall, SetUps, throughMiddleware, type Transaction } from './middleware.js';

/** What the calls of all consumers of a service share. */
export interface CallService<Tx> {
  readonly scope: HandlerScope<Tx>;
  readonly types: EventTypes;
  /** In the order in which it was added. An entry without `consumer` applies to all consumers. */
  readonly middleware: { readonly middleware: Middleware<Tx>; readonly consumer?: string }[];
}

export interface Handler {
  readonly pattern: string;
  readonly bindings: readonly string[];
  readonly handle: (...args: readonly unknown[]) => unknown;
}

/** An event whose data its schema has checked, with the handlers that match it. */
interface Prepared {
  readonly event: CloudEvent;
  readonly handlers: readonly Handler[];
}

/** What the handlers receive in addition to their events. */
type Resources<Tx> = { readonly guard?: KeyGuard<Tx> | undefined } & (
  | { readonly tx: Tx }
  | {
      readonly transaction: Transaction<Tx>;
      readonly prepared: readonly Prepared[];
      /** Called when the handler has ended. The attempt lasts until its promise settles. */
      readonly afterwards: (hasThrown: boolean) => Promise<unknown> | undefined;
    }
);

/** Calls the handlers of a consumer within its middleware. Those that match an event run in the order in which they were added. */
export class HandlerInvoker<Tx> {
  readonly handlers: Handler[] = [];
  /** Patterns of events that count as handled if no handler matches them, instead of becoming dead letters. */
  readonly ignored: string[] = [];
  takesBatches = false;
  readonly routingKeys = new WeakMap<CloudEvent, string>();

  constructor(
    /** `SERVICE` or `SERVICE.NAME`. */
    private readonly name: string,
    private readonly service: CallService<Tx>,
  ) {}

  matching(event: CloudEvent): readonly Handler[] {
    // In a custom message format, the type can differ from the routing key that matched the pattern.
    const key = this.routingKeys.get(event);
    return this.handlers.filter(
      ({ pattern }) => matchesTopic(pattern, event.type) || (key !== undefined && matchesTopic(pattern, key)),
    );
  }

  /** Returns a promise only when a schema must check the data. */
  prepare(read: CloudEvent, handlers = this.matching(read)): Prepared | Promise<Prepared> {
    const event = withGivenId(read);
    const { types } = this.service;
    const { type } = event;
    if (handlers.length === 0 && this.ignored.some((pattern) => matchesTopic(pattern, type))) return { event, handlers };
    if (handlers.length === 0 || !types.allows(type))
      throw new UnreadableMessage(
        'unknown_type',
        `no handler for "${type}" in this instance; all instances of a service need the same handlers`,
      );
    const schema = types.schemaOf(type);
    if (!schema) return { event, handlers };
    return validate(schema, event.data).then(
      (data) => ({ event: { ...event, data }, handlers }),
      (error: unknown) => {
        throw new UnreadableMessage('invalid', `data of ${type}: ${String(error)}`, { cause: error });
      },
    );
  }

  /** Calls the handlers of an event or a batch, whatever their kind. */
  call(attempt: Attempt, events: readonly CloudEvent[], resources: Resources<Tx>): Promise<void> {
    const [first] = events;
    if (!first) return Promise.resolve();
    // A batch has no single cause.
    const cause = this.takesBatches ? undefined : first;
    const middleware = this.service.middleware.length > 0 ? this.ownMiddleware() : undefined;
    const call = (): Promise<void> =>
      middleware
        ? this.callThrough(middleware, attempt, first, events, resources)
        : this.callEach(attempt, first, events, resources);
    return attempt.call(first, () => this.service.scope.within(cause, resources.guard, call));
  }

  private ownMiddleware(): readonly Middleware<Tx>[] | undefined {
    const own = this.service.middleware.filter(({ consumer = this.name }) => consumer === this.name);
    return own.length > 0 ? own.map(({ middleware }) => middleware) : undefined;
  }

  /** Middleware is not called for invalid or unknown events, or for attempts that a pause or the rate limit prevents. */
  private async callThrough(
    middleware: readonly Middleware<Tx>[],
    attempt: Attempt,
    first: CloudEvent,
    events: readonly CloudEvent[],
    resources: Resources<Tx>,
  ): Promise<void> {
    const prepared =
      'prepared' in resources ? resources.prepared : await Promise.all(events.map(async (event) => this.prepare(event)));
    admit(attempt, prepared);
    const setUps = new SetUps<Tx>();
    const call: MiddlewareCall<Tx> = {
      consumer: this.name,
      events: prepared.map(({ event }) => ({ ...event })) as [WithExtensions<CloudEvent>],
      attempt: Math.max(...events.map(attempt.numberOf)),
      get signal() {
        return attempt.signal;
      },
      ...('tx' in resources && { tx: resources.tx }),
      onTransaction: setUps.add,
    };
    await throughMiddleware(middleware, call, async () => {
      setUps.close();
      if ('tx' in resources) await setUps.run(resources.tx);
      const own = 'tx' in resources ? resources : { ...resources, transaction: setUps.before(resources.transaction) };
      await this.callEach(attempt, first, events, own, prepared);
    });
  }

  /** Calls each matching handler. First prepares and admits the events, unless the caller has done so. */
  private async callEach(
    attempt: Attempt,
    first: CloudEvent,
    events: readonly CloudEvent[],
    resources: Resources<Tx>,
    admitted?: readonly Prepared[],
  ): Promise<void> {
    const prepared = [...(admitted ?? ('prepared' in resources ? resources.prepared : []))];
    for (const event of events.slice(prepared.length)) {
      const one = this.prepare(event);
      prepared.push(isPromise(one) ? await one : one);
    }
    if (!admitted) admit(attempt, prepared);
    try {
      for (const handler of this.handlers) {
        const own = prepared.filter(({ handlers }) => handlers.includes(handler)).map(({ event }) => ({ ...event }));
        if (own.length === 0) continue;
        attempt.enter();
        const result = await handler.handle(this.takesBatches ? own : own[0], ...this.argumentsOf(attempt, first, resources));
        if (!this.takesBatches) attempt.result = result;
      }
    } catch (error) {
      if ('afterwards' in resources) await resources.afterwards(true);
      throw error;
    }
    const ending = 'afterwards' in resources && resources.afterwards(false);
    if (ending) await ending;
  }

  private argumentsOf(attempt: Attempt, event: CloudEvent, resources: Resources<Tx>): readonly unknown[] {
    const context = {
      get signal() {
        return attempt.signal;
      },
    };
    if (!this.takesBatches) Object.assign(context, { attempt: attempt.numberOf(event) }, attempt.progress);
    return 'tx' in resources ? [resources.tx, context] : [Object.assign(context, { transaction: resources.transaction })];
  }
}

const admit = (attempt: Attempt, prepared: readonly Prepared[]): void =>
  attempt.admit(() => new Set(prepared.flatMap(({ handlers }) => handlers)).size);
