import { pausedFor, withDeadline } from '../core/background.js';
import type { Queryable } from '../core/database-client.js';
import type { EventBus, Processor } from '../core/ports.js';
import { release } from '../engine/retries.js';
import { readRelayStatus } from '../outbox/relay-status.js';
import { readInstances } from '../postgres/instances.js';
import { hasEventsFrom } from '../queue/counts.js';

interface CatchUpOptions {
  readonly database: Queryable;
  readonly namespace: string;
  readonly service: string;
  readonly consumer: string;
  /** Undefined when all events come through the tables. */
  readonly bus: EventBus | undefined;
  /** The types of the timers that must wait until the consumer has caught up. */
  readonly deadlineTypes: readonly string[];
  /** Whether the consumer takes work, and whether events can arrive. */
  readonly isOpen: () => boolean;
  readonly isAttached: () => boolean;
}

const milliseconds = {
  longest: 5 * 60_000,
  /** If a timer is claimed this late, the instance or its database must have been down. */
  overdue: 2_000,
  look: 100,
  /** The broker does not tell what other instances have prefetched. That is usually about 2 seconds of work. */
  prefetchedElsewhere: 3_000,
};

/**
 * Makes deadlines wait after a start, an outage or a pause, until the consumer has handled the events that were waiting then. Otherwise a
 * deadline would overtake an answer that arrived in time. It asks the database and the broker only while a deadline is waiting.
 */
export class CatchUp {
  /** The consumer is behind from `since` until `until`, by the clock of `performance.now()`. */
  private since = performance.now();
  private until = this.since + milliseconds.longest;
  private wasReceiving = false;
  private catchingUp: Promise<void> | undefined;
  private readonly deliveries = new Set<object>();

  constructor(private readonly options: CatchUpOptions) {}

  /** Call it when the consumer may have stopped or resumed receiving events. */
  check(): void {
    const isReceiving = this.options.isOpen() && this.options.isAttached();
    if (isReceiving !== this.wasReceiving) this.fallBehind();
    this.wasReceiving = isReceiving;
  }

  /** Call it when timers were claimed, with how overdue the first timer was. */
  noteOverdue(ms: number): void {
    if (ms > milliseconds.overdue && performance.now() - ms > this.until) this.fallBehind();
  }

  /** Wraps the processor of the bus. */
  aroundEvents(process: Processor): Processor {
    return (messages, signal) => {
      this.deliveries.add(messages);
      return process(messages, signal).finally(() => this.deliveries.delete(messages));
    };
  }

  /** Wraps the processor of the timers. */
  aroundTimers(process: Processor): Processor {
    const { deadlineTypes, isOpen } = this.options;
    return async (messages, signal) => {
      const hasDeadline = messages.some(({ envelope }) => deadlineTypes.includes(envelope?.routingKey ?? ''));
      if (!hasDeadline) return process(messages, signal);
      this.check();
      while (performance.now() < this.until) {
        if (signal.aborted || !isOpen()) return messages.map(() => release);
        await (this.catchingUp ??= this.catchUp(signal).finally(() => (this.catchingUp = undefined)));
      }
      return process(messages, signal);
    };
  }

  private fallBehind(): void {
    this.since = performance.now();
    this.until = this.since + milliseconds.longest;
  }

  /**
   * Waits for the events at each stage of their path: the outboxes, the broker, this instance and the tables. Ends early if the
   * consumer falls behind again.
   */
  private async catchUp(signal: AbortSignal): Promise<void> {
    const { database, consumer, isOpen } = this.options;
    const { since } = this;
    const isCurrent = (): boolean => this.since === since && performance.now() < this.until && !signal.aborted && isOpen();
    const waitFor = async (isDone: () => Promise<boolean>): Promise<void> => {
      // Other parts report the errors of the database and the broker.
      while (isCurrent() && !(await withDeadline(isDone(), 1_000, () => false).catch(() => false)))
        await pausedFor(milliseconds.look, signal);
    };
    await waitFor(() => this.areOutboxesPast(since));
    let emptyAt: number | undefined;
    await waitFor(async () => {
      const { waiting, consumers } = await this.readBus();
      emptyAt ??= waiting === 0 ? performance.now() : undefined;
      const settleMs = consumers > 1 ? milliseconds.prefetchedElsewhere : consumers * milliseconds.look;
      return emptyAt !== undefined && performance.now() - emptyAt >= settleMs;
    });
    const inFlight = [...this.deliveries];
    await waitFor(() => Promise.resolve(!inFlight.some((delivery) => this.deliveries.has(delivery))));
    const storedAt = performance.now();
    await waitFor(async () => !(await hasEventsFrom(database, consumer, performance.now() - storedAt)));
    if (isCurrent()) this.until = performance.now();
  }

  /** Whether the running services of this database have published what they had committed by a time. */
  private async areOutboxesPast(time: number): Promise<boolean> {
    const { database, namespace, service: own } = this.options;
    for (const service of new Set([own, ...(await readInstances(database, namespace)).map((instance) => instance.service)])) {
      const agoMs = performance.now() - time;
      const { pending, lagSeconds } = await readRelayStatus(database, service);
      if (pending > 0 && lagSeconds * 1_000 >= agoMs) return false;
    }
    return true;
  }

  private async readBus(): Promise<{ readonly waiting: number; readonly consumers: number }> {
    const { bus, consumer, isAttached } = this.options;
    if (bus && !isAttached()) return { waiting: Infinity, consumers: 0 };
    return (await bus?.consumersOf?.(consumer)) ?? { waiting: (await bus?.waiting(consumer)) ?? 0, consumers: 0 };
  }
}
