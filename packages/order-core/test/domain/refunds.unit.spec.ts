import { expect } from 'chai';
import { type PaymentEvent, summarizePayment } from '../../src/domain/payment-summary.js';
import { placedOrder } from './placed-order.js';

const money = (amount: string) => ({ userId: 'ada', amount, currency: 'EUR' });
const confirmed = ['payment.confirmed', { ...money('100.00'), decision: { policy: 'card' } }] as const;
const paid = (amount: string, reason: string, number?: number) =>
  ['payment.refunded', { ...money(amount), refundId: `${reason} ${number}`, reason, number }] as const;
const stopped = (more: object = {}) =>
  ['payment.refund-failed', { refundId: 'items_cancelled 1', reason: 'items_cancelled', number: 1, ...more }] as const;

const summaryOf = (events: readonly (readonly [string, object])[]) => {
  const history = [confirmed, ...events].map(([type, data], sequence) => ({ type, sequence, data }));
  return summarizePayment(history as unknown as readonly PaymentEvent[], 'EUR');
};

const cancelMug = { type: 'cancel-items', lines: [{ line: 0, quantity: 1 }], isPaid: true } as const;

/** Cancels one of three pieces for each refund. */
const orderWith = (refunds: readonly (string | undefined)[]) => {
  const order = placedOrder({
    currency: 'EUR',
    items: [
      { name: 'mug', price: '15.00', quantity: 2 },
      { name: 'teapot', price: '70.00', quantity: 1 },
    ],
  });
  order.pay('100.00');
  for (const refund of refunds) order.take({ ...cancelMug, refund });
  return order;
};

describe('A refund that an admin names', () => {
  for (const [what, earlier, events, left] of [
    ['nothing was refunded', [], [], '100.00'],
    ['a refund for other pieces is unpaid', ['60'], [], '40.00'],
    ['a refund for other pieces is paid', ['60'], [paid('60.00', 'items_cancelled', 1)], '40.00'],
    ['a refund for other pieces was discarded', ['60'], [stopped({ discarded: true })], '100.00'],
    ['an admin has refunded a part', [], [paid('20.00', 'requested')], '80.00'],
    ['a chargeback has taken everything', [], [paid('100.00', 'dispute_lost')], '0.00'],
  ] as const)
    it(`is refused above ${left} if ${what}`, () => {
      const order = orderWith(earlier);
      const cancelWith = (refund: string) => order.take({ ...cancelMug, refund, payment: summaryOf(events) });
      expect(() => cancelWith(left.replace(/0$/, '1')))
        .to.throw(`Only ${left} EUR of the payment can still be refunded`)
        .that.includes({ kind: 'unprocessable', code: 'refund_exceeds_captured' });
      expect(cancelWith(left)[0]?.data).to.include({ refund: left });
    });
});

describe('What an order owes for pieces', () => {
  for (const [what, events, owed] of [
    ['only another refund is paid', [paid('15.00', 'requested')], '15.00'],
    ['their refund has stopped', [paid('15.00', 'items_cancelled', 1), stopped()], '15.00'],
    ['their refund is paid', [paid('15.00', 'items_cancelled', 1)], undefined],
    ['an earlier release paid their refund', [paid('15.00', 'items_cancelled')], undefined],
    ['their refund was discarded', [stopped({ discarded: true })], undefined],
  ] as const)
    it(`is ${owed ?? 'absent'} if ${what}`, () => {
      expect(orderWith(['15']).answer(summaryOf(events)).payment?.owedForItems).to.equal(owed);
    });
});

describe('The refund that an order shows', () => {
  for (const [what, requested, events, shown] of [
    ['less is left than the pieces are worth', ['90', undefined], [], ['90.00', '10.00']],
    ['an admin has refunded a part at the same time', ['100'], [paid('20.00', 'requested')], ['80.00']],
    ['a chargeback has taken everything', ['15'], [paid('100.00', 'dispute_lost')], ['0.00']],
    ['the rest was refunded afterwards', ['15'], [paid('15.00', 'items_cancelled', 1), paid('85.00', 'requested')], ['15.00']],
    ['an earlier release paid it', ['15'], [paid('15.00', 'items_cancelled'), paid('85.00', 'requested')], ['15.00']],
    ['it has stopped, and is still owed', ['15'], [paid('15.00', 'items_cancelled', 1), stopped()], ['15.00']],
    ['an admin has discarded it', ['100', undefined], [stopped({ discarded: true })], ['0.00', '15.00']],
  ] as const)
    it(`is ${shown.join(' and ')} if ${what}`, () => {
      const { cancellations } = orderWith(requested).answer(summaryOf(events));
      expect(cancellations.map(({ refund }) => refund)).to.deep.equal(shown);
    });
});
