import { HandlerList, type HandlerService } from './consumers/handler-list.js';
import type {
  DataToPublish,
  EventToPublish,
  NewEvent,
  NewRepeatingTimer,
  NewTimer,
  TimerToSchedule,
} from './consumers/new-events.js';
import { defaults } from './consumers/options.js';
import type {
  EventOf,
  KnownPattern,
  NewEventOf,
  NewTimerOf,
  StrictConsumer,
  StrictConsumerWithoutTransaction,
} from './consumers/strict.js';
import { checkFunction } from './core/checks.js';
import { type DatabaseClient, type Queryable, withDeadlines } from './core/database-client.js';
import { EventTypes } from './core/event-types.js';
import type { WithExtensions } from './core/extensions.js';
import { InvalidValue, type Schema } from './core/validation.js';
import { firstRunOf } from './features/cron/repeating-timers.js';
import { DeclaredConsumer } from './declared-consumer.js';
import type {
  ConsumerOptions,
  CronEvent,
  CronOptions,
  DeadLetterHandler,
  EventConsumer,
  EventConsumerWithoutTransaction,
  EventSchemas,
  EventToHandle,
  JobContext,
  SchemaOf,
  Schemas,
} from './engine/consumer-types.js';
import { HandlerScope } from './engine/handler-scope.js';
import type { Middleware, WithMiddleware } from './engine/middleware.js';
import type { EraseFilter } from './features/jobs/erase-filter.js';
import { eraseEvents, type EraseResult } from './features/jobs/erase.js';
import {
  cancelJobIn,
  expectKnown,
  type JobId,
  type JobKey,
  jobKeyOf,
  type JobQuery,
  type JobStatus,
  type JobStatusOf,
  notTracked,
} from './features/jobs/results.js';
import { readJob } from './features/jobs/waiting.js';
import { Lifecycle } from './lifecycle.js';
import type { Written } from './outbox/log.js';
import { pauseConsumer, type PauseOptions, resumeConsumer } from './postgres/pauses.js';
import { explainMissingSchema } from './postgres/schema-errors.js';
import { replayEvents, type ReplayOptions, type ReplayResult } from './features/replays/replay.js';
import { Clock } from './runtime/clock.js';
import { unlessTimersAreFake } from './runtime/idle.js';
import {
  brokerUrlsOf,
  checkAdvance,
  checkConsumer,
  checkOptions,
  checkPause,
  type EventingOptions,
  type StopOptions,
  stopTimeoutOf,
  transportOf,
} from './runtime/options.js';
import { Reports } from './runtime/reports.js';
import type { EventingStatus } from './runtime/status.js';
import { Writer } from './runtime/writer.js';
import { checkSaga, DeclaredSaga } from './features/sagas/declared-saga.js';
import type { Saga, SagaOptions, StrictSaga } from './features/sagas/saga.js';

/** With `strict: true`, the service can only publish, schedule and handle the event types that the option `events` lists. */
export function createEventing<Tx, Events extends EventSchemas>(
  options: EventingOptions<Tx, Events> & { readonly strict: true; readonly events: Events },
): StrictEventing<Tx, Events>;
/**
 * Adds reliable messaging to a service. An event is published if, and only if, the service's own transaction commits, and what a
 * handler writes in its transaction takes effect exactly once.
 *
 * @example
 * const database = fromPg(pool);
 * const eventing = createEventing({ service: 'billing', database, broker: 'postgres' });
 */
export function createEventing<Tx, Events extends Schemas = undefined>(
  options: EventingOptions<Tx, Events>,
): Eventing<Tx, Events>;
export function createEventing<Tx, Events extends Schemas>(options: EventingOptions<Tx, Events>): unknown {
  return new Eventing(options);
}

/** A service that was created with `strict: true`. Its methods accept only the event types that the option `events` lists. */
export interface StrictEventing<Tx, Events extends EventSchemas> extends Eventing<Tx, Events> {
  publish<Type extends string>(tx: Tx, events: NewEventOf<Events, Type> | readonly NewEventOf<Events, Type>[]): Promise<void>;
  schedule<Type extends string>(tx: Tx, timer: NewTimerOf<Events, Type>): Promise<void>;
  on<Type extends keyof Events & string>(
    type: Type,
    handler: (event: EventOf<Events, Type>, tx: Tx, context: JobContext) => unknown,
  ): this;
  on<Pattern extends string>(
    type: KnownPattern<Events, Pattern>,
    handler: (event: EventOf<Events, Pattern>, tx: Tx, context: JobContext) => unknown,
  ): this;
  consumer(
    name: string,
    options: ConsumerOptions & { readonly transaction: false },
  ): StrictConsumerWithoutTransaction<Tx, Events>;
  consumer(name: string, options?: ConsumerOptions & { readonly transaction?: true | undefined }): StrictConsumer<Tx, Events>;
  saga<const Step extends string, State extends Schema | undefined = undefined>(
    name: string,
    options: SagaOptions<Step, State>,
  ): StrictSaga<Tx, Events, Step, State>;
}

/** What `createEventing` returns. The class is exported as a token for dependency injection. */
export class Eventing<Tx, Events extends Schemas = undefined> {
  private readonly database: DatabaseClient<Tx>;
  private readonly clock: Clock;
  private readonly writer: Writer<Tx>;
  private readonly shared: HandlerService<Tx>;
  /** The first one is the default consumer. */
  private readonly consumers: [DeclaredConsumer<Tx>, ...DeclaredConsumer<Tx>[]];
  private readonly lifecycle: Lifecycle<Tx>;

  constructor(private readonly options: EventingOptions<Tx, Events>) {
    const unknownOptions = checkOptions(options);
    const { service, database, namespace = defaults.namespace, extensions } = options;
    const reports = new Reports(service, options.onError);
    for (const error of unknownOptions) reports.onError(error);
    this.database = database;
    this.clock = new Clock({ service, namespace, database, transport: transportOf(options) });
    const scope = new HandlerScope<Tx>();
    const types = new EventTypes(options.events, options.strict);
    const onWritten = (written: Written): void => this.lifecycle.onWritten(written);
    this.writer = new Writer({ clock: this.clock, service, namespace, database, scope, types, extensions, onWritten });
    const checkStopped = (): void => {
      if (this.lifecycle.running) throw new Error('Add handlers before start()');
    };
    this.shared = { service, namespace, scope, types, middleware: [], checkStopped, onError: reports.report };
    const ofAdapter = (database as WithMiddleware<Tx>).createMiddleware?.();
    if (ofAdapter) this.shared.middleware.push({ middleware: ofAdapter });
    const { concurrency, retry, timeoutMs, prefetch, rateLimit } = options;
    const handlers = new HandlerList(service, { concurrency, retry, timeoutMs, prefetch, rateLimit }, this.shared);
    this.consumers = [new DeclaredConsumer(handlers, this.shared)];
    this.lifecycle = new Lifecycle(this, { options, namespace, consumers: this.consumers, reports }, this.clock);
  }

  /**
   * Writes events to the outbox in the transaction `tx`. They are published at least once after `tx` commits, and never if it rolls
   * back. To keep the events of a subject in order, other transactions that publish for the same subject wait until `tx` ends. If
   * an event is invalid, the call rejects and writes nothing.
   *
   * @example
   * await database.transaction(async (tx) => {
   *   await tx.query('insert into invoice (id) values ($1)', ['A-1']);
   *   await eventing.publish(tx, { type: 'invoice.created', subject: 'A-1', data: { total: '207.00' } });
   * });
   */
  publish<Type extends string>(
    tx: Tx,
    events: EventToPublish<Events, Type> | readonly EventToPublish<Events, Type>[],
  ): Promise<void> {
    return this.writer.publish(tx, Array.isArray(events) ? (events as readonly NewEvent[]) : [events as NewEvent]);
  }

  /**
   * Sets a timer that survives restarts. When it is due, the handlers for its `type` run. A timer with the same key is replaced,
   * unless you pass `ifExists: 'keep'`. With `cron`, the timer repeats until you cancel or replace it.
   *
   * @example
   * await eventing.schedule(tx, { key: 'reminder:A-1', inMs: 86_400_000, type: 'invoice.overdue', subject: 'A-1', data: {} });
   */
  async schedule<Type extends string>(
    tx: Tx,
    timer: TimerToSchedule<Type, DataToPublish<SchemaOf<Events, Type>>>,
  ): Promise<void> {
    const repeats = (timer as Partial<NewRepeatingTimer> | undefined)?.cron !== undefined;
    if (!repeats) return this.writer.schedule(tx, timer as NewTimer);
    const { first, repeat } = firstRunOf(timer as NewRepeatingTimer, this.now());
    return this.writer.schedule(tx, first, repeat);
  }

  /**
   * Cancels the timer with this key. Resolves with false if there is no such timer, for example because it has already fired.
   *
   * @example
   * eventing.on('invoice.paid', (event, tx) => eventing.cancel(tx, `reminder:${event.subject}`));
   */
  cancel(tx: Tx, key: string): Promise<boolean> {
    return this.writer.cancel(tx, key);
  }

  /**
   * Reads a job's state and result, if its consumer has `trackJobs`. Resolves with undefined if the job has not reached the
   * consumer's queue yet, or its record has expired. It works without `start`.
   *
   * @remarks
   * - With `waitMs`, the call waits for the job to end. It holds no connection meanwhile, shares its polls with other waiting
   *   calls, and keeps waiting through a database outage.
   * - If this service publishes a failed job's id again, the failure is forgotten at the commit, so `getJob` waits for the new
   *   run.
   * - If the job was erased, the call resolves with undefined.
   *
   * @example
   * const job = await eventing.getJob({ consumer: 'convert', eventId: 'document-7', waitMs: 10_000 });
   * if (job?.state === 'done') console.log(job.result);
   */
  getJob(query: JobQuery): Promise<JobStatus | undefined>;
  /** `Result` is the type of what the handler returns. It is not checked. */
  getJob<Result>(query: JobQuery): Promise<JobStatusOf<Result> | undefined>;
  async getJob(query: JobQuery): Promise<JobStatus | undefined> {
    const key = this.trackedJob(query, true);
    const onUnknown = (): Promise<void> => this.expectConsumer(withDeadlines(this.database), key);
    return readJob(this.database, key, query.waitMs, onUnknown).catch(explainMissingSchema);
  }

  /**
   * Cancels a job when `tx` commits, if its consumer has `trackJobs`. A job that has not started never runs. A running handler is
   * aborted, and its transaction rolls back. Resolves with false if the job is already done or a dead letter.
   *
   * @remarks
   * If the id is unknown, the job may still arrive, so it is cancelled in advance and the call resolves with true. The call also
   * resolves with true if the job was cancelled before.
   *
   * @example
   * await database.transaction((tx) => eventing.cancelJob(tx, { consumer: 'convert', eventId: 'document-7' }));
   */
  async cancelJob(tx: Tx, job: JobId): Promise<boolean> {
    const key = this.trackedJob(job, false);
    await this.expectConsumer({ query: (statement) => this.database.queryIn(tx, statement) }, key);
    return cancelJobIn(this.database, tx, key).catch(explainMissingSchema);
  }

  /**
   * Deletes what this service has stored about the matching events, except inbox records and messages that wait in RabbitMQ. Waiting jobs
   * never run. Unpublished events, running jobs and running sagas are skipped, so repeat the call until `remaining` is 0.
   *
   * @remarks
   * - A job that an instance has prefetched never runs either, and a repeating timer stops repeating. Once `remaining` is 0, no
   *   job that was waiting or running can store the data again.
   * - An event that this service published may still be waiting in RabbitMQ when you erase it. This service's consumers skip it
   *   when it arrives. They also skip a new event with the same id, so do not reuse the id.
   * - If a stored message has your own format, its extensions cannot be read, so erase it by `subject`.
   * - The call reads whole tables in small steps, so it takes longer in a large database.
   *
   * @example
   * const { remaining } = await eventing.erase({ extensions: { tenant: 'acme' } });
   */
  async erase(filter: EraseFilter): Promise<EraseResult> {
    const broker = { urls: brokerUrlsOf(this.options), tls: this.options.tls };
    return eraseEvents(this.database, this.options.service, filter, broker).catch(explainMissingSchema);
  }

  /**
   * Adds a handler for an event type, or for a pattern such as `order.*`. What the handler writes and publishes through `tx`
   * commits together with the record that the event was handled. If the handler throws, the transaction rolls back and the event
   * is retried. After the last retry or a `PermanentError`, the event becomes a dead letter.
   *
   * @example
   * eventing.on('invoice.paid', async (event, tx) => {
   *   await tx.query('update invoice set paid_at = $2 where id = $1', [event.subject, event.time]);
   * });
   */
  on<Type extends string>(
    type: Type,
    handler: (event: WithExtensions<EventToHandle<Events, Type>>, tx: Tx, context: JobContext) => unknown,
  ): this {
    this.consumers[0].on(type, handler);
    return this;
  }

  /**
   * Sets a handler for the default consumer's dead letters, including failed runs of schedules. Its writes through `tx` take
   * effect once for each dead letter. If it throws, it is retried after 1 and 10 seconds, and then every minute.
   *
   * @example
   * eventing.onDeadLetter(async (event, tx, { error }) => {
   *   await tx.query('update invoice set problem = $2 where id = $1', [event.subject, error]);
   * });
   */
  onDeadLetter(handler: DeadLetterHandler<Tx>): this {
    this.consumers[0].onDeadLetter(handler);
    return this;
  }

  /**
   * Adds a handler that runs on a cron schedule, with the same transaction and retries as in `on`. Each planned time takes effect
   * once across all instances, and runs never overlap. If a run becomes a dead letter, the schedule continues.
   *
   * @remarks
   * - If the time zone is unknown, or the pattern is invalid or never matches, the call throws an `InvalidValue`.
   * - If you change the pattern, the next run follows the new pattern. If a run was already overdue, the new pattern also covers
   *   the time since that run was due.
   * - During a deploy, instances may have different options, and those of the newest instance apply. If that instance stops, for
   *   example because you withdraw a canary, the next newest takes over within 45 seconds.
   * - If an operator redrives a failed run, it keeps its planned time, and waits for the runs ahead of it.
   * - If a consumer has only schedules, it needs no RabbitMQ queue. Its events and timers wait for instances that have handlers.
   *
   * @example
   * eventing.cron('purge-drafts', { pattern: '0 3 * * *', timeZone: 'Europe/Berlin' }, async (event, tx) => {
   *   await tx.query('delete from draft where expires_at < $1', [event.time]);
   * });
   */
  cron(name: string, options: CronOptions, handler: (event: CronEvent, tx: Tx, context: JobContext) => unknown): this {
    this.consumers[0].cron(name, options, handler);
    return this;
  }

  /**
   * Adds middleware that wraps every attempt in all consumers, including timers and schedules. It runs inside the handler's
   * transaction and counts towards `timeoutMs`. All middleware, including that of a consumer, runs in the order in which it was
   * added.
   *
   * @example
   * eventing.use(async ({ consumer, events, attempt }, next) => {
   *   console.log(`${consumer} starts attempt ${attempt} of ${events[0].type}`);
   *   await next();
   * });
   */
  use(middleware: Middleware<Tx>): this {
    this.shared.checkStopped();
    checkFunction('middleware', middleware);
    this.shared.middleware.push({ middleware });
    return this;
  }

  /**
   * Adds a named consumer: a group of handlers with its own queue (`NAMESPACE.SERVICE.NAME`), inbox records, retries and dead letters.
   *
   * @example
   * // A slow call to another system, which holds no database connection.
   * eventing.consumer('mail', { transaction: false, concurrency: 20 }).on('invoice.created', async (event, { signal }) => {
   *   await fetch('https://mail.example.org/invoices', { method: 'POST', body: JSON.stringify(event.data), signal });
   * });
   *
   * // Many events in one transaction.
   * eventing.consumer('statistics', { batchSize: 500 }).onBatch('page.viewed', async (events, tx) => {
   *   await tx.query('insert into page_view (page) select unnest($1::text[])', [events.map((event) => event.subject)]);
   * });
   */
  consumer(name: string, options: ConsumerOptions & { readonly transaction: false }): EventConsumerWithoutTransaction<Tx, Events>;
  consumer(name: string, options?: ConsumerOptions & { readonly transaction?: true | undefined }): EventConsumer<Tx, Events>;
  consumer(name: string, options?: ConsumerOptions): EventConsumer<Tx, Events> | EventConsumerWithoutTransaction<Tx, Events> {
    this.shared.checkStopped();
    checkConsumer(name, options ?? {}, this.options);
    const consumer = new DeclaredConsumer(new HandlerList(this.freeNameOf(name), { ...options }, this.shared), this.shared);
    this.consumers.push(consumer);
    return consumer;
  }

  /**
   * Adds a saga: a named consumer that keeps a step, a state and a deadline for each subject.
   *
   * @example
   * eventing
   *   .saga('signup', { steps: ['charging'] })
   *   .start('account.created', (_event, begin) => {
   *     begin('charging').publish('charge.requested', {}).undoWith('account.closed', {}).deadline(60_000);
   *   })
   *   .on('charging', 'charge.succeeded', (_event, saga) => saga.done())
   *   .on('charging', 'charge.declined', (_event, saga) => saga.fail('The card was declined'));
   */
  saga<const Step extends string, State extends Schema | undefined = undefined>(
    name: string,
    options: SagaOptions<Step, State>,
  ): Saga<Tx, Events, Step, State> {
    this.shared.checkStopped();
    checkSaga(name, options);
    const saga = new DeclaredSaga(this.freeNameOf(name), options, {
      ...this.shared,
      database: this.database,
      writer: this.writer,
      clock: this.clock,
      inboxMs: this.options.retention?.inboxMs ?? defaults.inboxMs,
    });
    this.consumers.push(new DeclaredConsumer(saga.definition.handlers, this.shared));
    return saga as unknown as Saga<Tx, Events, Step, State>;
  }

  /**
   * Migrates the schema as `start` does, so that you can call `publish` and `schedule` before `start`. With `migrate: false`, it
   * only checks the schema. If you call `stop` meanwhile, it rejects with an `AbortError`.
   *
   * @example
   * await eventing.prepare();
   * await database.transaction((tx) => eventing.publish(tx, { type: 'import.finished', subject: 'prices', data: {} }));
   */
  async prepare(): Promise<void> {
    await this.lifecycle.prepare();
  }

  /**
   * Migrates the schema, and then starts to publish events, handle events and fire timers. Resolves once the service's queues are bound, so that
   * it misses no later event. If the broker is unavailable, it resolves after 10 seconds and keeps trying to connect in the background.
   *
   * Without a database, it rejects and leaves nothing running, so you can call it again. Only your client limits a migration's time,
   * as Prisma does with `transactionOptions.timeout`. A long wait for another process's migration is reported to `onError`. If you call
   * `stop` meanwhile, `start` resolves with `ready: false`, and the migration is done or undone as a whole.
   *
   * @example
   * const { problems } = await eventing.start();
   * for (const { message } of problems) console.warn(message);
   */
  async start(): Promise<EventingStatus> {
    return this.lifecycle.start();
  }

  /**
   * Waits for the running handlers, and closes the connections that `start` opened. Your own database client stays open. Handlers
   * that outlast `timeoutMs` are aborted, and their events are delivered again without using up an attempt.
   *
   * @remarks
   * If you call it again during a stop, both calls resolve together.
   *
   * @example
   * process.once('SIGTERM', async () => {
   *   await eventing.stop({ timeoutMs: 20_000 });
   *   await pool.end();
   * });
   */
  stop(options?: StopOptions): Promise<void>;
  /** Other arguments are ignored, so you can pass `stop` as a signal listener if you bind it. */
  stop(ignored: string | number | boolean | Error | Event | null | undefined): Promise<void>;
  async stop(options?: unknown): Promise<void> {
    await this.lifecycle.stop(stopTimeoutOf(options));
  }

  /**
   * Pauses a consumer, including its timers and schedules. Without a name, it pauses the default consumer. Running handlers
   * finish. The pause reaches all instances within 2 seconds, survives restarts, and replaces any earlier pause. It works without
   * `start`.
   *
   * @remarks
   * In this process, the pause applies at once. If no instance has ever had the consumer, the call rejects with an
   * `InvalidValue`.
   *
   * @example
   * await eventing.pause('mail', { forMs: 30 * 60_000 });
   */
  async pause(name?: string, options: PauseOptions = {}): Promise<void> {
    checkPause(options);
    await this.lifecycle.changePause(name, (database, consumer) => pauseConsumer(database, consumer, options));
  }

  /**
   * Resumes a paused consumer. Without a name, it resumes the default consumer. Does nothing if the consumer is not paused.
   *
   * @example
   * await eventing.resume('mail');
   */
  async resume(name?: string): Promise<void> {
    await this.lifecycle.changePause(name, resumeConsumer);
  }

  /**
   * Sends this service's stored events again to one consumer, which skips those that it has already handled. New events go first,
   * so the replay waits while the consumer is paused or stopped.
   *
   * @remarks
   * - If you call `stop` meanwhile, this call rejects, and any running instance of the service continues the replay. After a
   *   crash, that happens within 15 seconds.
   * - If you start several replays to one consumer, they run one after another. Replays to different consumers run in parallel.
   * - A replay first sends 100 events, and then keeps about 2 seconds of work (10 to 500 events) in the consumer's queue. If it
   *   has to wait, the console and the command line show why, and `onError` is told after 30 seconds.
   * - The publisher cannot see the backlog of an ordered consumer that has another database, because that consumer moves events
   *   into its own tables. The replay then does not slow down, so new events can wait behind it. Without RabbitMQ, the same holds
   *   for a paused or rate-limited consumer.
   * - If the service has `encode`, it runs again for each event, and `decode` sees the routing key that it returns. If `encode`
   *   throws, the replay fails.
   * - With `broker: 'memory'`, an event counts as sent only once it is handled or dead-lettered.
   *
   * @example
   * await eventing.replay({ to: 'search.index', since: new Date(Date.now() - 86_400_000), types: ['product.*'] });
   */
  async replay(options: ReplayOptions): Promise<ReplayResult> {
    const { lifecycle } = this;
    const { stops } = lifecycle;
    const { service, retention, encode } = this.options;
    const running = await lifecycle.running;
    const instance = running && { hasStopped: () => lifecycle.stops !== stops, onStored: () => running.runtime.replays.expect() };
    const unstarted = running ? [] : this.consumers.map(({ name }) => name);
    const publisher = {
      service,
      inboxMs: retention?.inboxMs,
      hasEncode: encode !== undefined,
      now: this.now().getTime(),
      unstarted,
    };
    return replayEvents(withDeadlines(this.database), publisher, options, instance).catch(explainMissingSchema);
  }

  /**
   * Reports the health of the service. It works without `start` and never rejects: a missing schema or a closed client is listed in `problems`.
   *
   * @example
   * const { ready, problems } = await eventing.status();
   * if (!ready) console.warn(problems);
   */
  async status(): Promise<EventingStatus> {
    return this.lifecycle.status();
  }

  /**
   * For tests without RabbitMQ. Resolves when all committed events and due timers, and all work that they cause, have been
   * handled or dead-lettered. It waits for every service in this process. With `broker: 'postgres'`, it waits for those that
   * share the database and namespace.
   *
   * @example
   * await database.transaction((tx) => eventing.publish(tx, { type: 'invoice.paid', subject: 'A-1', data: {} }));
   * await eventing.idle(); // the handlers have committed, so the test can check their writes
   */
  async idle(): Promise<void> {
    const running = await this.lifecycle.running;
    if (!running) throw new Error('Call start() before idle()');
    await unlessTimersAreFake('idle', running.runtime.pendingWork.idle());
  }

  /**
   * For tests without RabbitMQ. Moves the clock of timers, schedules, deadlines, retries, pauses and rate limits forward, and
   * runs all work that becomes due on the way. Services in this process move together if they share a database, or share a
   * namespace and have queues in memory. Rejects if `NODE_ENV` is `production`.
   *
   * @example
   * await eventing.advance(86_400_000); // runs the timers that are due within a day
   */
  async advance(ms: number): Promise<void> {
    checkAdvance(ms);
    await this.lifecycle.running;
    await this.clock.advance(ms);
  }

  /** Returns the current time, plus any time that a test has added with `advance`. */
  now(): Date {
    return this.clock.now();
  }

  private trackedJob(job: JobQuery, mayWait: boolean): JobKey {
    const key = jobKeyOf(this.options.service, job, mayWait);
    const own = this.consumers.find(({ name }) => name === key.consumer);
    if (own && !own.handlers.options.trackJobs) throw notTracked(key.consumer);
    return key;
  }

  private async expectConsumer(database: Queryable, { consumer }: JobKey): Promise<void> {
    const { service, subscribers = {} } = this.options;
    if (consumer in subscribers || this.consumers.some(({ name }) => name === consumer)) return;
    await expectKnown(database, service, consumer).catch(explainMissingSchema);
  }

  private freeNameOf(name: string): string {
    const fullName = `${this.options.service}.${name}`;
    if (this.consumers.some((other) => other.name === fullName))
      throw new InvalidValue(
        `name: the consumer "${name}" already exists; add handlers to the object that the first call returned`,
      );
    return fullName;
  }
}
