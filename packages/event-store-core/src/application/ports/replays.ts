import type { Page, ReplayListQuery } from '@ordermill/contracts';
import type { ArchivedEvent } from '@ordermill/contracts/internal';
import type { Replay } from '../../domain/replay.js';

/** A replay that one process runs until it releases the claim, or does not renew it with `advance` for 5 seconds. */
export interface ClaimedReplay {
  readonly replay: Replay;
  readonly claim: string;
  /** All events up to this position were sent. */
  readonly position: number;
  /** Whether it was claimed before, by any process. That run may have sent events after `position` too. */
  readonly isResumed: boolean;
  /** Whether the service also handles events whose dead letters were discarded. */
  readonly isForced: boolean;
}

export abstract class Replays {
  abstract add(replay: Replay, isForced: boolean): Promise<void>;
  abstract find(id: string): Promise<Replay | undefined>;
  /** Newest first. */
  abstract list(query: ReplayListQuery): Promise<Page<Replay>>;
  /** Stops a replay that has not ended. */
  abstract cancel(id: string, at: Date): Promise<Replay | undefined>;
  /** Claims all replays that no process runs, apart from the ids in `except`, which this process is still running. */
  abstract claim(except: readonly string[]): Promise<readonly ClaimedReplay[]>;
  /** Stores the progress and renews the claim. Resolves with false when the replay is no longer claimed by this process. */
  abstract advance(claimed: ClaimedReplay, position: number, sent: number): Promise<boolean>;
  abstract finish(claimed: ClaimedReplay, at: Date): Promise<void>;
  /** Lets any process continue the replay: at once, or one second after an error. */
  abstract release(claimed: ClaimedReplay, error?: string): Promise<void>;
}

/** The queues of the services. */
export abstract class ServiceQueues {
  /** The number of events that can be sent now without delaying new events; 0 after a timeout or an abort. */
  abstract capacity(service: string, signal: AbortSignal): Promise<number>;
  /** Resolves when the queue has stored the event. Events of one subject arrive in order. */
  abstract send(service: string, event: ArchivedEvent, mayBeRepeat: boolean, isForced: boolean): Promise<void>;
}
