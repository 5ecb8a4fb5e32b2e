import { inspect } from 'node:util';
import { chainOf } from '../core/database-client.js';
import { InvalidValue } from '../core/validation.js';

export interface RetryAfterOptions extends ErrorOptions {
  /** Also pauses the whole consumer for as long, in all instances. Default false. */
  readonly pauseConsumer?: boolean | undefined;
}

const longestMs = 14 * 86_400_000;
/** The same in every copy of the package that a process has loaded. */
const mark = Symbol.for('@ordermill/eventing/RetryAfter');

/** Thrown by a handler to get its event again after `ms` milliseconds, at most 14 days. That costs no attempt, but the 100th in a row does. */
export class RetryAfter extends Error {
  override readonly name = 'RetryAfter';
  readonly pauseConsumer: boolean;

  constructor(
    readonly ms: number,
    options?: RetryAfterOptions,
  ) {
    if (typeof ms !== 'number' || !(ms >= 0 && ms <= longestMs))
      throw new InvalidValue(`RetryAfter: ms must be a number from 0 to ${longestMs} (14 days), not ${inspect(ms)}`);
    const { pauseConsumer = false } = options ?? {};
    if (typeof pauseConsumer !== 'boolean') throw new InvalidValue('RetryAfter: pauseConsumer must be true or false');
    super(`the handler has asked for its event again after ${ms} ms`, options);
    this.pauseConsumer = pauseConsumer;
    Object.defineProperty(this, mark, { value: true });
  }
}

/** Finds a RetryAfter also as the cause of another error. */
export const retryAfterIn = (error: unknown): RetryAfter | undefined =>
  chainOf(error).find((one): boolean => mark in one) as RetryAfter | undefined;
