import type { OrderResponse } from '@ordermill/contracts';
import { expect } from 'chai';
import { cleanUp } from '../../support/clean-up.js';
import { eventually } from '../../support/client.js';
import { heldOrders, skipWithoutBroker, startSystem, type TestSystem } from '../../support/system.js';
import { deliveredWithVoucher, type History, readHistories, withDatabase } from '../../support/histories.js';

describe('Cancelling an order', () => {
  let system: TestSystem;

  before(async function () {
    skipWithoutBroker(this);
    system = await startSystem(heldOrders);
  });
  after(cleanUp);

  const place = async (paymentMode: string) => (await system.client.place({ amount: 207, description: 'test', paymentMode })).id;
  const pending = async (): Promise<string> => {
    const id = await place('manual');
    await historyOf(id, ({ payment }) => payment.includes('payment.requested'));
    return id;
  };
  const confirmed = async (): Promise<string> => {
    const id = await place('auto');
    await system.client.reaching(id, new Set(['confirmed']));
    return id;
  };
  const sent = async (): Promise<string> => {
    const id = await confirmed();
    expect((await system.admin.call(`/api/orders/${id}/send`, { method: 'POST' })).status).to.equal(200);
    await historyOf(id, ({ voucher }) => voucher.includes('voucher.issued'));
    return id;
  };
  const delivered = async (): Promise<string> => {
    const id = await sent();
    await system.fireTimersOf(id);
    await system.client.reaching(id);
    return id;
  };

  const historyOf = async (id: string, settled: (history: History) => boolean): Promise<History | undefined> => {
    const histories = await eventually(
      () => readHistories(system.databaseUrl),
      (found) => settled(found.get(id) ?? { order: [], payment: [], voucher: [] }),
    );
    return histories.get(id);
  };
  const cancel = async (id: string) => {
    const answer = await system.client.call(`/api/orders/${id}`, { method: 'DELETE' });
    const body = JSON.parse(await answer.text()) as OrderResponse;
    return { status: answer.status, etag: answer.headers.get('etag'), body };
  };

  const refund = {
    amount: '207.00',
    status: 'succeeded',
    reason: 'order_cancelled',
    failureReason: null,
    surplus: null,
    waitsForDispute: false,
    provider: null,
  };
  const cases = [
    {
      state: 'created',
      reach: pending,
      history: {
        order: ['order.created', 'order.cancelled'],
        payment: ['payment.requested', 'payment.voided'],
        voucher: ['voucher.withheld'],
      },
      payment: { status: 'voided', refunds: [] },
      vouchers: [],
    },
    {
      state: 'confirmed',
      reach: confirmed,
      history: {
        order: ['order.created', 'order.confirmed', 'order.cancelled'],
        payment: ['payment.requested', 'payment.confirmed', 'payment.refunded'],
        voucher: ['voucher.withheld'],
      },
      payment: { status: 'refunded', refunds: [refund] },
      vouchers: [],
    },
    {
      state: 'sent',
      reach: sent,
      history: {
        order: ['order.created', 'order.confirmed', 'order.sent', 'order.cancelled'],
        payment: ['payment.requested', 'payment.confirmed', 'payment.refunded'],
        voucher: ['voucher.issued', 'voucher.revoked'],
      },
      payment: { status: 'refunded', refunds: [refund] },
      vouchers: ['revoked'],
    },
  ];

  for (const { state, reach, history, payment, vouchers } of cases)
    it(`that is ${state} refunds the payment and revokes the voucher once, also after several requests`, async () => {
      const id = await reach();
      expect(await system.client.order(id)).to.include({ status: state });
      const answers = [await cancel(id), ...(await Promise.all([cancel(id), cancel(id)]))];
      // The refund can arrive between two answers. It changes their summary of the payment, but not the order.
      const orders = answers.map(({ body: { payment: _summary, ...order }, ...answer }) => ({ ...answer, order }));
      for (const order of orders) expect(order).to.deep.equal(orders[0]).and.to.include({ status: 200 });
      expect(answers[0]?.body).to.include({ status: 'cancelled', cancelReason: 'cancelled_by_user' });

      const settled = await historyOf(
        id,
        ({ payment: paid, voucher }) => paid.length >= history.payment.length && voucher.length >= history.voucher.length,
      );
      expect(settled).to.deep.equal(history);
      const { status, refunds } = await system.client.payment(id);
      expect({ status, refunds: refunds.map(({ id: _id, createdAt: _createdAt, ...rest }) => rest) }).to.deep.equal(payment);
      await eventually(
        () => system.client.order(id),
        (order) => order.payment?.status === payment.status,
      );
      expect((await system.client.vouchersOf(id)).map((voucher) => voucher.status)).to.deep.equal(vouchers);
      const timers = await withDatabase(system.databaseUrl, 'order', (client) =>
        client.query('select from eventing.timers where subject = $1', [id]),
      );
      expect(timers.rowCount).to.equal(0);
    });

  it('happens when it is not paid in time', async () => {
    const id = await pending();
    await withDatabase(system.databaseUrl, 'payment', (client) =>
      client.query('update eventing.timers set due = now() where key = $1', [`expiry-${id}`]),
    );
    expect(await system.client.reaching(id)).to.include({ status: 'cancelled', cancelReason: 'payment_expired' });
  });

  it('that is delivered returns 409 and changes nothing', async () => {
    const id = await delivered();
    const { status, body } = await cancel(id);
    expect({ ...body, status }).to.include({ status: 409, code: 'order_not_cancellable' });
    expect(await system.client.order(id)).to.include({ status: 'delivered', version: 4 });
    expect(await historyOf(id, () => true)).to.deep.equal(deliveredWithVoucher);
  });
});
