import type { Queryable } from '../../core/database-client.js';
import { textOfTime } from '../../outbox/log-mark.js';
import type { Route } from './recipients.js';

const milliseconds = { betweenPages: 2_000 };
const maxCounted = 1_000;

/**
 * Lets a replay advance beside a backlog that never ends: it may add one event for every two that the consumer takes. So a replay cannot flood a
 * slow consumer, and sends nothing to one that is paused or stopped.
 */
export class BacklogShare {
  private taken = 0;
  private lastWaiting = 0;
  private sinceMs = performance.now();
  /** Inbox records after this time, by the database's clock, count as taken. Null until the first count after a page. */
  private countsFrom: string | null = null;

  constructor(
    private readonly database: Queryable,
    private readonly consumer: string,
  ) {}

  /** Call this with each count of the consumer's queue. Resolves with the number of events that the replay may send now. */
  async observe({ waiting, isLocal }: Route): Promise<number> {
    // If the consumer has its own database, its progress shows here only when its queue gets shorter.
    if (!isLocal) this.taken += Math.max(0, this.lastWaiting - waiting);
    this.lastWaiting = waiting;
    if (performance.now() - this.sinceMs < milliseconds.betweenPages) return 0;

    this.sinceMs = performance.now();
    if (isLocal) this.taken = await this.countHandled();
    return Math.floor(this.taken / 2);
  }

  /** Call this when a page was sent. */
  reset(): void {
    this.taken = 0;
    this.lastWaiting = 0;
    this.sinceMs = performance.now();
    this.countsFrom = null;
  }

  /**
   * Counts the consumer's new inbox records. The length of its queue would mislead, because it stays level in a steady backlog, and also falls
   * when a paused consumer moves messages to its tables. The first call after a page only notes the time.
   */
  private async countHandled(): Promise<number> {
    const [row] = await this.database.query<{ count: number | string; now: string }>({
      text: `select count(*)::integer as count, ${textOfTime('now()')} as now from (
               select from eventing.inbox where service = $1::text and handled_at > (select $2::text::timestamptz) limit ${maxCounted}) handled`,
      values: [this.consumer, this.countsFrom ?? 'infinity'],
    });
    this.countsFrom ??= row?.now ?? null;
    return Number(row?.count ?? 0);
  }
}
