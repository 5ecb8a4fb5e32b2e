import { setTimeout as sleep } from 'node:timers/promises';
import { uuidPattern } from '@ordermill/contracts';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { DomainError } from '@ordermill/kernel';
import type { Background } from '@ordermill/service-kit';
import type { PaymentSummaries } from '../../application/ports.js';
import { isOnHold, type Order } from '../../domain/order.js';
import type { Counted } from '../../domain/pieces.js';
import { searchKeysOf } from '../search.js';
import { keyOfAll, stateOf } from './candidates.js';

const changesAtOnce = 1_000;
/** An order changes several times within seconds. With a pause, its keys are written fewer times. */
const pauseMs = 2_000;
/** Well below the timeout of the gateway. */
const longestWaitMs = 10_000;

const isId = new RegExp(`^${uuidPattern}$`);

/**
 * Keeps the table `order_keys`, by which lists search and filter. A trigger on the log adds each changed order to `order_changes`, so the keys also
 * follow instances of earlier releases, and erasures. Any replica works off the changes: in the background, and before a list reads the keys.
 */
export class OrderKeys implements Background {
  private readonly stopping = new AbortController();
  private running: Promise<void> | undefined;
  private step: Promise<boolean> | undefined;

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
    const late = performance.now() + longestWaitMs;
    const { first, last } = await this.waiting();
    if (last === null) return;
    for (let next = first; next !== null && BigInt(next) <= BigInt(last); next = (await this.waiting()).first) {
      if (performance.now() > late)
        throw new DomainError(
          'unavailable',
          'starting',
          'Search and filters are being brought up to date. Try again in a moment.',
        );
      await this.takeStep();
    }
  }

  private async waiting(): Promise<{ readonly first: string | null; readonly last: string | null }> {
    const [row] = await this.database.query<{ first: string | null; last: string | null }>({
      name: 'waiting-order-changes',
      text: 'select min(position) as first, max(position) as last from order_changes',
    });
    return row ?? { first: null, last: null };
  }

  private async run(onError: (error: unknown) => void): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      const hasMore = await this.takeStep().catch(onError);
      // It rejects only when the service stops.
      if (!hasMore) await sleep(pauseMs, undefined, { signal, ref: false }).catch(() => undefined);
    }
  }

  /** Callers share the step that is running. */
  private takeStep(): Promise<boolean> {
    return (this.step ??= this.writeNext().finally(() => (this.step = undefined)));
  }

  /** Resolves with whether more changes wait. Writes nothing if another replica has written meanwhile: it may have read newer orders. */
  private async writeNext(): Promise<boolean> {
    const changes = await this.database.query<{ position: string; id: string; turn: string }>({
      name: 'read-order-changes',
      text: `select position, id, (select turn from order_keys_turn) as turn from order_changes order by position limit ${changesAtOnce}`,
    });
    const turn = changes[0]?.turn;
    if (turn === undefined) return false;
    const ids = [...new Set(changes.map(({ id }) => id))].filter((id) => isId.test(id));
    const orders = await this.database.query<KeyedOrder>({ name: 'read-keyed-orders', text: readOrders, values: [ids] });
    const payments = await this.payments.of(orders);
    const entries = orders.map((order) => {
      const payment = payments.get(order.id);
      const state = stateOf(order.status, payment?.status, isOnHold(order));
      return { id: order.id, at: order.at, state, keys: [keyOfAll, ...searchKeysOf(order, payment?.reference)] };
    });
    const values = [turn, changes.map(({ position }) => position), JSON.stringify(entries)];
    await this.database.query({ name: 'write-order-keys', text: writeKeys, values });
    return changes.length === changesAtOnce;
  }
}

type KeyedOrder = Counted &
  Pick<Order, 'id' | 'currency' | 'disputes' | 'reference' | 'customer' | 'shippingAddress' | 'shipment'> & {
    readonly at: Date;
  };

// In both statements, `offset 0` makes PostgreSQL look up each order, whatever its statistics say. Items can be large, and matter
// only for an order with parcels.
const readOrders = `
  select stored.* from unnest($1::uuid[]) wanted (id) cross join lateral (
    select id, currency, status, disputes, reference, customer, shipping_address as "shippingAddress", shipment, created_at as at,
      parcels, cancellations, case when parcels is null then '[]' else items end as items
    from orders where id = wanted.id offset 0) stored`;

const writeKeys = `
  with taken as (update order_keys_turn set turn = turn + 1 where turn = $1 returning 1),
    done as (delete from order_changes where position = any($2::bigint[]) and exists (select from taken)),
    entry as (
      select * from jsonb_to_recordset($3::jsonb) entry (id uuid, at timestamptz, state text, keys text[]) where exists (select from taken)),
    outdated as (
      delete from order_keys where ctid = any(array(
        select old.ctid from entry cross join lateral (
          select ctid from order_keys where id = entry.id and key <> all(entry.keys) offset 0) old)))
  insert into order_keys (id, key, state, created_at) select id, unnest(keys), state, at from entry
  on conflict (id, key) do update set state = excluded.state where order_keys.state <> excluded.state`;
