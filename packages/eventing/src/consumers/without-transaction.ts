import { BookkeepingFailed, isLocked, isOutage } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { toText } from '../core/thrown.js';
import type { Attempt } from '../engine/attempt.js';
import type { Transaction } from '../engine/middleware.js';
import { Outage } from '../engine/outage.js';
import type { TransactionInbox } from '../postgres/inbox.js';

/** A handler without a transaction that has not yet finished an event. Its inbox records consist of the event's id and a suffix. */
export interface PendingHandler {
  /** The handler's position among the handlers that match the event. */
  readonly index: number;
  /** The records that commit with its transaction. */
  readonly suffixes: readonly string[];
  /** Whether this is the last pending handler, whose records include the record of the event itself. */
  readonly isLast: boolean;
}

/** The suffix of the record which says that all handlers have finished the event. */
export const wholeEvent = '';

/** Records by position are looked up for this many extra positions, in case an earlier deploy had more handlers. */
const removedHandlers = 6;

/**
 * Finds the handlers that have not handled an event yet. Resolves with undefined if the whole event is recorded as handled.
 *
 * Each handler commits separately, so each has its own inbox record. Its suffix names the handler's pattern and its rank among
 * the handlers with that pattern, as in ` order.* rank 0`, so that a deploy can add, remove or reorder other handlers. Release
 * 0.1.0 used the position among all handlers, as in ` order.* 2`, and those records count too.
 */
export const findPendingHandlers = async <Tx>(
  inbox: TransactionInbox<Tx>,
  event: CloudEvent,
  patterns: readonly string[],
): Promise<readonly PendingHandler[] | undefined> => {
  const positionsOf = (pattern: string): readonly string[] =>
    Array.from({ length: patterns.length + removedHandlers }, (_, index) => ` ${pattern} ${index}`);
  const handlers = patterns.map((pattern, index) => {
    const rank = patterns.slice(0, index).filter((earlier) => earlier === pattern).length;
    return { index, rank, own: ` ${pattern} rank ${rank}`, positions: positionsOf(pattern) };
  });
  const wanted = [wholeEvent, ...handlers.flatMap(({ own, rank, positions }) => (rank === 0 ? [own, ...positions] : own))];
  const found = await inbox.perHandler.findRecords({ event, suffixes: wanted });
  if (found.includes(wholeEvent)) return undefined;
  // Each record by position stands for one handler of its pattern, so n such records cover the ranks below n.
  const open = handlers.filter(
    ({ own, rank, positions }) => !found.includes(own) && positions.filter((suffix) => found.includes(suffix)).length <= rank,
  );
  return open.map(({ index, own }, position) => {
    const isLast = position === open.length - 1;
    return { index, isLast, suffixes: isLast ? [own, wholeEvent] : [own] };
  });
};

interface Call<Tx> {
  readonly inbox: TransactionInbox<Tx>;
  readonly attempt: Attempt;
  readonly event: CloudEvent;
  readonly handler: PendingHandler;
  readonly onError: (error: unknown) => void;
  /** Called with the transaction of `transaction(work)`, before `work`. */
  readonly onTransaction?: ((tx: Tx) => void) | undefined;
}

/**
 * Runs a handler that holds no connection. If it calls `transaction`, the result of that call decides whether the event is handled, even when the
 * handler does not await it, catches its error, or throws later. An outage repeats the transaction, not the handler.
 */
export const handleWithoutTransaction = async <Tx>(
  { inbox, attempt, event, handler, onError, onTransaction }: Call<Tx>,
  call: (transaction: Transaction<Tx>, onHandlerEnd: (hasThrown: boolean) => Promise<unknown> | undefined) => Promise<unknown>,
): Promise<void> => {
  const state: { committing?: Promise<unknown>; hasReturned?: true; isCommitted?: true } = {};
  const commit = async <Result>(work: (tx: Tx) => Result | PromiseLike<Result>): Promise<Result | undefined> => {
    const begin = (tx: Tx): Result | PromiseLike<Result> => {
      onTransaction?.(tx);
      return work(tx);
    };
    const results = new Map<string, Result>();
    const result = await throughOutage(attempt, () => inbox.perHandler.once(attempt, event, handler.suffixes, begin, results));
    state.isCommitted = true;
    attempt.isCommitted = handler.isLast;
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
    const committing = commit(work);
    state.committing = committing;
    committing.catch(() => undefined); // awaited after the handler
    return committing;
  };
  try {
    await call(transaction, (hasThrown) => {
      state.hasReturned = true;
      if (state.isCommitted) return undefined;
      // The handler's own error counts, unless a failure of the database or the library has caused it.
      if (!hasThrown) return state.committing;
      return state.committing?.catch((error: unknown) => {
        if (isExcusable(error)) throw error;
      });
    });
  } catch (error) {
    if (!state.isCommitted) throw error;
    const message = `The handler of ${event.type} ${event.id} failed after its transaction had committed, and does not run again`;
    onError(new Error(`${message}: ${toText(error)}`, { cause: error }));
  }
  if (state.committing) return;
  // Without an effect in the database, the record of the event is enough.
  await recordThroughOutage(inbox, attempt, event, handler.isLast ? [wholeEvent] : handler.suffixes).catch((error: unknown) => {
    throw attempt.reason ?? (error instanceof BookkeepingFailed ? error : new BookkeepingFailed(error));
  });
};

/** Whether the database or the library has failed, so that the handler is not to blame. */
const isExcusable = (error: unknown): boolean => isOutage(error) || error instanceof BookkeepingFailed;

export const recordThroughOutage = <Tx>(
  inbox: TransactionInbox<Tx>,
  attempt: Attempt,
  event: CloudEvent,
  suffixes: readonly string[],
): Promise<unknown> => throughOutage(attempt, () => inbox.perHandler.record(attempt, event, suffixes));

/** A step that fails although the database works is repeated a few times here, because giving up the slot would make the handler run again. */
const maxRefusals = 4;

/** Repeats a step during an outage, until the attempt is abandoned or its delivery takes too long. The handler's timeout is paused meanwhile. */
export const throughOutage = async <Result>(attempt: Attempt, step: () => Promise<Result>): Promise<Result> => {
  let refusals = 0;
  let outage: Outage | undefined;
  let abandoned: AbortSignal | undefined;
  attempt.pause();
  try {
    for (;;) {
      try {
        return await step();
      } catch (error) {
        if (attempt.reason !== undefined || attempt.isLate || !isExcusable(error)) throw error;
        if (isLocked(error) || error instanceof BookkeepingFailed) refusals += 1;
        if (refusals >= maxRefusals) throw error;
        outage ??= new Outage(attempt.options.watchdog);
        if (isOutage(error)) await outage.recordFailure(error);
        // A plain Error counts as a failed attempt of the handler.
        if (isOutage(error) && outage.isCausedBySlowHandler) throw new Error(toText(error), { cause: error });
        attempt.options.watchdog?.failed(error);
        abandoned ??= attempt.watchAbandonment();
        await outage.pause(abandoned);
        attempt.check();
      }
    }
  } finally {
    attempt.resume();
  }
};
