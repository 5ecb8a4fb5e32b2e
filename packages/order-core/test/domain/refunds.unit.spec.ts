import { expect } from 'chai';
import { type PaymentEvent, summarizePayment } from '../../src/domain/payment-summary.js';
import { placedOrder } from './placed-order.js';

const money = (amount: string) => ({ userId: 'ada', amount, currency: 'EUR' });
const confirmed = ['payment.confirmed', { ...money('100.00'), decision: { policy: 'card' } }] as const;
const paid = (amount: string, reason: string, number?: number) =>
  ['payment.refunded', { ...money(amount), refundId: `${reason} ${number}`, reason, number }] as const;
const stopped = (more: object = {}) =>
  ['payment.refund-failed', { refundId: 'items_cancelled 1', reason: 'items_cancelled', number: 1, ...more }] as const;

/** Cancels one of three pieces for each refund. */
const orderWith = (refunds: readonly string[]) => {
  const order = placedOrder({
    currency: 'EUR',
    items: [
      { name: 'mug', price: '15.00', quantity: 2 },
      { name: 'teapot', price: '70.00', quantity: 1 },
    ],
  });
  order.pay('100.00');
  for (const refund of refunds) order.take({ type: 'cancel-items', lines: [{ line: 0, quantity: 1 }], refund, isPaid: true });
  return order;
};

describe('The refund that an order shows', () => {
  it('is at most the charge in the event too', () => {
    expect(orderWith(['3000']).events.at(-1)?.data).to.include({ refund: '100.00', kept: '0.00' });
  });

  for (const [what, requested, events, shown] of [
    ['too much was asked for', ['3000'], [], ['100.00']],
    ['two refunds exceed the payment together', ['60', '60'], [], ['60.00', '40.00']],
    ['an admin has refunded a part before', ['3000'], [paid('20.00', 'requested')], ['80.00']],
    ['a chargeback has taken everything', ['15'], [paid('100.00', 'dispute_lost')], ['0.00']],
    ['the rest was refunded afterwards', ['15'], [paid('15.00', 'items_cancelled', 1), paid('85.00', 'requested')], ['15.00']],
    ['an earlier release paid it', ['15'], [paid('15.00', 'items_cancelled'), paid('85.00', 'requested')], ['15.00']],
    ['it has stopped, and is still owed', ['15'], [paid('15.00', 'items_cancelled', 1), stopped()], ['15.00']],
    ['an admin has discarded it', ['3000', '15'], [stopped({ discarded: true })], ['0.00', '15.00']],
  ] as const)
    it(`is ${shown.join(' and ')} if ${what}`, () => {
      const history = [confirmed, ...events].map(([type, data], sequence) => ({ type, sequence, data }));
      const { cancellations } = orderWith(requested).answer(
        summarizePayment(history as unknown as readonly PaymentEvent[], 'EUR'),
      );
      expect(cancellations.map(({ refund }) => refund)).to.deep.equal(shown);
    });
});
