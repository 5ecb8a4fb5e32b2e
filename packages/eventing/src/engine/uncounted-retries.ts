import { timerSource } from '../core/event.js';
import type { Delay, Failed, Failure, Message, Outcome, RetryPolicy } from '../core/ports.js';
import { describeError } from '../core/thrown.js';
import { delayAfter, longestRetryMs, varied } from './retry-delays.js';
import type { DecodedTask } from './tasks.js';

// A message that fails through no fault of its own is retried without using up a delay of its policy.

/** A delay between `min` and `max` milliseconds counts as short. If the policy has no such delay, `otherwise` is used. */
const short = { min: 100, max: 14_500, otherwise: 5_000 };
/** The limits of the pauses in `afterBookkeepingFailure`. With its jitter, the longest pause is still a short delay. */
const growing = { min: 100, max: 12_000, jitter: 0.2 };
const gracePeriodMs = 600_000;

/** The message could not be handled, but not by its own fault. It is retried soon, and the delivery does not count. */
export const afterOutage = (policy: Pick<RetryPolicy, 'delays' | 'jitter'>, error: unknown): Failed => ({
  type: 'retry',
  delay: shortDelay(policy),
  failure: { reason: 'exhausted', ...describeError(error), tries: 0 },
  uncounted: true,
});

/** Another transaction holds a lock. The event is retried later, without counting an attempt, so that others are handled meanwhile. */
export const afterLock = (policy: RetryPolicy, error: unknown): Outcome => {
  const delay = delayAfter(policy, 1, Math.random());
  return { ...afterOutage(policy, error), ...(delay && delay.ms <= short.max && { delay }) };
};

/**
 * A statement of the library failed after the handler. Each retry calls the handler again, so the pauses grow: each is as long as the message has
 * been failing, up to a limit.
 */
export const afterBookkeepingFailure = (policy: RetryPolicy, error: unknown, { firstFailedAt }: Failures): Failed => {
  const failingMs = firstFailedAt ? Date.now() - firstFailedAt.getTime() : 0;
  const ms = Math.min(Math.max(failingMs, growing.min), growing.max);
  return { ...afterOutage(policy, error), type: 'retry', delay: varied(ms, growing.jitter, Math.random()) };
};

type Failures = Pick<Message, 'failedDeliveries' | 'firstFailedAt'>;

/** The table of the default consumer's timers does not store their first failure, so the planned time stands in for it. */
export const failuresOf = ({ task: { message }, event }: DecodedTask): Failures => {
  const isDefaultTimer = event.source === timerSource && !message.envelope;
  return isDefaultTimer ? { failedDeliveries: message.failedDeliveries, firstFailedAt: new Date(event.time) } : message;
};

/**
 * If an instance does not know a type, or the library cannot record a success, the failure uses up no attempt for 10 minutes.
 * After that it does, because the cause may be permanent.
 */
export const isInGracePeriod = (policy: RetryPolicy, { failedDeliveries, firstFailedAt = new Date() }: Failures): boolean => {
  // Time spent in the retry delays of earlier failures does not count as waiting.
  const delayedMs = longestRetryMs({ ...policy, delays: policy.delays.slice(0, failedDeliveries) });
  return Date.now() - firstFailedAt.getTime() < delayedMs + gracePeriodMs;
};

/**
 * During a rolling update, a newer replica may know a type or version that this one does not. An event is retried soon, and a timer after the
 * policy's last delay. Undefined for a timer whose policy has no delays.
 */
export const awaitNewerReplica = (policy: RetryPolicy, failure: Failure, isTimer: boolean): Failed | undefined => {
  const delay = isTimer ? delayAfter(policy, policy.delays.length, Math.random()) : shortDelay(policy);
  return delay && { type: 'retry', delay, failure, uncounted: true };
};

/** A delay of less than 15 seconds. It is taken from the policy if possible, because only the policy's delays have retry queues. */
const shortDelay = ({ delays, jitter }: Pick<RetryPolicy, 'delays' | 'jitter'>): Delay => {
  const fitting = delays.filter((delay) => delay >= short.min && delay * (1 + jitter) <= short.max);
  return varied(fitting.length > 0 ? Math.max(...fitting) : short.otherwise, jitter, Math.random());
};
