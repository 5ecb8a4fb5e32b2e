import { pausedFor, withDeadline } from '../core/background.js';
import type { Queryable } from '../core/database-client.js';
import { type EventBus, type Processor, release } from '../core/ports.js';
import { readRelayStatus } from '../outbox/relay-status.js';
import { readInstances } from '../postgres/instances.js';
import { hasEventsFrom } from '../queue/counts.js';
import type { Stage } from './stages.js';

interface CatchUpOptions {
  readonly database: Queryable;
  readonly namespace: string;
  readonly service: string;
  readonly consumer: string;
  /** Undefined when all events come through the tables. */
  readonly bus: EventBus | undefined;
  /** The types of the timers that must wait until the consumer has caught up. */
  readonly deadlineTypes: readonly string[];
  /** Whether the consumer takes work. */
  readonly isOpen: () => boolean;
  /** Whether events can arrive. */
  readonly isAttached: () => boolean;
}

/** A period in which the consumer is behind with its events, by the clock of `performance.now()`. */
interface Lag {
  readonly since: number;
  /** When the consumer caught up. Until it has, this is the time at which deadlines stop waiting anyway. */
  until: number;
}

/** Resolves with whether the awaited events have left one stage of their path. */
type StageCheck = () => Promise<boolean>;

const maxLagMs = 5 * 60_000;
/** If a timer is claimed this late, the instance or its database must have been down. */
const outageMs = 2_000;
const pollMs = 100;
const checkTimeoutMs = 1_000;
/** The broker does not tell what other instances have prefetched. That is usually about 2 seconds of work. */
const prefetchedElsewhereMs = 3_000;

/**
 * Makes deadlines wait after a start, an outage or a pause, until the consumer has handled the events that were waiting then.
 * Otherwise a deadline would overtake an answer that arrived in time. It polls only while a deadline is waiting.
 */
export class CatchUp {
  private lag = beginLag();
  private wasReceiving = false;
  /** All waiting deadlines share one run of `catchUp`. */
  private catchingUp: Promise<void> | undefined;
  private readonly deliveriesInFlight = new Set<object>();

  constructor(private readonly options: CatchUpOptions) {}

  /** Call it when the consumer may have stopped or resumed receiving events. */
  check(): void {
    const isReceiving = this.options.isOpen() && this.options.isAttached();
    if (isReceiving !== this.wasReceiving) this.lag = beginLag();
    this.wasReceiving = isReceiving;
  }

  /** Call it when timers were claimed, with how overdue the first timer was. */
  noteOverdue(ms: number): void {
    const dueAt = performance.now() - ms;
    // If the timer was due before the last lag ended, that lag made it late. Only a later timer shows a new outage.
    if (ms > outageMs && dueAt > this.lag.until) this.lag = beginLag();
  }

  /** Tracks the deliveries of the bus that are in flight. */
  readonly trackDeliveries: Stage = (next) => (messages, signal) => {
    this.deliveriesInFlight.add(messages);
    return next(messages, signal).finally(() => this.deliveriesInFlight.delete(messages));
  };

  /** Wraps the processor of the timers, to hold back deadlines while the consumer is behind. */
  aroundTimers(process: Processor): Processor {
    const { deadlineTypes, isOpen } = this.options;
    return async (messages, signal) => {
      const hasDeadline = messages.some(({ envelope }) => deadlineTypes.includes(envelope?.routingKey ?? ''));
      if (!hasDeadline) return process(messages, signal);
      this.check();
      while (this.isBehind()) {
        if (signal.aborted || !isOpen()) return messages.map(() => release);
        this.catchingUp ??= this.catchUp(this.lag, signal).finally(() => {
          this.catchingUp = undefined;
        });
        await this.catchingUp;
      }
      return process(messages, signal);
    };
  }

  private isBehind(): boolean {
    return performance.now() < this.lag.until;
  }

  /**
   * Follows the events along their path, and then ends the lag. Each stage feeds the next, so its check is only created once the
   * stage before is clear. Gives up when a new lag begins, when the time is up, or when the consumer stops or pauses.
   */
  private async catchUp(lag: Lag, signal: AbortSignal): Promise<void> {
    const isWanted = (): boolean => this.lag === lag && this.isBehind() && !signal.aborted && this.options.isOpen();
    const pollUntil = async (check: StageCheck): Promise<void> => {
      while (isWanted()) {
        // A failed check is only repeated, because other parts report the errors of the database and the broker.
        const isClear = await withDeadline(check(), checkTimeoutMs, () => false).catch(() => false);
        if (isClear) return;
        await pausedFor(pollMs, signal);
      }
    };
    await pollUntil(() => this.areOutboxesPast(lag.since));
    await pollUntil(this.createBrokerCheck());
    await pollUntil(this.createInFlightCheck());
    await pollUntil(this.createTablesCheck());
    if (isWanted()) lag.until = performance.now();
  }

  /** Whether the running services of this database have published what they had committed by a time. */
  private async areOutboxesPast(time: number): Promise<boolean> {
    const { database, namespace } = this.options;
    const instances = await readInstances(database, namespace);
    const services = new Set([this.options.service, ...instances.map(({ service }) => service)]);
    for (const service of services) {
      const agoMs = performance.now() - time;
      const { pending, lagSeconds } = await readRelayStatus(database, service);
      if (pending > 0 && lagSeconds * 1_000 >= agoMs) return false;
    }
    return true;
  }

  /**
   * Waits until the broker's queue has been empty once, because later events do not matter. Then it allows time for the last
   * deliveries to arrive.
   */
  private createBrokerCheck(): StageCheck {
    let firstEmptyAt: number | undefined;
    return async () => {
      const { waiting, consumers } = await this.readBrokerQueue();
      if (waiting === 0) firstEmptyAt ??= performance.now();
      // A single consumer needs one poll for its deliveries to arrive. If the bus reports no consumers, there is nothing to wait for.
      const graceMs = consumers > 1 ? prefetchedElsewhereMs : consumers * pollMs;
      return firstEmptyAt !== undefined && performance.now() - firstEmptyAt >= graceMs;
    };
  }

  /** Ignores later deliveries, because a busy consumer always has some in flight. */
  private createInFlightCheck(): StageCheck {
    const awaited = [...this.deliveriesInFlight];
    return () => Promise.resolve(awaited.every((delivery) => !this.deliveriesInFlight.has(delivery)));
  }

  private createTablesCheck(): StageCheck {
    const { database, consumer } = this.options;
    const storedBy = performance.now();
    return async () => !(await hasEventsFrom(database, consumer, performance.now() - storedBy));
  }

  private async readBrokerQueue(): Promise<{ readonly waiting: number; readonly consumers: number }> {
    const { bus, consumer, isAttached } = this.options;
    if (!bus) return { waiting: 0, consumers: 0 };
    if (!isAttached()) return { waiting: Infinity, consumers: 0 };
    if (bus.consumersOf) return bus.consumersOf(consumer);
    return { waiting: await bus.waiting(consumer), consumers: 0 };
  }
}

const beginLag = (): Lag => {
  const since = performance.now();
  return { since, until: since + maxLagMs };
};
