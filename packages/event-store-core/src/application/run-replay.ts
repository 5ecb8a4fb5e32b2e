import type { ArchivedEvent } from '@ordermill/contracts/internal';
import type { Clock } from '@ordermill/kernel';
import type { EventArchive } from './ports/event-archive.js';
import type { ClaimedReplay, Replays, ServiceQueues } from './ports/replays.js';

const pageSize = 500;
const batchSize = 50;
const maxUnconfirmedBatches = 4;

/**
 * Sends the remaining events of a replay in batches. A few batches may wait for their confirms at once, but progress is saved in order and only
 * after the confirms, so a process that resumes after a crash repeats only those few batches.
 */
export class RunReplay {
  constructor(
    private readonly archive: Pick<EventArchive, 'next'>,
    private readonly replays: Pick<Replays, 'advance' | 'finish' | 'release'>,
    private readonly queues: ServiceQueues,
    private readonly clock: Clock,
  ) {}

  /**
   * Resolves when all events are sent, when the claim is lost because the replay was cancelled or taken over, or after an abort. Rejects if
   * reading, sending or saving fails.
   */
  async execute(claimed: ClaimedReplay, signal: AbortSignal): Promise<void> {
    const { replay } = claimed;
    let position = claimed.position;
    // The previous process may have sent this many events without saving its progress.
    let possibleRepeats = claimed.isResumed ? batchSize * maxUnconfirmedBatches : 0;
    let unsent: readonly ArchivedEvent[] = [];
    // Each save resolves with whether this process still holds the claim. It waits for the save before it, so the last one covers them all.
    const pendingSaves: Promise<boolean>[] = [];
    let lastSave = Promise.resolve(true);

    while (!signal.aborted) {
      if (pendingSaves.length === maxUnconfirmedBatches) {
        const isStillOurs = await pendingSaves.shift();
        if (!isStillOurs) return;
      }

      if (unsent.length === 0) unsent = await this.archive.next(replay, position, pageSize);
      if (unsent.length === 0) {
        const isStillOurs = await lastSave;
        if (isStillOurs) await this.replays.finish(claimed, this.clock.now());
        return;
      }

      // While the service's queue is full, the batch is empty, and saving it only extends the claim.
      const capacity = await this.queues.capacity(replay.service, signal);
      const batch = unsent.slice(0, Math.min(capacity, batchSize));
      unsent = unsent.slice(batch.length);

      const confirms = batch.map((event, index) => {
        const mayBeRepeat = index < possibleRepeats;
        return this.queues.send(replay.service, event, mayBeRepeat, claimed.isForced);
      });
      possibleRepeats = Math.max(0, possibleRepeats - batch.length);
      position = batch.at(-1)?.position ?? position;

      lastSave = this.saveProgress(claimed, position, lastSave, confirms);
      // The failure is thrown where this save is awaited. Until then, Node must not report it as an unhandled rejection.
      lastSave.catch(() => undefined);
      pendingSaves.push(lastSave);
    }

    const isStillOurs = await lastSave;
    if (isStillOurs) await this.replays.release(claimed);
  }

  /** Saves a batch's position once the batch is confirmed and the previous one is saved. Resolves with false if the claim is lost. */
  private async saveProgress(
    claimed: ClaimedReplay,
    position: number,
    previousSave: Promise<boolean>,
    confirms: readonly Promise<void>[],
  ): Promise<boolean> {
    const [isStillOurs] = await Promise.all([previousSave, ...confirms]);
    if (!isStillOurs) return false;
    return this.replays.advance(claimed, position, confirms.length);
  }
}
