import type { OrderListQuery } from '@ordermill/contracts';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { openTestDatabase } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { PostgresOrderQueries } from '../../../src/adapters/postgres/order-queries.js';
import { PostgresPaymentSummaries } from '../../../src/adapters/postgres/payment-summaries.js';
import { OrderKeys, outdateAllKeys } from '../../../src/adapters/postgres/search/order-keys.js';
import { orderModule } from '../../../src/order.module.js';

/** The smaller of two sizes. The larger has ten times as many orders. */
const few = Number(process.env['TEST_ORDERS'] ?? 600);

/** Adds newer orders. The first 300 have every rare state, so a list that scans by time passes all others first. */
const generate = (from: number, to: number): string => `
  with made as (
    select n, md5(n::text)::uuid as id, timestamptz '2026-01-01Z' + n * interval '1 minute' as at,
      case when n <= 300 then (array['created', 'confirmed', 'sent', 'cancelled', 'delivered'])[n % 5 + 1] else 'delivered' end as status,
      (array['Ann', 'Bob', 'Eve'])[n % 3 + 1] || ' ' || case when n % 7 = 0 then 'Smith' else 'K' || md5(n::text) end as name
    from generate_series(${from}, ${to}) n),
  stored as (
    insert into orders (id, user_id, amount, currency, description, items, status, payment_mode, discount, created_at, updated_at, version,
      customer, shipment, disputes, partly_sent, returns)
    select id, 'user-' || n / 3, 10, 'EUR', '', '[]', status, 'auto', 0, at, at, 1,
      jsonb_build_object('name', name, 'email', n || '@example.org'), jsonb_build_object('trackingNumber', 'PX' || n),
      case when n <= 300 and n % 4 = 0 then '{"du": "open"}'::jsonb end, nullif(status = 'sent', false),
      case when n <= 300 and n % 13 = 0 then '[{"status": "open"}]'::jsonb when n % 9 = 0 then '[{"status": "received"}]' end from made)
  insert into eventing.event_log (stream, id, type, schema_version, subject, time, data, metadata, internal)
  select 'timeline-' || id, type || n, type, 1, id, at, jsonb_build_object('amount', '10.00', 'refundId', 'r', 'reference', 'pi_' || n, 'decision', '{}'::jsonb),
    '{"sequence": "1"}', true
  from made, unnest(array['payment.confirmed', 'payment.refunded']) type where type = 'payment.confirmed' or (n <= 300 and n % 11 = 0)`;

const choices: readonly (readonly Partial<OrderListQuery>[])[] = [
  [
    {},
    { status: 'confirmed' },
    { status: 'delivered' },
    { fulfilment: 'partial' },
    { fulfilment: 'none' },
    { returns: 'open' },
    { returns: 'open', status: 'delivered' },
  ],
  [{}, { paymentStatus: 'confirmed' }, { paymentStatus: 'refunded' }],
  [{}, { onHold: true }, { onHold: false }],
  [{}, { sort: 'oldest' }, { createdFrom: '2026-01-01T02:00:00Z', createdTo: '2026-01-01T04:00:00Z' }],
  [
    {},
    ...['smith', 'smi', 'ann smith', 'ann', '77@example.org', 'px 77', 'pi_77', 'user-7', '#a6f75849', 'unknown'].map(
      (search) => ({ search }),
    ),
  ],
];
const combinations = choices.reduce((all, next) => all.flatMap((query) => next.map((choice) => ({ ...query, ...choice }))));

const literalOf = (value: unknown): string => {
  if (Array.isArray(value)) return `array[${value.map(literalOf).join()}]::text[]`;
  const text = value instanceof Date ? value.toISOString() : String(value);
  return value === null ? 'null' : pg.escapeLiteral(text);
};

/** The pages that the statement of a list reads, with the generic plan that the service uses. */
const buffersOf = async (database: Database, query: Partial<OrderListQuery>, userId?: string): Promise<number> => {
  let buffers = 0;
  const explain = async ({ text, values = [] }: Parameters<Database['query']>[0]): Promise<[]> => {
    const given = values.length > 0 ? `(${values.map(literalOf).join()})` : '';
    const results: unknown = await database.pool.query(
      `prepare list as ${text}; explain (analyze, buffers, timing off, format json) execute list ${given}; deallocate list`,
    );
    const [, hit, read] = /"Shared Hit Blocks":(\d+),"Shared Read Blocks":(\d+)/.exec(JSON.stringify(results)) ?? [];
    buffers += Number(hit) + Number(read);
    return [];
  };
  const explained = Object.create(database, { query: { value: explain } }) as Database;
  const keys = { catchUp: () => Promise.resolve() } as OrderKeys;
  await new PostgresOrderQueries(explained, keys).list(userId, { limit: 5, ...query });
  return buffers;
};

describe('Lists of orders', () => {
  it('read as much with ten times the orders, for every combination of filters', async () => {
    const { database } = await openTestDatabase(orderModule);
    const keys = new OrderKeys(database, new PostgresPaymentSummaries(database));
    const measureAfter = async (from: number, to: number): Promise<readonly number[]> => {
      await database.pool.query(generate(from, to));
      await until(() => keys.catchUp().then(() => true, whileStarting), { goal: 'all orders have their keys' });
      await database.pool.query('vacuum analyze');
      const buffers: number[] = [];
      for (const query of combinations) buffers.push(await buffersOf(database, query));
      return buffers;
    };
    try {
      const before = await measureAfter(1, few);
      const after = await measureAfter(few + 1, 10 * few);
      const measured = combinations.map((query, index) => ({ query, before: before[index] ?? 0, after: after[index] ?? 0 }));
      expect(Math.max(...before)).to.be.above(0);
      // An index with one more level takes up to half as many pages more.
      expect(measured.filter((each) => !(each.after <= 1.6 * each.before + 20))).to.deep.equal([]);

      const withManyUsers = await buffersOf(database, { search: 'unknown' });
      await database.pool.query(`update orders set user_id = 'storefront'`);
      await database.pool.query('vacuum analyze');
      expect(await buffersOf(database, { search: 'unknown' })).to.be.below(withManyUsers + 20);
    } finally {
      await database.close();
    }
  });

  it('read few pages for another status, when the statistics know only one', async () => {
    const { database } = await openTestDatabase(orderModule);
    try {
      await database.pool.query(`${generate(301, 5_000)}; update orders set user_id = 'storefront'`);
      await database.pool.query('vacuum analyze');
      expect(await buffersOf(database, { status: 'cancelled' })).to.be.within(1, 10);
      expect(await buffersOf(database, { status: 'cancelled' }, 'storefront')).to.be.within(1, 10);
    } finally {
      await database.close();
    }
  });
});

describe('A rewrite of the search keys', () => {
  it('reads only a small part of the keys in one step, also without statistics', async () => {
    const { database } = await openTestDatabase(orderModule);
    await database.pool.query(`
      alter table order_keys set (autovacuum_enabled = false);
      insert into order_keys select md5(n::text)::uuid, key::text, '', now() from generate_series(1, 10000) n, generate_series(1, 5) key;
      ${outdateAllKeys}`);
    const client = await database.pool.connect();
    // The statistics of a transaction count only its own statements, so all of them must use this connection.
    const query = async ({ text, values = [] }: Parameters<Database['query']>[0]) =>
      (await client.query<object>(text, [...values])).rows;
    const counted = Object.create(database, { query: { value: query } }) as Database;
    try {
      // With PostgreSQL's own defaults, as the plan must not depend on the connection's settings. Parallel workers would count separately.
      await client.query(
        'begin; set local enable_seqscan = on; set local plan_cache_mode = auto; set local max_parallel_workers_per_gather = 0',
      );
      await new OrderKeys(counted, new PostgresPaymentSummaries(counted)).catchUp();
      const { rows } = await client.query<{ read: number; deleted: number }>(`
        select (seq_tup_read + idx_tup_fetch)::integer as read, n_tup_del::integer as deleted
        from pg_stat_xact_user_tables where relname = 'order_keys'`);
      expect(rows[0]?.deleted).to.equal(2_500);
      expect(rows[0]?.read).to.be.below(10_000);
    } finally {
      await client.query('rollback');
      client.release();
      await database.close();
    }
  });
});

const whileStarting = (error: unknown): false => {
  expect(error).to.include({ code: 'starting' });
  return false;
};
