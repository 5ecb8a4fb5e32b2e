import type { ConsumerOptions, CronOptions } from '../consumer.js';
import { decodeEnvelope, roundedNumbersIn, UnreadableMessage } from '../core/codec.js';
import { type Queryable, throwOutage } from '../core/database-client.js';
import { type OnError, summaryOf } from '../core/errors.js';
import type { CloudEvent } from '../core/event.js';
import { EventTypes } from '../core/event-types.js';
import { type WithExtensions, withGivenId } from '../core/extensions.js';
import { gathered } from '../core/gathered.js';
import type { Message } from '../core/ports.js';
import { matchesTopic } from '../core/topics.js';
import { checkText, InvalidValue, reservedFor, validate } from '../core/validation.js';
import { checkTimes, type ScheduleDefinition } from '../cron/planned-times.js';
import type { DeclaredSchedule } from '../cron/schedules.js';
import { checkCron, checkFunction, defaults } from '../options.js';
import type { TransactionInbox } from '../postgres/inbox.js';
import { findNamedTimers } from '../postgres/named-timers.js';
import type { Attempt } from './attempt.js';
import { decodeWith } from './decode.js';
import { type Firing, type Handling, TimerCancelled } from './handling.js';
import { type Middleware, type MiddlewareCall, SetUps, throughMiddleware, type Transaction } from './middleware.js';
import type { Work } from './scheduler.js';
import { findSteps, handleWithoutTransaction, recordThroughOutage } from './without-transaction.js';

/** What the consumers of a service share. */
export interface HandlerService<Tx> {
  readonly service: string;
  readonly namespace: string;
  readonly handling: Handling<Tx>;
  readonly types: EventTypes;
  /** In the order in which it was added. Without `consumer`, it is for all. */
  readonly middleware: { readonly middleware: Middleware<Tx>; readonly consumer?: string }[];
  /** Throws while the service runs. */
  readonly checkStopped: () => void;
  readonly onError: OnError;
}

interface Handler {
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

export const timersWork: Omit<Work, 'run'> = { decode: ({ body }) => decodeEnvelope({}, body), isUrgent: true };

/** The handlers of one consumer. Those that match an event run in the order in which they were added. */
export class HandlerList<Tx> {
  private readonly handlers: Handler[] = [];
  private readonly crons = new Map<string, { readonly definition: ScheduleDefinition; readonly list: HandlerList<Tx> }>();
  private takesBatches = false;
  private readonly routingKeys = new WeakMap<CloudEvent, string>();
  private readonly reported = new WeakSet<Message>();

  constructor(
    /** `SERVICE` or `SERVICE.NAME`. */
    readonly name: string,
    readonly options: ConsumerOptions,
    private readonly shared: HandlerService<Tx>,
  ) {}

  get patterns(): readonly string[] {
    return [...new Set(this.handlers.flatMap(({ bindings }) => bindings))];
  }

  on(type: string, handler: unknown): this {
    return this.add(type, handler, false);
  }

  onBatch(type: string, handler: unknown): this {
    if (this.options.transaction === false) throw new InvalidValue('onBatch: needs a consumer with transaction: true');
    return this.add(type, handler, true);
  }

  use(middleware: Middleware<Tx>): this {
    this.shared.checkStopped();
    checkFunction('middleware', middleware);
    this.shared.middleware.push({ middleware, consumer: this.name });
    return this;
  }

  cron(name: string, options: CronOptions, handler: unknown): this {
    this.shared.checkStopped();
    checkCron(name, options);
    const { pattern, timeZone = 'UTC', missed = 'latest' } = options;
    const definition = { pattern, timeZone, missed };
    checkTimes(definition);
    if (this.crons.has(name)) throw new InvalidValue(`name: ${this.name} has a schedule "${name}" already`);
    // A list of its own: no pattern of the consumer matches a run, and no schema applies.
    const list = new HandlerList(this.name, this.options, { ...this.shared, types: new EventTypes(undefined) }).on('#', handler);
    this.crons.set(name, { definition, list });
    return this;
  }

  get isEmpty(): boolean {
    return this.handlers.length === 0 && this.crons.size === 0;
  }

  /** The most events for one call. */
  get batchSize(): number {
    return this.takesBatches ? (this.options.batchSize ?? defaults.batchSize) : 1;
  }

  /** Handles the messages of the queue. */
  events(inbox: TransactionInbox<Tx>): Work {
    const isDetached = this.options.transaction === false;
    const run = (attempt: Attempt): Promise<undefined> =>
      isDetached
        ? this.handleDetached(inbox, attempt)
        : inbox.once(attempt, (fresh, steps) => steps.call((tx) => this.call(attempt, fresh, { tx })));
    return { decode: (message) => this.decode(message), run: inSpans(run) };
  }

  /** Handles the timers of the default consumer, and deletes them. */
  timers(inbox: TransactionInbox<Tx>): Work {
    return { ...timersWork, run: inSpans((attempt) => this.fire(inbox, attempt, false)) };
  }

  /** Handles the timers of a named consumer, but for those that were replaced or cancelled. */
  namedTimers(inbox: TransactionInbox<Tx>, database: Queryable): Work {
    const isSet = gathered(async (ids: readonly string[]) => {
      const found = new Set((await findNamedTimers(database, ids).catch(throwOutage)).map(({ id }) => id));
      return ids.map((id) => found.has(id));
    });
    const run = async (attempt: Attempt): Promise<undefined> => {
      const [{ id } = { id: '' }, ...others] = attempt.events;
      if (this.options.transaction === false) return (await isSet(id)) ? this.handleDetached(inbox, attempt) : undefined;
      return this.fire(inbox, attempt, true).catch(async (error: unknown) => {
        // A cancellation is no failure. A batch is split, so that the others are handled.
        if (!(error instanceof TimerCancelled) || others.length > 0 || (await isSet(id))) throw error;
        return undefined;
      });
    };
    return { ...timersWork, run: inSpans(run) };
  }

  /** Each schedule has its own work, so its runs are never part of a batch. */
  schedules(inbox: TransactionInbox<Tx>): readonly DeclaredSchedule[] {
    return [...this.crons].map(([name, { definition, list }]) => ({
      name,
      ...definition,
      work: { ...list.events(inbox), ...timersWork },
    }));
  }

  private fire(inbox: TransactionInbox<Tx>, attempt: Attempt, isNamed: boolean): Promise<undefined> {
    return inbox.once(attempt, (fresh, steps) =>
      this.shared.handling.fire(steps, fresh, isNamed, (timers, firing) => this.call(attempt, timers, { tx: firing.tx, firing })),
    );
  }

  private add(pattern: string, handle: unknown, takesBatches: boolean): this {
    this.shared.checkStopped();
    checkText('type', pattern);
    checkFunction('handler', handle);
    if (this.handlers.length > 0 && takesBatches !== this.takesBatches)
      throw new InvalidValue(`onBatch: ${this.name} cannot have both on and onBatch handlers; add another consumer`);
    const known = this.shared.types.bindingsOf(pattern);
    // In a team's own format, the routing key can differ from the type.
    const bindings = (this.options.decode ?? this.options.exchange) ? [pattern] : known;
    this.takesBatches = takesBatches;
    this.handlers.push({ pattern, bindings, handle: handle as Handler['handle'] });
    return this;
  }

  private decode(message: Message): CloudEvent {
    const { decode, exchange } = this.options;
    const { namespace, onError } = this.shared;
    // Both have been redriven.
    if (message.envelope?.kind === 'timer') return timersWork.decode(message);
    if (message.envelope?.kind === 'schedule') throw new UnreadableMessage('invalid', 'this is no run of a schedule that exists');
    const event = decode ? decodeWith(decode, message, exchange ?? `${namespace}.events`) : decodeEnvelope({}, message.body);
    const { type, id, source } = event;
    const owner = exchange === undefined || exchange === `${namespace}.events` ? reservedFor(type, namespace) : undefined;
    if (owner && source !== `/${owner}`)
      throw new UnreadableMessage('invalid', `source: only /${owner} may publish ${type}, not ${source}`);
    if ((decode ?? exchange) && message.envelope) this.routingKeys.set(event, message.envelope.routingKey);
    const rounded = decode || message.failedDeliveries > 0 || this.reported.has(message) ? [] : roundedNumbersIn(message.body);
    if (rounded.length === 0) return event;
    // A message that waits for a place may be read again.
    this.reported.add(message);
    onError(
      new Error(
        `${type} ${id} is handled with rounded numbers: JavaScript cannot hold ${rounded.join(', ')}. Send them as text.`,
      ),
      { part: 'consumer', consumer: this.name, event: summaryOf(event) },
    );
    return event;
  }

  private matching(event: CloudEvent): readonly Handler[] {
    // In a team's own format, the type can differ from the routing key that a pattern has bound.
    const key = this.routingKeys.get(event);
    return this.handlers.filter(
      ({ pattern }) => matchesTopic(pattern, event.type) || (key !== undefined && matchesTopic(pattern, key)),
    );
  }

  /** Returns a promise only when a schema must check the data. */
  private prepare(read: CloudEvent, handlers = this.matching(read)): Prepared | Promise<Prepared> {
    const event = withGivenId(read);
    const { types } = this.shared;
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
  private call(attempt: Attempt, events: readonly CloudEvent[], means: Means<Tx>): Promise<void> {
    const [first] = events;
    if (!first) return Promise.resolve();
    // A batch has no single cause.
    const cause = this.takesBatches ? undefined : first;
    const firing = 'tx' in means ? means.firing : undefined;
    const middleware = this.shared.middleware.length > 0 ? this.ownMiddleware() : undefined;
    const call = (): Promise<void> =>
      middleware ? this.callThrough(middleware, attempt, first, events, means) : this.callEach(attempt, first, events, means);
    return attempt.call(first, () => this.shared.handling.within(cause, firing, call));
  }

  private ownMiddleware(): readonly Middleware<Tx>[] | undefined {
    const own = this.shared.middleware.filter(({ consumer = this.name }) => consumer === this.name);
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

  private async handleDetached(inbox: TransactionInbox<Tx>, attempt: Attempt): Promise<undefined> {
    for (const event of attempt.events) {
      const onError = (error: unknown): void =>
        this.shared.onError(error, {
          part: 'handler',
          consumer: this.name,
          attempt: attempt.numberOf(event),
          event: summaryOf(event),
        });
      const handlers = this.matching(event);
      const patterns = handlers.map(({ pattern }) => pattern);
      // The records are read before each handler, because another instance may have gone on with the event.
      for (let steps = await findSteps(inbox, event, patterns); steps; steps = await findSteps(inbox, event, patterns)) {
        const [step] = steps;
        const checked = await this.prepare(event, handlers);
        if (!step) await recordThroughOutage(inbox, attempt, event, ['']);
        else {
          const prepared = [{ event: checked.event, handlers: handlers.slice(step.index, step.index + 1) }];
          await handleWithoutTransaction({ inbox, attempt, event, step, onError }, (transaction, afterwards) =>
            this.call(attempt, [event], { transaction, prepared, afterwards }),
          );
        }
        if (step?.isLast !== false) break;
      }
    }
    return undefined;
  }
}

const admit = (attempt: Attempt, prepared: readonly Prepared[]): void =>
  attempt.admit(() => new Set(prepared.flatMap(({ handlers }) => handlers)).size);

/** Each event has a span until it is committed. The spans of the library's statements and of a batch belong to the first one. */
const inSpans =
  (run: Work['run']): Work['run'] =>
  (attempt) => {
    const [first, ...others] = attempt.events;
    for (const event of others) attempt.inSpan(event, () => undefined);
    return first ? attempt.inSpan(first, () => run(attempt)) : run(attempt);
  };
