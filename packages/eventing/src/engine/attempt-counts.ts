import type { Failed, Message, Outcome, RetryPolicy } from '../core/ports.js';

/** The number of attempts in earlier deliveries. It is stored with the message, because a deploy can change the policy. */
export const attemptsBefore = (policy: RetryPolicy, { attempts, failedDeliveries }: Message): number =>
  attempts ?? failedDeliveries * policy.immediateTries;

/** The value of `attempts` that a message has after this failure. */
export const attemptsAfter = ({ attempts }: Pick<Message, 'attempts'>, outcome: Failed): number | undefined =>
  outcome.type === 'retry' && outcome.uncounted ? (outcome.attempts ?? attempts) : Math.max(outcome.failure.tries, attempts ?? 0);

/** The failed attempts since the last retry delay, as carried over from postponed deliveries. */
export const carriedAttempts = ({ postponed }: Message): number => postponed?.tries ?? 0;

/**
 * If an outage ends a delivery, the delivery does not count. Attempts that failed earlier in it still do, so this adds them to
 * the outcome. Otherwise their numbers would be used again.
 */
export const withFailedAttempts = (policy: RetryPolicy, outcome: Outcome, message: Message, failedAttempts: number): Outcome => {
  if (failedAttempts === 0 || outcome.type !== 'retry' || !outcome.uncounted) return outcome;
  return { ...outcome, attempts: attemptsBefore(policy, message) + failedAttempts };
};
