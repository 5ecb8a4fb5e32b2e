import { AsyncResource } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import type {
  ConsumerOptions,
  CronEvent,
  CronOptions,
  EventConsumer,
  EventConsumerWithoutTransaction,
  EventSchemas,
  EventToHandle,
  HandlerContext,
  SchemaOf,
  Schemas,
} from './consumer.js';
import { withDeadline } from './core/background.js';
import { closable, type DatabaseClient, type Queryable, withDeadlines } from './core/database-client.js';
import type { CloudEvent } from './core/event.js';
import { EventTypes } from './core/event-types.js';
import type { WithExtensions } from './core/extensions.js';
import type { Problem } from './core/ports.js';
import { InvalidValue, type Schema } from './core/validation.js';
import { HandlerList, type HandlerService } from './handling/handlers.js';
import { Handling } from './handling/handling.js';
import type { Middleware } from './handling/middleware.js';
import type { DataToPublish, EventToPublish, NewEvent, NewTimer, NewTimerIn } from './new-events.js';
import { LocalBus } from './transports/in-process/local-bus.js';
import {
  checkAdvance,
  checkConsumer,
  checkFunction,
  checkOptions,
  checkPause,
  checkSaga,
  defaults,
  type EventingOptions,
  policyOf,
  type StopOptions,
  stopTimeoutOf,
  transportOf,
} from './options.js';
import { checkNoneHeld } from './postgres/held-subjects.js';
import { PostgresDeadLetterStore } from './postgres/dead-letters.js';
import type { ServiceLog, Written } from './outbox/log.js';
import { replayEvents, type ReplayOptions, type ReplayResult } from './outbox/replay.js';
import { pauseConsumer, type PauseOptions, resumeConsumer } from './postgres/pauses.js';
import { explainMissingSchema } from './postgres/schema.js';
import { assemble, type BusOptions, listenOf, prepareSchema } from './runtime/assembly.js';
import { Clock } from './runtime/clock.js';
import type { Runtime } from './runtime/runtime.js';
import { findConsumer, shortNameOf } from './runtime/consumer-names.js';
import { unlessTimersAreFake } from './runtime/fake-timers.js';
import { MissingConsumers } from './runtime/missing-consumers.js';
import { Reports } from './runtime/reports.js';
import { type Running, shutDown } from './runtime/shutdown.js';
import { type EventingStatus, readStoredStatus } from './runtime/status.js';
import { Writer } from './runtime/writer.js';
import { DeclaredSaga } from './sagas/declared-saga.js';
import type { Saga, SagaOptions, StrictSaga } from './sagas/saga.js';
import type {
  EventOf,
  KnownPattern,
  NewEventOf,
  NewTimerOf,
  StrictConsumer,
  StrictConsumerWithoutTransaction,
} from './strict.js';

/** With `strict: true`, the service takes only the types of `events`. */
export function createEventing<Tx, Events extends EventSchemas>(
  options: EventingOptions<Tx, Events> & { readonly strict: true; readonly events: Events },
): StrictEventing<Tx, Events>;
/**
 * Adds reliable messaging to a service: events are published if, and only if, the service's own transaction commits, and the effect of each
 * handler happens once.
 */
export function createEventing<Tx, Events extends Schemas = undefined>(
  options: EventingOptions<Tx, Events>,
): Eventing<Tx, Events>;
export function createEventing<Tx, Events extends Schemas>(options: EventingOptions<Tx, Events>): unknown {
  return new Eventing(options);
}

/** A service with `strict: true`. These methods take only the types of `events`. */
export interface StrictEventing<Tx, Events extends EventSchemas> extends Eventing<Tx, Events> {
  publish<Type extends string>(tx: Tx, events: NewEventOf<Events, Type> | readonly NewEventOf<Events, Type>[]): Promise<void>;
  schedule<Type extends string>(tx: Tx, timer: NewTimerOf<Events, Type>): Promise<void>;
  on<Type extends keyof Events & string>(
    type: Type,
    handler: (event: EventOf<Events, Type>, tx: Tx, context: HandlerContext) => unknown,
  ): this;
  on<Pattern extends string>(
    type: KnownPattern<Events, Pattern>,
    handler: (event: EventOf<Events, Pattern>, tx: Tx, context: HandlerContext) => unknown,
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

const milliseconds = { attach: 10_000, poll: 20, look: 3_000 };

/** The asynchronous context in which the library was loaded, so before any request. */
const outsideRequests = new AsyncResource('eventing');

/** What `createEventing` returns. The class is exported as a token for dependency injection. */
export class Eventing<Tx, Events extends Schemas = undefined> {
  private readonly database: DatabaseClient<Tx>;
  private readonly namespace: string;
  private readonly clock: Clock;
  private readonly writer: Writer<Tx>;
  private readonly shared: HandlerService<Tx>;
  /** The first one is the default consumer. */
  private readonly consumers: [HandlerList<Tx>, ...HandlerList<Tx>[]];
  private readonly listeners: ((written: Written) => void)[] = [];
  private readonly log: ServiceLog;
  private readonly reports: Reports;
  private isStopping = false;
  /** Calls of `stop`. A later one cancels a `start` that still waits for an earlier one. */
  private stops = 0;
  private local: LocalBus | undefined;
  private runtime: Runtime | undefined;
  private running: Promise<Running> | undefined;
  private stopped: Promise<void> | undefined;
  /** For the library's own statements while it runs. */
  private statements: Queryable;

  constructor(private readonly options: EventingOptions<Tx, Events>) {
    const unknownOptions = checkOptions(options);
    const {
      service,
      database,
      broker,
      namespace = defaults.namespace,
      concurrency,
      retry,
      timeoutMs,
      prefetch,
      rateLimit,
      extensions,
    } = options;
    this.namespace = namespace;
    this.reports = new Reports(service, options.onError);
    for (const error of unknownOptions) this.reports.onError(error);
    this.database = this.statements = database;
    this.clock = new Clock({ service, namespace, database, transport: transportOf(options) });
    this.log = { service, database: this.database, onCommit: (listener) => void this.listeners.push(listener) };
    const handling = new Handling(database, service);
    const types = new EventTypes(options.events, options.strict);
    const onWritten = (written: Written): void => {
      for (const listener of this.listeners) listener(written);
    };
    this.writer = new Writer({ clock: this.clock, service, namespace, database, handling, types, extensions, onWritten });
    const { checkStopped, reports } = this;
    this.shared = { service, namespace, handling, types, middleware: [], checkStopped, onError: reports.report };
    this.consumers = [new HandlerList(service, { concurrency, retry, timeoutMs, prefetch, rateLimit }, this.shared)];
    if (!broker) this.local = this.joinProcess();
  }

  /**
   * Publishes events once the transaction has committed, at least once and never after a rollback. Until it ends, other transactions that
   * publish for the same subjects wait. Rejects before anything is written when an event is not valid.
   */
  publish<Type extends string>(
    tx: Tx,
    events: EventToPublish<Events, Type> | readonly EventToPublish<Events, Type>[],
  ): Promise<void> {
    return this.writer.publish(tx, Array.isArray(events) ? (events as readonly NewEvent[]) : [events as NewEvent]);
  }

  /**
   * Sets a durable timer: the handlers for `type` run at `at` or after `inMs`, also after a restart. They are those of `consumer`, or else those
   * that `eventing.on` has added. A timer with the same key is replaced.
   */
  schedule<Type extends string>(
    tx: Tx,
    timer: NewTimer<Type, DataToPublish<SchemaOf<Events, Type>>> | NewTimerIn<Type, DataToPublish<SchemaOf<Events, Type>>>,
  ): Promise<void> {
    return this.writer.schedule(tx, timer as NewTimer);
  }

  /** Cancels a timer, which then never fires. Resolves with false when there is none or it has fired. */
  cancel(tx: Tx, key: string): Promise<boolean> {
    return this.writer.cancel(tx, key);
  }

  /**
   * Adds a handler for events of a type, or of a pattern such as `order.*`. What it writes with `tx`, what it publishes and the record that
   * the event was handled commit together. When the handler throws, all of that is rolled back. The event is tried again and then becomes a
   * dead letter; after a PermanentError it becomes one at once.
   */
  on<Type extends string>(
    type: Type,
    handler: (event: WithExtensions<EventToHandle<Events, Type>>, tx: Tx, context: HandlerContext) => unknown,
  ): this {
    this.consumers[0].on(type, handler);
    return this;
  }

  /**
   * Adds a handler that runs at the times of a cron pattern, as one of `on` does for an event. Each planned time takes effect once over all
   * instances, and the runs of a name never overlap. After its last retry a run is a dead letter, and the schedule goes on.
   */
  cron(name: string, options: CronOptions, handler: (event: CronEvent, tx: Tx, context: HandlerContext) => unknown): this {
    this.consumers[0].cron(name, options, handler);
    return this;
  }

  /**
   * Wraps each attempt of all consumers: of events, batches, timers and schedules. Middleware runs inside the transaction and within `timeoutMs`.
   * That of the service and of a consumer runs in the order in which it was added.
   */
  use(middleware: Middleware<Tx>): this {
    this.checkStopped();
    checkFunction('middleware', middleware);
    this.shared.middleware.push({ middleware });
    return this;
  }

  /** Adds a group of handlers with its own queue `NAMESPACE.SERVICE.NAME`, inbox records, retries and dead letters. */
  consumer(name: string, options: ConsumerOptions & { readonly transaction: false }): EventConsumerWithoutTransaction<Tx, Events>;
  consumer(name: string, options?: ConsumerOptions & { readonly transaction?: true | undefined }): EventConsumer<Tx, Events>;
  consumer(name: string, options?: ConsumerOptions): EventConsumer<Tx, Events> | EventConsumerWithoutTransaction<Tx, Events> {
    this.checkStopped();
    checkConsumer(name, options ?? {}, this.options);
    const consumer = new HandlerList(this.freeNameOf(name), { ...options }, this.shared);
    this.consumers.push(consumer);
    return consumer;
  }

  /** Adds a saga: a named consumer that keeps a step, a state and a deadline for each subject. */
  saga<const Step extends string, State extends Schema | undefined = undefined>(
    name: string,
    options: SagaOptions<Step, State>,
  ): Saga<Tx, Events, Step, State> {
    this.checkStopped();
    checkSaga(name, options);
    const saga = new DeclaredSaga(this.freeNameOf(name), options, {
      ...this.shared,
      database: this.database,
      writer: this.writer,
      clock: this.clock,
    });
    this.consumers.push(saga.consumer);
    return saga as unknown as Saga<Tx, Events, Step, State>;
  }

  /** Migrates the schema as `start` does, so that `publish` and `schedule` work before it. With `migrate: false`, only checks the schema. */
  async prepare(): Promise<void> {
    await prepareSchema(this.database, this.options.migrate !== false);
  }

  /**
   * Migrates the schema, then publishes and handles events and fires timers. Resolves when the service's queue is bound, so that it misses no
   * event. When the broker is not available, resolves after 10 seconds and keeps trying to connect.
   */
  async start(): Promise<EventingStatus> {
    const { stops } = this;
    if (this.stopped) await this.stopped;
    if (this.stops !== stops) return this.status();
    // Handlers inherit the context of `run`. If a request starts the service, `extensions` must not find its tenant there.
    const running = (this.running ??= this.options.extensions ? outsideRequests.runInAsyncScope(() => this.run()) : this.run());
    try {
      await running;
    } catch (error) {
      this.running = undefined;
      throw error;
    }
    return this.status();
  }

  /**
   * Finishes the events that are being handled, and closes what `start` opened. The service's own client stays open. Handlers that still run
   * after `timeoutMs` are aborted. Their events come again, and that costs no attempt. Calls during a stop resolve with the first.
   */
  stop(options?: StopOptions): Promise<void>;
  /** Other arguments are ignored, such as the name of the signal in `process.on('SIGTERM', eventing.stop.bind(eventing))`. */
  stop(ignored: string | number | boolean | Error | Event | null | undefined): Promise<void>;
  async stop(options?: unknown): Promise<void> {
    const timeoutMs = stopTimeoutOf(options);
    this.isStopping = true;
    this.stops += 1;
    const stop = async (): Promise<void> => {
      const running = await this.running?.catch(() => undefined);
      this.running = undefined;
      this.clock.leave();
      if (running) await shutDown(running, timeoutMs, this.reports.onError);
    };
    await (this.stopped ??= stop().finally(() => (this.stopped = undefined)));
  }

  /**
   * Pauses the named consumer, or the default one, with its timers and schedules. The pause is stored: it holds for all instances within
   * 2 seconds, and over restarts. Running calls finish. It replaces an earlier pause. Works without `start`.
   */
  async pause(name?: string, options: PauseOptions = {}): Promise<void> {
    checkPause(options);
    await this.changePause(name, (database, consumer) => pauseConsumer(database, consumer, options));
  }

  /** Ends the pause of the named consumer, or of the default one, if it has one. */
  async resume(name?: string): Promise<void> {
    await this.changePause(name, resumeConsumer);
  }

  /**
   * Sends stored events of this service again, to one consumer only. It ignores those that its inbox knows. New events come first, so this waits
   * while the consumer is paused or stopped. After `stop` this call rejects, and the replay goes on in any instance that runs.
   */
  async replay(options: ReplayOptions): Promise<ReplayResult> {
    const { stops } = this;
    const { service, retention, encode } = this.options;
    const running = await this.running;
    const instance = running && { hasStopped: () => this.stops !== stops, onStored: () => running.runtime.replays.expect() };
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

  /** Works without `start`, and never rejects: a missing schema or a closed client is a problem. */
  async status(): Promise<EventingStatus> {
    const { runtime, bus } = (await this.running?.catch(() => undefined)) ?? {};
    const log = { ...this.log, database: withDeadlines(this.database) };
    const missing = (): Promise<readonly Problem[]> =>
      withDeadline(new MissingConsumers(log, this.namespace).problems(), milliseconds.look, () => []).catch(() => []);
    const [{ relay, paused = [], problems }, own] = await Promise.all([
      readStoredStatus(log, policyOf(this.options)),
      runtime?.findProblems() ?? missing(),
    ]);
    const { pending = 0, lagSeconds = 0 } = relay ?? {};
    const all = [...own, ...problems];
    const isConnected =
      relay !== undefined && !all.some(({ code }) => code === 'database_unavailable' || code === 'broker_disconnected');
    const ready = bus !== undefined && !this.isStopping && isConnected;
    return { ready, attached: runtime?.attached ?? false, pending, lagSeconds, paused: paused.map(shortNameOf), problems: all };
  }

  /**
   * For tests without RabbitMQ. Resolves when all committed events, the events that they caused and all due timers have been handled or parked,
   * in all services of the process. With `broker: 'postgres'`: in all running services of the database and namespace.
   */
  async idle(): Promise<void> {
    const running = await this.running;
    if (!running) throw new Error('Call start() before idle()');
    await unlessTimersAreFake('idle', running.runtime.idle());
  }

  /**
   * For tests without RabbitMQ. Moves the time of timers, schedules, deadlines, retries, pauses and rates forward by `ms` milliseconds. It stops at
   * each due time in order, and waits for the work that is due by then. Services of this process move together when they share a database, or a
   * namespace without a broker. Rejects with NODE_ENV=production.
   */
  async advance(ms: number): Promise<void> {
    checkAdvance(ms);
    await this.running;
    await this.clock.advance(ms);
  }

  /** The real time, plus what `advance` has added in a test. */
  now(): Date {
    return this.clock.now();
  }

  private freeNameOf(name: string): string {
    const fullName = `${this.options.service}.${name}`;
    if (this.consumers.some((other) => other.name === fullName))
      throw new InvalidValue(`name: the consumer "${name}" exists already; add handlers to what the first call has returned`);
    return fullName;
  }

  private async changePause(name: unknown, change: (database: Queryable, consumer: string) => Promise<unknown>): Promise<void> {
    const log = { ...this.log, database: withDeadlines(this.database) };
    const own = this.consumers.map((consumer) => consumer.name);
    const consumer = await findConsumer(log, own, name).catch(explainMissingSchema);
    await change(log.database, consumer).catch(explainMissingSchema);
    await this.runtime?.readPause(consumer);
  }

  private async run(): Promise<Running> {
    this.isStopping = false;
    this.listeners.length = 0;
    if ('broker' in this.options && !this.options.broker && process.env['NODE_ENV'] === 'production')
      this.reports.onError(
        new Error('broker is empty, so events reach only services in this process. Is its environment variable set?'),
      );
    const listen = listenOf(this.options);
    await this.prepare();
    for (const { name, options, patterns } of this.consumers.slice(1))
      if (!options.ordered && patterns.length > 0) await checkNoneHeld(withDeadlines(this.database), name);
    const statements = (this.statements = closable(this.database));
    const { bus, runtime } = assemble({
      options: this.options,
      namespace: this.namespace,
      log: { ...this.log, database: statements },
      consumers: this.consumers,
      reports: this.reports,
      listen,
      busOptions: this.busOptions(),
      joinProcess: () => this.local ?? this.joinProcess(),
      isStopping: () => this.isStopping,
      offsetMs: () => this.clock.offsetMs,
    });
    [this.runtime, this.local] = [runtime, undefined];
    const running = { bus, runtime, statements };
    try {
      await this.clock.join(runtime);
      await runtime.attach();
      const late = performance.now() + milliseconds.attach;
      const isOver = (): boolean => this.isStopping || performance.now() > late;
      // `connected`: RabbitMQ now routes events to the queues.
      while (!(runtime.attached && bus.connected) && !runtime.refusal && !isOver()) await sleep(milliseconds.poll);
      if (runtime.refusal) throw runtime.refusal;
      await runtime.register();
    } catch (error) {
      this.clock.leave();
      await shutDown(running, defaults.stopMs, this.reports.onError);
      throw error;
    }
    runtime.start();
    return running;
  }

  /** From now on, other services of this process wait for this one to start before they publish events that it handles. */
  private joinProcess(): LocalBus {
    const { namespace, consumers } = this;
    const bindings = () =>
      consumers.map(({ patterns, options: { exchange = `${namespace}.events` } }) => ({ exchange, patterns }));
    const service = { name: `${namespace}.${this.options.service}`, bindings };
    return new LocalBus(new PostgresDeadLetterStore(() => withDeadlines(this.statements)), {
      namespace,
      service,
      ...this.busOptions(),
    });
  }

  private busOptions(): BusOptions {
    const { encode, broker, reportUnrouted = true } = this.options;
    const onUnrouted = (event: CloudEvent): void => {
      this.runtime?.countUnrouted();
      if (reportUnrouted) this.reports.onUnrouted(event, Boolean(broker));
    };
    return { encode, onUnrouted, onError: (error) => this.reports.report(error, { part: 'broker' }) };
  }

  private readonly checkStopped = (): void => {
    if (this.running) throw new Error('Add handlers before start()');
  };
}
