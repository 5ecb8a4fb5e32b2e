import { ConsumerCounts } from '../consumers/consumer-counts.js';
import { type ConsumerInput, definitionOf } from '../consumers/consumer-input.js';
import { Timers, type TimersOptions } from '../consumers/event-sourced-timers.js';
import { RunningConsumer } from '../consumers/running-consumer.js';
import type { ConsumerContext } from '../consumers/sources.js';
import { withDeadline } from '../core/background.js';
import { type Queryable, withDeadlines } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { addGauges, counterOf, exportMetrics, type Reading } from '../core/metrics.js';
import type { EventBus, Failed, Problem, RetryPolicy } from '../core/ports.js';
import type { ServiceLog, Written } from '../outbox/log.js';
import { Relay } from '../outbox/relay.js';
import { type Expiry, Retention } from '../outbox/retention.js';
import { Sampler } from '../postgres/samples.js';
import { type Wakeup, Wakeups, type WakeupsOptions } from '../postgres/wakeups.js';
import { ClaimLoop } from '../queue/claim-loop.js';
import { queueTables } from '../queue/counts.js';
import type { QueueTable } from '../queue/table.js';
import type { PostgresBus } from '../transports/postgres/bus.js';
import { type ConsumerSettings, refreshSettings, storeSettings } from './consumer-settings.js';
import { expiriesOfService } from './expiries.js';
import { PendingWork } from './idle.js';
import { Monitor } from './monitor.js';
import type { Feature, Part } from './parts.js';
import { Precedence, type PrecedenceOptions } from './precedence.js';
import { Presence, type PresenceOptions } from './presence.js';
import { ProblemReporter } from './problem-reporter.js';
import { Routes } from './routes.js';

export interface RuntimeOptions {
  readonly log: ServiceLog;
  readonly namespace: string;
  /** The caller closes it after `drain`. */
  readonly bus: EventBus;
  /** Fills the queues in the database. It can be `bus` itself. */
  readonly tables?: PostgresBus | undefined;
  /** The function with which the bus encodes events. Replays use it too. */
  readonly encode?: PostgresBus['options']['encode'];
  /** If set, this instance registers itself in eventing.instances. */
  readonly presence?: Pick<PresenceOptions, 'transport' | 'subscribers' | 'onLate'>;
  /** For the services of a shop. It needs `presence`. */
  readonly precedence?: PrecedenceOptions | undefined;
  /** If set, instances wake each other with LISTEN/NOTIFY. */
  readonly listen?: Pick<WakeupsOptions, 'connect' | 'isChosen'> | undefined;
  /** `resultsMs` is how long a consumer keeps the results of its jobs. */
  readonly consumers: readonly (ConsumerInput & { readonly resultsMs?: number | undefined })[];
  /** Timers of an event-sourced service. A service made by `createEventing` sets `timers` on its consumers instead. */
  readonly timers?: Pick<TimersOptions, 'inbox' | 'begin' | 'handle' | 'isSlow'> | undefined;
  /** The retries of timers. */
  readonly policy: RetryPolicy;
  /** How far tests have moved the time. */
  readonly offsetMs?: () => number;
  readonly inboxMs: number;
  /** More rows to delete. */
  readonly expiries: readonly Expiry[];
  /** How long `drain` waits for the relay. Events without a confirm are published after the next start. */
  readonly longestConfirmMs: number;
  readonly onFailure: (outcome: Failed, event: CloudEvent | undefined, consumer: string) => void;
  readonly onTimerFailure: NonNullable<TimersOptions['onFailure']>;
  /** Called with every other error. The part that failed keeps running. */
  readonly onError: (error: unknown, part: 'relay' | 'consumer' | 'timers' | 'retention' | 'samples', consumer?: string) => void;
}

/** Runs the background work of a service and of its features, for `createEventing` and for the shop. Call `attach` and `register`, then `start`. */
export class Runtime {
  readonly relay: Relay;
  readonly loop: ClaimLoop;
  /** Every table in which work of this service can wait. */
  readonly queueTables: readonly QueueTable[];
  readonly parts: readonly Part[];
  private readonly log: ServiceLog;
  private readonly consumers: readonly RunningConsumer[];
  private readonly timers: Timers | undefined;
  private readonly sampler: Sampler;
  private readonly monitor: Monitor;
  private readonly presence: Presence | undefined;
  private readonly precedence: Precedence;
  private readonly reporter: ProblemReporter | undefined;
  private readonly wakeups: Wakeups | undefined;
  private readonly unrouted: Reading;
  private readonly pendingWork: PendingWork;
  private isRunning = false;
  private removeGauges: (() => void) | undefined;

  constructor(
    private readonly options: RuntimeOptions,
    features: readonly Feature[] = [],
  ) {
    const { bus, tables, namespace, policy, inboxMs, offsetMs = (): number => 0 } = options;
    const { service, database } = options.log;
    const log: ServiceLog = {
      service,
      database: withDeadlines(database),
      onCommit: (listener) => options.log.onCommit(listener),
    };
    const errorsOf = (part: Parameters<RuntimeOptions['onError']>[1]) => (error: unknown) => options.onError(error, part);
    this.log = log;
    this.wakeups =
      options.listen && new Wakeups({ ...options.listen, service, onWakeup: this.wake, onError: errorsOf('timers') });
    if (options.consumers.length > 0) this.wakeups?.listen('work');
    log.onCommit((written) => this.announce(written));
    this.precedence = new Precedence(log, options.precedence);
    const { mayPublish } = this.precedence;
    this.relay = new Relay({
      log,
      bus,
      tables,
      mayPublish,
      onLead: () => this.wakeups?.listen('log'),
      onError: errorsOf('relay'),
    });
    const onPollError = (error: unknown): void => {
      for (const { engine } of this.consumers) engine.watchdog.note(error);
      options.onError(error, 'timers');
    };
    const loop = new ClaimLoop(log.database, onPollError, () => !this.precedence.isYielding);
    this.loop = loop;
    const context = { log, namespace, bus, tables, loop, offsetMs, instanceId: this.relay.id };
    const added = features.map((feature) => feature(context));
    this.queueTables = [...queueTables, ...added.flatMap((part) => part.queueTables ?? [])];
    this.sampler = new Sampler({ log, read: () => this.monitor.readSamples(), onError: errorsOf('samples') });
    const shared = {
      log,
      namespace,
      bus: bus === tables ? undefined : bus,
      loop,
      isFilled: tables !== undefined,
      offsetMs,
      extend: (consumer: ConsumerContext) => added.flatMap((part) => part.extend?.(consumer) ?? []),
      onTimerFailure: options.onTimerFailure,
    };
    this.consumers = options.consumers.map(definitionOf).map((definition) => {
      const counts = new ConsumerCounts(service, definition.name, this.sampler, options.onFailure);
      const queueId = (): string | undefined => this.presence?.queues.get(definition.name);
      const onError = (error: unknown): void => options.onError(error, 'consumer', definition.name);
      return new RunningConsumer(definition, counts, { ...shared, queueId, onError });
    });
    if (tables) tables.onCopied = (names, hasWokenOthers) => this.expect(names, hasWokenOthers);
    if (tables) tables.wakeOthers = this.wakeups?.ofQueues;
    const isBound = (): boolean => this.attached && bus.connected;
    this.presence =
      options.presence &&
      new Presence({
        ...options.presence,
        log,
        namespace,
        id: this.relay.id,
        reach: options.precedence?.reach,
        consumers: this.consumers.map(({ definition: { name, patterns, ordered, exchange } }) => ({
          consumer: name,
          patterns,
          ordered,
          exchange,
          schedules: added.flatMap((part) => part.namesOf?.(name) ?? []),
        })),
        isBound,
        listInFlight: () =>
          new Map(
            this.consumers.flatMap(({ definition, receiver }) => {
              const ids = receiver?.inFlightIds;
              return ids ? [[definition.name, { ids, returned: receiver.returned }]] : [];
            }),
          ),
        onHeartbeat: async () => {
          if (await mayPublish()) await refreshSettings(log.database, this.relay.id, this.settings);
          await Promise.all(this.parts.map(async (part) => part.onHeartbeat?.()));
        },
        onError: errorsOf('samples'),
      });
    const isPaused = (): boolean => this.find(service)?.engine.backpressure.pause.isPaused === true;
    this.timers =
      options.timers &&
      new Timers({
        ...options.timers,
        log,
        loop,
        policy,
        offsetMs,
        isPaused,
        onFailure: options.onTimerFailure,
        onError: errorsOf('timers'),
      });
    const others = [...options.expiries, ...added.flatMap((part) => part.expiries ?? []), ...expiriesOfService(service, inboxMs)];
    this.parts = [
      ...added,
      new Routes({
        log,
        namespace,
        bus,
        hasEncode: options.encode !== undefined,
        consumers: this.consumers.map(({ definition }) => definition),
        isBound,
        isYielding: () => this.precedence.isYielding,
        onError: errorsOf('samples'),
      }),
      new Retention({ log, inboxMs, others, onError: errorsOf('retention') }),
      ...(this.timers ? [this.timers] : []),
    ];
    const { relay, consumers, timers, parts } = this;
    const serviceParts = { ...context, policy, relay, consumers, timers, parts, queueTables: this.queueTables };
    this.monitor = new Monitor(serviceParts, this.presence);
    this.reporter = this.presence && new ProblemReporter({ database: log.database, instanceId: relay.id, monitor: this.monitor });
    this.pendingWork = new PendingWork(serviceParts);
    this.unrouted = counterOf('ordermill_unrouted_events_total', { service });
  }

  get database(): Queryable {
    return this.log.database;
  }

  get revision(): number {
    return this.pendingWork.revision;
  }

  /** Whether events can arrive. */
  get attached(): boolean {
    return this.consumers.length > 0 ? this.consumers.every(({ attached }) => attached) : this.options.bus.connected;
  }

  /** Why a consumer cannot attach until an operator acts. */
  get refusal(): Error | undefined {
    return this.consumers.find(({ receiver }) => receiver?.refusal)?.receiver?.refusal;
  }

  /** Stores the settings of features, and lists the consumers for operators. */
  async register(): Promise<void> {
    const { database, service } = this.log;
    const mayPublish = await this.precedence.mayPublish();
    await Promise.all(this.parts.map(async (part) => part.register?.()));
    if (mayPublish) await storeSettings(database, service, this.settings);
  }

  /** Starts to receive messages. */
  async attach(): Promise<void> {
    exportMetrics();
    this.removeGauges ??= addGauges(() => this.monitor.readGauges());
    if (this.presence) await Promise.all([this.presence.begin(), this.wakeups?.start()]);
    await Promise.all(this.consumers.map((consumer) => consumer.attach()));
  }

  /** Starts timers and publishing. */
  start(): void {
    for (const part of [this.relay, ...this.parts, this.sampler, this.presence, this.reporter, ...this.consumers])
      part?.start?.();
    this.isRunning = true;
    this.pendingWork.start();
  }

  /** Finishes the messages and timers in progress, and publishes what their handlers have committed. */
  async drain(): Promise<void> {
    this.pendingWork.stop();
    this.isRunning = false;
    this.removeGauges?.();
    this.reporter?.stop();
    await Promise.all([...this.parts, ...this.consumers].map(async (part) => part.drain?.()));
    await withDeadline(this.relay.drain(), this.options.longestConfirmMs, () => undefined);
    await Promise.all([this.sampler.drain(), this.presence?.drain(), this.wakeups?.drain()]);
  }

  /** Aborts the handlers that keep `drain` from resolving. Returns their number. */
  abandon(): number {
    void this.wakeups?.drain();
    return this.consumers.reduce((sum, consumer) => sum + consumer.abandon(), 0);
  }

  /** Follows a change of the stored pause at once. Never rejects: the next poll reads it too. */
  async readPause(consumer: string): Promise<void> {
    if (this.isRunning) await Promise.allSettled([this.find(consumer)?.engine.backpressure.pause.refresh()]);
  }

  countUnrouted(): void {
    this.unrouted.value += 1;
    this.sampler.count(this.log.service, 'unrouted');
  }

  problems(): readonly Problem[] {
    return this.monitor.problems();
  }

  findProblems(): Promise<readonly Problem[]> {
    return this.monitor.findProblems();
  }

  idle(): Promise<void> {
    return this.pendingWork.idle();
  }

  lookAhead(): ReturnType<PendingWork['lookAhead']> {
    return this.pendingWork.lookAhead();
  }

  hasOpenWork(): Promise<boolean> {
    return this.pendingWork.hasOpenWork();
  }

  /** Called when the relay has filled these consumers' tables. Other instances need a wake-up too, because they may have free slots. */
  private expect(names: ReadonlySet<string>, hasWokenOthers = false): void {
    for (const name of names) {
      const wakeup = { kind: 'queue', name, due: Date.now() } as const;
      this.wake(wakeup);
      if (!hasWokenOthers) this.wakeups?.send(wakeup);
    }
  }

  /** Tells other instances about a commit. If this instance leads, it only needs a wake-up to learn when an open transaction has ended. */
  private announce({ events, nextTimer, consumer, transactionId }: Written): void {
    const { service: name } = this.log;
    if (events.length > 0 && (!this.relay.leads || transactionId !== undefined))
      this.wakeups?.send({ kind: 'log', name, due: 0 }, transactionId);
    if (nextTimer < Infinity) this.wakeups?.send({ kind: 'timers', name: consumer ?? name, due: nextTimer }, transactionId);
  }

  private readonly wake = ({ kind, name, due }: Wakeup): void => {
    if (kind === 'log') return this.relay.wake();
    this.find(name)?.expect(kind, due);
    if (kind === 'timers' && name === this.log.service) this.timers?.expectSet(due);
  };

  private get settings(): readonly ConsumerSettings[] {
    const { consumers, namespace, inboxMs } = this.options;
    return consumers.map(({ name, patterns, policy: { delays }, ordered = false, exchange, resultsMs = 0 }) => {
      return { consumer: name, namespace, patterns, delays, ordered, exchange, inboxMs, resultsMs };
    });
  }

  private find(name: string): RunningConsumer | undefined {
    return this.consumers.find(({ definition }) => definition.name === name);
  }
}
