import { UnreadableMessage } from '../core/codec.js';
import { codeOf } from '../core/database-client.js';
import type { Failed, Failure, Outcome } from '../core/ports.js';
import { isError } from '../core/realms.js';

/**
 * Throw this from a handler when retrying cannot help. The event becomes a dead letter at once. A timer without `consumer` stops
 * and waits for an operator instead.
 */
export class PermanentError extends Error {
  override readonly name = 'PermanentError';
  readonly permanent = true;
}

export const isFailed = (outcome: Outcome): outcome is Failed => outcome.type === 'retry' || outcome.type === 'park';

/** Why retrying cannot help. Undefined for an ordinary error. */
export const permanentReason = (error: unknown): Failure['reason'] | undefined => {
  if (error instanceof UnreadableMessage) return error.reason;
  // This version of the service cannot read data that a newer one has written.
  if (codeOf(error) === 'newer_version') return 'unknown_type';
  return isPermanent(error) ? 'rejected' : undefined;
};

/** Whether an error is a PermanentError, or one of another class with `permanent: true`. */
const isPermanent = (error: unknown): boolean => isError(error) && 'permanent' in error && error.permanent === true;
