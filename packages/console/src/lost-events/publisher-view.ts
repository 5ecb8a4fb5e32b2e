import {
  type Checkpoint,
  type EventKey,
  findCheckpointBefore,
  findEventAhead,
  findEventsByTime,
  isFindableByTime,
  type LogMark,
  readEventKeys,
  readNewPublishedMark,
  readPublishedKeys,
} from '@ordermill/eventing/internal';
import { type Bookmark, type Entry, isLost, type Trail } from './missing-events.js';
import { findBeginning, isExpected, isRemembered, type Publisher, type Subscription } from './subscription.js';
import type { Sighting } from './verdict.js';
import { keepUnhandled, keepUnqueued, searchTables } from './whereabouts.js';

/** What the databases know of an event that is neither handled, nor dropped on purpose, nor in a table of its consumer. */
export interface Whereabouts extends Omit<Sighting, 'place'> {
  readonly entry: Entry;
  readonly id: string;
  /** Whether the broker refused it, so that its publisher holds it. */
  readonly isRefused: boolean;
  /** Whether the last thing that an instance recorded of it is a dead letter. */
  readonly wasDeadLettered: boolean;
  /** When its retry is due, if `readUnhandledRetries` will find the event again at that time. It then needs no entry meanwhile. */
  readonly collectableAt: number | undefined;
}

/** Reads the events of one publisher that one consumer must handle. Apart from an event's own `time`, times are by the consumer's clock. */
export class PublisherView {
  readonly service: string;
  readonly source: string;

  constructor(
    private readonly publisher: Publisher,
    private readonly subscription: Subscription,
  ) {
    this.service = publisher.database.service;
    this.source = `/${this.service}`;
  }

  findFirstCursor(): Promise<Checkpoint> {
    return findCheckpointBefore(this.publisher.database, findBeginning(this.publisher, this.subscription));
  }

  /** Undefined if nothing has been published since the mark. */
  async readBookmarkAfter(known: LogMark): Promise<Bookmark | undefined> {
    const mark = await readNewPublishedMark(this.publisher.database, this.service, known);
    return mark && { at: Date.now() + this.subscription.clockOffsetMs, mark };
  }

  async findAhead(position: string, handled: Pick<EventKey, 'id' | 'time'>): Promise<EventKey | undefined> {
    const event = await findEventAhead(this.publisher.database, this.service, position, handled);
    return event && { ...event, appendedAt: this.toConsumerClock(event.appendedAt) };
  }

  /** Reads one page of the log. */
  async readUnhandled(after: Checkpoint, upTo: LogMark, lastPosition: string) {
    const { publisher, subscription, service } = this;
    const patterns = subscription.bindings.map(({ pattern }) => pattern);
    const { events, reached } = await readPublishedKeys(publisher.database, { service, patterns, after, upTo, lastPosition });
    const expected = events.filter((event) => isExpected(event, publisher, subscription));
    return { unhandled: await keepUnqueued(subscription, await keepUnhandled(subscription, expected)), reached };
  }

  /** Reads one page of the retries that were due between two times. */
  async readUnhandledRetries(after: number, until: number) {
    const { database, consumer, canReadRetries } = this.subscription;
    if (!canReadRetries) return { unhandled: [], reached: after };
    const rows = await database.query<Pick<EventKey, 'source' | 'id' | 'time'> & { dueAt: Date }>({
      text: `select source, id, round(date_part('epoch', event_time) * 1000) as time, latest_due_at as "dueAt" from eventing.retries
             where service = $1 and source = $2 and latest_due_at > $3 and latest_due_at <= $4
             order by latest_due_at fetch first 5000 rows with ties`,
      values: [consumer, this.source, new Date(after), new Date(until)],
    });
    const keys = await keepUnhandled(this.subscription, rows);
    const unhandled = keys.length > 0 ? await findEventsByTime(this.publisher.database, this.service, keys) : [];
    return { unhandled, reached: rows.at(-1)?.dueAt.getTime() ?? after };
  }

  async search(entries: readonly Entry[], { furthest }: Trail): Promise<readonly Whereabouts[]> {
    const { publisher, subscription } = this;
    const byPosition = new Map(entries.map((entry) => [entry.position, entry]));
    const unhandled = await keepUnhandled(subscription, await this.readJudgeable(byPosition));
    if (unhandled.length === 0) return [];

    const tracesOf = await searchTables(subscription, publisher, unhandled);
    const isReplaying = entries.some(isLost) && (await this.isReplaying());
    return unhandled.flatMap((event) => {
      const entry = byPosition.get(event.position);
      const traces = tracesOf(event);
      if (!entry || traces.has('dropped') || traces.has('at consumer')) return [];
      const returnTimes = [traces.get('retry'), traces.get('redriven')].filter((time) => time !== undefined);
      const isCollectable = event.source === this.source && isFindableByTime(event);
      return {
        entry,
        id: event.id,
        appendedAt: this.toConsumerClock(event.appendedAt),
        retryDueAt: returnTimes.length > 0 ? Math.max(...returnTimes) : undefined,
        isOvertaken: BigInt(event.position) < BigInt(furthest),
        isReplaying,
        isRefused: traces.has('refused'),
        wasDeadLettered: (traces.get('dead-lettered') ?? 0) > (traces.get('redriven') ?? 0),
        collectableAt: isCollectable ? traces.get('retry') : undefined,
      };
    });
  }

  /** The events of these entries that are still in the log, and can still be judged. */
  private async readJudgeable(entries: ReadonlyMap<string, Entry>): Promise<readonly EventKey[]> {
    if (entries.size === 0) return [];
    const events = await readEventKeys(this.publisher.database, this.service, [...entries.keys()]);
    return events.filter((event) => {
      const entry = entries.get(event.position);
      // After a restore of the publisher, the position can belong to another event.
      if (entry?.time !== event.time) return false;
      // A deploy that changes a route does not end a loss that was already reported.
      return isLost(entry) ? isRemembered(event, this.subscription) : isExpected(event, this.publisher, this.subscription);
    });
  }

  /** A replay counts for two minutes after its end, so that its events can arrive before they are reported as lost again. */
  private async isReplaying(): Promise<boolean> {
    const rows = await this.publisher.database.query({
      text: `select 1 from eventing.replays where service = $1 and consumer = $2
             and (outcome is null or (outcome = 'done' and finished_at > now() - interval '2 minutes')) limit 1`,
      values: [this.service, this.subscription.consumer],
    });
    return rows.length > 0;
  }

  private toConsumerClock(time: number): number {
    return time - this.publisher.clockOffsetMs + this.subscription.clockOffsetMs;
  }
}
