// One check of one consumer. It finds out how far the consumer has come, collects the events up to there that the inbox lacks, and looks for each
// of them. verdict.ts then decides which are lost.
//
// A consumer has "passed" a time when it has received everything that was in its queue at that time. An "entry" is one missing event in the
// consumer's record, and a "bookmark" says how far a publisher had come at some time (see log-follower.ts).
import { isDeepStrictEqual } from 'node:util';
import type { ConsumerView, Instances, Queue } from './consumer-view.js';
import { LogFollower } from './log-follower.js';
import {
  checksUntilLost,
  checksUntilWarning,
  type Entry,
  keyOf,
  maxEntries,
  type MissingEvents,
  noProgress,
  type Progress,
} from './missing-events.js';
import type { Whereabouts } from './publisher-view.js';
import { judge, type Sighting, type Situation } from './verdict.js';

export class Comparison {
  /** The record as this check has changed it so far. */
  private record: MissingEvents & Progress;
  /** One for each publisher that can be read now. The entries of all others stay as they are. */
  private followers: readonly LogFollower[] = [];
  private readonly hiddenMs: number;

  /** `intervalMs` is the time between two checks of one console, which is 20 seconds except in tests. */
  constructor(
    private readonly consumer: ConsumerView,
    private readonly stored: MissingEvents,
    private readonly intervalMs: number,
  ) {
    this.record = { ...noProgress, ...stored };
    // After a restart, RabbitMQ can hide due retries for 180 seconds. That is nine checks, and one more is the margin.
    this.hiddenMs = 10 * intervalMs;
  }

  /** Resolves with the new record. */
  async run(): Promise<MissingEvents> {
    const { consumer, stored } = this;
    // A verdict takes several checks, and a second console must not make it come much sooner.
    const isTooSoon = Math.abs(consumer.now() - stored.judgedAt) < 0.75 * this.intervalMs;
    if (isTooSoon) return stored;

    // The bookmarks come first, because an empty queue says nothing about events that were published after its length was read.
    this.followers = await Promise.all(consumer.publishers.map((view) => LogFollower.resume(view, this.record)));
    for (const follower of this.followers) await follower.takeBookmark();

    const instances = await consumer.readInstances();
    if (instances) {
      const queue = await consumer.readQueue();
      await this.noteInstances(instances);
      await this.noteProgress(queue);
      await this.collectEntries();
      await this.judgeEntries(queue, instances);
    }
    for (const follower of this.followers) this.record = follower.saveIn(this.record);

    // For an idle consumer, only `passedAt` changes, and that is not worth a write.
    const isIdle = isDeepStrictEqual({ ...this.record, passedAt: stored.passedAt }, stored);
    return isIdle ? stored : { ...this.record, judgedAt: consumer.now() };
  }

  /** Notes when messages may last have returned to the queue, and until when an instance may have sent retries without recording them. */
  private async noteInstances({ epoch, recordsRetries, lastStart }: Instances): Promise<void> {
    const now = this.consumer.now();
    const { unrecordedUntil, lastStartAt } = this.record;
    // An instance that came and went between two checks may have requeued messages too.
    const hasMissedInstance = lastStart.at !== lastStartAt && !lastStart.isRunning;
    if (hasMissedInstance || epoch !== this.record.epoch) this.update({ disturbedAt: now });
    this.update({ epoch, lastStartAt: lastStart.at });

    if (!recordsRetries) this.update({ unrecordedUntil: 'now' });
    else if (unrecordedUntil === 'unknown') this.update({ unrecordedUntil: (await this.consumer.wasUpdated()) ? now : 0 });
    else if (unrecordedUntil === 'now') this.update({ unrecordedUntil: now });
  }

  /** The consumer has passed the present if its queue is empty, and otherwise the time at which its newest handled event was appended. */
  private async noteProgress(queue: Queue): Promise<void> {
    const suspects = this.record.entries.filter(({ state }) => state === 'suspect');
    if (queue.isEmpty) this.update({ passedAt: queue.readAt });
    if (queue.isEmpty && suspects.length === 0) return;

    const { events, handledUntil } = await this.consumer.readNewestHandled(this.record.handledUntil);
    for (const follower of this.followers) {
      const newest = await follower.locateNewest(events, suspects);
      this.update({ handledUntil, passedAt: Math.max(this.record.passedAt, newest?.appendedAt ?? 0) });
    }
  }

  /** An event enters the queue when it is published, and again when its retry is due. Both kinds are collected once the consumer has passed them. */
  private async collectEntries(): Promise<void> {
    const { passedAt } = this.record;
    const entries = new Map(this.record.entries.map((entry) => [keyOf(entry), entry]));
    for (const follower of this.followers) {
      if (entries.size >= maxEntries) break;
      const events = await follower.collectEvents(passedAt, maxEntries - entries.size);
      // The margin lets the row of a retry commit, because the rows that are due by this time are never read again.
      const retries = await follower.collectRetries(passedAt - this.intervalMs);
      for (const entry of [...events, ...retries]) if (!entries.has(keyOf(entry))) entries.set(keyOf(entry), entry);
    }
    this.update({ entries: [...entries.values()] });
  }

  /** Looks for each entry's event, and drops the entry if the event is no longer missing. Known dead letters stay unless their queue is read. */
  private async judgeEntries(queue: Queue, instances: Instances): Promise<void> {
    const readsLetters = this.shouldReadLetters(queue);
    const isReadable = ({ publisher }: Entry): boolean => this.followers.some(({ view }) => view.service === publisher);
    const isLookedFor = (entry: Entry): boolean => isReadable(entry) && (readsLetters || entry.state !== 'dead letter');
    const untouched = this.record.entries.filter((entry) => !isLookedFor(entry));
    const lookedFor = this.record.entries.filter(isLookedFor);

    const missing = (await Promise.all(this.followers.map((follower) => follower.keepMissing(lookedFor)))).flat();
    const letterIds = readsLetters ? await this.identifyLetters(queue, missing) : new Set<string>();
    const findPlace = ({ id, isRefused }: Whereabouts): Sighting['place'] => {
      if (isRefused) return 'stored';
      if (instances.inFlight.has(id)) return 'in flight';
      return letterIds.has(id) ? 'dead letter' : undefined;
    };

    const situation = this.describeSituation(queue, instances);
    const judged = missing.map((event) => judge(event.entry, { ...event, place: findPlace(event) }, situation));
    this.update({ entries: [...untouched, ...judged] });
  }

  /** Each read counts as a delivery of every dead letter. So the queue is read only if its length has changed, or just before a report. */
  private shouldReadLetters(queue: Queue): boolean {
    const { entries, letters } = this.record;
    const isAboutToBeReported = ({ state, checks, overdueChecks }: Entry): boolean =>
      state === 'suspect' && (checks === checksUntilLost - 1 || overdueChecks === checksUntilWarning - 1);
    return entries.length > 0 && (queue.deadLetters !== letters.length || entries.some(isAboutToBeReported));
  }

  /**
   * Reads the event ids in the dead-letter queue. If reading could delete letters, this uses the dead letters that instances have recorded
   * instead. It trusts those only if the queue is long enough to hold them all, because otherwise some have been removed.
   */
  private async identifyLetters(queue: Queue, missing: readonly Whereabouts[]): Promise<ReadonlySet<string | null>> {
    const length = queue.deadLetters;
    const ids = await this.consumer.readDeadLetterIds();
    const recorded = missing.filter(({ wasDeadLettered }) => wasDeadLettered).map(({ id }) => id);
    const trusted = recorded.length <= length ? recorded : [];
    this.update({ letters: { length, unread: ids ? 0 : length - trusted.length } });
    return ids ?? new Set(trusted);
  }

  private describeSituation({ isEmpty }: Queue, { unlisted }: Instances): Situation {
    const { passedAt, disturbedAt, unrecordedUntil, letters } = this.record;
    return {
      now: this.consumer.now(),
      passedAt,
      isQueueEmpty: isEmpty,
      disturbedAt,
      unrecordedUntil: typeof unrecordedUntil === 'number' ? unrecordedUntil : Infinity,
      maxRetryMs: this.consumer.maxRetryMs,
      hiddenMs: this.hiddenMs,
      hasUnidentified: unlisted > 0 || letters.unread > 0,
    };
  }

  private update(change: Partial<MissingEvents & Progress>): void {
    this.record = { ...this.record, ...change };
  }
}
