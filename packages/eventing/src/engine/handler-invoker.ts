import { UnreadableMessage } from '../core/codec.js';
import type { CloudEvent } from '../core/event.js';
import type { EventTypes } from '../core/event-types.js';
import { type WithExtensions, withGivenId } from '../core/extensions.js';
import { isPromise } from '../core/realms.js';
import { matchesTopic } from '../core/topics.js';
import type { Attempt } from './attempt.js';
import type { HandlerScope, KeyGuard } from './handler-scope.js';
import { type Middleware, type MiddlewareCall, SetUps, throughMiddleware, type Transaction } from './middleware.js';

/** What the calls of all consumers of a service share. */
export interface CallService<Tx> {
  readonly scope: HandlerScope<Tx>;
  readonly types: EventTypes;
  readonly namespace: string;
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

/** The handlers run inside a transaction, and receive it as `tx`. */
interface WithTransaction<Tx> {
  readonly type: 'with-transaction';
  readonly tx: Tx;
}

/** The handler of a consumer with `transaction: false` receives a function that opens a transaction. */
interface WithoutTransaction<Tx> {
  readonly type: 'without-transaction';
  readonly transaction: Transaction<Tx>;
  /** Called when the handler has ended. The attempt lasts until the returned promise settles. */
  readonly onHandlerEnd: (hasThrown: boolean) => Promise<unknown> | undefined;
}

type Mode<Tx> = WithTransaction<Tx> | WithoutTransaction<Tx>;

/** One call of the handlers, with an event or a batch. */
interface Call<Tx> {
  readonly attempt: Attempt;
  /** The events as they were decoded, before a schema has changed their data. */
  readonly events: readonly CloudEvent[];
  readonly first: CloudEvent;
  readonly prepared: readonly Prepared[];
  readonly mode: Mode<Tx>;
}

/** Calls the handlers of a consumer within its middleware. Those that match an event run in the order in which they were added. */
export class HandlerInvoker<Tx> {
  readonly handlers: Handler[] = [];
  /** Patterns of events that count as handled if no handler matches them, instead of becoming dead letters. */
  readonly ignored: string[] = [];
  takesBatches = false;
  /** For an event in a custom format: the routing key with which its message arrived. */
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

  /** Finds the handlers of an event, and upcasts and validates its data. Returns a promise only if the type has a schema. */
  prepare(read: CloudEvent, handlers = this.matching(read)): Prepared | Promise<Prepared> {
    const event = withGivenId(read);
    const { types, namespace } = this.service;
    const { type } = event;
    if (handlers.length === 0 && this.ignored.some((pattern) => matchesTopic(pattern, type))) return { event, handlers };
    if (handlers.length === 0 || !types.allows(type))
      throw new UnreadableMessage(
        'unknown_type',
        `no handler for "${type}" in this instance; all instances of a service need the same handlers`,
      );
    if (!types.schemaOf(type)) return { event, handlers };
    return types.read(event, namespace).then((checked) => ({ event: checked, handlers }));
  }

  /** Calls all handlers that match an event or a batch, in one transaction. */
  callWithTransaction(attempt: Attempt, events: readonly CloudEvent[], tx: Tx, guard?: KeyGuard<Tx>): Promise<void> {
    const [first] = events;
    if (!first) return Promise.resolve();
    return this.inScope(attempt, first, guard, async () => {
      const prepared = await this.prepareAll(events);
      await this.invoke({ attempt, events, first, prepared, mode: { type: 'with-transaction', tx } });
    });
  }

  /** Handlers without a transaction commit separately, so the caller prepares the event for one handler at a time. */
  callWithoutTransaction(
    attempt: Attempt,
    event: CloudEvent,
    prepared: Prepared,
    { guard, ...callbacks }: Omit<WithoutTransaction<Tx>, 'type'> & { readonly guard: KeyGuard<Tx> | undefined },
  ): Promise<void> {
    const mode = { type: 'without-transaction', ...callbacks } as const;
    return this.inScope(attempt, event, guard, () =>
      this.invoke({ attempt, events: [event], first: event, prepared: [prepared], mode }),
    );
  }

  /** Runs `work` under the attempt's timeout, and lets `publish` and `schedule` know which event is being handled. */
  private inScope(
    attempt: Attempt,
    first: CloudEvent,
    guard: KeyGuard<Tx> | undefined,
    work: () => Promise<void>,
  ): Promise<void> {
    // A batch has no single cause.
    const cause = this.takesBatches ? undefined : first;
    return attempt.call(first, () => this.service.scope.within(cause, guard, work));
  }

  /** With middleware, the events of a batch are validated concurrently, and otherwise one after another. */
  private async prepareAll(events: readonly CloudEvent[]): Promise<readonly Prepared[]> {
    if (this.middleware.length > 0) return Promise.all(events.map(async (event) => this.prepare(event)));
    const prepared: Prepared[] = [];
    for (const event of events) {
      const one = this.prepare(event);
      prepared.push(isPromise(one) ? await one : one);
    }
    return prepared;
  }

  /** `admit` throws if a pause or the rate limit prevents the attempt, so middleware never sees such an attempt. */
  private invoke(call: Call<Tx>): Promise<void> {
    const { middleware } = this;
    call.attempt.admit(() => new Set(call.prepared.flatMap(({ handlers }) => handlers)).size);
    return middleware.length > 0 ? this.callThrough(middleware, call) : this.callHandlers(call);
  }

  private get middleware(): readonly Middleware<Tx>[] {
    const own = this.service.middleware.filter(({ consumer = this.name }) => consumer === this.name);
    return own.map(({ middleware }) => middleware);
  }

  private async callThrough(middleware: readonly Middleware<Tx>[], call: Call<Tx>): Promise<void> {
    const { attempt, events, prepared, mode } = call;
    const setUps = new SetUps<Tx>();
    const middlewareCall: MiddlewareCall<Tx> = withSignal(attempt, {
      consumer: this.name,
      events: prepared.map(({ event }) => ({ ...event })) as [WithExtensions<CloudEvent>],
      attempt: Math.max(...events.map(attempt.numberOf)),
      onTransaction: setUps.add,
      ...(mode.type === 'with-transaction' && { tx: mode.tx }),
    });
    await throughMiddleware(middleware, middlewareCall, async () => {
      setUps.close();
      if (mode.type === 'with-transaction') {
        await setUps.run(mode.tx);
        await this.callHandlers(call);
      } else {
        await this.callHandlers({ ...call, mode: { ...mode, transaction: setUps.before(mode.transaction) } });
      }
    });
  }

  private async callHandlers(call: Call<Tx>): Promise<void> {
    const { attempt, prepared, mode } = call;
    try {
      for (const handler of this.handlers) {
        const own = prepared.filter(({ handlers }) => handlers.includes(handler)).map(({ event }) => ({ ...event }));
        if (own.length === 0) continue;
        attempt.enter();
        const result = await handler.handle(this.takesBatches ? own : own[0], ...this.argumentsOf(call));
        if (!this.takesBatches) attempt.result = result;
      }
    } catch (error) {
      if (mode.type === 'without-transaction') await mode.onHandlerEnd(true);
      throw error;
    }
    if (mode.type === 'without-transaction') await mode.onHandlerEnd(false);
  }

  /** The arguments that follow the event: `tx` and the context, or only the context. */
  private argumentsOf({ attempt, first, mode }: Call<Tx>): readonly unknown[] {
    const context = withSignal(attempt, {});
    if (!this.takesBatches) Object.assign(context, { attempt: attempt.numberOf(first) }, attempt.progress);
    if (mode.type === 'with-transaction') return [mode.tx, context];
    return [Object.assign(context, { transaction: mode.transaction })];
  }
}

const attemptKey = Symbol('attempt');

function readSignal(this: { readonly [attemptKey]: Attempt }): AbortSignal {
  return this[attemptKey].signal;
}

/**
 * Adds `signal` as an own property, so that a spread copies it. All objects share one getter, because V8 would put each new getter into its old
 * generation, where it would keep the whole attempt in memory until a major collection.
 */
const withSignal = <Fields extends object>(attempt: Attempt, fields: Fields): Fields & Pick<Attempt, 'signal'> => {
  Object.defineProperty(fields, attemptKey, { value: attempt });
  return Object.defineProperty(fields as never, 'signal', { get: readSignal, enumerable: true, configurable: true });
};
