import type { ArchivedEvent, EventEnvelope, EventListQuery, EventPage, Page, ReplayListQuery } from '@ordermill/contracts';
import type { Replay, ReplayRange } from '../../domain/replay.js';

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
  abstract next(range: ReplayRange, after: number, limit: number): Promise<readonly ArchivedEvent[]>;
}

/** A replay that one process runs until it releases it or makes no progress for 5 seconds. */
export interface ClaimedReplay {
  readonly replay: Replay;
  readonly claim: string;
  /** All events up to this position were sent. */
  readonly position: number;
  /** Whether another process ran it before. That process may have sent events after `position` too. */
  readonly isResumed: boolean;
}

export abstract class Replays {
  abstract add(replay: Replay): Promise<void>;
  abstract find(id: string): Promise<Replay | undefined>;
  /** Newest first. */
  abstract list(query: ReplayListQuery): Promise<Page<Replay>>;
  /** Stops a replay that has not ended. */
  abstract cancel(id: string, at: Date): Promise<Replay | undefined>;
  /** Claims all replays that no process runs, except `except`: this process runs them. */
  abstract claim(except: readonly string[]): Promise<readonly ClaimedReplay[]>;
  /** Stores the progress. Resolves with false when the replay is no longer claimed by this process. */
  abstract advance(claimed: ClaimedReplay, position: number, sent: number): Promise<boolean>;
  abstract finish(claimed: ClaimedReplay, at: Date): Promise<void>;
  /** Lets another process continue the replay: at once, or one second after an error. */
  abstract release(claimed: ClaimedReplay, error?: string): Promise<void>;
}

/** The queues of the services. */
export abstract class ServiceQueues {
  /** The number of events that can be sent now without delaying new events; 0 after a timeout or an abort. */
  abstract capacity(service: string, signal: AbortSignal): Promise<number>;
  /** Resolves when the queue has stored the event. Events of one subject arrive in order. `again`: the event may have been sent before. */
  abstract send(service: string, event: ArchivedEvent, again: boolean): Promise<void>;
}
