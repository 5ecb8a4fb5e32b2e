// When a missing event counts as lost. RabbitMQ can only count the messages in its queues, so there are two rules: a quick one for events that no
// instance has retried, and a slow one that counts the retries.
import { defaultRetryPolicy } from '@ordermill/eventing/internal';
import { type MissingEvents, checksUntilLost, type Entry, maxChecks, type Sample } from './missing-events.js';

/** After a restart, RabbitMQ can leave due retries out of every count for 180 seconds, or nine checks. The window is one check longer. */
export const minWindowChecks = 10;

const maxSamples = 100;

/** The suspects that are lost, unless they are in the dead-letter queue. `intervalMs` is the time between two checks. */
export const findNewLosses = (missing: MissingEvents, intervalMs: number): readonly Entry[] => {
  const suspects = missing.entries.filter(({ state }) => state === 'suspect');
  return [...new Set([...findNeverRetried(suspects, missing), ...findByCounting(suspects, missing, intervalMs)])];
};

/** The quick rule. An event that was never returned is in no retry queue. So once it has left the consumer's queue, only an instance or the dead-letter queue can have it. */
const findNeverRetried = (suspects: readonly Entry[], { samples = [], letters }: MissingEvents): readonly Entry[] => {
  const overdue = suspects.filter(({ returned, checks }) => returned === 'never' && checks >= checksUntilLost);
  return overdue.length > highest(samples, ({ unlisted }) => unlisted) + countUnreadLetters(samples, letters) ? overdue : [];
};

/**
 * The counting rule. An event that was missing throughout the window is either lost or in a retry queue. So if there are more such events than
 * retries, some are lost, and all are reported, because nothing tells them apart.
 *
 * An event that has been missing for longer than a queue's delay is not in that queue, because its instance would have listed it on its return. So
 * the events are counted once for each delay, and short retries of other events cannot hide a loss.
 */
const findByCounting = (suspects: readonly Entry[], missing: MissingEvents, intervalMs: number): readonly Entry[] => {
  const window = findWindow(missing, intervalMs);
  const [start] = window;
  if (!start) return [];
  const { disturbedAt = 0, letters } = missing;
  const isMissingFor = (delay: number, { since = Infinity }: Entry): boolean => {
    if (delay === 0) return since < start.deliveredUntil;
    // Jitter lengthens a delay. The window is one check longer than it must be, so only the jitter beyond that check is added.
    const jitterMs = delay * defaultRetryPolicy.jitter;
    const uncoveredJitterMs = Math.max(0, jitterMs - intervalMs);
    const maxRetryWaitMs = delay + uncoveredJitterMs;
    return Math.max(since, disturbedAt) + maxRetryWaitMs < start.deliveredUntil;
  };

  const delays = new Set(window.flatMap(({ retries }) => retries.map(({ delay }) => delay)));
  return [0, ...delays].flatMap((delay) => {
    const overdue = suspects.filter((entry) => isMissingFor(delay, entry));
    const explained =
      highest(window, (sample) => countRetries(sample, delay) + sample.unlisted) + countUnreadLetters(window, letters);
    return overdue.length > explained ? overdue : [];
  });
};

/**
 * The events that a backlog leaves undecided. They have left the queue and are in no retry queue, but an instance may have returned them to the end
 * of the backlog unnoticed, for example as it stopped. `findByCounting` decides once the consumer has come that far.
 */
export const findUndecided = ({ entries, samples = [], letters }: MissingEvents): readonly Entry[] => {
  const overdue = entries.filter(
    ({ state, returned, checks }) => state === 'suspect' && returned === 'unknown' && checks >= maxChecks,
  );
  const explained =
    highest(samples.slice(-maxChecks), (sample) => countRetries(sample) + sample.unlisted) + countUnreadLetters(samples, letters);
  return overdue.length > explained ? overdue : [];
};

/**
 * The newest samples, going back far enough that two kinds of retries which are in no count must have arrived since: those that RabbitMQ hid
 * after a restart, and those that had returned to the end of a backlog. Empty if there are not enough samples yet.
 */
const findWindow = ({ samples = [], deliveredUntil = 0 }: MissingEvents, intervalMs: number): readonly Sample[] => {
  const now = samples.at(-1)?.at ?? 0;
  // Several consoles check a little more often than one, so the time must have passed too.
  const latest = Math.min(now - (minWindowChecks - 0.5) * intervalMs, deliveredUntil);
  const start = samples.slice(0, -minWindowChecks).findLastIndex(({ at }) => at <= latest);
  return start < 0 ? [] : samples.slice(start);
};

/** Keeps the samples that a later window can need. During a long backlog, those in the middle are merged. */
export const addSample = (missing: MissingEvents, sample: Sample, intervalMs: number): MissingEvents => {
  const all = [...(missing.samples ?? []), sample];
  const window = findWindow({ ...missing, samples: all }, intervalMs);
  const samples = window.length > 0 ? window : all;
  const middle = maxSamples / 2;
  const [first, second] = samples.slice(middle);
  if (samples.length <= maxSamples || !first || !second) return { ...missing, samples };
  return { ...missing, samples: samples.toSpliced(middle, 2, mergeSamples(first, second)) };
};

/** Keeps the higher of each count, so that a merge cannot cause an alarm. */
const mergeSamples = (first: Sample, second: Sample): Sample => {
  const counts = new Map<number, number>();
  for (const { delay, count } of [...first.retries, ...second.retries])
    counts.set(delay, Math.max(count, counts.get(delay) ?? 0));
  return {
    ...first,
    retries: [...counts].map(([delay, count]) => ({ delay, count })),
    unlisted: Math.max(first.unlisted, second.unlisted),
    deadLetters: Math.max(first.deadLetters, second.deadLetters),
  };
};

/** The messages in the retry queues whose delay is longer than `minDelay`. */
export const countRetries = ({ retries }: Pick<Sample, 'retries'>, minDelay = -1): number =>
  retries.filter(({ delay }) => delay > minDelay).reduce((sum, { count }) => sum + count, 0);

/** The dead letters that the console could not read, and those that have left their queue during these samples, and may wait in the backlog. */
const countUnreadLetters = (samples: readonly Sample[], { unread }: MissingEvents['letters']): number =>
  unread + highest(samples, ({ deadLetters }) => deadLetters) - (samples.at(-1)?.deadLetters ?? 0);

const highest = (samples: readonly Sample[], count: (sample: Sample) => number): number => Math.max(0, ...samples.map(count));
