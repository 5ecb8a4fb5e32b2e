import { withDeadline } from '../core/background.js';
import { type Queryable, withDeadlines } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { gathered } from '../core/gathered.js';
import type { EventBus, Problem } from '../core/ports.js';
import type { Failed, RetryPolicy } from '../handling/retries.js';
import { LocalBus } from '../transports/in-process/local-bus.js';
import type { PostgresBus } from '../transports/postgres/bus.js';
import { readBacklogs } from '../postgres/backlogs.js';
import { ClaimLoop } from '../postgres/claim-loop.js';
import type { ServiceLog, Written } from '../outbox/log.js';
import { Relay } from '../outbox/relay.js';
import { Replayer } from '../outbox/replayer.js';
import { expiriesOfService, type Expiry, Retention } from '../outbox/retention.js';
import { type Sample, Sampler } from '../postgres/samples.js';
import { Timers, type TimersOptions } from '../postgres/timers.js';
import { type Wakeup, Wakeups, type WakeupsOptions } from '../postgres/wakeups.js';
import { type ConsumerShape, definitionOf } from './consumer-shapes.js';
import { readGauges } from './gauges.js';
import { hasNoStoredWork, hasPendingEvents, lookAtNamespace, type Quiet, untilQuiet } from './idle.js';
import { MissingConsumers } from './missing-consumers.js';
import { Presence, type PresenceOptions } from './presence.js';
import { type Outlook, RunningConsumer } from './running-consumer.js';
import { addGauges, counterOf, exportMetrics, type Reading } from './metrics.js';

export interface RuntimeOptions {
  readonly log: ServiceLog;
  readonly namespace: string;
  /** The caller closes it after `drain`. */
  readonly bus: EventBus;
  /** Fills the queues in the database. It can be `bus` itself. */
  readonly tables?: PostgresBus | undefined;
  /** That of the bus, for replays. */
  readonly encode?: PostgresBus['options']['encode'];
  /** With it, other instances know of this one. */
  readonly presence?: Pick<PresenceOptions, 'transport' | 'subscribers'>;
  /** With it, instances wake each other. */
  readonly listen?: Pick<WakeupsOptions, 'connect' | 'isChosen'> | undefined;
  readonly consumers: readonly ConsumerShape[];
  /** Timers on the batched store. On the service's own client, a consumer has `timers`. */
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
  /** Called with every other error. The part continues. */
  readonly onError: (error: unknown, part: 'relay' | 'consumer' | 'timers' | 'retention' | 'samples', consumer?: string) => void;
}

const longestLookMs = 3_000;

/** Running services of this process without a broker. */
const local = new Set<Runtime>();

/** Assembles the background work of a service, for `createEventing` and for the shop. Call `attach` and `register`, then `start`. */
export class Runtime {
  readonly relay: Relay;
  readonly loop: ClaimLoop;
  readonly replays: Replayer;
  private readonly log: ServiceLog;
  private readonly consumers: readonly RunningConsumer[];
  private readonly timers: Timers | undefined;
  private readonly retention: Retention;
  private readonly sampler: Sampler;
  private readonly missing: MissingConsumers;
  private readonly presence: Presence | undefined;
  private readonly wakeups: Wakeups | undefined;
  private readonly unrouted: Reading;
  private commits = 0;
  private isRunning = false;
  private removeGauges: (() => void) | undefined;

  constructor(private readonly options: RuntimeOptions) {
    const { bus, tables, namespace, policy, inboxMs, offsetMs = (): number => 0 } = options;
    const { service, database } = options.log;
    const log: ServiceLog = {
      service,
      database: withDeadlines(database),
      onCommit: (listener) => options.log.onCommit(listener),
    };
    const errorsOf = (part: Parameters<RuntimeOptions['onError']>[1]) => (error: unknown) => options.onError(error, part);
    this.log = log;
    log.onCommit(() => (this.commits += 1));
    this.wakeups =
      options.listen && new Wakeups({ ...options.listen, service, onWakeup: this.wake, onError: errorsOf('timers') });
    if (options.consumers.length > 0) this.wakeups?.listen('work');
    log.onCommit((written) => this.announce(written));
    this.relay = new Relay({ log, bus, tables, onLead: () => this.wakeups?.listen('log'), onError: errorsOf('relay') });
    const loop = new ClaimLoop(log.database, (error) => {
      for (const { watchdog } of this.consumers) watchdog.note(error);
      options.onError(error, 'timers');
    });
    this.loop = loop;
    const { encode } = options;
    this.replays = new Replayer({ ...log, namespace, bus, tables, loop, encode, onError: errorsOf('relay') });
    const readBacklog = gathered((consumers: readonly string[]) => readBacklogs(log.database, consumers));
    const shared = { log, bus: bus === tables ? undefined : bus, loop, isFilled: tables !== undefined, offsetMs, readBacklog };
    this.consumers = options.consumers.map(definitionOf).map((definition) => {
      const onFailure = (outcome: Failed, event: CloudEvent | undefined): void => {
        this.sampler.count(definition.name, 'failed');
        if (outcome.type === 'park') this.sampler.count(definition.name, 'parked');
        options.onFailure(outcome, event, definition.name);
      };
      const queueId = (): string | undefined => this.presence?.queues.get(definition.name);
      const onError = (error: unknown): void => options.onError(error, 'consumer', definition.name);
      return new RunningConsumer(definition, { ...shared, queueId, onFailure, onError });
    });
    if (tables) tables.onCopied = (names) => this.expect(names);
    this.presence =
      options.presence &&
      new Presence({
        ...options.presence,
        log,
        namespace,
        id: this.relay.id,
        consumers: this.consumers.map(({ definition: { name, patterns, ordered, exchange, schedules } }) => ({
          consumer: name,
          patterns,
          ordered,
          exchange,
          schedules: schedules?.map((schedule) => schedule.name),
        })),
        isBound: () => this.attached && bus.connected,
        onError: errorsOf('samples'),
      });
    const firing = this.consumers.find(({ timers }) => timers);
    const isPaused = (): boolean => this.find(service)?.flow.pause.isPaused === true;
    const timers = firing?.timers ? { ...firing.timers, parksRejected: true } : options.timers && { ...options.timers, isPaused };
    const onTimersError = (error: unknown): void => {
      firing?.watchdog.note(error);
      options.onError(error, 'timers');
    };
    this.timers =
      timers && new Timers({ ...timers, log, loop, policy, offsetMs, onFailure: options.onTimerFailure, onError: onTimersError });
    const names = options.consumers.flatMap(({ name, patterns }) => (patterns.length > 0 ? name : []));
    this.missing = new MissingConsumers(log, namespace, names, bus);
    const others = [...options.expiries, ...expiriesOfService(service, inboxMs)];
    this.retention = new Retention({ log, inboxMs, others, onError: errorsOf('retention') });
    this.sampler = new Sampler({ log, read: () => this.readSamples(), onError: errorsOf('samples') });
    this.unrouted = counterOf('ordermill_unrouted_events_total', { service });
  }

  get database(): Queryable {
    return this.log.database;
  }

  /** Grows whenever work has been done. */
  get revision(): number {
    return this.consumers.reduce((sum, { revision }) => sum + revision, this.commits);
  }

  /** Whether events can arrive. */
  get attached(): boolean {
    return this.consumers.length > 0 ? this.consumers.every(({ attached }) => attached) : this.options.bus.connected;
  }

  /** Why a consumer cannot attach until an operator acts. */
  get refusal(): Error | undefined {
    return this.consumers.find(({ refusal }) => refusal)?.refusal;
  }

  /** Stores the schedules, and the consumers for operators. One that has only schedules here may have a queue that others read. */
  async register(): Promise<void> {
    const { database, service } = this.log;
    await Promise.all(this.consumers.map(({ schedules }) => schedules.declare()));
    const rows = this.options.consumers.map(({ name, patterns, policy: { delays }, ordered = false, exchange }) => {
      return { consumer: name, patterns, delays, ordered, exchange };
    });
    await database.query({
      text: `insert into eventing.consumers (service, namespace, consumer, patterns, delays, ordered, exchange, inbox_ms)
             select $1::text, $2::text, known.*, $4::text::float8 from json_to_recordset($3::text::json)
               as known (consumer text, patterns jsonb, delays jsonb, ordered boolean, exchange text) order by consumer
             on conflict (consumer) do update set namespace = excluded.namespace, patterns = excluded.patterns, delays = excluded.delays,
               ordered = excluded.ordered, exchange = excluded.exchange, inbox_ms = excluded.inbox_ms, started_at = now()
             where excluded.patterns <> '[]' or consumers.patterns = '[]'`,
      values: [service, this.options.namespace, JSON.stringify(rows), `${this.options.inboxMs}`],
    });
  }

  /** Starts to receive messages. */
  async attach(): Promise<void> {
    exportMetrics();
    const { log, relay, consumers } = this;
    const measured = { log, relay, consumers, policy: this.options.policy, findProblems: () => this.findProblems() };
    this.removeGauges ??= addGauges(() => readGauges(measured));
    if (this.presence) await Promise.all([this.presence.begin(), this.wakeups?.start()]);
    await Promise.all(this.consumers.map((consumer) => consumer.attach()));
  }

  /** Starts timers and publishing. */
  start(): void {
    for (const part of [this.relay, this.replays, this.retention, this.sampler, this.timers, this.presence, ...this.consumers])
      part?.start();
    this.isRunning = true;
    if (this.options.bus instanceof LocalBus) local.add(this);
  }

  /** Finishes the messages and timers in progress, and publishes what their handlers have committed. */
  async drain(): Promise<void> {
    local.delete(this);
    this.isRunning = false;
    this.removeGauges?.();
    await Promise.all([
      this.timers?.drain(),
      this.replays.drain(),
      this.retention.drain(),
      ...this.consumers.map((consumer) => consumer.drain()),
    ]);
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
    if (this.isRunning) await Promise.allSettled([this.find(consumer)?.flow.pause.refresh()]);
  }

  countUnrouted(): void {
    this.unrouted.value += 1;
    this.sampler.count(this.log.service, 'unrouted');
  }

  /** The problems that this process knows without asking a server. */
  problems(): readonly Problem[] {
    const consumers = this.consumers.flatMap((consumer) => consumer.problems());
    return [...(this.options.bus.problems?.() ?? []), ...consumers, ...this.relay.problems()];
  }

  /** As `problems`, after a look for work that waits elsewhere. `readStoredStatus` has the others. Never rejects. */
  async findProblems(): Promise<readonly Problem[]> {
    const looking = Promise.all([this.missing.problems().catch(() => []), ...this.consumers.map((one) => one.lookForBacklog())]);
    const [missing] = await withDeadline(looking, longestLookMs, () => [[]] as const);
    return [...this.problems(), ...missing];
  }

  /** Resolves when no work is left: in the services of this process without a broker, or in those that share its tables. */
  async idle(): Promise<void> {
    const { bus, tables, namespace, policy } = this.options;
    await untilQuiet(async () => {
      if (local.has(this)) return this.lookAtProcess();
      if (bus === tables && this.isRunning) return lookAtNamespace(this.log.database, namespace, policy);
      throw new Error(
        "idle() needs a service that runs without a broker: call start() first, and leave out `broker` or set it to 'postgres'",
      );
    });
  }

  /** For `advance`: whether events of this service are on their way, and when its consumers have work. */
  async lookAhead(): Promise<{ readonly isPublishing: boolean; readonly consumers: readonly Outlook[] }> {
    const isPublishing = await hasPendingEvents(this.log.database, this.log.service);
    if (isPublishing) this.relay.wake();
    return { isPublishing, consumers: await Promise.all(this.consumers.map((consumer) => consumer.lookAhead())) };
  }

  /** The relay has filled the tables of these consumers. Other instances may have free places, also where this one handles. */
  private expect(names: ReadonlySet<string>): void {
    for (const name of names) {
      const wakeup = { kind: 'queue', name, due: Date.now() } as const;
      this.wake(wakeup);
      this.wakeups?.send(wakeup);
    }
  }

  /** Tells other instances of a commit. The leader needs a wake-up only to learn when its transaction has ended. */
  private announce({ events, nextTimer, consumer, transactionId }: Written): void {
    const { service: name } = this.log;
    if (events.length > 0 && (!this.relay.leads || transactionId !== undefined))
      this.wakeups?.send({ kind: 'log', name, due: 0 }, transactionId);
    if (nextTimer < Infinity) this.wakeups?.send({ kind: 'timers', name: consumer ?? name, due: nextTimer }, transactionId);
  }

  private readonly wake = ({ kind, name, due }: Wakeup): void => {
    const consumer = this.find(name);
    if (kind === 'log') this.relay.wake();
    else if (kind === 'queue') consumer?.expect();
    else if (name === this.log.service) this.timers?.expectSet(due);
    else consumer?.expectTimer(due);
  };

  private find(name: string): RunningConsumer | undefined {
    return this.consumers.find(({ definition }) => definition.name === name);
  }

  private async lookAtProcess(): Promise<Quiet> {
    // Another test may have closed the client of a service that it did not stop.
    const states = await Promise.all(
      [...local].map((other) => (other === this ? this.isIdle() : other.isIdle().catch(() => true))),
    );
    return { isIdle: states.every(Boolean), revision: `${[...local].reduce((sum, runtime) => sum + runtime.revision, 0)}` };
  }

  private async isIdle(): Promise<boolean> {
    const { database, service } = this.log;
    const consumers = this.consumers.map(({ definition }) => definition.name);
    // Otherwise their events would count as pending until the delay has passed.
    for (const consumer of this.consumers) if (consumer.flow.pause.isPaused) await consumer.storeRetries();
    const isStoredIdle = await hasNoStoredWork(database, { service, consumers, timers: this.timers && this.options.policy });
    return isStoredIdle && this.consumers.every(({ isIdle }) => isIdle);
  }

  private async readSamples(): Promise<readonly Sample[]> {
    exportMetrics();
    const { service } = this.log;
    const counts = this.consumers.map(async (consumer) => [consumer.definition.name, await consumer.waiting()] as const);
    const waiting = new Map([[service, null], ...(await Promise.all(counts))]);
    const { pending, lagSeconds } = await this.relay.status();
    return [...waiting].map(([consumer, count]) => ({
      consumer,
      waiting: count,
      ...(consumer === service ? { pending, lagSeconds } : { pending: 0, lagSeconds: 0 }),
    }));
  }
}
