import { openTestDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { PostgresVoucherRepository } from '../../../src/adapters/postgres/repositories.js';
import { PostgresVoucherQueries } from '../../../src/adapters/postgres/voucher-queries.js';
import { AdvanceVoucher } from '../../../src/application/advance-voucher.js';
import { IssueEarnedVoucher } from '../../../src/application/issue-earned-voucher.js';
import { ReadVouchers } from '../../../src/application/read-vouchers.js';
import { voucherModule } from '../../../src/voucher.module.js';

const [first, second] = ['00000000-0000-4000-8000-000000000001', '00000000-0000-4000-8000-000000000002'];
const rule = { threshold: '100.00', value: '5.00', currency: 'EUR', timeToLive: 86_400_000 };
const order = { userId: 'ada', amount: '207.00', currency: 'EUR', discount: '0.00' };

describe('vouchers in PostgreSQL', () => {
  let server: Awaited<ReturnType<typeof openTestDatabase>>;
  let repository: PostgresVoucherRepository;
  let queries: PostgresVoucherQueries;
  beforeEach(async () => {
    server = await openTestDatabase(voucherModule);
    repository = new PostgresVoucherRepository(server.unitOfWork);
    queries = new PostgresVoucherQueries(server.database);
  });
  afterEach(() => server.database.close());

  const clock = { now: () => new Date('2026-01-02T00:00:00.000Z') };
  const vouchersWith = (next: () => string) =>
    new IssueEarnedVoucher({ ruleFor: () => Promise.resolve(rule) }, repository, { next }, clock);

  it('creates another code when the first one exists', async () => {
    const codes = ['AAAA-AAAA-AAAA', 'AAAA-AAAA-AAAA', 'BBBB-BBBB-BBBB'];
    const vouchers = vouchersWith(() => codes.shift() ?? '');
    await vouchers.execute(first, order);
    await vouchers.execute(second, order);
    expect(await queries.findByCode('BBBB-BBBB-BBBB')).to.include({ orderId: second });
    expect(await queries.findByCode('AAAA-AAAA-AAAA')).to.include({ orderId: first, expiresAt: '2026-01-03T00:00:00.000Z' });
  });

  it('issues one voucher when the order is sent to two replicas at once', async () => {
    let drawn = 0;
    const vouchers = vouchersWith(() => `AAAA-AAAA-${String((drawn += 1)).padStart(4, 'A')}`);
    await Promise.all([1, 2, 3, 4].map(() => vouchers.execute(first, order)));
    expect((await queries.list('ada', { limit: 20 })).data).to.have.length(1);
  });

  it('are read for one customer, whatever the input says', async () => {
    const code = 'AAAA-AAAA-AAAA';
    await vouchersWith(() => code).execute(first, order);
    const read = new ReadVouchers(queries);
    expect(await read.forCustomer('ada').find({ code })).to.include({ orderId: first });
    expect((await read.forCustomer('ada').list()).data).to.have.length(1);
    const other = read.forCustomer('eve');
    const body: object = { userId: 'ada' };
    expect(await other.find({ code, ...body }).catch((error: unknown) => error)).to.include({ code: 'voucher_not_found' });
    expect((await other.list(body)).data).to.deep.equal([]);
    expect(() => read.forCustomer(null)).to.throw('Sign in first.');
  });

  it('are read by the use case with the defaults and the validation of the routes', async () => {
    await vouchersWith(() => 'AAAA-AAAA-AAAA').execute(first, order);
    await vouchersWith(() => 'BBBB-BBBB-BBBB').execute(second, order);
    const read = new ReadVouchers(queries);
    expect(await read.find({ code: 'aaaa aaaaaaaa' })).to.include({ orderId: first });
    expect((await read.list({ userId: 'ada' })).data).to.have.length(2);
    expect((await read.list({ userId: 'ada', limit: 1 })).data).to.have.length(1);

    const refusalOf = (call: Promise<unknown>) => call.catch((error: unknown) => error);
    expect(await refusalOf(read.find({ code: 'AAAA-AAAA-AAAA', userId: 'bob' }))).to.include({ code: 'voucher_not_found' });
    expect(await refusalOf(read.find({ code: 'AAAA-AAAA-AAAA', userId: undefined }))).to.include({ kind: 'unauthenticated' });
    expect(await refusalOf(read.find({ code: 'nonsense' }))).to.include({ code: 'invalid_request' });
    expect(await refusalOf(read.list({ userId: 'ada', limit: 101 }))).to.include({ code: 'invalid_request' });
    // Without a customer, the query would find everyone's vouchers.
    expect(await refusalOf(read.list({} as never))).to.include({ code: 'invalid_request' });
  });

  it('shows nothing of an order that was cancelled before it earned a voucher', async () => {
    const vouchers = vouchersWith(() => 'AAAA-AAAA-AAAA');
    await new AdvanceVoucher(repository, clock).revoke(first, 'order_cancelled');
    await vouchers.execute(first, order);
    expect((await queries.list('ada', { limit: 20 })).data).to.deep.equal([]);
  });
});
