import { setTimeout as sleep } from 'node:timers/promises';
import { uuidRegex } from '@ordermill/contracts/internal';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { DomainError } from '@ordermill/kernel';
import type { Background } from '@ordermill/service-kit';
import type { PaymentSummaries } from '../../../application/ports/history.js';
import { isOnHold } from '../../../domain/holds.js';
import type { Order } from '../../../domain/order.js';
import type { Counted } from '../../../domain/pieces.js';
import { keyOfAll, stateOf } from './candidates.js';
import { type Searchable, searchKeysOf } from './search-keys.js';

const changesPerStep = 1_000;
/** An order changes several times within seconds. With a pause, its keys are written fewer times. */
const pauseMs = 2_000;
const rewritesPerStep = 500;
/** Leaves the database, and the turn, to others while all orders are rewritten. */
const rewritePauseMs = 100;
/** Ids begin with the time, so a rewrite that counts down from here reaches the newest orders first. */
const lastId = 'ffffffff-ffff-ffff-ffff-ffffffffffff';
/** Well below the timeout of the gateway. */
const maxWaitMs = 10_000;

/**
 * Keeps the table `order_keys`, by which lists search and filter. A trigger on the log adds each changed order to `order_changes`, so the keys also
 * follow erasures. Any replica works off the changes: in the background, and before a list reads the keys.
 *
 * `turn` is an optimistic lock: a replica writes its keys only if `turn` has not changed since it read the orders.
 *
 * If `turn` differs from `complete_turn_v2`, as after a rebuild or in data from before 0.6.0, any order may lack keys. The keys of all orders
 * are then rewritten in the background, and lists do not wait for that.
 */
export class OrderKeys implements Background {
  private readonly stopping = new AbortController();
  private running: Promise<void> | undefined;
  private step: Promise<number> | undefined;

  constructor(
    private readonly database: Database,
    private readonly payments: PaymentSummaries,
  ) {}

  start(onError: (error: unknown) => void): void {
    this.running = this.run(onError);
  }

  async drain(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  /** Resolves when the keys show every change that was committed before the call. Rejects with `starting` if that takes too long. */
  async catchUp(): Promise<void> {
    const deadline = performance.now() + maxWaitMs;
    const { first, last, isOutdated } = await this.waiting();
    // The first step of a rewrite covers the newest orders, which are the most likely to lack keys.
    if (isOutdated) await this.takeStep();
    if (last === null) return;
    // `last` stays the newest change at the time of the call, so later changes do not prolong the wait.
    for (let oldest = first; oldest !== null && BigInt(oldest) <= BigInt(last); oldest = (await this.waiting()).first) {
      if (performance.now() > deadline)
        throw new DomainError(
          'unavailable',
          'starting',
          'Search and filters are being brought up to date. Try again in a moment.',
        );
      await this.takeStep();
    }
  }

  private async waiting(): Promise<Waiting> {
    const [row] = await this.database.query<Waiting>({
      name: 'waiting-order-keys',
      text: `select min(position) as first, max(position) as last, (select turn <> complete_turn_v2 from order_keys_turn) as "isOutdated"
             from order_changes`,
    });
    return row ?? { first: null, last: null, isOutdated: false };
  }

  private async run(onError: (error: unknown) => void): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      const waitMs = (await this.takeStep().catch(onError)) ?? pauseMs;
      // It rejects only when the service stops.
      if (waitMs > 0) await sleep(waitMs, undefined, { signal, ref: false }).catch(() => undefined);
    }
  }

  /** Callers share the step that is running. */
  private takeStep(): Promise<number> {
    this.step ??= this.writeNext().finally(() => {
      this.step = undefined;
    });
    return this.step;
  }

  /** Resolves with the pause before the next step. Writes nothing if another replica has written meanwhile: it may have read newer orders. */
  private async writeNext(): Promise<number> {
    const [work] = await this.database.query<Work>({ name: 'read-order-key-work', text: readWork });
    if (!work || (work.changes.length === 0 && work.rewriteFrom === null)) return pauseMs;
    const { turn, changes } = work;
    // Lists wait for the changes, so a backlog of changes comes before the rewrite.
    const hasBacklog = changes.length === changesPerStep;
    const rewrite = hasBacklog ? { ids: [], next: work.rewriteFrom } : await this.readRewrite(work.rewriteFrom);
    const ids = [...new Set([...changes.map(({ id }) => id), ...rewrite.ids])].filter((id) => uuidRegex.test(id));
    const orders = await this.database.query<KeyedOrder>({ name: 'read-orders-for-keys', text: readOrders, values: [ids] });
    const payments = await this.payments.of(orders);
    const entries = orders.map((order) => {
      const payment = payments.get(order.id);
      const state = stateOf(order.status, payment?.status, isOnHold(order));
      return { id: order.id, at: order.at, state, keys: [keyOfAll, ...searchKeysOf(order, payment?.reference)] };
    });
    const storedIds = new Set(orders.map(({ id }) => id));
    const removed = rewrite.ids.filter((id) => !storedIds.has(id)).map((id) => ({ id, keys: [] }));
    const values = [turn, changes.map(({ position }) => position), JSON.stringify([...entries, ...removed]), rewrite.next];
    await this.database.query({ name: 'write-keys-of-orders', text: writeKeys, values });
    if (hasBacklog) return 0;
    return rewrite.next === null ? pauseMs : rewritePauseMs;
  }

  /** The next orders to rewrite, and the id that follows them. `next` is null at the end. */
  private async readRewrite(from: string | null): Promise<{ readonly ids: readonly string[]; readonly next: string | null }> {
    if (from === null) return { ids: [], next: null };
    const rows = await this.database.query<{ id: string }>({ text: readIdsToRewrite, values: [from, rewritesPerStep + 1] });
    const ids = rows.map(({ id }) => id);
    return { ids: ids.slice(0, rewritesPerStep), next: ids[rewritesPerStep] ?? null };
  }
}

/** Makes `turn` differ from `complete_turn_v2`, so that all keys are rewritten. A rebuild needs this, because it changes orders without an event. */
export const outdateAllKeys = 'update order_keys_turn set turn = turn + 1';

/** For a program that may only read. It searches the keys that the shop has written so far, which lag by a few seconds. */
export class WrittenOrderKeys implements Pick<OrderKeys, 'catchUp'> {
  catchUp(): Promise<void> {
    return Promise.resolve();
  }
}

/** `first` and `last` are the oldest and the newest position in `order_changes`, or null if no change waits. */
interface Waiting {
  readonly first: string | null;
  readonly last: string | null;
  /** True if incomplete keys were written, and the rewrite has not started again since. */
  readonly isOutdated: boolean;
}

interface Work {
  readonly turn: string;
  readonly changes: readonly { readonly position: string; readonly id: string }[];
  readonly rewriteFrom: string | null;
}

type KeyedOrder = Counted & Searchable & Pick<Order, 'id' | 'currency' | 'disputes'> & { readonly at: Date };

const readWork = `
  select turn, case when turn = complete_turn_v2 then rewrite_from_v2 else '${lastId}' end as "rewriteFrom",
    (select coalesce(json_agg(json_build_object('position', position::text, 'id', id)), '[]')
     from (select position, id from order_changes order by position limit ${changesPerStep}) oldest) as changes
  from order_keys_turn`;

// This includes orders that a rebuild has removed, because their keys would shorten the pages of a search. `with_keys` jumps through
// the index from one id to the next, because `select distinct` can read the whole table if it has no statistics.
const readIdsToRewrite = `
  with recursive with_keys (id, position) as (
    select (select id from order_keys where id <= $1 order by id desc limit 1), 1
    union all
    select (select id from order_keys where id < with_keys.id order by id desc limit 1), position + 1
    from with_keys where id is not null and position < $2::integer)
  (select id from orders where id <= $1 order by id desc limit $2)
  union
  select id from with_keys where id is not null
  order by id desc limit $2`;

// In both statements, `offset 0` makes PostgreSQL look up each order, whatever its statistics say. Items can be large, and apart from
// their SKUs they matter only for an order with parcels.
const readOrders = `
  select stored.* from unnest($1::uuid[]) wanted (id) cross join lateral (
    select id, currency, status, disputes, reference, customer, shipping_address as "shippingAddress", shipment, created_at as at,
      billing_address as "billingAddress", voucher_code as "voucherCode", jsonb_path_query_array(items, '$[*].sku') as skus,
      parcels, cancellations, case when parcels is null then '[]' else items end as items
    from orders where id = wanted.id offset 0) stored`;

// `$1` is the turn that was read, `$2` the positions of the handled changes, `$3` the orders with their keys, and `$4` the id at which a rewrite
// continues. If another replica has taken the turn, `taken` is empty, and the statement changes nothing.
const writeKeys = `
  with taken as (
      update order_keys_turn set turn = turn + 1, complete_turn_v2 = turn + 1, rewrite_from_v2 = $4
      where turn = $1 returning 1),
    done as (delete from order_changes where position = any($2::bigint[]) and exists (select from taken)),
    entry as (
      select * from jsonb_to_recordset($3::jsonb) entry (id uuid, at timestamptz, state text, keys text[]) where exists (select from taken)),
    outdated as (
      delete from order_keys where ctid = any(array(
        select old.ctid from entry cross join lateral (
          select ctid from order_keys where id = entry.id and key <> all(entry.keys) offset 0) old)))
  insert into order_keys (id, key, state, created_at) select id, unnest(keys), state, at from entry
  on conflict (id, key) do update set state = excluded.state, created_at = excluded.created_at
  where order_keys.state <> excluded.state or order_keys.created_at <> excluded.created_at`;
