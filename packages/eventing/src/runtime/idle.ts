import * as nodeTimers from 'node:timers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Timers } from '../consumers/event-sourced-timers.js';
import type { RunningConsumer } from '../consumers/running-consumer.js';
import { groupBy } from '../core/collections.js';
import { readMark } from '../outbox/log-mark.js';
import { listRefusedEvents } from '../outbox/refused-events.js';
import { readRelayStatus } from '../outbox/relay-status.js';
import { readInstances } from '../postgres/instances.js';
import { hasOpenJobs, readMsUntilDue } from '../queue/counts.js';
import { InProcessEventBus } from '../transports/in-process/bus.js';
import type { ServiceParts } from './parts.js';

/** Whether no work is left. `revision` changes whenever work has been done. */
interface Quiet {
  readonly isIdle: boolean;
  readonly revision: string;
}

/** How long a consumer in one instance has nothing to do, in milliseconds, and why. */
interface NextDue {
  readonly consumer: string;
  readonly isBusy: boolean;
  /** Until stored work is due, and a pause has ended. */
  readonly dueMs: number;
  /** Until the rate limit allows the work that is in flight. */
  readonly limitedMs: number;
}

/** Running services of this process with queues in memory. */
const local = new Set<PendingWork>();

/** Finds the work that a service has left, and when it is due. Only `idle()` and `advance` need this, so it serves tests. */
export class PendingWork {
  private commits = 0;
  private isRunning = false;

  constructor(private readonly service: ServiceParts) {
    service.log.onCommit(() => (this.commits += 1));
  }

  /** Grows whenever work has been done. */
  get revision(): number {
    return this.service.consumers.reduce((sum, { counts }) => sum + counts.attempts, this.commits);
  }

  start(): void {
    this.isRunning = true;
    if (this.service.bus instanceof InProcessEventBus) local.add(this);
  }

  stop(): void {
    local.delete(this);
    this.isRunning = false;
  }

  /** Resolves when no work is left. With queues in memory, it waits for this process's services, and on PostgreSQL for the whole namespace. */
  async idle(): Promise<void> {
    await untilQuiet(async () => {
      if (local.has(this)) return this.lookAtProcess();
      if (!this.service.bus && this.isRunning) return this.lookAtNamespace();
      throw new Error(
        "idle() needs a service that runs without RabbitMQ: call start() first, and leave out `broker` or set it to 'memory'",
      );
    });
  }

  /** For `advance`: whether events of this service are on their way, and when its consumers have work. */
  async lookAhead(): Promise<{ readonly isPublishing: boolean; readonly consumers: readonly NextDue[] }> {
    const { log, relay, consumers, timers } = this.service;
    const isPublishing = await this.hasPendingEvents(log.service);
    if (isPublishing) relay.wake();
    const looks = consumers.map((consumer) => this.lookAheadOfConsumer(consumer));
    if (timers) looks.push(this.lookAheadOfTimers(timers));
    return { isPublishing, consumers: await Promise.all(looks) };
  }

  /** Whether this service has work that is running, is due, or will be retried without an operator. */
  hasOpenWork(): Promise<boolean> {
    const consumers = this.service.consumers.map(({ definition }) => definition.name);
    return this.hasStoredWork(this.service.log.service, consumers);
  }

  private async lookAtProcess(): Promise<Quiet> {
    // Another test may have closed the client of a service that it did not stop.
    const states = await Promise.all(
      [...local].map((other) => (other === this ? this.isIdle() : other.isIdle().catch(() => true))),
    );
    return { isIdle: states.every(Boolean), revision: `${[...local].reduce((sum, other) => sum + other.revision, 0)}` };
  }

  /** Looks at the running services of the namespace, in all processes. */
  private async lookAtNamespace(): Promise<Quiet> {
    const { log, namespace } = this.service;
    const services = [...groupBy(await readInstances(log.database, namespace), ({ service }) => service)];
    const states = services.map(([service, instances]) =>
      this.hasStoredWork(service, [...new Set(instances.flatMap(({ consumers }) => Object.keys(consumers)))]),
    );
    return { isIdle: !(await Promise.all(states)).includes(true), revision: (await readMark(log.database)).newest };
  }

  private async isIdle(): Promise<boolean> {
    const { consumers } = this.service;
    // Store the retries of paused consumers, or their events would count as pending until the delay has passed.
    for (const consumer of consumers) if (consumer.engine.backpressure.pause.isPaused) await consumer.storeRetries();
    return !(await this.hasOpenWork()) && consumers.every(({ engine }) => engine.isIdle);
  }

  private async lookAheadOfConsumer(running: RunningConsumer): Promise<NextDue> {
    const { log, loop } = this.service;
    const { engine, definition } = running;
    // `advance` can move only the times in the database.
    await running.storeRetries();
    const limitedMs = (await engine.backpressure.limiter?.askNow()) ?? 0;
    // Work that only waits for the rate limit does not count as busy, because time must move before it can run.
    const isBusy = loop.isSettling || (limitedMs > 0 ? engine.scheduler.runner.hasAttempts : !engine.isIdle);
    const readers = [...running.readers].map(([{ table }, { store }]) => ({ table, reader: store.reader.bind(store) }));
    const dueMs = isBusy ? 0 : await readMsUntilDue(log.database, definition.name, readers, definition.policy.delays.length);
    return { consumer: definition.name, isBusy, limitedMs, dueMs };
  }

  private async lookAheadOfTimers({ store, options: { table } }: Timers): Promise<NextDue> {
    const { log, policy } = this.service;
    const readers = [{ table, reader: store.reader.bind(store) }];
    const dueMs = await readMsUntilDue(log.database, log.service, readers, policy.delays.length);
    return { consumer: `${log.service} timers`, isBusy: false, limitedMs: 0, dueMs };
  }

  private async hasStoredWork(service: string, consumers: readonly string[]): Promise<boolean> {
    const { log, queueTables, policy } = this.service;
    return (await this.hasPendingEvents(service)) || hasOpenJobs(log.database, queueTables, consumers, policy.delays.length);
  }

  /** Whether a service has committed events that are not published yet. Rejects if one of them was refused. */
  private async hasPendingEvents(service: string): Promise<boolean> {
    const { database } = this.service.log;
    if ((await readRelayStatus(database, service)).pending === 0) return false;
    const [refused] = await listRefusedEvents(database, service, 1);
    if (refused) throw new Error(`${refused.type} ${refused.id} cannot be published: ${refused.error}`);
    return true;
  }
}

/** Work can move between services while they are being checked, so this waits for two idle checks in a row with the same revision. */
export const untilQuiet = async <Look extends Quiet>(look: () => Promise<Look>, pauseMs = 10): Promise<Look> => {
  let idleRevision: string | undefined;
  for (;;) {
    const found = await look();
    const { isIdle, revision } = found;
    if (isIdle && idleRevision === revision) return found;
    idleRevision = isIdle ? revision : undefined;
    if (!isIdle) await sleep(pauseMs);
  }
};

/** Captured at load time, because test runners replace the global functions, and some later replace those of node:timers too. */
const { setTimeout: setRealTimeout, clearTimeout: clearRealTimeout } = nodeTimers;

const waits = 10;
const waitMs = 300;

/**
 * Settles like `work`, but rejects if a test has frozen the process's timers, which the background work needs. It sets a global
 * timer, and rejects if that has not fired after about 3 real seconds.
 */
export const unlessTimersAreFake = async (call: 'idle' | 'advance', work: Promise<unknown>): Promise<void> => {
  let real: NodeJS.Timeout | undefined;
  const frozen = new Promise<never>((_resolve, reject) => {
    const message = `${call}() cannot resolve while fake timers are frozen. Let them advance, or do not fake setTimeout and setImmediate`;
    // Several short waits, so that a single long block of the event loop is not mistaken for fake timers.
    const wait = (left: number): void => {
      real = setRealTimeout(() => (left > 0 ? wait(left - 1) : reject(new Error(message))), waitMs);
    };
    wait(waits);
    setImmediate(() => setTimeout(() => clearRealTimeout(real), 1));
  });
  try {
    await Promise.race([work, frozen]);
  } finally {
    clearRealTimeout(real);
  }
};
