import { inspect } from 'node:util';
import { UnreadableMessage } from '../core/codec.js';
import { codeOf } from '../core/database-client.js';
import type { Delay, Failure, Message, Outcome } from '../core/ports.js';
import { isError } from '../core/realms.js';
import type { RetryAfter } from './retry-after.js';

/**
 * Throw this from a handler when retrying cannot help. The event becomes a dead letter at once. A timer of the default consumer
 * never becomes a dead letter, so it stops and waits for an operator instead.
 */
export class PermanentError extends Error {
  override readonly name = 'PermanentError';
  readonly permanent = true;
}

/** A failing message is retried immediately, and again after each delay. After that it becomes a dead letter. */
export interface RetryPolicy {
  /** The number of attempts in one delivery, including the first. */
  readonly immediateTries: number;
  /** Milliseconds. Each delay has a retry queue. */
  readonly delays: readonly number[];
  /** Random variation of a delay as a fraction of it, 0 to 1. */
  readonly jitter: number;
}

export const defaultRetryPolicy: RetryPolicy = { immediateTries: 3, delays: [1_000, 10_000, 60_000], jitter: 0.2 };

/** The longest possible sum of a policy's delays, including jitter, in milliseconds. */
export const longestRetryMs = ({ delays, jitter }: RetryPolicy): number =>
  delays.reduce((total, delay) => total + delay * (1 + jitter), 0);

export type Failed = Extract<Outcome, { failure: Failure }>;

export const done: Outcome = { type: 'done' };
export const release: Outcome = { type: 'release' };
export const pauses = { first: 100, longest: 10_000 };

/** When one call of a processor must end. */
export interface Deadline {
  readonly signal: AbortSignal;
  /** By the clock of `performance.now()`. */
  readonly endsAt: number;
}

/** By default after 8 minutes: RabbitMQ closes a channel whose messages are not acknowledged within 30 minutes. */
export const deadlineOf = (signal: AbortSignal, ms = 480_000): Deadline => ({ signal, endsAt: performance.now() + ms });

export const isLate = ({ endsAt }: Deadline): boolean => performance.now() >= endsAt;
export const isOver = (deadline: Deadline): boolean => deadline.signal.aborted || isLate(deadline);

// During a rolling update a newer replica may know a type or version that this one does not. The message waits for that replica, and the
// delivery does not count.
const unknownTypeWaitMs = 600_000;

/** What happens to a message after the last of `attempts` in one delivery. A timer of an unknown type waits for the longest delay. */
export const afterError = (policy: RetryPolicy, error: unknown, attempts: number, message: Message, isTimer = false): Failed => {
  const { failedDeliveries, firstFailedAt = new Date() } = message;
  const reason = permanentReason(error) ?? 'exhausted';
  const failure = { reason, ...describeError(error), tries: attemptsBefore(policy, message) + attempts };
  // Time spent in the retry delays of earlier failures does not count as waiting for a newer replica.
  const delayedMs = longestRetryMs({ ...policy, delays: policy.delays.slice(0, failedDeliveries) });
  const uncounted = reason === 'unknown_type' && Date.now() - firstFailedAt.getTime() < delayedMs + unknownTypeWaitMs;
  if (uncounted && !isTimer) return { type: 'retry', delay: shortDelay(policy), failure, uncounted };
  const failed = uncounted ? policy.delays.length : failedDeliveries + 1;
  const delay = uncounted || reason === 'exhausted' ? delayAfter(policy, failed, Math.random()) : undefined;
  if (delay) return { type: 'retry', delay, failure, uncounted };
  return { type: 'park', failure, ...(failedDeliveries > policy.delays.length && { isBeyondRetries: true }) };
};

/** The number of attempts in earlier deliveries. It is stored with the message, because a deploy can change the policy. */
export const attemptsBefore = (policy: RetryPolicy, { attempts, failedDeliveries }: Message): number =>
  attempts ?? failedDeliveries * policy.immediateTries;

/** The value of `attempts` that a message has after this failure. */
export const attemptsAfter = ({ attempts }: Pick<Message, 'attempts'>, outcome: Failed): number | undefined =>
  outcome.type === 'retry' && outcome.uncounted ? (outcome.attempts ?? attempts) : Math.max(outcome.failure.tries, attempts ?? 0);

/** Turns a dead letter into another retry after the last delay, unless the reason of the failure is one of `finalReasons`. */
export const retriedForever = (policy: RetryPolicy, outcome: Outcome, finalReasons: readonly Failure['reason'][]): Outcome => {
  if (outcome.type !== 'park' || finalReasons.includes(outcome.failure.reason)) return outcome;
  const ms = Math.max(policy.delays.at(-1) ?? 0, 1_000);
  return { type: 'retry', delay: { tier: ms, ms }, failure: outcome.failure };
};

/** After this many RetryAfter errors in a row, one attempt is counted as failed. */
const mostPostponements = 100;

/** Requeues a message that has not started, or that is between attempts after `failedAttempts`. It keeps its position and its counts. */
export const requeued = (message: Message, failedAttempts: number): Outcome => {
  const postponed = failedAttempts > 0 ? { tries: carriedAttempts(message) + failedAttempts, times: 0 } : message.postponed;
  return { type: 'release', postponement: { ms: 0, postponed } };
};

/** What happens to a message whose handler has thrown RetryAfter, after `failedAttempts` in this delivery. */
export const afterRetryAfter = (policy: RetryPolicy, error: RetryAfter, failedAttempts: number, message: Message): Outcome => {
  const times = (failedAttempts > 0 ? 0 : (message.postponed?.times ?? 0)) + 1;
  const isCounted = times >= mostPostponements;
  const attempts = carriedAttempts(message) + failedAttempts + Number(isCounted);
  if (isCounted && attempts >= policy.immediateTries) {
    const cause = new Error(`the handler threw RetryAfter ${mostPostponements} times in a row`, { cause: error });
    return afterError(policy, cause, attempts, message);
  }
  const postponed = { tries: attempts, times: isCounted ? 0 : times };
  return { type: 'release', postponement: { ms: Math.max(1, Math.ceil(error.ms)), postponed } };
};

/** The failed attempts since the last retry delay, as carried over from postponed deliveries. */
export const carriedAttempts = ({ postponed }: Message): number => postponed?.tries ?? 0;

/** A delivery that does not count must still pass on the attempts that failed in it, or else their numbers would be used again. */
export const withFailedAttempts = (policy: RetryPolicy, outcome: Outcome, message: Message, failedAttempts: number): Outcome => {
  if (failedAttempts === 0 || outcome.type !== 'retry' || !outcome.uncounted) return outcome;
  return { ...outcome, attempts: attemptsBefore(policy, message) + failedAttempts };
};

const short = { least: 100, most: 14_500, otherwise: 5_000 };

/** A delay of less than 15 seconds. It is taken from the policy if possible, because only the policy's delays have retry queues. */
const shortDelay = ({ delays, jitter }: Pick<RetryPolicy, 'delays' | 'jitter'>): Delay => {
  const fitting = delays.filter((delay) => delay >= short.least && delay * (1 + jitter) <= short.most);
  return varied(fitting.length > 0 ? Math.max(...fitting) : short.otherwise, jitter, Math.random());
};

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
  return { ...afterOutage(policy, error), ...(delay && delay.ms <= short.most && { delay }) };
};

// Crashes are only counted for redelivered messages, so this number does not include the first crash.
export const crashesBeforeParking = 4;
export const crashed: Failed = {
  type: 'park',
  failure: {
    reason: 'crashed',
    error: `the process crashed at least ${crashesBeforeParking} times while handling this message`,
    stack: '',
    tries: crashesBeforeParking,
  },
};

export const permanentReason = (error: unknown): Failure['reason'] | undefined => {
  if (error instanceof UnreadableMessage) return error.reason;
  // This version of the service cannot read data that a newer one has written.
  if (codeOf(error) === 'newer_version') return 'unknown_type';
  return isPermanent(error) ? 'rejected' : undefined;
};

const describeError = (error: unknown): Pick<Failure, 'error' | 'stack'> => {
  if (!isError(error)) return { error: typeof error === 'string' ? error : inspect(error), stack: '' };
  const cause = isError(error.cause) ? `\ncaused by ${error.cause.stack ?? error.cause.message}` : '';
  return { error: `${error.name}: ${error.message}`, stack: `${error.stack ?? ''}${cause}` };
};

/** The delay before the next delivery, or undefined after the last delay. `random` is in [0, 1). */
export const delayAfter = (policy: RetryPolicy, failedDeliveries: number, random: number): Delay | undefined => {
  const tier = policy.delays[failedDeliveries - 1];
  return tier === undefined ? undefined : varied(tier, policy.jitter, random);
};

const varied = (tier: number, jitter: number, random: number): Delay => ({
  tier,
  ms: Math.round(tier * (1 + jitter * (2 * random - 1))),
});

/** Whether an error is a PermanentError, or one of another class with `permanent: true`. */
const isPermanent = (error: unknown): boolean => isError(error) && 'permanent' in error && error.permanent === true;
