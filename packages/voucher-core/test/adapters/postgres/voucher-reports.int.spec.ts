import { randomUUID } from 'node:crypto';
import type { AllVouchersQuery } from '@ordermill/contracts';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { openTestDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { PostgresVoucherQueries, PostgresVoucherUses } from '../../../src/adapters/postgres/voucher-queries.js';
import { PostgresVoucherReports } from '../../../src/adapters/postgres/voucher-reports.js';
import type { Voucher } from '../../../src/domain/voucher.js';
import { voucherModule } from '../../../src/voucher.module.js';

const now = new Date('2026-06-01T00:00:00.000Z');
const none = { count: 0, amount: '0.00' };

describe('The reports of vouchers', () => {
  let database: Database;
  let reports: PostgresVoucherReports;
  beforeEach(async () => {
    ({ database } = await openTestDatabase(voucherModule));
    reports = new PostgresVoucherReports(database);
  });
  afterEach(() => database.close());

  /** Stores them oldest first, with the codes `AAAA-AAAA-0000`, `AAAA-AAAA-0001` and so on. Every two have the same time. */
  const store = async (...vouchers: readonly Partial<Voucher>[]): Promise<void> => {
    for (const [index, voucher] of vouchers.entries()) {
      const { userId = 'ada', amount = '5.00', currency = 'EUR', status = 'issued', locked = false } = voucher;
      const number = String(index).padStart(4, '0');
      const id = `00000000-0000-4000-8000-00000000${number}`;
      const times = [voucher.expiresAt ?? '2027-01-01T00:00:00Z', new Date(Math.floor(index / 2))];
      await database.query({
        text: `insert into vouchers (order_id, code, user_id, amount, currency, status, locked, expires_at, created_at, updated_at, version)
               values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $9, 1)`,
        values: [id, `AAAA-AAAA-${number}`, userId, amount, currency, status, locked, ...times],
      });
    }
  };

  /** Reads all pages of three vouchers, and returns the numbers in their codes. */
  const listPages = async (query: Partial<AllVouchersQuery> = {}): Promise<readonly (readonly number[])[]> => {
    const { data, nextCursor } = await reports.list({ limit: 3, ...query });
    const later = nextCursor === null ? [] : await listPages({ ...query, cursor: nextCursor });
    return [data.map(({ code }) => Number(code.slice(-4))), ...later];
  };

  it('sum up the issued vouchers of each currency, and count each in one part', async () => {
    expect(await reports.totals(now)).to.deep.equal([]);
    const erased = `erased-${randomUUID()}`;
    await store(
      { amount: '1500', currency: 'JPY' },
      { amount: '0.10' },
      { amount: '0.20', userId: 'erased-is-my-name' },
      { amount: '1.00', locked: true },
      { amount: '10.00', userId: erased },
      { amount: '20.00', userId: erased, locked: true },
      { amount: '100.00', expiresAt: now.toISOString(), locked: true },
      { currency: 'USD', locked: true },
      { status: 'redeemed' },
      { status: 'expired' },
      { status: 'revoked', currency: 'GBP' },
    );
    const yen = { count: 1, amount: '1500' };
    const noYen = { count: 0, amount: '0' };
    const dollars = { count: 1, amount: '5.00' };
    expect(await reports.totals(now)).to.deep.equal([
      {
        currency: 'EUR',
        count: 6,
        amount: '131.30',
        usable: { count: 2, amount: '0.30' },
        locked: { count: 1, amount: '1.00' },
        overdue: { count: 1, amount: '100.00' },
        erased: { count: 2, amount: '30.00' },
      },
      { currency: 'JPY', ...yen, usable: yen, locked: noYen, overdue: noYen, erased: noYen },
      { currency: 'USD', ...dollars, usable: none, locked: dollars, overdue: none, erased: none },
    ]);
  });

  it("list all customers' vouchers once, newest first, and filter by status", async () => {
    await store({}, { userId: 'bob' }, { status: 'revoked' }, { userId: 'cid', locked: true }, {}, { status: 'expired' });
    expect(await listPages()).to.deep.equal([
      [5, 4, 3],
      [2, 1, 0],
    ]);
    expect(await listPages({ status: 'issued' })).to.deep.equal([[4, 3, 1], [0]]);
    expect(await listPages({ status: 'redeemed' })).to.deep.equal([[]]);
  });

  it('find a voucher by its code, or else by the exact id of its customer', async () => {
    await store({}, { userId: 'customer1234' }, { status: 'revoked' }, { userId: 'adam' });
    expect(await listPages({ search: 'aaaa aaaa0002' })).to.deep.equal([[2]]);
    expect(await listPages({ search: 'AAAA-AAAA-0002', status: 'issued' })).to.deep.equal([[]]);
    expect(await listPages({ search: 'ada' })).to.deep.equal([[2, 0]]);
    expect(await listPages({ search: 'ada', status: 'issued' })).to.deep.equal([[0]]);
    expect(await listPages({ search: 'customer1234' })).to.deep.equal([[1]]);
    for (const search of ['%', "' or ''='", 'BBBB-BBBB-BBBB']) expect(await listPages({ search })).to.deep.equal([[]]);
  });

  it('read no more rows for a page when the shop has ten times the vouchers', async () => {
    await addVouchers(database, 1, 1_000);
    const few = await countRowsOfPages(database);
    await addVouchers(database, 1_001, 10_000);
    const many = await countRowsOfPages(database);
    for (const [name, rows] of Object.entries(many))
      expect(rows, name)
        .to.be.within(1, (few[name] ?? 0) + 10)
        .and.below(200);
  });
});

/** Each has its event. The 30 oldest are revoked, and a customer has ten vouchers. */
const addVouchers = async (database: Database, first: number, last: number): Promise<void> => {
  await database.query({
    text: `with added as (
             insert into vouchers (order_id, code, user_id, amount, currency, status, expires_at, created_at, updated_at, version)
             select gen_random_uuid(), 'AAAA-' || to_char(n, 'FM0000-0000'), 'user' || n / 10,
                    5.00, 'EUR', case when n <= 30 then 'revoked' when n % 4 = 0 then 'redeemed' else 'issued' end,
                    '2099-01-01', to_timestamp(n), to_timestamp(n), 1
             from generate_series($1::integer, $2) n returning order_id)
           insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
           select 'voucher-' || order_id, 1, gen_random_uuid(), 'voucher.issued', 1, order_id, now(), '{}', '{}', false from added`,
    values: [first, last],
  });
  await database.query({ text: 'analyze' });
};

// This counts index entries and not the rows that they lead to. An index-only scan skips the rows of pages that are marked as visible, which a
// vacuum can do at any time, and from PostgreSQL 19 on a query too.
const countRowsAndEntries = `
  select ((select sum(seq_tup_read) from pg_stat_xact_user_tables)
        + (select sum(pg_stat_get_xact_tuples_returned(indexrelid)) from pg_stat_user_indexes))::integer as count`;

/** Counts the rows that PostgreSQL reads for each kind of page, including those that tell how a voucher was granted or used. */
const countRowsOfPages = async (database: Database): Promise<Readonly<Record<string, number>>> => {
  const client = await database.pool.connect();
  // The statistics of a transaction count only its own statements, so all of them must use this connection.
  const counting = Object.create(database) as Database;
  counting.query = async <Row extends object>({ text, values = [] }: Parameters<Database['query']>[0]) =>
    (await client.query<Row>(text, [...values])).rows;
  const countRead = async (): Promise<number> =>
    (await client.query<{ count: number }>(countRowsAndEntries)).rows[0]?.count ?? NaN;
  const reports = new PostgresVoucherReports(counting);
  const list = (query: Partial<AllVouchersQuery>) => () => reports.list({ limit: 20, ...query });
  try {
    await client.query('begin');
    const { nextCursor } = await reports.list({ limit: 20, createdTo: new Date(500_000).toISOString() });
    const pages = {
      newest: list({}),
      'a late page': list({ cursor: nextCursor ?? expect.fail('no cursor') }),
      'a common status': list({ status: 'issued' }),
      'a rare status': list({ status: 'revoked' }),
      'a code': list({ search: 'AAAA-0000-0007' }),
      'a customer': list({ search: 'user5' }),
      'a customer and a status': list({ search: 'user5', status: 'issued' }),
      "a customer's own list": () => new PostgresVoucherQueries(counting).list('user5', { limit: 20, status: 'issued' }),
    };
    const counts: Record<string, number> = {};
    for (const [name, read] of Object.entries(pages)) {
      const before = await countRead();
      await new PostgresVoucherUses(counting).of((await read()).data);
      counts[name] = (await countRead()) - before;
    }
    return counts;
  } finally {
    await client.query('rollback');
    client.release();
  }
};
