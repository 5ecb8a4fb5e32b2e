import type { RunningConsumer } from '../consumers/running-consumer.js';
import { withDeadline } from '../core/background.js';
import { batched, groupBy } from '../core/collections.js';
import { exportMetrics, type GaugeName, type Labels, type Reading } from '../core/metrics.js';
import type { Problem } from '../core/ports.js';
import type { Sample } from '../postgres/samples.js';
import { countQueues, countWaiting, readWaitingMs } from '../queue/counts.js';
import type { Coverage } from './coverage.js';
import { MissingConsumers } from './missing-consumers.js';
import type { ServiceParts } from './parts.js';
import type { Precedence } from './precedence.js';
import type { Presence } from './presence.js';
import { readStoredStatus } from './status.js';

/** The parts that know of other instances. */
interface Peers {
  readonly presence: Presence;
  readonly precedence: Precedence;
  readonly coverage: Coverage | undefined;
}

const timeoutsMs = { queueLength: 1_000, gauge: 1_500, findProblems: 3_000 };

/** Finds the problems of a running service and counts its waiting work, for `status()`, the metrics and the console. */
export class Monitor {
  private readonly missing: MissingConsumers;
  private readonly lastInQueue = new Map<RunningConsumer, number>();
  private readonly pendingCounts = new Map<RunningConsumer, Promise<number | null>>();
  // These two are batched, so that the consumers of a service share one statement.
  private readonly countStored = batched((names: readonly string[]) => countWaiting(this.service.log.database, names));
  private readonly readWaitingMs = batched((names: readonly string[]) =>
    readWaitingMs(this.service.log.database, this.service.queueTables, names),
  );

  constructor(
    private readonly service: ServiceParts,
    private readonly peers: Peers,
  ) {
    const names = service.consumers.filter(({ hasHandlers }) => hasHandlers).map(({ definition }) => definition.name);
    this.missing = new MissingConsumers(service.log, service.namespace, names, service.bus);
  }

  /** The problems that this process knows without asking a server. */
  problems(): readonly Problem[] {
    const { bus, consumers, loop, relay } = this.service;
    const ofConsumers = consumers.flatMap(problemsOf);
    const { presence, precedence, coverage } = this.peers;
    const whyWaiting = precedence.isYielding ? precedence.problems : (coverage?.problems() ?? []);
    const ofPeers = [...presence.problems, ...whyWaiting];
    return [...(bus?.problems?.() ?? []), ...ofConsumers, ...loop.problems(), ...relay.problems(), ...ofPeers];
  }

  /** Like `problems`, but first looks for work that is waiting elsewhere. `readStoredStatus` finds the remaining problems. Never rejects. */
  async findProblems(): Promise<readonly Problem[]> {
    const refreshing = Promise.allSettled([this.peers.coverage?.refresh()]);
    const looking = Promise.all([this.missing.problems().catch(() => []), this.lookForBacklog(), refreshing]);
    const [missing] = await withDeadline(looking, timeoutsMs.findProblems, () => [[]] as const);
    return [...this.problems(), ...missing];
  }

  /** Tells each watchdog about work that is waiting in a queue or table but is not reaching this instance. Never rejects. */
  async lookForBacklog(): Promise<void> {
    const consumers = this.service.consumers.filter(({ hasHandlers }) => hasHandlers);
    await Promise.all(consumers.map((consumer) => this.lookForBacklogOf(consumer)));
  }

  async readSamples(): Promise<readonly Sample[]> {
    exportMetrics();
    const { log, consumers, relay } = this.service;
    const counts = consumers.map(async (consumer) => [consumer.definition.name, await this.countWaiting(consumer)] as const);
    const waiting = new Map([[log.service, null], ...(await Promise.all(counts))]);
    const { pending, lagSeconds } = await relay.status();
    return [...waiting].map(([consumer, count]) => ({
      consumer,
      waiting: count,
      ...(consumer === log.service ? { pending, lagSeconds } : { pending: 0, lagSeconds: 0 }),
    }));
  }

  /**
   * Reads the gauges of a service, with a number of statements that does not depend on the number of consumers. Values that need an
   * unavailable database or broker are left out, and alerts detect the missing series.
   */
  async readGauges(): Promise<readonly Reading[]> {
    const { log, policy, relay, consumers, parts } = this.service;
    const { database, service } = log;
    const readings: Reading[] = [];
    const add = (name: GaugeName, value: number | boolean | null | undefined, labels: Labels = { service }): void => {
      if (value !== null && value !== undefined) readings.push({ name, labels, value: Number(value) });
    };
    const labelsOf = (consumer: string): Labels => (consumer === service ? { service } : { service, consumer });
    const [stored, own] = await Promise.all([readStoredStatus(log, policy), this.findProblems()]);
    // `stored.relay` is absent if the database could not be read, and then the other reads are skipped.
    const unlessDown = async <Result>(read: () => Promise<Result>): Promise<Result | undefined> =>
      stored.relay && withDeadline(read(), timeoutsMs.gauge, () => undefined).catch(() => undefined);
    const names = consumers.map(({ definition }) => definition.name);
    const [leadership, counts, ofParts, waiting] = await Promise.all([
      unlessDown(() => relay.status()),
      unlessDown(() => countQueues(database, names)),
      Promise.all(parts.map((part) => unlessDown(async () => part.readGauges?.(labelsOf)))),
      Promise.all(consumers.map((consumer) => this.countWaiting(consumer))),
    ]);

    add('ordermill_relay_lag_seconds', stored.relay?.lagSeconds);
    add('ordermill_relay_pending_events', stored.relay?.pending);
    add('ordermill_relay_leading', leadership?.isLeader);
    add('ordermill_timers_late_seconds', stored.timers?.lateSeconds);
    add('ordermill_timers_failing', stored.timers?.failing);
    for (const [code, { length }] of groupBy([...stored.problems, ...own], (problem) => problem.code))
      add('ordermill_problems', length, { service, code });
    for (const consumer of new Set([...names, ...(stored.paused ?? [])]))
      add('ordermill_consumer_paused', stored.paused?.includes(consumer), labelsOf(consumer));
    consumers.forEach(({ attached, definition }, index) => {
      const labels = labelsOf(definition.name);
      const count = counts?.[index];
      add('ordermill_consumer_attached', attached, labels);
      add('ordermill_queue_messages', waiting[index], labels);
      add('ordermill_queue_retrying_messages', count?.retrying, labels);
      add('ordermill_queue_postponed_messages', count?.postponed, labels);
      if (!definition.ordered) return;
      add('ordermill_held_subjects', count?.heldSubjects, labels);
      add('ordermill_held_events', count?.heldEvents, labels);
    });
    return [...readings, ...ofParts.flatMap((ofPart) => ofPart ?? [])];
  }

  private async lookForBacklogOf(consumer: RunningConsumer): Promise<void> {
    const [waitingMs] = await Promise.all([
      this.readWaitingMs(consumer.definition.name).catch(() => undefined),
      withDeadline(this.countInQueue(consumer), timeoutsMs.queueLength, () => undefined).catch(() => undefined),
    ]);
    // Readers with a store of their own claim from lanes. They are skipped, because a due job may be waiting for its group's limits.
    for (const { table, createStore } of consumer.readers.keys())
      if (!createStore) consumer.engine.watchdog.sawBacklog(table.kind, waitingMs?.[table.kind] ?? undefined);
  }

  /** Counts the messages that wait for a slot. Resolves with null when the broker or the database cannot tell within a second. */
  private countWaiting(consumer: RunningConsumer): Promise<number | null> {
    const counts = Promise.all([this.countInQueue(consumer), this.countStored(consumer.definition.name)]);
    const sum = counts.then(([inQueue, stored]) => (inQueue === null && stored === 0 ? null : (inQueue ?? 0) + stored));
    return withDeadline(sum, timeoutsMs.queueLength, () => null).catch(() => null);
  }

  /** During a broker outage, a count waits for the connection and outlasts its callers' deadlines. Later callers share it, so that counts do not pile up. */
  private countInQueue(consumer: RunningConsumer): Promise<number | null> {
    const count =
      this.pendingCounts.get(consumer) ?? this.countAndNoteBacklog(consumer).finally(() => this.pendingCounts.delete(consumer));
    this.pendingCounts.set(consumer, count);
    return count;
  }

  /**
   * Asks the bus for the length of a queue, and tells the watchdog of a backlog. A shrinking queue is no backlog, because another
   * instance is reading it. Resolves with null for a queue with neither messages nor consumers, because RabbitMQ reports the same of
   * a queue that has no leader.
   */
  private async countAndNoteBacklog(consumer: RunningConsumer): Promise<number | null> {
    const { bus, definition } = consumer;
    const queue = await bus?.consumersOf?.(definition.name);
    const count = queue?.waiting ?? (await bus?.waiting(definition.name)) ?? 0;
    const isBacklog = count > 0 && count >= (this.lastInQueue.get(consumer) ?? 0);
    // 0 reports a backlog of unknown age, and undefined reports none.
    consumer.engine.watchdog.sawBacklog('queue', isBacklog ? 0 : undefined);
    this.lastInQueue.set(consumer, count);
    return count === 0 && queue?.consumers === 0 ? null : count;
  }
}

const problemsOf = ({ definition: { name }, engine, receiver, readers, attached }: RunningConsumer): readonly Problem[] => {
  const { watchdog, backpressure } = engine;
  const detached = watchdog.isSuspended
    ? watchdog.suspension
    : (receiver?.refusal?.message ?? `${name} is not connected to its queue, and receives no events.`);
  const heldBack = `${name} is not taking work in this instance, because an event that was running during a crash has to run alone to find out whether it caused the crash. Other instances continue.`;
  // The receiver and the readers can all report refused copies. The receiver comes first, because it also stores the readers' dead
  // letters and its message names the queue.
  const refusals = [receiver, ...readers.values()].map((reader) => reader?.problems() ?? []);
  return [
    ...(attached ? [] : [{ code: 'consumer_detached', message: detached }]),
    ...(backpressure.isHeldBack ? [{ code: 'crash_isolation', message: heldBack }] : []),
    ...(refusals.find((found) => found.length > 0) ?? []),
    ...engine.problems(),
  ];
};
