import { inspect } from 'node:util';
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

export const describeError = (error: unknown): Pick<Failure, 'error' | 'stack'> => {
  if (!isError(error)) return { error: typeof error === 'string' ? error : inspect(error), stack: '' };
  const cause = isError(error.cause) ? `\ncaused by ${error.cause.stack ?? error.cause.message}` : '';
  return { error: `${error.name}: ${error.message}`, stack: `${error.stack ?? ''}${cause}` };
};

/** Whether an error is a PermanentError, or one of another class with `permanent: true`. */
const isPermanent = (error: unknown): boolean => isError(error) && 'permanent' in error && error.permanent === true;
