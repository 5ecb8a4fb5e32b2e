import { isOutage, throwOutage } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import type { TransactionInbox } from '../postgres/inbox.js';
import type { Attempt } from './attempt.js';
import type { Transaction } from './middleware.js';
import { Outage } from './outage.js';

/** A handler without a transaction that has not finished for an event. Its records have the id of the event, and a suffix. */
export interface Step {
  /** Its place among the handlers that match the event. */
  readonly index: number;
  /** The records that commit with its transaction. */
  readonly suffixes: readonly string[];
  /** Its records include that of the event itself. */
  readonly isLast: boolean;
}

/** The most handlers of an earlier deploy whose records by position are looked for, beyond those of this one. */
const removedHandlers = 6;

/**
 * Each handler commits by itself, so each has a record of its own: by its pattern, and its rank among equal patterns. A deploy can add, remove
 * or reorder other handlers. Instances of the release dc502a1 read and write records by pattern and position, so those count and are written too.
 */
export const findSteps = async <Tx>(
  inbox: TransactionInbox<Tx>,
  event: CloudEvent,
  patterns: readonly string[],
): Promise<readonly Step[] | undefined> => {
  const positionsOf = (pattern: string): readonly string[] =>
    Array.from({ length: patterns.length + removedHandlers }, (_, index) => ` ${pattern} ${index}`);
  const handlers = patterns.map((pattern, index) => {
    const rank = patterns.slice(0, index).filter((earlier) => earlier === pattern).length;
    return { index, rank, own: ` ${pattern} rank ${rank}`, byPosition: ` ${pattern} ${index}`, positions: positionsOf(pattern) };
  });
  const wanted = ['', ...handlers.flatMap(({ own, rank, positions }) => (rank === 0 ? [own, ...positions] : own))];
  const found = await inbox.findRecords({ event, suffixes: wanted });
  if (found.includes('')) return undefined;
  const open = handlers.filter(
    ({ own, rank, positions }) => !found.includes(own) && positions.filter((suffix) => found.includes(suffix)).length <= rank,
  );
  return open.map(({ index, own, byPosition }, place) => {
    const isLast = place === open.length - 1;
    return { index, isLast, suffixes: isLast ? [own, ''] : [own, byPosition].filter((suffix) => !found.includes(suffix)) };
  });
};

interface Call<Tx> {
  readonly inbox: TransactionInbox<Tx>;
  readonly attempt: Attempt;
  readonly event: CloudEvent;
  readonly step: Step;
  readonly onError: (error: unknown) => void;
}

/**
 * Runs a handler that holds no connection. If it calls `transaction`, the result of that call decides whether the event is handled, even when the
 * handler does not await it, catches its error, or throws later. An outage repeats the transaction, not the handler.
 */
export const handleWithoutTransaction = async <Tx>(
  { inbox, attempt, event, step, onError }: Call<Tx>,
  call: (transaction: Transaction<Tx>, afterwards: (hasThrown: boolean) => Promise<unknown> | undefined) => Promise<unknown>,
): Promise<void> => {
  const state: { committing?: Promise<unknown>; hasReturned?: true; isCommitted?: true } = {};
  const commit = async <Result>(work: (tx: Tx) => Result | PromiseLike<Result>): Promise<Result | undefined> => {
    const result = await throughOutage(attempt, () => inbox.onceWithSuffixes(attempt, event, step.suffixes, work));
    state.isCommitted = true;
    attempt.isCommitted = step.isLast;
    return result;
  };
  const transaction: Transaction<Tx> = (work) => {
    if (state.committing ?? state.hasReturned) {
      const error = new Error(
        `A handler can call transaction() at most once, and only before it returns: ${event.type} ${event.id}`,
      );
      // The event may count as handled without this work, and nothing may await the rejection.
      if (!state.committing) onError(error);
      return Promise.reject(error);
    }
    const committing = (state.committing = commit(work));
    committing.catch(() => undefined); // awaited after the handler
    return committing;
  };
  try {
    await call(transaction, (hasThrown) => {
      state.hasReturned = true;
      if (state.isCommitted) return undefined;
      // The handler's own error counts, unless an outage has caused it.
      return hasThrown ? state.committing?.catch((error: unknown) => isOutage(error) && throwOutage(error)) : state.committing;
    });
  } catch (error) {
    if (!state.isCommitted) throw error;
    const message = `The handler of ${event.type} ${event.id} failed after its transaction had committed, and does not run again`;
    onError(new Error(`${message}: ${String(error)}`, { cause: error }));
  }
  // Without an effect in the database, the record of the event is enough.
  if (!state.committing) await recordThroughOutage(inbox, attempt, event, step.isLast ? [''] : step.suffixes);
};

export const recordThroughOutage = <Tx>(
  inbox: TransactionInbox<Tx>,
  attempt: Attempt,
  event: CloudEvent,
  suffixes: readonly string[],
): Promise<unknown> => throughOutage(attempt, () => inbox.record(attempt, event, suffixes));

/** Repeats a step until the attempt is abandoned or its delivery takes too long. The clock of the handler stands meanwhile. */
const throughOutage = async <Result>(attempt: Attempt, step: () => Promise<Result>): Promise<Result> => {
  attempt.pause();
  try {
    for (let outage: Outage | undefined; ; attempt.check()) {
      try {
        return await step();
      } catch (error) {
        if (attempt.reason ?? (attempt.isLate || !isOutage(error))) throw error;
        outage ??= new Outage(attempt.options.watchdog);
        if (!(await outage.explains(error))) throw new Error(String(error), { cause: error });
        attempt.options.watchdog?.failed(error);
        await outage.pause(attempt.signal);
      }
    }
  } finally {
    attempt.resume();
  }
};
