// One check of one consumer. It finds out how far the consumer has come, collects the events up to there that the inbox lacks, and looks for each
// of them. verdict.ts then decides which are lost.
import { isDeepStrictEqual } from 'node:util';
import type { ConsumerView, Instances, Queue } from './consumer-view.js';
import { LogFollower } from './log-follower.js';
import { checksUntilLost, checksUntilWarning, type Entry, keyOf, maxEntries, type MissingEvents } from './missing-events.js';
import type { Whereabouts } from './publisher-view.js';
import { judge, type Sighting, type Situation } from './verdict.js';

/** After a restart, RabbitMQ can hide due retries for 180 seconds. That is nine checks, and one more is the margin. */
const hiddenChecks = 10;

export class Comparison {
  /** The record as this check has changed it so far. */
  private record: MissingEvents;
  /** One for each publisher that can be read now. The entries of all others stay as they are. */
  private followers: readonly LogFollower[] = [];

  /** `intervalMs` is the time between two checks of one console. */
  constructor(
    private readonly consumer: ConsumerView,
    private readonly stored: MissingEvents,
    private readonly intervalMs: number,
  ) {
    this.record = stored;
  }

  /** Resolves with the new record. */
  async run(): Promise<MissingEvents> {
    const { consumer, stored } = this;
    // A verdict takes several checks, and a second console must not make it come much sooner.
    const isTooSoon = Math.abs(consumer.now() - stored.judgedAt) < 0.75 * this.intervalMs;
    if (isTooSoon) return stored;

    // The bookmarks come first, because an empty queue says nothing about events that were published after its length was read.
    this.followers = await Promise.all(consumer.publishers.map((view) => LogFollower.resume(view, stored)));
    for (const follower of this.followers) await follower.takeBookmark();

    const instances = await consumer.readInstances();
    if (instances) {
      const queue = await consumer.readQueue();
      await this.noteInstances(instances);
      await this.noteProgress(queue);
      await this.collectEntries();
      await this.judgeEntries(queue, instances);
    }
    return this.finish();
  }

  private async noteInstances({ epoch, recordsRetries }: Instances): Promise<void> {
    const now = this.consumer.now();
    if (epoch !== this.record.epoch) this.update({ epoch, disturbedAt: now });

    const { unrecordedUntil } = this.record;
    const isFirstCheck = unrecordedUntil === undefined;
    if (!recordsRetries) this.update({ unrecordedUntil: null });
    else if (unrecordedUntil === null) this.update({ unrecordedUntil: now });
    else if (isFirstCheck) this.update({ unrecordedUntil: (await this.consumer.hasRunEarlierRelease()) ? now : 0 });
  }

  /** The consumer has passed the present if its queue is empty, and otherwise the time at which its newest handled event was appended. */
  private async noteProgress(queue: Queue): Promise<void> {
    const { entries, handledUntil = 0 } = this.record;
    const suspects = entries.filter(({ state }) => state === 'suspect');
    if (queue.isEmpty) this.update({ passedAt: queue.readAt });
    if (queue.isEmpty && suspects.length === 0) return;

    const handled = await this.consumer.readNewestHandled(handledUntil);
    let { passedAt = 0 } = this.record;
    for (const follower of this.followers) {
      const appendedAt = await follower.locateNewest(handled.events, suspects);
      passedAt = Math.max(passedAt, appendedAt ?? 0);
    }
    this.update({ passedAt, handledUntil: handled.until });
  }

  /** An event enters the queue when it is published, and again when its retry is due. Both kinds are collected once the consumer has passed them. */
  private async collectEntries(): Promise<void> {
    const { passedAt = 0 } = this.record;
    const entries = new Map(this.record.entries.map((entry) => [keyOf(entry), entry]));
    for (const follower of this.followers) {
      const room = maxEntries - entries.size;
      if (room <= 0) break;
      const events = await follower.collectEvents(passedAt, room);
      const retries = await follower.collectRetries(passedAt - this.hiddenMs);
      for (const entry of [...events, ...retries]) if (!entries.has(keyOf(entry))) entries.set(keyOf(entry), entry);
    }
    this.update({ entries: [...entries.values()] });
  }

  private async judgeEntries(queue: Queue, instances: Instances): Promise<void> {
    const readsLetters = this.shouldReadLetters(queue);
    const isReadable = ({ publisher }: Entry): boolean => this.followers.some(({ view }) => view.service === publisher);
    const isLookedFor = (entry: Entry): boolean => isReadable(entry) && (readsLetters || entry.state !== 'dead letter');
    const untouched = this.record.entries.filter((entry) => !isLookedFor(entry));

    const missing = await this.lookFor(this.record.entries.filter(isLookedFor));
    const letterIds = readsLetters ? await this.identifyLetters(queue, missing) : new Set<string>();
    const situation = this.describeSituation(instances);
    const judged = missing.map((one) => judge(one.entry, { ...one, place: findPlace(one, instances, letterIds) }, situation));
    this.update({ entries: [...untouched, ...judged] });
  }

  /** Leaves out the events that need no more watching, because they are handled, safe in a table, or will be collected again as retries. */
  private async lookFor(entries: readonly Entry[]): Promise<readonly Whereabouts[]> {
    const missing: (readonly Whereabouts[])[] = [];
    for (const { view, trail } of this.followers) {
      const own = entries.filter(({ publisher }) => publisher === view.service);
      const found = await view.search(own, trail);
      missing.push(found.filter(({ collectableAt = 0 }) => collectableAt <= trail.retriesReadUntil));
    }
    return missing.flat();
  }

  /** Each read counts as a delivery of every dead letter. So the queue is read only if its length has changed, or just before a report. */
  private shouldReadLetters(queue: Queue): boolean {
    const { entries, letters } = this.record;
    if (entries.length > 0 && queue.deadLetters !== letters.length) return true;
    return entries.some(
      ({ state, checks, doubts }) => state === 'suspect' && (checks === checksUntilLost - 1 || doubts === checksUntilWarning - 1),
    );
  }

  /** Resolves with the event ids of the dead letters. If the queue cannot be read, only the letters that instances have recorded are known. */
  private async identifyLetters(
    { deadLetters: length }: Queue,
    missing: readonly Whereabouts[],
  ): Promise<ReadonlySet<string | null>> {
    const ids = await this.consumer.readDeadLetterIds();
    const recorded = length > 0 ? missing.filter(({ wasDeadLettered }) => wasDeadLettered) : [];
    this.update({ letters: { length, unread: ids ? 0 : Math.max(0, length - recorded.length) } });
    return ids ?? new Set(recorded.map(({ id }) => id));
  }

  private describeSituation({ unlisted }: Instances): Situation {
    const now = this.consumer.now();
    const { passedAt = 0, disturbedAt = now, unrecordedUntil, letters } = this.record;
    return {
      now,
      passedAt,
      disturbedAt,
      unrecordedUntil: unrecordedUntil ?? Infinity,
      maxRetryMs: this.consumer.maxRetryMs,
      hiddenMs: this.hiddenMs,
      hasUnidentified: unlisted > 0 || letters.unread > 0,
    };
  }

  private finish(): MissingEvents {
    const { stored } = this;
    const cursors = Object.fromEntries(this.followers.map(({ view, cursor }) => [view.service, cursor]));
    const trails = new Map(
      [...(stored.trails ?? []), ...this.followers.map(({ trail }) => trail)].map((one) => [one.publisher, one]),
    );
    this.update({ cursors: { ...stored.cursors, ...cursors }, trails: [...trails.values()] });

    // An idle consumer only passes more time, which is not worth a write.
    const isIdle = isDeepStrictEqual({ ...this.record, passedAt: 0 }, { ...stored, passedAt: 0 });
    return isIdle ? stored : { ...this.record, judgedAt: this.consumer.now() };
  }

  private get hiddenMs(): number {
    return hiddenChecks * this.intervalMs;
  }

  private update(change: Partial<MissingEvents>): void {
    this.record = { ...this.record, ...change };
  }
}

const findPlace = (
  { id, isRefused }: Whereabouts,
  { inFlight }: Instances,
  letterIds: ReadonlySet<string | null>,
): Sighting['place'] => {
  if (isRefused) return 'stored';
  if (inFlight.has(id)) return 'in flight';
  return letterIds.has(id) ? 'dead letter' : undefined;
};
