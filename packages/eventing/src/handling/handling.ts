import { AsyncLocalStorage } from 'node:async_hooks';
import type { DatabaseClient, Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { type ClaimedTimer, deleteNamedTimers, findNamedTimers } from '../postgres/named-timers.js';
import { deleteTimer, findTimer, type TimerId, timerOf } from '../postgres/timer-rows.js';
import type { Steps } from '../postgres/transactions.js';

/** Timers that are being handled in one transaction. */
export interface Firing<Tx> {
  /** As the handler has it. */
  readonly tx: Tx;
  readonly timers: readonly (TimerId | ClaimedTimer)[];
  /** Those whose rows were deleted in this transaction. */
  readonly deleted: Set<TimerId>;
}

interface Current {
  readonly owner: object;
  readonly event: CloudEvent | undefined;
  readonly firing: Firing<unknown> | undefined;
}

/** Rolls back what the handler did. The next attempt finds no timer and does nothing. */
export class TimerCancelled extends Error {
  constructor() {
    super('the timer was cancelled while it was handled');
  }
}

/** One for all services: in Node.js 20, each that has been used slows down every promise of the process. */
const current = new AsyncLocalStorage<Current>();

/** Whether the caller is a handler of any service. */
export const isInHandler = (): boolean => current.getStore() !== undefined;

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
   * Runs the handler with the timers that are not gone, then deletes them. So rows are locked in the same order as by a transaction that changes
   * rows and then cancels a timer. The opposite order could cause a deadlock.
   */
  async fire(
    steps: Steps<Tx>,
    events: readonly CloudEvent[],
    isNamed: boolean,
    handle: (events: readonly CloudEvent[], firing: Firing<Tx>) => Promise<unknown>,
  ): Promise<void> {
    const timers = await findTimers(steps, events, isNamed);
    const [first] = timers;
    if (!first) return;
    const ids = new Set(timers.map(({ id }) => id));
    const deleted = new Set<TimerId>();
    const found = events.filter(({ id }) => ids.has(id));
    await steps.call((tx) => handle(found, { tx, timers, deleted }));
    // The handler may have taken a role without rights here. Its deferred triggers still need that role.
    const role = await switchRole(steps, first.role);
    // If the handler deleted one in a nested transaction that was rolled back, it is there again.
    await this.delete(steps.tx, [...deleted]);
    const remaining = timers.filter((timer) => !deleted.has(timer));
    if (!(await this.delete(steps.tx, remaining))) throw new TimerCancelled();
    if (role !== first.role) await switchRole(steps, role);
  }

  /** Deletes a timer that is being handled, before its handler sets or cancels a timer with the same key. */
  async deleteOwnTimer(tx: Tx, key: string): Promise<void> {
    const firing = this.own?.firing as Firing<Tx> | undefined;
    const timer = firing?.timers.find((one) => one.key === key);
    if (!firing || !timer || firing.deleted.has(timer)) return;
    // A nested transaction is another object with the same id.
    if (tx !== firing.tx && (await this.idOf(tx)) !== (await this.idOf(firing.tx))) return;
    firing.deleted.add(timer);
    if (!(await this.delete(firing.tx, [timer]))) throw new TimerCancelled();
  }

  private get own(): Current | undefined {
    const store = current.getStore();
    return store?.owner === this ? store : undefined;
  }

  private async idOf(tx: Tx): Promise<string | undefined> {
    const [row] = await this.database.queryIn<{ id: string }>(tx, { text: 'select pg_current_xact_id()::text as id' });
    return row?.id;
  }

  /** Resolves with false when one was cancelled. */
  private async delete(tx: Tx, timers: Firing<Tx>['timers']): Promise<boolean> {
    const named = timers.filter((timer) => 'claim' in timer);
    if (named.length > 0) return deleteNamedTimers(this.database, tx, this.service, named);
    for (const timer of timers) if (!(await deleteTimer(this.database, tx, this.service, timer))) return false;
    return true;
  }
}

const findTimers = async (
  database: Queryable,
  events: readonly CloudEvent[],
  isNamed: boolean,
): Promise<readonly (TimerId & { readonly role: string })[]> => {
  if (isNamed)
    return findNamedTimers(
      database,
      events.map(({ id }) => id),
    );
  const timers = [];
  for (const timer of events.map(timerOf)) {
    const found = await findTimer(database, timer);
    if (found) timers.push({ ...timer, ...found });
  }
  return timers;
};

/** Takes a role until the transaction ends. Resolves with the earlier one. */
const switchRole = async <Tx>(steps: Steps<Tx>, role: string): Promise<string> => {
  const [row] = await steps.query<{ earlier: string }>({
    text: `select earlier, case when earlier <> $1::text then set_config('role', $1::text, true) end as role
           from (select current_setting('role') as earlier offset 0) setting`,
    values: [role],
  });
  return row?.earlier ?? role;
};
