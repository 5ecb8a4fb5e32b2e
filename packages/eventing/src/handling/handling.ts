import { AsyncLocalStorage } from 'node:async_hooks';
import type { DatabaseClient } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { deleteTimer, timerExists, type TimerId, timerOf } from '../postgres/timers.js';
import type { Steps } from '../postgres/transactions.js';

/** A timer that is being handled. */
interface Firing<Tx> {
  readonly tx: Tx;
  readonly timer: TimerId;
  /** Whether its row was deleted in this transaction. */
  isDeleted: boolean;
}

/** Knows the event or timer that the caller is handling. */
export class Handling<Tx> {
  private readonly current = new AsyncLocalStorage<{ readonly event: CloudEvent | undefined; readonly firing?: Firing<Tx> }>();

  constructor(
    private readonly database: DatabaseClient<Tx>,
    private readonly service: string,
  ) {}

  get event(): CloudEvent | undefined {
    return this.current.getStore()?.event;
  }

  /** Runs `work`, which handles `event`. */
  within<Result>(event: CloudEvent | undefined, work: () => Promise<Result>): Promise<Result> {
    return this.current.run({ event }, work);
  }

  /**
   * Runs the handler unless the timer is gone, then deletes the timer. So rows are locked in the same order as by a transaction that changes rows
   * and then cancels the timer. The opposite order could cause a deadlock.
   */
  async fire({ tx: own, query, call }: Steps<Tx>, event: CloudEvent, handle: (tx: Tx) => Promise<void>): Promise<void> {
    const timer = timerOf(event);
    if (!(await timerExists({ query }, timer))) return;
    const fired = await call(async (tx) => {
      const firing: Firing<Tx> = { tx: own, timer, isDeleted: false };
      await this.current.run({ event, firing }, () => handle(tx));
      return firing;
    });
    if (!fired.isDeleted) return this.deleteFired(fired);
    // If the handler deleted it in a nested transaction that was rolled back, it is there again.
    await deleteTimer(this.database, fired.tx, this.service, timer);
  }

  /** Deletes the timer that is being handled, before its handler sets or cancels a timer with the same key. */
  async deleteOwnTimer(tx: Tx, key: string): Promise<void> {
    const firing = this.current.getStore()?.firing;
    if (firing?.timer.key !== key || firing.isDeleted) return;
    // A nested transaction is another object with the same id.
    if (tx === firing.tx || (await this.idOf(tx)) === (await this.idOf(firing.tx))) await this.deleteFired(firing);
  }

  private async idOf(tx: Tx): Promise<string | undefined> {
    const [row] = await this.database.queryIn<{ id: string }>(tx, { text: 'select pg_current_xact_id()::text as id' });
    return row?.id;
  }

  private async deleteFired(firing: Firing<Tx>): Promise<void> {
    firing.isDeleted = true;
    // The error rolls back what the handler did. The next attempt finds no timer and does nothing.
    if (!(await deleteTimer(this.database, firing.tx, this.service, firing.timer)))
      throw new Error('the timer was cancelled while it was handled');
  }
}
