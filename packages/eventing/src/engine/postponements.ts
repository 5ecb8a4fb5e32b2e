import type { Message, Outcome, RetryPolicy } from '../core/ports.js';
import { carriedAttempts } from './attempt-counts.js';
import type { RetryAfter } from './retry-after.js';
import { afterError } from './retry-policy.js';

/** After this many RetryAfter errors in a row, one attempt is counted as failed. */
const maxPostponements = 100;

/** Requeues a message that has not started, or that is between attempts after `failedAttempts`. It keeps its position and its counts. */
export const requeued = (message: Message, failedAttempts: number): Outcome => {
  const tries = carriedAttempts(message) + failedAttempts;
  const postponed = failedAttempts > 0 ? { ...message.postponed, tries, times: 0 } : message.postponed;
  return { type: 'release', postponement: { ms: 0, postponed } };
};

/** Requeues a message of a failed batch, so that a later delivery continues to split that batch. */
export const requeuedForSmallerBatch = ({ postponed }: Message, maxBatchSize: number): Outcome => ({
  type: 'release',
  postponement: { ms: 0, postponed: { tries: 0, times: 0, ...postponed, maxBatchSize } },
});

/** Postpones a message without an attempt, because its type is slowed down. It keeps its counts. */
export const postponedBySlowdown = ({ postponed }: Message, ms: number): Outcome => ({
  type: 'release',
  postponement: { ms, postponed: { tries: 0, times: 0, ...postponed, isSlowedDown: true } },
});

/**
 * What happens to a message whose handler has thrown RetryAfter. `failedAttempts` have failed before in this delivery, and any
 * such failure starts the count of postponements again.
 */
export const afterRetryAfter = (policy: RetryPolicy, error: RetryAfter, failedAttempts: number, message: Message): Outcome => {
  const times = (failedAttempts > 0 ? 0 : (message.postponed?.times ?? 0)) + 1;
  const countsAsFailure = times >= maxPostponements;
  const attempts = carriedAttempts(message) + failedAttempts + Number(countsAsFailure);
  if (countsAsFailure && attempts >= policy.immediateTries) {
    const cause = new Error(`the handler threw RetryAfter ${maxPostponements} times in a row`, { cause: error });
    return afterError(policy, cause, attempts, message);
  }
  const postponed = { ...message.postponed, tries: attempts, times: countsAsFailure ? 0 : times, isSlowedDown: undefined };
  return { type: 'release', postponement: { ms: Math.max(1, Math.ceil(error.ms)), postponed } };
};
