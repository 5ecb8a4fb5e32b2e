import type { ContextWithoutTransaction } from '../consumer.js';
import { type Attempt, stoppingError } from './attempt.js';
import type { CloudEvent } from '../core/event.js';
import { deadlineOf, repeatDuringOutage, unlessOutage } from './retries.js';
import type { TransactionInbox } from '../postgres/inbox.js';

interface Call<Tx> {
  readonly inbox: TransactionInbox<Tx>;
  readonly attempt: Attempt;
  /** The event to record. */
  readonly record: CloudEvent;
  readonly tries: number;
  readonly onError: (error: unknown) => void;
}

type Transaction<Tx> = ContextWithoutTransaction<Tx>['transaction'];

/**
 * Runs a handler that holds no connection. If it calls `transaction`, the result of that call decides whether the event is handled, even when the
 * handler does not await it, catches its error, or throws later.
 */
export const handleWithoutTransaction = async <Tx>(
  { inbox, attempt, record, tries, onError }: Call<Tx>,
  handler: (transaction: Transaction<Tx>) => Promise<unknown>,
): Promise<void> => {
  const state: { committing?: Promise<unknown>; hasReturned?: true } = {};
  const transaction: Transaction<Tx> = (work) => {
    if (state.committing ?? state.hasReturned)
      return Promise.reject(new Error('A handler can call transaction() at most once, and only before it returns'));
    const committing = inbox.onceTogether(
      [record],
      (_fresh, { call }) => call(async (tx) => work(tx)),
      () => tries,
      attempt,
    );
    state.committing = committing;
    // A failure is awaited below.
    committing.then(
      () => (attempt.isCommitted = attempt.events.includes(record)),
      () => undefined,
    );
    return committing;
  };
  await attempt.timed(async () => {
    const [handled] = await Promise.allSettled([attempt.unlessAbandoned(handler(transaction))]);
    state.hasReturned = true;
    if (handled.status === 'fulfilled') return void (await state.committing);
    const isCommitted = await state.committing?.then(
      () => true,
      () => false,
    );
    if (!isCommitted) throw handled.reason;
    const message = `The handler of ${record.type} ${record.id} failed after its transaction had committed, and does not run again`;
    onError(new Error(`${message}: ${String(handled.reason)}`, { cause: handled.reason }));
  });
  if (state.committing) return;
  // An outage repeats the record, not the call. The first write happens also while the service stops.
  const write = (): Promise<boolean> => inbox.record(record, tries).then(() => true);
  const isWritten = (await write().catch(unlessOutage)) ?? (await repeatDuringOutage(write, deadlineOf(attempt.stopping)));
  if (!isWritten) throw stoppingError();
};
