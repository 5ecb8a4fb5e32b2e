import type { OrderListQuery, OrderStatus } from '@ordermill/contracts';
import { openTestDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { PostgresOrderQueries } from '../../../src/adapters/postgres/order-queries.js';
import { PostgresOrderRepository } from '../../../src/adapters/postgres/order-repository.js';
import { PostgresPaymentSummaries } from '../../../src/adapters/postgres/payment-summaries.js';
import { OrderKeys } from '../../../src/adapters/postgres/search/order-keys.js';
import { decide } from '../../../src/domain/decide.js';
import type { OrderState } from '../../../src/domain/order.js';
import type { Paid } from '../../../src/domain/placement.js';
import { orderModule } from '../../../src/order.module.js';

const idOf = (index: number): string => `00000000-0000-4000-8000-${String(index).padStart(12, '0')}`;

describe('orders in PostgreSQL', () => {
  let server: Awaited<ReturnType<typeof openTestDatabase>>;
  let repository: PostgresOrderRepository;
  let queries: PostgresOrderQueries;
  before(async () => {
    server = await openTestDatabase(orderModule);
    repository = new PostgresOrderRepository(
      server.unitOfWork,
      { dispatch: 1_000, delivery: 2_000 },
      { placement: 'customer', fulfilment: 'timer' },
    );
    queries = new PostgresOrderQueries(
      server.database,
      new OrderKeys(server.database, new PostgresPaymentSummaries(server.database)),
    );
    for (let index = 0; index < 25; index += 1) await place(index, 'ada');
    await place(99, 'eve');
  });
  after(() => server.database.close());

  // Several orders of the same millisecond: the id decides.
  const place = (index: number, userId: string) => {
    const at = new Date(Date.UTC(2026, 0, 1, 0, 0, Math.floor(index / 3))).toISOString();
    const placement = {
      userId,
      amount: '1.20',
      currency: 'EUR',
      description: '',
      items: [],
      paymentMode: 'auto' as const,
      voucherCode: null,
      discount: '0.00',
    };
    return repository.change(idOf(index), (order) =>
      decide({ type: 'place', placement, approvers: [], actor: userId, at }, order),
    );
  };
  const list = (query: Partial<OrderListQuery> = {}) => queries.list('ada', { limit: 20, ...query });
  const numbers = (orders: readonly { readonly id: string }[]) => orders.map(({ id }) => Number(id.slice(-12)));

  it('returns the latest state of an order', async () => {
    const order = await repository.change(idOf(0), (state) =>
      decide(
        { type: 'confirm', paid: { amount: '1.20', currency: 'EUR' }, actor: 'order', at: '2026-02-01T00:00:00.000Z' },
        state,
      ),
    );
    expect(order).to.include({ status: 'confirmed', version: 2, amount: '1.20' });
    expect(await queries.find(idOf(0))).to.deep.equal(order);
    expect(await queries.find(idOf(1000))).to.equal(undefined);
  });

  it('lists the orders of one user, newest first, in pages that do not shift when orders are added', async () => {
    const first = await list({ limit: 10 });
    await place(50, 'ada');
    const second = await list({ limit: 10, cursor: first.nextCursor ?? '' });
    const third = await list({ limit: 10, cursor: second.nextCursor ?? '' });
    expect(numbers([...first.data, ...second.data, ...third.data])).to.deep.equal(
      Array.from({ length: 25 }, (_, index) => 24 - index),
    );
    expect(third.nextCursor).to.equal(null);
  });

  it('filters by status and by time of creation', async () => {
    expect(numbers((await list({ status: 'confirmed' satisfies OrderStatus })).data)).to.deep.equal([0]);
    const window = { createdFrom: '2026-01-01T00:00:01Z', createdTo: '2026-01-01T00:00:02.000Z' };
    expect(numbers((await list(window)).data)).to.deep.equal([5, 4, 3]);
  });

  it('lists the orders of every customer by status and short number', async () => {
    const everyone = (query: Partial<OrderListQuery>) => queries.list(undefined, { limit: 100, ...query });
    expect(numbers((await everyone({})).data).slice(0, 2)).to.deep.equal([99, 50]);
    expect(numbers((await everyone({ status: 'confirmed' })).data)).to.deep.equal([0]);
    expect(numbers((await everyone({ number: '00000099' })).data)).to.deep.equal([99]);
  });

  it('ends a page of large orders at about 1 MiB, and continues there', async () => {
    await server.database.query({
      text: `insert into orders select gen_random_uuid(), 'bulk', 1, 'EUR', '', (select jsonb_agg(jsonb_build_object('name', repeat('x', 200),
               'price', '1.00', 'quantity', 1)) from generate_series(1, 1000)), 'created', null, 'auto', null, 0, now(), now(), 1
             from generate_series(1, 10)`,
    });
    const sizes: number[] = [];
    let cursor: string | null | undefined;
    while (cursor !== null) {
      const { data, nextCursor } = await queries.list('bulk', { limit: 100, ...(cursor === undefined ? {} : { cursor }) });
      sizes.push(data.length);
      cursor = nextCursor;
    }
    expect(sizes).to.deep.equal([4, 4, 2]);
  });

  it('rejects an invalid cursor, and names it', async () => {
    const error = await list({ cursor: 'bm9uc2Vuc2U' }).catch((thrown: unknown) => thrown);
    expect(error).to.have.nested.property('errors[0].path', 'cursor');
  });

  it('sets the timer of the next step and cancels the one that no longer applies', async () => {
    const timers = () =>
      server.database.query<{ type: string }>({ text: 'select type from eventing.timers where subject = $1', values: [idOf(2)] });
    const at = '2026-02-01T00:00:00.000Z';
    const paid = { amount: '1.20', currency: 'EUR' };
    const step = (command: { type: 'confirm'; paid: Paid } | { type: 'send' }) =>
      repository.change(idOf(2), (order: OrderState) => decide({ ...command, actor: 'order', at }, order));
    await step({ type: 'confirm', paid });
    expect(await timers()).to.deep.equal([{ type: 'order.dispatch-due' }]);
    await step({ type: 'send' });
    expect(await timers()).to.deep.equal([{ type: 'order.delivery-due' }]);
    await repository.change(idOf(2), (order) => decide({ type: 'cancel', reason: 'cancelled_by_user', actor: 'ada', at }, order));
    expect(await timers()).to.deep.equal([]);
  });

  it("finds a customer's orders whatever characters the id has", async () => {
    const userIds = ["o'brien", 'domain\\', '$1 ü'];
    for (const [index, userId] of userIds.entries()) await place(200 + index, userId);
    for (const [index, userId] of userIds.entries())
      expect((await queries.list(userId, { limit: 5 })).data.map(({ id }) => id)).to.deep.equal([idOf(200 + index)]);
  });
});
