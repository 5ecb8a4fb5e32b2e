import type { ConsumerOptions, CronOptions } from '../consumer.js';
import { decodeEnvelope, roundedNumbersIn, UnreadableMessage } from '../core/codec.js';
import { type Queryable, throwOutage } from '../core/database-client.js';
import { type OnError, summaryOf } from '../core/errors.js';
import type { CloudEvent } from '../core/event.js';
import { EventTypes } from '../core/event-types.js';
import { gathered } from '../core/gathered.js';
import type { Message } from '../core/ports.js';
import { checkText, InvalidValue, reservedFor } from '../core/validation.js';
import { checkTimes, type ScheduleDefinition } from '../cron/planned-times.js';
import type { DeclaredSchedule } from '../cron/schedules.js';
import { checkCron, checkFunction, defaults } from '../options.js';
import type { TransactionInbox } from '../postgres/inbox.js';
import { findNamedTimers } from '../postgres/named-timers.js';
import type { Attempt } from './attempt.js';
import { Calls, type CallService, type Handler } from './calls.js';
import { decodeWith } from './decode.js';
import { TimerCancelled } from './handling.js';
import type { Middleware } from './middleware.js';
import type { Work } from './scheduler.js';
import { findSteps, handleWithoutTransaction, recordThroughOutage } from './without-transaction.js';

/** What the consumers of a service share. */
export interface HandlerService<Tx> extends CallService<Tx> {
  readonly service: string;
  readonly namespace: string;
  /** Throws while the service runs. */
  readonly checkStopped: () => void;
  readonly onError: OnError;
}

export const timersWork: Omit<Work, 'run'> = { decode: ({ body }) => decodeEnvelope({}, body), isUrgent: true };

/** The handlers of one consumer, and the work that they do for its events, timers and schedules. */
export class HandlerList<Tx> {
  private readonly crons = new Map<string, { readonly definition: ScheduleDefinition; readonly list: HandlerList<Tx> }>();
  private readonly calls: Calls<Tx>;
  private readonly reported = new WeakSet<Message>();

  constructor(
    /** `SERVICE` or `SERVICE.NAME`. */
    readonly name: string,
    readonly options: ConsumerOptions,
    private readonly shared: HandlerService<Tx>,
  ) {
    this.calls = new Calls(name, shared);
  }

  get patterns(): readonly string[] {
    return [...new Set(this.calls.handlers.flatMap(({ bindings }) => bindings))];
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
    return this.calls.handlers.length === 0 && this.crons.size === 0;
  }

  /** The most events for one call. */
  get batchSize(): number {
    return this.calls.takesBatches ? (this.options.batchSize ?? defaults.batchSize) : 1;
  }

  /** Handles the messages of the queue. */
  events(inbox: TransactionInbox<Tx>): Work {
    const isDetached = this.options.transaction === false;
    const run = (attempt: Attempt): Promise<undefined> =>
      isDetached
        ? this.handleDetached(inbox, attempt)
        : inbox.once(attempt, (fresh, steps) => steps.call((tx) => this.calls.call(attempt, fresh, { tx })));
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
      this.shared.handling.fire(steps, fresh, isNamed, (timers, firing) =>
        this.calls.call(attempt, timers, { tx: firing.tx, firing }),
      ),
    );
  }

  private add(pattern: string, handle: unknown, takesBatches: boolean): this {
    this.shared.checkStopped();
    checkText('type', pattern);
    checkFunction('handler', handle);
    if (this.calls.handlers.length > 0 && takesBatches !== this.calls.takesBatches)
      throw new InvalidValue(`onBatch: ${this.name} cannot have both on and onBatch handlers; add another consumer`);
    const known = this.shared.types.bindingsOf(pattern);
    // In a team's own format, the routing key can differ from the type.
    const bindings = (this.options.decode ?? this.options.exchange) ? [pattern] : known;
    this.calls.takesBatches = takesBatches;
    this.calls.handlers.push({ pattern, bindings, handle: handle as Handler['handle'] });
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
    if ((decode ?? exchange) && message.envelope) this.calls.routingKeys.set(event, message.envelope.routingKey);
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

  private async handleDetached(inbox: TransactionInbox<Tx>, attempt: Attempt): Promise<undefined> {
    const onError = (error: unknown): void => this.shared.onError(error, { part: 'handler', ...attempt.context });
    for (const event of attempt.events) {
      const handlers = this.calls.matching(event);
      const patterns = handlers.map(({ pattern }) => pattern);
      // The records are read before each handler, because another instance may have gone on with the event.
      for (let steps = await findSteps(inbox, event, patterns); steps; steps = await findSteps(inbox, event, patterns)) {
        const [step] = steps;
        const checked = await this.calls.prepare(event, handlers);
        if (!step) await recordThroughOutage(inbox, attempt, event, ['']);
        else {
          const prepared = [{ event: checked.event, handlers: handlers.slice(step.index, step.index + 1) }];
          await handleWithoutTransaction({ inbox, attempt, event, step, onError }, (transaction, afterwards) =>
            this.calls.call(attempt, [event], { transaction, prepared, afterwards }),
          );
        }
        if (step?.isLast !== false) break;
      }
    }
    return undefined;
  }
}

/** Each event has a span until it is committed. The spans of the library's statements and of a batch belong to the first one. */
const inSpans =
  (run: Work['run']): Work['run'] =>
  (attempt) => {
    const [first, ...others] = attempt.events;
    for (const event of others) attempt.inSpan(event, () => undefined);
    return first ? attempt.inSpan(first, () => run(attempt)) : run(attempt);
  };
