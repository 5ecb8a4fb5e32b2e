import type { OrderResponse } from '@ordermill/contracts';
import { expect } from 'chai';
import type { History } from '../support/histories.js';
import { dayMs, deliveryMs, type Shop, theShop } from './shop.js';

describe('Cancelling an order', () => {
  let shop: Shop;

  before(async () => {
    shop = await theShop();
  });

  const pending = () => shop.place({ paymentMode: 'manual' });
  const confirmed = () => shop.place();
  const sent = async (): Promise<string> => {
    const id = await confirmed();
    await shop.send(id);
    return id;
  };

  /** Reads the logs, because they also have the events that are not published. */
  const historyOf = async (id: string): Promise<History> => {
    const typesIn = async (service: keyof History): Promise<readonly string[]> => {
      const text = `select type from eventing.event_log where subject = $1 and metadata ->> 'source' = $2 order by position`;
      const rows = await shop.query<{ type: string }>(service, text, id, `/${service}`);
      return rows.map(({ type }) => type);
    };
    return { order: await typesIn('order'), payment: await typesIn('payment'), voucher: await typesIn('voucher') };
  };
  const cancel = async (id: string) => {
    const answer = await shop.client.call(`/api/orders/${id}`, { method: 'DELETE' });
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
      expect(await shop.client.order(id)).to.include({ status: state });
      const answers = [await cancel(id), ...(await Promise.all([cancel(id), cancel(id)]))];
      // The refund can arrive between two answers. It changes their summary of the payment, but not the order.
      const orders = answers.map(({ body: { payment: _summary, ...order }, ...answer }) => ({ ...answer, order }));
      for (const order of orders) expect(order).to.deep.equal(orders[0]).and.to.include({ status: 200 });
      expect(answers[0]?.body).to.include({ status: 'cancelled', cancelReason: 'cancelled_by_user' });

      expect(await shop.query('order', 'select from eventing.timers where subject = $1', id)).to.deep.equal([]);
      // By then, the order would have been sent and delivered.
      await shop.advance(2 * dayMs);
      expect(await historyOf(id)).to.deep.equal(history);
      const { status, refunds } = await shop.client.payment(id);
      expect({ status, refunds: refunds.map(({ id: _id, createdAt: _createdAt, ...rest }) => rest) }).to.deep.equal(payment);
      expect((await shop.client.order(id)).payment).to.include({ status: payment.status });
      expect((await shop.client.vouchersOf(id)).map((voucher) => voucher.status)).to.deep.equal(vouchers);
    });

  it('happens when it is not paid in time', async () => {
    const id = await pending();
    await shop.advance(dayMs);
    expect(await shop.client.order(id)).to.include({ status: 'cancelled', cancelReason: 'payment_expired' });
  });

  it('that is delivered returns 409 and changes nothing', async () => {
    const id = await sent();
    await shop.advance(deliveryMs);
    const before = await historyOf(id);
    const { status, body } = await cancel(id);
    expect({ ...body, status }).to.include({ status: 409, code: 'order_not_cancellable' });
    expect(await shop.client.order(id)).to.include({ status: 'delivered', version: 4 });
    await shop.idle();
    expect(await historyOf(id)).to.deep.equal(before);
  });
});
