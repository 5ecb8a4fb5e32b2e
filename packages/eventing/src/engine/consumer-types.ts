import type { CloudEvent } from '../core/event.js';
import type { NewExtensions, WithExtensions } from '../core/extensions.js';
import type { MessageProperties } from '../core/ports.js';
import type { OutputOf, Schema } from '../core/validation.js';
import type { Middleware } from './middleware.js';

/** Schemas of event data by event type. */
export type EventSchemas = Readonly<Record<string, Schema>>;

/** The type of the option `events`. */
export type Schemas = EventSchemas | undefined;
/** The schema of an event type, or undefined if it has none. */
export type SchemaOf<Events extends Schemas, Type extends string> = Events extends EventSchemas
  ? Type extends keyof Events
    ? Events[Type]
    : undefined
  : undefined;
/** The type of `event.data` in a handler: the output of the schema, or `any` without a schema. */
// oxlint-disable-next-line typescript/no-explicit-any -- without a schema the handler says what it expects
export type DataToHandle<Of extends Schema | undefined> = Of extends Schema ? OutputOf<Of> : any;
/** The event that a handler gets, such as `EventToHandle<typeof events, 'invoice.created'>`. Without a schema, its data is `any`. */
export type EventToHandle<Events extends Schemas, Type extends string> = CloudEvent<DataToHandle<SchemaOf<Events, Type>>>;

/** How a failing handler is retried. With the defaults it runs 12 times: 3 attempts at first, and 3 more after each of the 3 delays. */
export interface RetryOptions {
  /** How many attempts are made in immediate succession, at first and again after each delay: 1 to 100. Default 3. */
  readonly attempts?: number | undefined;
  /**
   * The delays before later retries, in milliseconds: up to 100 delays of at most 14 days each. Each gets 20% jitter. Default
   * `[1000, 10000, 60000]`.
   */
  readonly delays?: readonly number[] | undefined;
}

/** Allows at most `max` handler calls to start in any window of `perMs` milliseconds. */
export interface RateLimit {
  /** The number of handler calls per window: 1 to 1,000,000,000. */
  readonly max: number;
  /** The length of the window, from 1 millisecond to 31 days. */
  readonly perMs: number;
}

/** The options that every consumer has. When passed to `createEventing`, they apply to the default consumer. */
export interface HandlingOptions {
  /** How many handler calls can run at the same time in one instance: 1 to 10,000. Default 6. */
  readonly concurrency?: number | undefined;
  /** How often, and after which delays, a failing handler is retried before its event becomes a dead letter. */
  readonly retry?: RetryOptions | undefined;
  /**
   * The time limit of one attempt in milliseconds. When it is exceeded, `signal` is aborted, the transaction rolls back and the
   * attempt counts as failed. Default 60,000 for a named consumer, and no limit for the default consumer.
   *
   * @remarks
   * A timeout frees the slot and cancels the running statement. It counts as a failed attempt even if a silent connection caused
   * it. If the instance cannot end the transaction, PostgreSQL does so 5 seconds later, because the library sets
   * `statement_timeout` and `idle_in_transaction_session_timeout` unless you have set them.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * How many events one instance fetches in advance, including those being handled: 1 to 20,000. The default is twice `concurrency` (times
   * `batchSize` for batches). If that is less than 200, it grows up to 200 while handlers are fast or events wait behind others of their subject.
   * With `group`, `priorityBy` or `trackJobs` it is only an upper limit, because such a consumer claims no more jobs than can start soon.
   *
   * @remarks
   * By default, fast handlers prefetch about 2 seconds of work. An instance releases an event or timer that has waited 10 seconds
   * for a slot, and takes no more until a slot is free, so that an idle instance can take over. If you set `prefetch`, the number
   * is fixed, and the 10-second rule does not apply. RabbitMQ applies a changed prefetch only to new deliveries, so an instance
   * can briefly exceed its limit.
   *
   * To bound memory, all consumers of a process together prefetch about 64 MiB of large events, although each consumer may always
   * hold two events per slot. The events being handled share a second limit, of 1 MiB for each slot of the largest consumer.
   * Small events never wait for these limits.
   */
  readonly prefetch?: number | undefined;
  /**
   * Limits how many handler calls start in a window of time, across all instances and including retries. Further events wait. Default: no limit.
   *
   * @remarks
   * - A batch counts as one call, and duplicates do not count. If several handlers match an event, each counts. Handlers that
   *   share a transaction wait until the limit allows all of them, so more than `max` such handlers exceed it.
   * - Waiting holds no connection, does not count towards `timeoutMs`, and does not delay `stop`.
   * - Calls are counted in PostgreSQL, so the limit survives restarts. Counting adds a few milliseconds to each window, which
   *   noticeably lowers the rate if `perMs` is below 100.
   * - Calls that a crashed instance had reserved count as if they started 3 seconds later.
   * - Each instance applies the limit in its own code, so during a deploy that changes the limit, the total can reach the sum of
   *   both limits.
   */
  readonly rateLimit?: RateLimit | undefined;
}

/** Splits the jobs of a consumer into groups that take turns, such as one group per tenant. */
export interface GroupOptions {
  /**
   * `'subject'`, or the name of an extension. Events without that extension form one group.
   *
   * @remarks
   * If none of a worker's first ten events has the extension, `onError` is told that its name may be misspelt.
   */
  readonly by: string;
  /** How many handler calls of one group can be claimed at the same time, across all instances: 1 to 10,000. Default: no limit. */
  readonly concurrency?: number | undefined;
  /**
   * Starts the handler calls of one group at least `perMs / max` milliseconds apart, across all instances and including retries. Default: no
   * limit. With a limit, `retry.attempts` defaults to 1.
   *
   * @remarks
   * A cancelled or repeated job does not count, because its handler is not called. A group's next job is claimed only after the
   * previous one has started, so one group starts a few hundred jobs per second at most. When a batch fails and is split, its
   * parts run without further spacing.
   */
  readonly rateLimit?: RateLimit | undefined;
}

/** The options of `eventing.consumer`. */
export interface ConsumerOptions extends HandlingOptions {
  /** If false, handlers run without a transaction and hold no database connection, so a handler can run again after a crash. Default true. */
  readonly transaction?: boolean | undefined;
  /** The maximum number of events in one call of an `onBatch` handler: 1 to 10,000. Default 100. */
  readonly batchSize?: number | undefined;
  /** The extensions by which to group batches, such as `['tenant']`. All events in a batch have the same values for these extensions. */
  readonly batchBy?: readonly string[] | undefined;
  /**
   * If true, events with the same source and subject take effect in the order in which they were published. Default false.
   *
   * @remarks
   * After a crash, the subjects that were in flight wait about 10 seconds. A batch contains at most one event per subject.
   *
   * If you turn the option off, `start` rejects while a subject is held, or while ordered events wait in the database and no
   * other instance is running to handle them. With `broker: 'postgres'`, the queue is ordered while any running instance declares
   * it so, which keeps a late instance of the previous deploy from turning ordering off. Ordering ends within 45 seconds after
   * the last ordered instance stops.
   */
  readonly ordered?: boolean | undefined;
  /**
   * Makes groups of jobs take turns, so that one group's backlog does not delay the others. It cannot be combined with `ordered`.
   *
   * @remarks
   * The limits of a group cover its timers too, and waiting for them costs no attempt. Jobs with the same subject run one at a
   * time in each worker. A claim looks past 200 such jobs, so a longer backlog of one slow subject delays the rest of its group,
   * but no other group.
   */
  readonly group?: GroupOptions | undefined;
  /**
   * The name of an extension that holds a job's priority, an integer from 0 to 9. Higher priorities always go first, and a missing or invalid
   * value counts as 0. It cannot be combined with `ordered`.
   *
   * @remarks
   * - Timers have no priority, but take turns with the jobs of all priorities.
   * - A failed job frees its slot before its retry is stored, so a lower priority can start in between, even if the retry has no
   *   delay.
   * - As with `group` and `trackJobs`, a claimed job that has not started after about a second returns to the queue. If jobs wait
   *   for a free transaction or for the consumer's `rateLimit`, one job per worker keeps waiting, because the consumer would
   *   otherwise lose its turn. An urgent job starts after those jobs.
   */
  readonly priorityBy?: string | undefined;
  /**
   * Records how each job ended, for `getJob` and `cancelJob`. The records are kept for `keepMs`, by default as long as inbox records.
   *
   * @remarks
   * `getJob` and `cancelJob` work while any running instance has this option.
   */
  readonly trackJobs?: boolean | { readonly keepMs: number } | undefined;
  /**
   * An existing exchange to which the handlers' patterns are bound. Default: the exchange of the namespace.
   *
   * @remarks
   * This is the only consumer option that does not work with `broker: 'postgres'`.
   */
  readonly exchange?: string | undefined;
  /**
   * Converts a message in your own format to an event. It may be called several times for one message. If it throws, the message
   * becomes a dead letter.
   */
  readonly decode?: ((message: ReceivedMessage) => DecodedEvent) | undefined;
}

/** The argument of `decode`: the message as it was first published, even after a retry or a redrive. */
export interface ReceivedMessage {
  readonly body: Buffer;
  readonly routingKey: string;
  readonly properties: MessageProperties & { readonly headers: Readonly<Record<string, unknown>> };
}

/** The event that `decode` returns. */
export interface DecodedEvent {
  /** Identifies the event together with `source`, so that duplicates are skipped. A message without an id becomes a dead letter. */
  readonly id: string | undefined;
  readonly type: string;
  readonly data: unknown;
  /** Default: the id. */
  readonly subject?: string | undefined;
  /** Default: `/` followed by the name of the exchange. */
  readonly source?: string | undefined;
  /** Default: now. */
  readonly time?: string | Date | undefined;
  /** CloudEvents extensions, such as a tenant that you read from a header. */
  readonly extensions?: NewExtensions | undefined;
}

/** When a recurring schedule runs. */
export interface CronOptions {
  /** A cron expression with five fields, or with six if the first is the seconds. */
  readonly pattern: string;
  /** An IANA time zone, such as `Europe/Berlin`. Default UTC. */
  readonly timeZone?: string | undefined;
  /**
   * Which missed runs to catch up on, for example after downtime: the most recent (`latest`, the default), the last 100 in order
   * (`all`), or none (`skip`).
   *
   * @remarks
   * Even `skip` runs a time that is less than a minute late, for example after a restart.
   */
  readonly missed?: 'latest' | 'all' | 'skip' | undefined;
}

/** The event for one run of a schedule. `time` is the planned time, and both `type` and `subject` are the name of the schedule. */
export type CronEvent = CloudEvent<Record<string, never>>;

/** The last argument of an `onBatch` handler. */
export interface BatchContext {
  /**
   * Aborted when `timeoutMs` is exceeded, or when `stop` gives up waiting for the handler. Pass it to `fetch` and other calls to
   * external systems.
   */
  readonly signal: AbortSignal;
}

/** The last argument of an `on` or `cron` handler. */
export interface HandlerContext extends BatchContext {
  /** The number of this attempt, counted from 1 across all deliveries of the event. */
  readonly attempt: number;
}

/** `HandlerContext`, with what handlers of `on` and `cron` are told about earlier attempts. */
export interface JobContext extends HandlerContext {
  /** Whether the event becomes a dead letter if this attempt fails. */
  readonly isLastAttempt: boolean;
  /** How many times in a row the handler has postponed the event with `RetryAfter`. */
  readonly postponements: number;
}

/** The last argument of an `onDeadLetter` handler. */
export interface DeadLetterContext extends BatchContext {
  /** Why the event became a dead letter, such as `exhausted` after its last retry, or `rejected` after a `PermanentError`. */
  readonly reason: 'unparseable' | 'too_large' | 'invalid' | 'unknown_type' | 'rejected' | 'exhausted' | 'crashed';
  /** The message of the last error. */
  readonly error: string;
}

/** Called when an event has become a dead letter. No schema has checked the event's data, because invalid data may be the reason. */
export type DeadLetterHandler<Tx> = (event: WithExtensions<CloudEvent>, tx: Tx, context: DeadLetterContext) => unknown;

/** The last argument of a handler in a consumer with `transaction: false`. */
export interface ContextWithoutTransaction<Tx> extends HandlerContext {
  /**
   * Runs `work` in a transaction that also marks the event as handled, so that `work` takes effect exactly once. Call it at most once, as the
   * handler's last step. If another instance has handled the event in the meantime, it skips `work` and resolves with undefined.
   *
   * @remarks
   * If the handler does not call it, the inbox record is written when the handler returns.
   */
  readonly transaction: <Result>(work: (tx: Tx) => Result | PromiseLike<Result>) => Promise<Result | undefined>;
}

/** A group of handlers with its own queue, inbox records, retries and dead letters. One consumer cannot mix `on` and `onBatch` handlers. */
export interface EventConsumer<Tx, Events extends Schemas = undefined> {
  /** Adds a handler to this consumer. It works like `eventing.on`. */
  on<Type extends string>(
    type: Type,
    handler: (event: WithExtensions<EventToHandle<Events, Type>>, tx: Tx, context: JobContext) => unknown,
  ): this;
  /**
   * Adds a handler that receives the waiting events as one batch, without duplicates and in one transaction. If it throws, the
   * batch is split so that the other events can succeed.
   *
   * @remarks
   * Batches that run at the same time hold at most 8 MiB of events together, but each gets at least one event. Events that a
   * batch publishes have a new `correlationid` and no `causationid`.
   *
   * @example
   * eventing.consumer('views').onBatch('page.viewed', async (events, tx) => {
   *   const pages = events.map((event) => event.subject);
   *   await tx.query('insert into page_view (page) select unnest($1::text[])', [pages]);
   * });
   */
  onBatch<Type extends string>(
    type: Type,
    handler: (events: WithExtensions<EventToHandle<Events, Type>>[], tx: Tx, context: BatchContext) => unknown,
  ): this;
  /** Adds a recurring schedule like `eventing.cron`. Its runs use the options of this consumer. */
  cron(name: string, options: CronOptions, handler: (event: CronEvent, tx: Tx, context: JobContext) => unknown): this;
  /** Sets the handler that is called when an event of this consumer has become a dead letter, like `eventing.onDeadLetter`. */
  onDeadLetter(handler: DeadLetterHandler<Tx>): this;
  /** Adds middleware like `eventing.use`, for this consumer only. */
  use(middleware: Middleware<Tx>): this;
}

/** A consumer with `transaction: false`. */
export interface EventConsumerWithoutTransaction<Tx, Events extends Schemas = undefined> {
  /**
   * Adds a handler that holds no database connection while it runs. Events that were already handled are skipped.
   *
   * @example
   * eventing.consumer('printing', { transaction: false }).on('invoice.created', async (event, { transaction, signal }) => {
   *   const response = await fetch(`http://printer/invoices/${event.subject}`, { method: 'PUT', signal });
   *   if (!response.ok) throw new Error(`The printer answered with ${response.status}`);
   *   await transaction((tx) => tx.query('update invoice set is_printed = true where id = $1', [event.subject]));
   * });
   */
  on<Type extends string>(
    type: Type,
    handler: (event: WithExtensions<EventToHandle<Events, Type>>, context: ContextWithoutTransaction<Tx> & JobContext) => unknown,
  ): this;
  /** Adds a recurring schedule like `eventing.cron`. Its runs use the options of this consumer. */
  cron(
    name: string,
    options: CronOptions,
    handler: (event: CronEvent, context: ContextWithoutTransaction<Tx> & JobContext) => unknown,
  ): this;
  /** Sets the handler that is called when an event of this consumer has become a dead letter, like `eventing.onDeadLetter`. */
  onDeadLetter(handler: DeadLetterHandler<Tx>): this;
  /** Adds middleware like `eventing.use`, for this consumer only. If several handlers match an event, it wraps each of them separately. */
  use(middleware: Middleware<Tx>): this;
}
