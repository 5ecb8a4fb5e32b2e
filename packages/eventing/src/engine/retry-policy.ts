import type { Failed, Failure, Message, Outcome, RetryPolicy } from '../core/ports.js';
import { describeError } from '../core/thrown.js';
import { attemptsBefore } from './attempt-counts.js';
import { permanentReason } from './failures.js';
import { delayAfter } from './retry-delays.js';
import { awaitNewerReplica, isInGracePeriod } from './uncounted-retries.js';

/** Three attempts in a row, and three more after each delay in milliseconds. The twelfth failure makes a dead letter. */
export const defaultRetryPolicy: RetryPolicy = { immediateTries: 3, delays: [1_000, 10_000, 60_000], jitter: 0.2 };

/**
 * Decides what happens to a message after the last of `attempts` in one delivery: it is retried after the policy's next delay, and becomes a dead
 * letter when no delay is left, or when retrying cannot help.
 */
export const afterError = (policy: RetryPolicy, error: unknown, attempts: number, message: Message, isTimer = false): Failed => {
  const permanent = permanentReason(error);
  const failure = {
    reason: permanent ?? 'exhausted',
    ...describeError(error),
    tries: attemptsBefore(policy, message) + attempts,
  };

  if (permanent === 'unknown_type' && isInGracePeriod(policy, message)) {
    return awaitNewerReplica(policy, failure, isTimer) ?? deadLetter(policy, message, failure);
  }
  if (permanent) return deadLetter(policy, message, failure);

  const delay = delayAfter(policy, message.failedDeliveries + 1, Math.random());
  if (!delay) return deadLetter(policy, message, failure);
  return { type: 'retry', delay, failure, uncounted: false };
};

/** `park` is the released name of the outcome that makes a dead letter. */
const deadLetter = (policy: RetryPolicy, { failedDeliveries }: Message, failure: Failure): Failed => {
  if (failedDeliveries > policy.delays.length) return { type: 'park', failure, isBeyondRetries: true };
  return { type: 'park', failure };
};

/** Turns a dead letter into another retry after the last delay, unless the reason of the failure is one of `finalReasons`. */
export const retriedForever = (policy: RetryPolicy, outcome: Outcome, finalReasons: readonly Failure['reason'][]): Outcome => {
  if (outcome.type !== 'park' || finalReasons.includes(outcome.failure.reason)) return outcome;
  const ms = Math.max(policy.delays.at(-1) ?? 0, 1_000);
  return { type: 'retry', delay: { tier: ms, ms }, failure: outcome.failure };
};
