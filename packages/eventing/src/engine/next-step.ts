import type { CloudEvent } from '../core/event.js';
import type { RetryPolicy } from '../core/ports.js';
import type { HandlerTimeout } from './attempt.js';
import type { RetryAfter } from './retry-after.js';

/** How an attempt ended. */
export type AttemptResult =
  | { readonly type: 'handled' }
  | { readonly type: 'partly-handled'; readonly remaining: readonly CloudEvent[] }
  /** The instance stops, the consumer is paused or suspended, the messages have waited for too long, their claim has lapsed, or a handler needs a new claim. */
  | { readonly type: 'not-started' }
  /** A pause or the rate limit has prevented this many handler calls. */
  | { readonly type: 'held-back'; readonly handlerCalls: number }
  | { readonly type: 'retry-after'; readonly retryAfter: RetryAfter }
  /** Another transaction holds a lock that the attempt needs, or the database is unavailable. */
  | { readonly type: 'locked' | 'outage'; readonly error: unknown }
  /** A statement of the library failed after the handler, and the message's grace period of 10 minutes has not ended. */
  | { readonly type: 'unrecorded'; readonly error: unknown }
  | HandlerFailure;

type HandlerFailure =
  | { readonly type: 'failed' | 'failed-permanently'; readonly error: unknown }
  | { readonly type: 'timed-out'; readonly error: HandlerTimeout };

/** What the choice depends on, besides the result of the attempt. */
export interface Situation {
  readonly policy: RetryPolicy;
  /** See `SchedulerOptions`. */
  readonly defersTimeouts: boolean;
  /** The number of events in the attempt. */
  readonly batchSize: number;
  /** The earlier attempts of this delivery that failed. */
  readonly failedAttempts: number;
  /** The attempts that failed before the message was postponed, since its last retry delay. */
  readonly carriedAttempts: number;
  /** Whether the delivery's deadline has passed or its claim has expired. A failure then ends the delivery, so that it is counted in any case. */
  readonly isLate: boolean;
  /** Whether a handler was called under a group's rate limit. That limit is applied when a job is claimed, so each call needs a new claim. */
  readonly isTurnUsed: boolean;
}

export type NextStep =
  // These three steps lead to another attempt in the same delivery. Only the first counts the attempt as failed.
  | { readonly type: 'retry-now' }
  | { readonly type: 'wait-for-permit'; readonly handlerCalls: number }
  | { readonly type: 'wait-for-database'; readonly error: unknown }
  // These two continue with smaller parts of a batch.
  | { readonly type: 'handle-remaining'; readonly events: readonly CloudEvent[] }
  | { readonly type: 'split'; readonly size: number }
  // The others settle the messages. Only the last counts the delivery as failed.
  | { readonly type: 'finish' }
  | { readonly type: 'requeue'; readonly failedAttempts: number }
  | { readonly type: 'requeue-for-split'; readonly size: number }
  | { readonly type: 'postpone'; readonly retryAfter: RetryAfter }
  | { readonly type: 'retry-after-lock'; readonly error: unknown }
  | { readonly type: 'retry-unrecorded'; readonly error: unknown }
  | { readonly type: 'fail-delivery'; readonly error: unknown; readonly deferredTimeout?: HandlerTimeout };

/** Decides what follows an attempt. */
export const chooseNextStep = (result: AttemptResult, situation: Situation): NextStep => {
  const { batchSize, failedAttempts, isTurnUsed } = situation;
  const isBatch = batchSize > 1;
  const half = Math.ceil(batchSize / 2);
  // Under a group's rate limit, each part costs a turn, so halving is cheapest after any failure.
  const split = (usualSize: number): NextStep =>
    isTurnUsed ? { type: 'requeue-for-split', size: half } : { type: 'split', size: usualSize };
  switch (result.type) {
    case 'handled':
      return { type: 'finish' };
    case 'partly-handled':
      return { type: 'handle-remaining', events: result.remaining };
    case 'not-started':
      return { type: 'requeue', failedAttempts };
    case 'held-back':
      return { type: 'wait-for-permit', handlerCalls: result.handlerCalls };
    case 'retry-after':
      return { type: 'postpone', retryAfter: result.retryAfter };
    case 'outage':
      return { type: 'wait-for-database', error: result.error };
    case 'locked':
      // A batch is split into single events, because each half with the locked event would wait for the lock again.
      return isBatch ? split(1) : { type: 'retry-after-lock', error: result.error };
    case 'unrecorded':
      // The cause may be a lock, too.
      return isBatch ? split(1) : { type: 'retry-unrecorded', error: result.error };
    case 'timed-out':
      // A batch is split into single events, because each half with the slow event would cost another timeout.
      return isBatch ? split(1) : chooseRetry(result, situation);
    case 'failed':
    case 'failed-permanently':
      return isBatch ? split(half) : chooseRetry(result, situation);
  }
};

/** Decides whether a single event whose handler has failed gets another attempt before the next retry delay. */
const chooseRetry = ({ type, error }: HandlerFailure, situation: Situation): NextStep => {
  const { policy, defersTimeouts, carriedAttempts, isLate, isTurnUsed } = situation;
  const failedAttempts = situation.failedAttempts + 1;
  const hasAttemptsLeft = carriedAttempts + failedAttempts < policy.immediateTries;
  // A policy without delays has only its immediate retries, so it keeps them after a timeout.
  const skipsRetriesAfterTimeout = defersTimeouts && policy.delays.length > 0;

  if (type === 'timed-out' && skipsRetriesAfterTimeout) return { type: 'fail-delivery', error, deferredTimeout: error };
  if (type === 'failed-permanently' || isLate || !hasAttemptsLeft) return { type: 'fail-delivery', error };
  if (isTurnUsed) return { type: 'requeue', failedAttempts };
  return { type: 'retry-now' };
};
