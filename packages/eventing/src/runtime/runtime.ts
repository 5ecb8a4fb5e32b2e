import { ConsumerCounts } from '../consumers/consumer-counts.js';
import { Timers, type TimersOptions } from '../consumers/event-sourced-timers.js';
import { RunningConsumer } from '../consumers/running-consumer.js';
import type { ConsumerDefinition } from '../consumers/sources.js';
import { withDeadline } from '../core/background.js';
import { type Queryable, withDeadlines } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { addGauges, counterOf, exportMetrics, type Reading } from '../core/metrics.js';
import { type EventBus, type Failed, isConnected, type RetryPolicy } from '../core/ports.js';
import type { LogPage, ServiceLog, Written } from '../outbox/log.js';
import { Relay } from '../outbox/relay.js';
import { type Expiry, Retention } from '../outbox/retention.js';
import { Sampler } from '../postgres/samples.js';
import { type Wakeup, Wakeups, type WakeupsOptions } from '../postgres/wakeups.js';
import { ClaimLoop } from '../queue/claim-loop.js';
import { queueTables } from '../queue/counts.js';
import type { QueueTable } from '../queue/table.js';
import { InProcessEventBus } from '../transports/in-process/bus.js';
import type { PostgresBus } from '../transports/postgres/bus.js';
import { type ConsumerSettings, refreshSettings, storeSettings } from './consumer-settings.js';
import { Coverage } from './coverage.js';
import { expiriesOfService } from './expiries.js';
import { PendingWork } from './idle.js';
import { Monitor } from './monitor.js';
import type { Feature, Part, RuntimeContext, ServiceParts } from './parts.js';
import { Precedence, type PrecedenceOptions } from './precedence.js';
import { announceSubscriptions, Presence, type PresenceOptions } from './presence.js';
import { ProblemReporter } from './problem-reporter.js';
import { Routes } from './routes.js';

export interface RuntimeOptions extends Pick<RuntimeContext, 'log' | 'namespace' | 'offsetMs'> {
  /** The caller closes it after `drain`. Undefined when all queues are in the database. */
  readonly bus: EventBus | undefined;
  /** Fills the queues in the database. */
  readonly tables?: PostgresBus | undefined;
  /** The function with which the bus encodes events. Replays use it too. */
  readonly encode?: PostgresBus['options']['encode'];
  /** How this instance registers itself in eventing.instances. */
  readonly presence: Pick<PresenceOptions, 'transport' | 'subscribers' | 'onLate'>;
  /** For the services of a shop. */
  readonly precedence?: PrecedenceOptions | undefined;
  /** If set, instances wake each other with LISTEN/NOTIFY. */
  readonly listen?: Pick<WakeupsOptions, 'connect' | 'isChosen'> | undefined;
  /** `resultsMs` is how long a consumer keeps the results of its jobs. */
  readonly consumers: readonly (ConsumerDefinition & { readonly resultsMs?: number | undefined })[];
  /** Timers of an event-sourced service. A service made by `createEventing` sets `timers` on its consumers instead. */
  readonly timers?: Pick<TimersOptions, 'inbox' | 'begin' | 'handle' | 'isSlow'> | undefined;
  /** The retries of timers. */
  readonly policy: RetryPolicy;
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
  readonly monitor: Monitor;
  readonly pendingWork: PendingWork;
  /** Every table in which work of this service can wait. */
  readonly queueTables: readonly QueueTable[];
  readonly parts: readonly Part[];
  private readonly options: RuntimeOptions;
  private readonly precedence: Precedence;
  private readonly coverage: Coverage | undefined;
  private readonly wakeups: Wakeups | undefined;
  private readonly sampler: Sampler;
  private readonly consumers: readonly RunningConsumer[];
  private readonly timers: Timers | undefined;
  private readonly presence: Presence;
  private readonly reporter: ProblemReporter;
  private readonly unrouted: Reading;
  private isRunning = false;
  private removeGauges: (() => void) | undefined;

  /** Where two parts need each other, the earlier part gets a function that reaches the later part. */
  constructor(given: RuntimeOptions, features: readonly Feature[]) {
    const options = { ...given, log: withStatementDeadlines(given.log) };
    const { log, namespace, bus, tables, policy, offsetMs } = options;
    this.options = options;
    log.onCommit((written) => this.announce(written));

    this.precedence = new Precedence(options, options.precedence);
    this.coverage = createCoverage(options, () => this.relay.id);
    this.wakeups = createWakeups(options, (wakeup) => this.wake(wakeup));
    this.relay = createRelay(options, this.precedence, this.coverage, this.wakeups);
    this.loop = createLoop(options, this.precedence, () => this.consumers);
    this.sampler = new Sampler({ log, read: () => this.monitor.readSamples(), onError: errorsOf(options, 'samples') });

    const context = { log, namespace, bus, tables, loop: this.loop, offsetMs, instanceId: this.relay.id };
    const added = features.map((feature) => feature(context));
    this.queueTables = [...queueTables, ...added.flatMap((part) => part.queueTables ?? [])];
    this.consumers = createConsumers(options, context, added, this.sampler, () => this.presence);
    this.timers = createTimers(options, context, this.find(log.service));
    const routes = createRoutes(options, this.precedence, this.consumers);
    this.parts = [...added, routes, createRetention(options, added), ...(this.timers ? [this.timers] : [])];

    const { relay, consumers, timers, parts } = this;
    const service = { ...context, policy, relay, consumers, timers, parts, queueTables: this.queueTables };
    this.presence = createPresence(options, service, this.precedence);
    this.monitor = new Monitor(service, { presence: this.presence, precedence: this.precedence, coverage: this.coverage });
    this.reporter = new ProblemReporter(context, this.monitor);
    this.pendingWork = new PendingWork(service);
    this.unrouted = counterOf('ordermill_unrouted_events_total', { service: log.service });

    if (tables) tables.onCopied = (names, hasWokenOthers) => this.expect(names, hasWokenOthers);
    if (tables) tables.wakeOthers = this.wakeups?.ofQueues;
  }

  get database(): Queryable {
    return this.options.log.database;
  }

  /** Whether events can arrive. */
  get attached(): boolean {
    return this.consumers.length > 0 ? this.consumers.every(({ attached }) => attached) : isConnected(this.options.bus);
  }

  /** Why a consumer cannot attach until an operator acts. */
  get refusal(): Error | undefined {
    return this.consumers.find(({ receiver }) => receiver?.refusal)?.receiver?.refusal;
  }

  /** Stores the settings of features, and lists the consumers for operators. */
  async register(): Promise<void> {
    const { database, service } = this.options.log;
    await this.precedence.register();
    const { isYielding } = this.precedence;
    await Promise.all(this.parts.map(async (part) => part.register?.()));
    if (!isYielding) await storeSettings(database, service, settingsOf(this.options));
  }

  /** Subscribes the consumers to the bus. All statements come first, so if one fails, nothing has subscribed, and you can call this again. */
  async attach(): Promise<void> {
    exportMetrics();
    this.removeGauges ??= addGauges(() => this.monitor.readGauges());
    await Promise.all([this.presence.begin(), this.wakeups?.start()]);
    await Promise.all(this.consumers.map(({ engine }) => engine.backpressure.pause.start()));
    await Promise.all(this.consumers.map((consumer) => consumer.attach()));
    if (this.coverage) await announceSubscriptions();
  }

  /** Starts publishing, timers, retention and the reading of queues in the database. */
  start(): void {
    const { relay, parts, sampler, presence, reporter, consumers, pendingWork } = this;
    for (const part of [relay, ...parts, sampler, presence, reporter, ...consumers, pendingWork]) part.start?.();
    this.isRunning = true;
  }

  /** Finishes the messages and timers in progress, and publishes what their handlers have committed. */
  async drain(): Promise<void> {
    this.pendingWork.stop();
    this.isRunning = false;
    this.removeGauges?.();
    this.reporter.stop();
    // The parts that run handlers drain together, so that none of them takes new work while another is waiting for a handler.
    await Promise.all([...this.parts, ...this.consumers].map(async (part) => part.drain?.()));
    await withDeadline(this.relay.drain(), this.options.longestConfirmMs, () => undefined);
    // These outlast the relay, which still counts unrouted events, publishes as this instance and wakes other instances.
    await Promise.all([this.sampler.drain(), this.presence.drain(), this.wakeups?.drain()]);
  }

  /** Aborts the handlers that keep `drain` from resolving. Returns their number. */
  abandon(): number {
    void this.wakeups?.drain();
    return this.consumers.reduce((sum, { engine }) => sum + engine.scheduler.runner.abandon(), 0);
  }

  /** Applies a change of a consumer's stored pause at once. It ignores a failure, because the next poll reads the pause too. */
  async readPause(consumer: string): Promise<void> {
    if (this.isRunning) await Promise.allSettled([this.find(consumer)?.engine.backpressure.pause.refresh()]);
  }

  countUnrouted(): void {
    this.unrouted.value += 1;
    this.sampler.count(this.options.log.service, 'unrouted');
  }

  /** Called when the relay has filled these consumers' tables. Other instances need a wake-up too, because they may have free slots. */
  private expect(names: ReadonlySet<string>, hasWokenOthers: boolean): void {
    for (const name of names) {
      const wakeup = { kind: 'queue', name, due: Date.now() } as const;
      this.wake(wakeup);
      if (!hasWokenOthers) this.wakeups?.send(wakeup);
    }
  }

  /**
   * Wakes other instances for new events and timers. If this instance's relay leads, it has seen the events already, and needs a
   * wake-up only if their transaction is still open.
   */
  private announce({ events, nextTimer, consumer, transactionId }: Written): void {
    const { service: name } = this.options.log;
    if (events.length > 0 && (!this.relay.leads || transactionId !== undefined))
      this.wakeups?.send({ kind: 'log', name, due: 0 }, transactionId);
    if (nextTimer < Infinity) this.wakeups?.send({ kind: 'timers', name: consumer ?? name, due: nextTimer }, transactionId);
  }

  private wake({ kind, name, due }: Wakeup): void {
    if (kind === 'log') return this.relay.wake();
    this.find(name)?.expect(kind, due);
    if (kind === 'timers' && name === this.options.log.service) this.timers?.expectSet(due);
  }

  private find(name: string): RunningConsumer | undefined {
    return this.consumers.find(({ definition }) => definition.name === name);
  }
}

/** A consumer subscribes to the bus, and passes each message to its handlers. */
const createConsumers = (
  options: RuntimeOptions,
  { tables, ...context }: RuntimeContext,
  features: readonly Part[],
  sampler: Sampler,
  presence: () => Presence,
): readonly RunningConsumer[] =>
  options.consumers.map((definition) => {
    const counts = new ConsumerCounts(context.log.service, definition.name, sampler, options.onFailure);
    return new RunningConsumer(definition, counts, {
      ...context,
      features,
      isFilledByRelays: tables !== undefined,
      queueId: () => presence().queues.get(definition.name),
      onTimerFailure: options.onTimerFailure,
      onError: (error) => options.onError(error, 'consumer', definition.name),
    });
  });

const createWakeups = (options: RuntimeOptions, onWakeup: WakeupsOptions['onWakeup']): Wakeups | undefined => {
  const { listen, log, consumers } = options;
  const wakeups = listen && new Wakeups({ ...listen, service: log.service, onWakeup, onError: errorsOf(options, 'timers') });
  if (consumers.length > 0) wakeups?.listen('work');
  return wakeups;
};

const createCoverage = (options: RuntimeOptions, instanceId: () => string): Coverage | undefined =>
  options.bus instanceof InProcessEventBus
    ? new Coverage(options, options.bus, instanceId, options.precedence?.services.length ?? 0)
    : undefined;

const createRelay = (
  options: RuntimeOptions,
  precedence: Precedence,
  coverage: Coverage | undefined,
  wakeups: Wakeups | undefined,
): Relay => {
  const { log, bus, tables } = options;
  const mayPublish = async (page?: LogPage): Promise<boolean> => {
    if (!coverage) return true;
    if (!coverage.isCurrent(page)) await precedence.refresh();
    return !precedence.isYielding && coverage.mayPublish(page);
  };
  const onLead = (): void => wakeups?.listen('log');
  return new Relay({ log, bus, tables, mayPublish, revision: coverage?.revision, onLead, onError: errorsOf(options, 'relay') });
};

const createLoop = (options: RuntimeOptions, precedence: Precedence, consumers: () => readonly RunningConsumer[]): ClaimLoop => {
  const onPollError = (error: unknown): void => {
    for (const { engine } of consumers()) engine.watchdog.note(error);
    options.onError(error, 'timers');
  };
  return new ClaimLoop(options.log.database, onPollError, () => !precedence.isYielding);
};

/** The timers of an event-sourced service pause together with its default consumer. */
const createTimers = (options: RuntimeOptions, context: RuntimeContext, consumer?: RunningConsumer): Timers | undefined => {
  const { timers, policy, onTimerFailure: onFailure } = options;
  const { log, loop, offsetMs } = context;
  const isPaused = (): boolean => consumer?.engine.backpressure.pause.isPaused === true;
  const onError = errorsOf(options, 'timers');
  return timers && new Timers({ ...timers, log, loop, policy, offsetMs, isPaused, onFailure, onError });
};

const createRoutes = (options: RuntimeOptions, precedence: Precedence, consumers: readonly RunningConsumer[]): Routes => {
  const { log, namespace, bus } = options;
  const hasEncode = options.encode !== undefined;
  return new Routes({ log, namespace, bus, hasEncode, consumers, precedence, onError: errorsOf(options, 'samples') });
};

const createRetention = (options: RuntimeOptions, features: readonly Part[]): Retention => {
  const { log, inboxMs, expiries } = options;
  const others = [...expiries, ...features.flatMap((part) => part.expiries ?? []), ...expiriesOfService(log.service, inboxMs)];
  return new Retention({ log, inboxMs, others, onError: errorsOf(options, 'retention') });
};

const createPresence = (options: RuntimeOptions, service: ServiceParts, precedence: Precedence): Presence => {
  const { log, instanceId, parts } = service;
  return new Presence(service, {
    ...options.presence,
    precedence: options.precedence,
    onHeartbeat: async () => {
      await precedence.refresh();
      if (!precedence.isYielding) await refreshSettings(log.database, instanceId, settingsOf(options));
      await Promise.all(parts.map(async (part) => part.onHeartbeat?.()));
    },
    onError: errorsOf(options, 'samples'),
  });
};

const settingsOf = ({ consumers, namespace, inboxMs }: RuntimeOptions): readonly ConsumerSettings[] =>
  consumers.map(({ name, patterns, policy: { delays }, ordered = false, exchange, resultsMs = 0 }) => {
    return { consumer: name, namespace, patterns, delays, ordered, exchange, inboxMs, resultsMs };
  });

const withStatementDeadlines = (log: ServiceLog): ServiceLog => {
  return { service: log.service, database: withDeadlines(log.database), onCommit: (listener) => log.onCommit(listener) };
};

const errorsOf = (options: RuntimeOptions, part: Parameters<RuntimeOptions['onError']>[1]) => (error: unknown) =>
  options.onError(error, part);
