import { batched } from '../core/collections.js';
import { CommitRefused, type DatabaseClient, type Queryable, throwOutage } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import type { Attempt } from '../engine/attempt.js';
import type { KeyGuard } from '../engine/handler-scope.js';
import type { TransactionInbox } from '../postgres/inbox.js';
import { withRole } from '../postgres/roles.js';
import type { QueueTable } from '../queue/table.js';
import { findTimers, fireTimers, lockTimerKey, type RunningTimer } from '../queue/timer-changes.js';
import { type TimerId, timerOf } from '../queue/timers.js';

/** Rolls back what a handler has done, because its timer was cancelled or replaced meanwhile. */
class TimerGone extends CommitRefused {
  constructor() {
    super('the timer was cancelled while it was handled');
  }
}

interface TimerRunnerOptions<Tx> {
  readonly client: DatabaseClient<Tx>;
  /** For statements outside the handlers' transactions. */
  readonly database: Queryable;
  readonly service: string;
  readonly table: QueueTable;
}

/** Runs the handlers of the timers in one table, unless the timers were replaced or cancelled. */
export class TimerRunner<Tx> {
  constructor(private readonly options: TimerRunnerOptions<Tx>) {}

  /**
   * Runs a handler and then deletes its timers, in one transaction. A user's transaction typically also changes rows first and
   * then cancels a timer, so the opposite order could cause a deadlock.
   */
  async withTransaction(
    inbox: TransactionInbox<Tx>,
    attempt: Attempt,
    handle: (events: readonly CloudEvent[], tx: Tx, guard: KeyGuard<Tx>) => Promise<unknown>,
  ): Promise<undefined> {
    const { client, table } = this.options;
    try {
      return await inbox.once(attempt, async (events, transaction) => {
        const timers = await findTimers(transaction, table, events.map(timerOf));
        const [first] = timers;
        if (!first) return;
        const ids = new Set(timers.map(({ id }) => id));
        const found = events.filter(({ id }) => ids.has(id));
        await transaction.call((tx) => {
          // The guard fires a timer only when the handler sets or cancels that timer's own key, which ends a repeating timer too.
          const guard = this.guardOf(attempt, timers, () => tx, { keepsRow: false });
          return handle(found, tx, guard);
        });
        await withRole(transaction, first.role, async ({ tx }) => {
          // After the handler, the row of a repeating timer stays for its next run, and the other rows are deleted.
          const fired = timers.map((timer) => ({ ...timer, keepsRow: Number(timer.repeats) === 1, mayBeReplaced: true }));
          if (!(await fireTimers(client, tx, table, fired))) throw new TimerGone();
        });
      });
    } catch (error) {
      if (!(error instanceof TimerGone)) throw error;
      const [event, secondEvent] = attempt.events;
      const isSingleTimer = event !== undefined && secondEvent === undefined;
      // The error makes the caller split a batch, so that its other timers are handled.
      if (!isSingleTimer) throw error;
      const stillExists = (await this.find(timerOf(event))) !== undefined;
      if (stillExists) throw error;
      // The timer was cancelled or replaced, which is not a failure.
      return undefined;
    }
  }

  /**
   * For a handler without a transaction, whose timer is deleted afterwards. `handle` passes the transaction of `transaction(work)`
   * to `onTransaction`.
   */
  async withoutTransaction(
    attempt: Attempt,
    handle: (guard: KeyGuard<Tx>, onTransaction: (tx: Tx) => void) => Promise<undefined>,
  ): Promise<undefined> {
    const [event] = attempt.events;
    const timer = event && (await this.find(timerOf(event)));
    if (!timer) return undefined;
    let ownTx: Tx | undefined;
    // The handler may still run after its transaction has committed. The row stays, so that a timer which replaces it waits until then.
    const guard = this.guardOf(attempt, [timer], () => ownTx, { keepsRow: true });
    return handle(guard, (tx) => {
      ownTx = tx;
    });
  }

  private readonly find = batched(async (timers: readonly TimerId[]) => {
    const found = await findTimers(this.options.database, this.options.table, timers).catch(throwOutage);
    const byId = new Map(found.map((timer) => [timer.id, timer]));
    return timers.map(({ id }) => byId.get(id));
  });

  /**
   * If somebody else has replaced or cancelled a running timer, its handler must not set or cancel that key, because that would
   * undo their change. So before such a call, the guard records the timer as fired, which fails if the timer has changed.
   * The guard resolves with whether the call may proceed.
   */
  private guardOf(
    attempt: Attempt,
    timers: readonly RunningTimer[],
    ownTx: () => Tx | undefined,
    { keepsRow }: { readonly keepsRow: boolean },
  ): KeyGuard<Tx> {
    const { client, table, service } = this.options;
    const idOf = async (tx: Tx): Promise<string | undefined> =>
      (await client.queryIn<{ id: string }>(tx, { text: 'select pg_current_xact_id()::text as id' }))[0]?.id;
    return async (tx, key, keepsExisting = false) => {
      const timer = timers.find((one) => one.key === key);
      const own = ownTx();
      // There is nothing to guard if the call is for another key, or is made outside the handler's own transaction.
      if (!timer || own === undefined) return true;
      // A nested transaction is another object with the same id. The handler's own transaction may have ended by now.
      const isOtherTransaction = tx !== own && (await idOf(tx)) !== (await idOf(own).catch(() => undefined));
      if (isOtherTransaction) return true;
      await lockTimerKey(client, tx, service, key);
      // `ifExists: 'keep'` leaves a repeating timer as it is, also when the timer's own handler makes the call.
      const keepsRepeating = keepsExisting && Number(timer.repeats) === 1;
      const isFired = await fireTimers(client, tx, table, [
        { ...timer, keepsRow: keepsRow || keepsRepeating, mayBeReplaced: false },
      ]);
      attempt.lockedTimerKeys ??= new Set();
      if (isFired) attempt.lockedTimerKeys.add(key);
      return isFired;
    };
  }
}
