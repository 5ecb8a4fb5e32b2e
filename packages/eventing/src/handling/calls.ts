import { UnreadableMessage } from '../core/codec.js';
import type { CloudEvent } from '../core/event.js';
import type { EventTypes } from '../core/event-types.js';
import { type WithExtensions, withGivenId } from '../core/extensions.js';
import { matchesTopic } from '../core/topics.js';
import { validate } from '../core/validation.js';
import type { Attempt } from './attempt.js';
import type { Firing, Handling } from './handling.js';
import { type Middleware, type MiddlewareCall, SetUps, throughMiddleware, type Transaction } from './middleware.js';

/** What the calls of all consumers of a service share. */
export interface CallService<Tx> {
  readonly handling: Handling<Tx>;
  readonly types: EventTypes;
  /** In the order in which it was added. Without `consumer`, it is for all. */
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

/** What the handlers get beside their events. */
type Means<Tx> =
  | { readonly tx: Tx; readonly firing?: Firing<Tx> }
  | {
      readonly transaction: Transaction<Tx>;
      readonly prepared: readonly Prepared[];
      /** Called when the handler has ended. The attempt lasts until its promise settles. */
      readonly afterwards: (hasThrown: boolean) => Promise<unknown> | undefined;
    };

/** Calls the handlers of a consumer within its middleware. Those that match an event run in the order in which they were added. */
export class Calls<Tx> {
  readonly handlers: Handler[] = [];
  takesBatches = false;
  readonly routingKeys = new WeakMap<CloudEvent, string>();

  constructor(
    /** `SERVICE` or `SERVICE.NAME`. */
    private readonly name: string,
    private readonly service: CallService<Tx>,
  ) {}

  matching(event: CloudEvent): readonly Handler[] {
    // In a team's own format, the type can differ from the routing key that a pattern has bound.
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
  call(attempt: Attempt, events: readonly CloudEvent[], means: Means<Tx>): Promise<void> {
    const [first] = events;
    if (!first) return Promise.resolve();
    // A batch has no single cause.
    const cause = this.takesBatches ? undefined : first;
    const firing = 'tx' in means ? means.firing : undefined;
    const middleware = this.service.middleware.length > 0 ? this.ownMiddleware() : undefined;
    const call = (): Promise<void> =>
      middleware ? this.callThrough(middleware, attempt, first, events, means) : this.callEach(attempt, first, events, means);
    return attempt.call(first, () => this.service.handling.within(cause, firing, call));
  }

  private ownMiddleware(): readonly Middleware<Tx>[] | undefined {
    const own = this.service.middleware.filter(({ consumer = this.name }) => consumer === this.name);
    return own.length > 0 ? own.map(({ middleware }) => middleware) : undefined;
  }

  /** Middleware sees no event that is invalid or unknown, and no attempt that a pause or the rate limit prevents. */
  private async callThrough(
    middleware: readonly Middleware<Tx>[],
    attempt: Attempt,
    first: CloudEvent,
    events: readonly CloudEvent[],
    means: Means<Tx>,
  ): Promise<void> {
    const prepared = 'prepared' in means ? means.prepared : await Promise.all(events.map(async (event) => this.prepare(event)));
    admit(attempt, prepared);
    const setUps = new SetUps<Tx>();
    const call: MiddlewareCall<Tx> = {
      consumer: this.name,
      events: prepared.map(({ event }) => ({ ...event })) as [WithExtensions<CloudEvent>],
      attempt: Math.max(...events.map(attempt.numberOf)),
      get signal() {
        return attempt.signal;
      },
      ...('tx' in means && { tx: means.tx }),
      onTransaction: setUps.add,
    };
    await throughMiddleware(middleware, call, async () => {
      setUps.close();
      if ('tx' in means) await setUps.run(means.tx);
      const own = 'tx' in means ? means : { ...means, transaction: setUps.before(means.transaction) };
      await this.callEach(attempt, first, events, own, prepared);
    });
  }

  /** Prepares and admits the events, unless that has happened. */
  private async callEach(
    attempt: Attempt,
    first: CloudEvent,
    events: readonly CloudEvent[],
    means: Means<Tx>,
    admitted?: readonly Prepared[],
  ): Promise<void> {
    const prepared = [...(admitted ?? ('prepared' in means ? means.prepared : []))];
    for (const event of events.slice(prepared.length)) {
      const one = this.prepare(event);
      prepared.push(one instanceof Promise ? await one : one);
    }
    if (!admitted) admit(attempt, prepared);
    try {
      for (const handler of this.handlers) {
        const own = prepared.filter(({ handlers }) => handlers.includes(handler)).map(({ event }) => ({ ...event }));
        if (own.length === 0) continue;
        attempt.enter();
        await handler.handle(this.takesBatches ? own : own[0], ...this.argumentsOf(attempt, first, means));
      }
    } catch (error) {
      if ('afterwards' in means) await means.afterwards(true);
      throw error;
    }
    const ending = 'afterwards' in means && means.afterwards(false);
    if (ending) await ending;
  }

  private argumentsOf(attempt: Attempt, event: CloudEvent, means: Means<Tx>): readonly unknown[] {
    const context = {
      get signal() {
        return attempt.signal;
      },
    };
    if (!this.takesBatches) Object.assign(context, { attempt: attempt.numberOf(event) });
    return 'tx' in means ? [means.tx, context] : [Object.assign(context, { transaction: means.transaction })];
  }
}

const admit = (attempt: Attempt, prepared: readonly Prepared[]): void =>
  attempt.admit(() => new Set(prepared.flatMap(({ handlers }) => handlers)).size);
