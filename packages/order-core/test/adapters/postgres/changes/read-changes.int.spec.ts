import { beginning, type Database, type LogCursor } from '@ordermill/eventing/event-sourcing';
import { openTestDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { changesOf, readChangesOf } from '../../../../src/adapters/postgres/changes/read-changes.js';
import type { ChangePage, OrderChange } from '../../../../src/application/ports/order-changes.js';
import { orderModule } from '../../../../src/order.module.js';

/** Places `count` orders of a user. Each has four events, two of them from the payment service. */
const placeOrders = async (database: Database, userId: string, count: number): Promise<void> => {
  const values = [userId, count];
  await database.query({
    text: `with placed as (
             insert into orders (id, user_id, amount, currency, description, items, status, payment_mode, discount, created_at, updated_at, version)
             select gen_random_uuid(), $1, 1, 'EUR', '', '[]', 'confirmed', 'auto', 0, now(), now(), 2 from generate_series(1, $2) returning id)
           insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
           select stream || '-' || placed.id, version, gen_random_uuid(), type, 1, placed.id, now(), '{}', '{}', false
           from placed, (values ('order', 1, 'order.created'), ('timeline', 1, 'payment.requested'),
                                ('timeline', 2, 'payment.confirmed'), ('order', 2, 'order.confirmed')) event (stream, version, type)`,
    values,
  });
};

/** Reads a user's first page, and counts the rows of the log and of `orders` that PostgreSQL fetches for it. */
const readAndCount = async (database: Database, userId: string) => {
  const client = await database.pool.connect();
  await client.query('begin');
  const counting: Pick<Database, 'query'> = {
    query: async <Row extends object>({ text, values = [] }: Parameters<Database['query']>[0]) =>
      (await client.query<Row>(text, [...values])).rows,
  };
  const countFetched = async (): Promise<number> => {
    const { rows } = await client.query<{ count: string }>(
      `select sum(seq_tup_read + idx_tup_fetch) as count from pg_stat_xact_user_tables where relname in ('event_log', 'orders')`,
    );
    return Number(rows[0]?.count ?? 0);
  };
  try {
    const before = await countFetched(); // may include earlier statements of this connection
    const { changes } = await readChangesOf(counting, userId, { after: beginning, limit: 200 });
    return { changes, fetched: (await countFetched()) - before };
  } finally {
    await client.query('rollback');
    client.release();
  }
};

describe('Changes of orders', () => {
  let database: Database;

  before(async () => {
    ({ database } = await openTestDatabase(orderModule));
    await placeOrders(database, 'ada', 3);
    for (const user of ['bob', 'cid', 'dan']) await placeOrders(database, user, 2_000);
    await placeOrders(database, 'ada', 2);
    await database.query({ text: 'analyze' });
  });
  after(() => database.close());

  const all = async (userId: string, limit: number): Promise<readonly OrderChange[]> => {
    const found: OrderChange[] = [];
    for (let page: ChangePage | undefined; !page || page.reached.last !== page.reached.next;) {
      page = await readChangesOf(database, userId, { after: page?.reached ?? beginning, limit });
      found.push(...page.changes);
    }
    return found;
  };

  it('are the same for one user and in the list of all users, from any cursor', async () => {
    const entries = await database.query<{ transactionId: string; position: string }>({
      text: `select transaction_id::text as "transactionId", position::text from eventing.event_log order by position`,
    });
    const everybody = await changesOf(database, entries);
    const own = everybody.filter(({ userId }) => userId === 'ada');
    expect(everybody).to.have.length(24_020);
    expect(own.map(({ type, status, version }) => `${type} ${status} ${version}`).toSorted()).to.include(
      'order.confirmed confirmed 2',
    );
    expect(await all('ada', 7)).to.deep.equal(own);
    const many = everybody.filter(({ userId }) => userId === 'bob');
    expect(await all('bob', 3_000)).to.deep.equal(many);
    for (const [index, { transactionId, position }] of own.entries()) {
      const next = `${BigInt(transactionId) + 1n}`;
      const after: LogCursor = { last: `${transactionId}:${transactionId}:`, next: `${next}:${next}:`, position };
      const isSame = (change: OrderChange) => change.transactionId === transactionId;
      const { changes } = await readChangesOf(database, 'ada', { after, limit: 100 });
      expect(changes).to.deep.equal(own.slice(index + 1).filter(isSame));
    }
  });

  it('of one user are found without reading those of others', async () => {
    const { changes, fetched } = await readAndCount(database, 'ada');
    expect(changes).to.have.length(20);
    expect(fetched).to.be.below(3_000);
  });

  it('of a user with many orders are found quickly without statistics, as after a restore', async () => {
    const { database: restored } = await openTestDatabase(orderModule);
    try {
      await restored.query({ text: 'alter table orders set (autovacuum_enabled = off)' });
      await restored.query({ text: 'alter table eventing.event_log set (autovacuum_enabled = off)' });
      await placeOrders(restored, 'bob', 1_200);
      const { changes, fetched } = await readAndCount(restored, 'bob');
      expect(changes).to.have.length(200);
      // The log has 4,800 rows, and each needs at most one order.
      expect(fetched).to.be.below(15_000);
    } finally {
      await restored.close();
    }
  });
});
