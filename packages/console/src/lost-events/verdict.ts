// Decides whether an event that a consumer's inbox lacks is lost. There is one rule:
//
//   An event is lost if it is nowhere, although the consumer has passed the last moment at which the event can have entered its queue.
//
// RabbitMQ cannot list a queue, but it delivers in order. So the consumer has passed a moment once its queue was empty after that moment, or once
// it has handled an event that was appended after that moment. An event that the consumer has skipped, but that this rule cannot prove to be lost,
// gets a warning instead.
import { checksUntilLost, checksUntilWarning, type Doubt, type Entry } from './missing-events.js';

/** What one check has found out about a missing event. All times are in milliseconds since 1970. */
export interface Sighting {
  /** Undefined if the event is nowhere that the console can look. */
  readonly place: 'in flight' | 'stored' | 'dead letter' | undefined;
  readonly appendedAt: number;
  /** When its last retry is due, or when an operator redrove it. */
  readonly retryDueAt: number | undefined;
  /** Whether the consumer has handled an event that follows it in the publisher's log. */
  readonly isOvertaken: boolean;
  /** Whether its publisher is replaying events to the consumer, or has only just done so. */
  readonly isReplaying: boolean;
}

/** What one check has found out about the consumer. */
export interface Situation {
  readonly now: number;
  /** The last moment that the consumer has passed. */
  readonly passedAt: number;
  readonly isQueueEmpty: boolean;
  /** The last time that an instance came, went, reconnected or requeued. Any message may have returned to the queue then. */
  readonly disturbedAt: number;
  /** Until this time, an instance may have sent a retry without recording it. */
  readonly unrecordedUntil: number;
  /** The longest that a message can wait in one of the consumer's retry queues. */
  readonly maxRetryMs: number;
  /** How long RabbitMQ can hold back a due retry after a restart. */
  readonly hiddenMs: number;
  /** Whether the consumer has messages in flight, or dead letters, whose ids the console cannot see. */
  readonly hasUnidentified: boolean;
}

/** Returns the entry as it stands after this check. */
export const judge = (entry: Entry, sighting: Sighting, situation: Situation): Entry => {
  const { now } = situation;
  const { since = now } = entry;
  if (sighting.place === entry.state) return { ...entry, checks: Math.min(entry.checks + 1, checksUntilLost) };
  if (sighting.place) return withState(entry, sighting.place, now);

  if (entry.state === 'lost') return entry;
  if (entry.state === 'resent') {
    if (sighting.isReplaying) return withState(entry, 'resent', now);
    const mayBeQueued = situation.passedAt < since;
    return mayBeQueued ? entry : withState(entry, 'lost', now);
  }
  // The event has left the place where the last check saw it, perhaps for the queue.
  if (entry.state !== 'suspect') return withState(entry, 'suspect', now);

  const verdict = weigh(since, sighting, situation);
  if (verdict === 'under way') return withState(entry, 'suspect', since);

  // `status` warns of a suspect whose `overdueChecks` have reached this limit.
  const overdueChecks = Math.min((entry.overdueChecks ?? 0) + 1, checksUntilWarning);
  // An inconclusive check keeps the count, because instances that come and go would otherwise postpone the alarm for ever. But two
  // consecutive checks must then find the event gone.
  if (verdict !== 'gone') return { ...entry, checks: Math.min(entry.checks, checksUntilLost - 2), overdueChecks, doubt: verdict };

  const checks = entry.checks + 1;
  return checks < checksUntilLost ? { ...entry, checks, overdueChecks } : withState(entry, 'lost', now);
};

/** The rule, for an event that is nowhere. `since` is when it was published, or left the place where it was last seen. */
const weigh = (since: number, sighting: Sighting, situation: Situation): 'under way' | Doubt | 'gone' => {
  const { passedAt, disturbedAt, unrecordedUntil, maxRetryMs, hiddenMs } = situation;
  const { retryDueAt, appendedAt } = sighting;

  const isRetry = retryDueAt !== undefined;
  if (isRetry && passedAt < retryDueAt) return 'under way';

  // A queue that was empty just before a disturbance proves nothing, but the event should have arrived by then.
  const mayBeQueued = passedAt < Math.max(since, disturbedAt);
  if (mayBeQueued && situation.isQueueEmpty) return 'overtaken';
  // A retry waits while later events are handled, so being overtaken suggests a loss only once the retry is long overdue.
  const isRecentRetry = isRetry && passedAt < retryDueAt + hiddenMs;
  if (mayBeQueued) return sighting.isOvertaken && !isRecentRetry ? 'overtaken' : 'under way';

  // A restart of RabbitMQ shows as a disturbance, and the time for which it hides retries counts from there.
  if (isRetry && passedAt < Math.max(retryDueAt, disturbedAt) + hiddenMs) return 'hidden retry';

  // A retry without a row may have been sent at the last possible moment, and with the longest delay.
  const mayHaveUnrecordedRetry = appendedAt <= unrecordedUntil;
  const unrecordedDueAt = unrecordedUntil + maxRetryMs;
  if (mayHaveUnrecordedRetry && passedAt < Math.max(unrecordedDueAt, disturbedAt) + hiddenMs) return 'unrecorded retry';

  return situation.hasUnidentified ? 'unidentified messages' : 'gone';
};

/** Starts the counts again. */
export const withState = ({ publisher, position, time }: Entry, state: Entry['state'], since: number): Entry => ({
  publisher,
  position,
  time,
  state,
  checks: 0,
  since,
});
