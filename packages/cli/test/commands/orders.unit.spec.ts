import { expect } from 'chai';
import { useFakeApi } from '../support/api.js';

const id = '01a1fcaa-8b52-7417-a60b-52b7cbf837c7';
const time = '2026-11-21T08:00:00.123Z';

const order = {
  id,
  userId: 'demo',
  amount: '207.00',
  currency: 'EUR',
  description: 'test',
  items: [],
  status: 'cancelled',
  cancelReason: 'payment_declined',
  paymentMode: 'auto',
  voucherCode: null,
  discount: '0.00',
  createdAt: time,
  updatedAt: time,
  version: 2,
};

describe('ordermill orders', () => {
  const api = useFakeApi();

  it('lists the orders of all customers', async () => {
    api.answerWith([200, { data: [order], nextCursor: 'next' }]);
    const { code, stdout, stderr } = await api.ordermill(['orders', '--status', 'cancelled', '--limit', '1']);
    expect(api.lines).to.deep.equal(['GET /api/orders?all=true&status=cancelled&limit=1']);
    expect([code, stderr]).to.deep.equal([0, 'ordermill: There are more orders: raise --limit.\n']);
    expect(stdout.split('\n')[1]).to.equal(
      `#CBF837C7  2026-11-21 08:00:00Z  demo      207.00 EUR  cancelled  payment_declined  ${id}`,
    );
  });

  it('lists the orders with an open return', async () => {
    api.answerWith([200, { data: [], nextCursor: null }]);
    await api.ordermill(['orders', '--open-return']);
    expect(api.lines).to.deep.equal(['GET /api/orders?all=true&returns=open&limit=50']);
  });

  it('lists the orders of one customer', async () => {
    api.answerWith([200, { data: [], nextCursor: null }]);
    expect((await api.ordermill(['orders', '--user', 'demo'])).stdout).to.equal('No orders.\n');
    expect(api.lines).to.deep.equal(['GET /api/orders?userId=demo&limit=50']);
  });
});
