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
   * Runs a handler and then deletes its timers, in one transaction. So rows are locked in the same order as by a transaction that changes rows
   * and then cancels a timer. The opposite order could cause a deadlock.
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
        await transaction.call((tx) =>
          handle(
            found,
            tx,
            this.guardOf(timers, () => tx, false),
          ),
        );
        await withRole(transaction, first.role, async ({ tx }) => {
          // The row of a timer that repeats stays for its next run.
          const fired = timers.map((timer) => ({ ...timer, keepsRow: Number(timer.repeats) === 1, mayBeReplaced: true }));
          if (!(await fireTimers(client, tx, table, fired))) throw new TimerGone();
        });
      });
    } catch (error) {
      // A cancellation is not a failure. For a batch, rethrow so that it is split and its other timers are handled.
      const [only, other] = attempt.events;
      if (!(error instanceof TimerGone) || !only || other || (await this.find(timerOf(only)))) throw error;
      return undefined;
    }
  }

  /**
   * For a handler without a transaction, whose timer is deleted afterwards. `handle` passes the transaction of `transaction(work)`
   * to `onTransaction`.
   */
  async withoutTransaction(
    { events: [event] }: Attempt,
    handle: (guard: KeyGuard<Tx>, onTransaction: (tx: Tx) => void) => Promise<undefined>,
  ): Promise<undefined> {
    const timer = event && (await this.find(timerOf(event)));
    let own: Tx | undefined;
    return (
      timer &&
      handle(
        this.guardOf([timer], () => own, true),
        (tx) => (own = tx),
      )
    );
  }

  private readonly find = batched(async (timers: readonly TimerId[]) => {
    const found = await findTimers(this.options.database, this.options.table, timers).catch(throwOutage);
    const byId = new Map(found.map((timer) => [timer.id, timer]));
    return timers.map(({ id }) => byId.get(id));
  });

  /** A handler may set or cancel the key of its own timer only while nobody else has done so. Otherwise it would undo their change. */
  private guardOf(timers: readonly RunningTimer[], ownTx: () => Tx | undefined, keepsRow: boolean): KeyGuard<Tx> {
    const { client, table, service } = this.options;
    const idOf = async (tx: Tx): Promise<string | undefined> =>
      (await client.queryIn<{ id: string }>(tx, { text: 'select pg_current_xact_id()::text as id' }))[0]?.id;
    return async (tx, key) => {
      const [timer, own] = [timers.find((one) => one.key === key), ownTx()];
      if (!timer || own === undefined) return true;
      // A nested transaction is another object with the same id. The handler's own transaction may have ended by now.
      if (tx !== own && (await idOf(tx)) !== (await idOf(own).catch(() => undefined))) return true;
      await lockTimerKey(client, tx, service, key);
      return fireTimers(client, tx, table, [{ ...timer, keepsRow, mayBeReplaced: false }]);
    };
  }
}
