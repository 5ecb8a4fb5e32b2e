import { AsyncLocalStorage } from 'node:async_hooks';
import type { DatabaseClient } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { deleteTimer, findTimer, type TimerId, timerOf } from '../postgres/timer-rows.js';
import type { Steps } from '../postgres/transactions.js';

/** A timer that is being handled. */
export interface Firing<Tx> {
  /** As the handler has it. */
  readonly tx: Tx;
  readonly timer: TimerId;
  /** Whether its row was deleted in this transaction. */
  isDeleted: boolean;
}

interface Current {
  readonly owner: object;
  readonly event: CloudEvent | undefined;
  readonly firing: Firing<unknown> | undefined;
}

/** One for all services: in Node.js 20, each that has been used slows down every promise of the process. */
const current = new AsyncLocalStorage<Current>();

/** Knows the event or timer that the caller is handling. */
export class Handling<Tx> {
  constructor(
    private readonly database: DatabaseClient<Tx>,
    private readonly service: string,
  ) {}

  get event(): CloudEvent | undefined {
    return this.own?.event;
  }

  /** Runs `work`, which handles `event`. */
  within<Result>(event: CloudEvent | undefined, firing: Firing<Tx> | undefined, work: () => Result): Result {
    return current.run({ owner: this, event, firing }, work);
  }

  /**
   * Runs the handler unless the timer is gone, then deletes the timer. So rows are locked in the same order as by a transaction that changes rows
   * and then cancels the timer. The opposite order could cause a deadlock.
   */
  async fire(steps: Steps<Tx>, event: CloudEvent, handle: (firing: Firing<Tx>) => Promise<unknown>): Promise<void> {
    const timer = timerOf(event);
    const found = await findTimer(steps, timer);
    if (!found) return;
    const firing = await steps.call(async (tx) => {
      const begun: Firing<Tx> = { tx, timer, isDeleted: false };
      await handle(begun);
      return begun;
    });
    // The handler may have taken a role without rights here. Its deferred triggers still need that role.
    const role = await switchRole(steps, found.role);
    // If the handler deleted it in a nested transaction that was rolled back, it is there again.
    if (firing.isDeleted) await deleteTimer(this.database, steps.tx, this.service, timer);
    else await this.deleteFired(firing, steps.tx);
    if (role !== found.role) await switchRole(steps, role);
  }

  /** Deletes the timer that is being handled, before its handler sets or cancels a timer with the same key. */
  async deleteOwnTimer(tx: Tx, key: string): Promise<void> {
    const firing = this.own?.firing as Firing<Tx> | undefined;
    if (firing?.timer.key !== key || firing.isDeleted) return;
    // A nested transaction is another object with the same id.
    if (tx === firing.tx || (await this.idOf(tx)) === (await this.idOf(firing.tx))) await this.deleteFired(firing, firing.tx);
  }

  private get own(): Current | undefined {
    const store = current.getStore();
    return store?.owner === this ? store : undefined;
  }

  private async idOf(tx: Tx): Promise<string | undefined> {
    const [row] = await this.database.queryIn<{ id: string }>(tx, { text: 'select pg_current_xact_id()::text as id' });
    return row?.id;
  }

  private async deleteFired(firing: Firing<Tx>, tx: Tx): Promise<void> {
    firing.isDeleted = true;
    // The error rolls back what the handler did. The next attempt finds no timer and does nothing.
    if (!(await deleteTimer(this.database, tx, this.service, firing.timer)))
      throw new Error('the timer was cancelled while it was handled');
  }
}

/** Takes a role until the transaction ends. Resolves with the earlier one. */
const switchRole = async <Tx>(steps: Steps<Tx>, role: string): Promise<string> => {
  const [row] = await steps.query<{ earlier: string }>({
    text: `select earlier, case when earlier <> $1::text then set_config('role', $1::text, true) end as role
           from (select current_setting('role') as earlier offset 0) setting`,
    values: [role],
  });
  return row?.earlier ?? role;
};
