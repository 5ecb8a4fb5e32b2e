import type { CloudEvent, VersionedSchema } from '../core/event.js';
import type { NewExtensions, WithExtensions } from '../core/extensions.js';
import type { MessageProperties } from '../core/ports.js';
import type { OutputOf, Schema } from '../core/validation.js';
import type { Middleware } from './middleware.js';

/** Schemas of event data by event type. A type whose data has changed has a `VersionedSchema`. */
export type EventSchemas = Readonly<Record<string, Schema | VersionedSchema>>;

/** The type of the option `events`. */
export type Schemas = EventSchemas | undefined;
/** The schema of an event type, or undefined if it has none. */
export type SchemaOf<Events extends Schemas, Type extends string> = Events extends EventSchemas
  ? Type extends keyof Events
    ? Extract<Events[Type], Schema> | Extract<Events[Type], VersionedSchema>['data']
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
   * The time limit of one attempt. When it is exceeded, `signal` is aborted, the transaction rolls back and the attempt fails.
   * Default 60,000 for a named consumer, and no limit for the default consumer.
   *
   * @remarks
   * After a timeout, the library frees the slot and cancels the handler's running statement. The attempt counts as failed even if
   * the cause was a connection that stopped responding.
   *
   * If the instance cannot end the transaction, PostgreSQL ends it 5 seconds later. For that, the library sets
   * `statement_timeout` and `idle_in_transaction_session_timeout` in the transaction, unless you have set them yourself.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * How many events one instance fetches in advance, including those being handled: 1 to 20,000. The default starts at twice
   * `concurrency` (times `batchSize` for batches), and can grow to 200.
   *
   * @remarks
   * - Without this option, the number grows while handlers are fast, to cover about 2 seconds of work. It also grows while slots
   *   are free because events wait behind others of their subject.
   * - Without this option, an instance also releases an event or timer that has waited 10 seconds for a slot, so that an idle
   *   instance can take it. It then takes no more until a slot is free. If you set the option, the number is fixed and this rule
   *   does not apply.
   * - A consumer with `group`, `priorityBy` or `trackJobs` claims only jobs that can start soon, so there the number is an upper
   *   limit.
   * - When the number changes, RabbitMQ applies it only to new deliveries, so an instance can briefly exceed it.
   * - If events are large, memory limits the number too. All consumers of a process together prefetch about 64 MiB, although each
   *   may always hold two events per slot. Events that are being handled share another limit, which is 1 MiB for each slot of the
   *   largest consumer. Small events never wait for these limits.
   */
  readonly prefetch?: number | undefined;
  /**
   * Limits how many handler calls start in a window of time, across all instances and including retries. Further events wait.
   * Default: no limit.
   *
   * @remarks
   * - A batch counts as one call, and a duplicate event does not count.
   * - If several handlers match an event, each counts as a call. If they share a transaction, they wait until the limit allows
   *   all of them. If there are more than `max` such handlers, they all run and exceed the limit.
   * - An event that waits for the limit holds no connection, uses none of its `timeoutMs`, and does not delay `stop`.
   * - Calls are counted in PostgreSQL, so the limit survives restarts. Counting adds a few milliseconds to each window, which
   *   noticeably lowers the rate if `perMs` is below 100.
   * - An instance reserves calls shortly before it starts them. If it crashes in between, they count as if they had started 3
   *   seconds after the reservation.
   * - If a deploy changes the limit, old and new instances each apply their own, so for that time the two limits can add up.
   */
  readonly rateLimit?: RateLimit | undefined;
}

/** Splits the jobs of a consumer into groups that take turns, such as one group per tenant. */
export interface GroupOptions {
  /**
   * `'subject'`, or the name of an extension. Events without that extension form one group.
   *
   * @remarks
   * If none of an instance's first ten events has the extension, the name may be misspelt, so `onError` gets a warning.
   */
  readonly by: string;
  /** How many of one group's handler calls can run at once, across all instances: 1 to 10,000. Default: no limit. */
  readonly concurrency?: number | undefined;
  /**
   * Starts one group's handler calls at least `perMs / max` milliseconds apart, across all instances and including retries. With
   * it, `retry.attempts` defaults to 1. Default: no limit.
   *
   * @remarks
   * - A cancelled or duplicate job does not count, because its handler is not called.
   * - A group's next job is claimed only after the previous one has started. So however high the limit is, one group starts at
   *   most a few hundred jobs per second.
   * - Each part of a failed batch waits for the limit, so finding one bad job among 100 takes up to 15 calls.
   * - Handlers that match the same timer, or that share the transaction of an event, count as one call.
   * - A call that a database outage has interrupted is repeated without waiting for the limit.
   */
  readonly rateLimit?: RateLimit | undefined;
}

/** The options of `eventing.consumer`. */
export interface ConsumerOptions extends HandlingOptions {
  /** If false, handlers run without a transaction and hold no database connection, so a handler can run again after a crash. Default true. */
  readonly transaction?: boolean | undefined;
  /** The maximum number of events in one call of an `onBatch` handler: 1 to 10,000. Default 100. */
  readonly batchSize?: number | undefined;
  /**
   * The extensions that must be equal within a batch, such as `['tenant']`. With `[]`, a batch mixes all events. Default: every
   * extension, apart from those that the library sets.
   */
  readonly batchBy?: readonly string[] | undefined;
  /**
   * If true, events with the same source and subject take effect in the order in which they were published. Default false.
   *
   * @remarks
   * - If an instance crashes, the subjects that it was handling wait about 10 seconds.
   * - A batch contains at most one event per subject.
   * - Before you turn the option off, let the ordered events finish. `start` rejects while a failed event holds its subject. It
   *   also rejects while ordered events wait in the database, unless another instance is running to handle them.
   * - With `broker: 'postgres'`, the queue stays ordered while any running instance has this option, and for up to 45 seconds
   *   afterwards. So if an instance of the previous deploy restarts, it cannot turn ordering off.
   */
  readonly ordered?: boolean | undefined;
  /**
   * Makes groups of jobs take turns, so that one group's backlog does not delay the others. It cannot be combined with `ordered`.
   *
   * @remarks
   * - A group's limits also apply to its timers. Waiting for a limit costs no attempt.
   * - Each instance runs the jobs of one subject one at a time. If a subject is slow, the instance skips up to 200 of its waiting
   *   jobs to find other work. A longer backlog of that subject delays the rest of its group, but no other group.
   */
  readonly group?: GroupOptions | undefined;
  /**
   * The extension that holds a job's priority, an integer from 0 to 9. Higher priorities always go first, and a missing or
   * invalid value counts as 0. It cannot be combined with `ordered`.
   *
   * @remarks
   * - Timers have no priority. They take turns with the jobs of all priorities.
   * - If a job fails, its slot is free before its retry is stored. So a job with a lower priority can start first, even if the
   *   retry has no delay.
   * - If a claimed job has not started after about a second, it returns to the queue, as it does with `group` and `trackJobs`.
   * - If jobs are waiting for a free transaction or for the consumer's `rateLimit`, each instance keeps one of them waiting,
   *   because the consumer would otherwise lose its turn. A more urgent job that arrives later starts after that job.
   */
  readonly priorityBy?: string | undefined;
  /**
   * Records how each job ended, for `getJob` and `cancelJob`. The records are kept for `keepMs`, by default as long as inbox
   * records.
   *
   * @remarks
   * If only some instances have this option, as during a deploy, `getJob` and `cancelJob` work as long as one of those is
   * running.
   */
  readonly trackJobs?: boolean | { readonly keepMs: number } | undefined;
  /**
   * An existing exchange to which the handlers' patterns are bound. Default: the exchange of the namespace.
   *
   * @remarks
   * With `broker: 'postgres'` there are no exchanges, so this option throws an `InvalidValue`. All other consumer options work
   * there.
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
   * If a single run is less than a minute late, it runs even with `skip`, so that a restart does not lose it.
   */
  readonly missed?: 'latest' | 'all' | 'skip' | undefined;
}

/** The event for one run of a schedule. `time` is the planned time, and both `type` and `subject` are the name of the schedule. */
export type CronEvent = CloudEvent<Record<string, never>>;

/** The last argument of an `onBatch` handler. */
export interface BatchContext {
  /**
   * Aborted when `timeoutMs` is exceeded, when `stop` gives up waiting for the handler, or when another instance may have taken
   * over the work. Pass it to `fetch` and other calls to external systems.
   */
  readonly signal: AbortSignal;
}

/** The last argument of an `on` or `cron` handler. */
export interface HandlerContext extends BatchContext {
  /** The number of this attempt, counted from 1 across all deliveries of the event. */
  readonly attempt: number;
}

/** Tells a handler of `on` or `cron` about the event's earlier attempts. */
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
   * Runs `work` in a transaction that also marks the event as handled, so that `work` takes effect exactly once. Call it at most
   * once, as the handler's last step. It resolves with what `work` returned. If another instance has handled the event
   * meanwhile, it skips `work` and resolves with undefined.
   *
   * @remarks
   * If your handler writes nothing, you need not call it. The event is then marked as handled when the handler returns.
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
   * - If events are large, batches get smaller, because all running batches together hold at most 8 MiB. Each batch still gets at
   *   least one event.
   * - A batch has no single cause, so an event that its handler publishes gets a new `correlationid` and no `causationid`.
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
  /** Sets a handler for this consumer's dead letters, like `eventing.onDeadLetter`. */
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
  /** Sets a handler for this consumer's dead letters, like `eventing.onDeadLetter`. */
  onDeadLetter(handler: DeadLetterHandler<Tx>): this;
  /** Adds middleware like `eventing.use`, for this consumer only. If several handlers match an event, it wraps each of them separately. */
  use(middleware: Middleware<Tx>): this;
}
