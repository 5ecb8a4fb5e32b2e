import type { EventEnvelope, EventListQuery } from '@ordermill/contracts';
import type { ArchivedEvent, EventPage } from '@ordermill/contracts/internal';
import type { ReplayRange } from '../../domain/replay.js';

/** An event from another producer; the archive assigns its `sequence`. */
export type PostedEvent = Omit<EventEnvelope, 'sequence' | 'dataschema' | 'actor'> & {
  readonly dataschema?: string;
  readonly actor: string;
};

/** Has each event once, by source and id, at a fixed position. Positions become visible in order and may have gaps. */
export abstract class EventArchive {
  abstract page(query: EventListQuery): Promise<EventPage>;
  /**
   * Stores an event, its audit log entry and its outbox entry atomically; an event whose source and id are already stored stays
   * unchanged.
   */
  abstract append(event: PostedEvent): Promise<{ readonly event: EventEnvelope; readonly isNew: boolean }>;
  /** The newest position; 0 when there is none. */
  abstract head(): Promise<number>;
  abstract count(range: ReplayRange): Promise<number>;
  /** The position of the last event in the range whose time is before `time`. */
  abstract findLastBefore(range: ReplayRange, time: Date): Promise<number | undefined>;
  /** The events of a replay that follow the position `after`. Large events make a page shorter than `limit`. */
  abstract next(range: ReplayRange, after: number, limit: number): Promise<readonly ArchivedEvent[]>;
}
