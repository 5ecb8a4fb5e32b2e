import { formatMoney } from '@ordermill/kernel';
import { expect } from 'chai';
import fc from 'fast-check';
import { closeCase } from '../../../src/domain/disputes/cases.js';
import { decide } from '../../../src/domain/decide.js';
import { after, evolve } from '../../../src/domain/evolve.js';
import { type PaymentEvent, type StoredPayment, sumOf } from '../../../src/domain/payment.js';
import { reconcile } from '../../../src/domain/reports/reconcile.js';
import { type ItemRefund, refundItems } from '../../../src/domain/refunds/refunds.js';

type Step = (payment: StoredPayment) => readonly PaymentEvent[];

const at = '2026-01-02T03:04:05.678Z';
const stated = { time: at, actor: 'payment' };
const yen = { userId: 'ada', amount: '100', currency: 'JPY' };

const take = (payment: StoredPayment, ...steps: readonly Step[]): StoredPayment =>
  steps.reduce((state, step) => after(state, step(state)), payment);

const confirmed = (policy: 'card' | 'credit-limit' | 'elsewhere', charge = yen): StoredPayment => {
  const data = { ...charge, paymentMode: 'auto', expiresAt: null } as const;
  const requested = evolve(undefined, { type: 'payment.requested', ...stated, data }, 'o1') as StoredPayment;
  const [attemptId, reference] = { card: ['a1', 'ch_1'], 'credit-limit': [], elsewhere: [null, 'cash'] }[policy];
  const paid = { decision: { policy, reason: '', seed: null }, attemptId: attemptId ?? null, reference: reference ?? null };
  return after(requested, [{ type: 'payment.confirmed', ...stated, data: { ...charge, ...paid } }]);
};

const items =
  (number: number, amount: string, more: Partial<ItemRefund> = {}): Step =>
  (payment) =>
    refundItems(payment, { refundId: `r${number}`, reason: 'items_cancelled', number, amount, gatewayStep: 1, ...more }, stated);

const cancel =
  (followsRefund: boolean): Step =>
  (payment) =>
    decide({ type: 'cancel', charge: yen, refundId: `c${payment.version}`, followsRefund, at }, payment);

const refundsOf = ({ refunds }: StoredPayment): readonly string[] => refunds.map(({ amount }) => amount);

describe('A lost dispute that is won later', () => {
  const dispute =
    (status: 'lost' | 'won', amount = '100'): Step =>
    (payment) => {
      const disputes = [{ id: 'du_1', amount, status, reason: 'fraudulent', withdrawn: true }];
      return reconcile(payment, { ...yen, reference: 'ch_1' }, { refunds: [], disputes }, stated);
    };
  const [lose, win] = [dispute('lost'), dispute('won')];
  const close: Step = (payment) => closeCase(payment, 'du_1', stated);
  const outcomeOf = (...steps: readonly Step[]) => {
    const payment = take(confirmed('card'), ...steps);
    return { owed: payment.disputes?.[0]?.owed, refunds: refundsOf(payment) };
  };

  for (const [what, event, owed] of [
    ['the loss cancelled the unsent pieces', items(1, '0', { covered: '40' }), '40'],
    ['the loss cancelled the order', cancel(true), '100'],
    ['an admin chose to refund nothing for other reasons', items(1, '0'), undefined],
  ] as const)
    it(`leaves ${owed ?? 'nothing'} to decide if ${what}, whenever and however often that event arrives`, () => {
      for (const steps of [
        [lose, event, win],
        [lose, win, event],
        [lose, event, win, event],
        [lose, win, event, event],
      ])
        expect(outcomeOf(...steps)).to.deep.equal({ owed, refunds: [] });
      expect(outcomeOf(lose, win, event, close, event)).to.deep.equal({ owed: undefined, refunds: [] });
    });

  it('refunds an order that an admin cancels after closing its case', () => {
    expect(outcomeOf(lose, items(1, '30'), win, close, cancel(false))).to.deep.equal({ owed: undefined, refunds: ['100'] });
  });

  it('refunds or owes exactly what the customer gave up, in any order of events', () => {
    const piece = fc.record({ worth: fc.integer({ min: 1, max: 33 }), isCovered: fc.boolean(), isLate: fc.boolean() });
    const property = fc.property(fc.constantFrom('100', '60', '25'), fc.array(piece, { maxLength: 3 }), (amount, pieces) => {
      // The order asks for no refund only if the loss has taken all the money.
      const events = pieces.map(({ worth, isCovered }, index) =>
        isCovered && amount === '100' ? items(index, '0', { covered: `${worth}` }) : items(index, `${worth}`),
      );
      const early = events.filter((_, index) => !pieces[index]?.isLate);
      const steps = [dispute('lost', amount), ...early, dispute('won', amount), ...events.toReversed()];
      const { owed = '0', refunds } = outcomeOf(...steps);
      const total = [owed, ...refunds].reduce((sum, each) => sum + Number(each), 0);
      expect(total).to.equal(pieces.reduce((sum, { worth }) => sum + worth, 0));
    });
    fc.assert(property, { seed: 44, numRuns: 300 });
  });
});

describe('Refunds for items at a gateway that pays only multiples of 10', () => {
  const dinars = { ...yen, amount: '10.000', currency: 'KWD' };
  const refund = (payment: StoredPayment, amounts: readonly string[]): StoredPayment =>
    take(payment, ...amounts.map((amount, index) => items(index, amount, { gatewayStep: 10 })));

  it('add up to the payment if all pieces go', () => {
    expect(refundsOf(refund(confirmed('card', dinars), ['3.333', '3.333', '3.334']))).to.deep.equal(['3.340', '3.330', '3.330']);
  });

  it('are never too little, and too much by less than one step in all', () => {
    const property = fc.property(fc.array(fc.nat(1_000), { maxLength: 10 }), (minors) => {
      const amounts = minors.map((minor) => formatMoney({ minor, currency: 'KWD' }));
      const { refunds } = refund(confirmed('card', dinars), amounts);
      expect(refunds.filter(({ amount }) => !amount.endsWith('0'))).to.deep.equal([]);
      expect(sumOf(refunds, 'KWD').minor - minors.reduce((sum, minor) => sum + minor, 0)).to.be.within(0, 9);
    });
    fc.assert(property, { seed: 44 });
  });

  it('stay exact if the money goes back by hand', () => {
    expect(refundsOf(refund(confirmed('elsewhere', dinars), ['3.333']))).to.deep.equal(['3.333']);
  });
});

describe('An invoice whose order has lost items', () => {
  const receive =
    (amount: string): Step =>
    (payment) =>
      decide({ type: 'receive', reference: 'transfer 7', amount, actor: 'ann', at }, payment);
  const reduced = take(confirmed('credit-limit'), items(1, '0'));

  it('is settled with less, and only that money goes back after a cancellation', () => {
    const paid = take(reduced, receive('70'), receive('70'));
    expect(paid).to.include({ status: 'confirmed', policy: 'elsewhere', waived: '30' });
    expect(refundsOf(take(paid, cancel(false)))).to.deep.equal(['70']);
  });

  it('is fully refunded when the smaller amount has gone back', () => {
    const paid = take(reduced, receive('70'));
    const events = decide({ type: 'refund', request: { refundId: 'r9', reason: 'requested' }, actor: 'ann', at }, paid);
    expect(events.map(({ type }) => type)).to.deep.equal(['payment.refunded', 'payment.reversed']);
    expect(after(paid, events)).to.include({ status: 'refunded' });
  });

  it('is settled with nothing if all goods came back', () => {
    expect(take(reduced, receive('0'))).to.include({ status: 'confirmed', policy: 'elsewhere', waived: '100' });
  });

  it('takes no more than is due, and another invoice takes no instalment', () => {
    expect(() => take(reduced, receive('101'))).to.throw('at most the 100 JPY');
    expect(() => take(confirmed('credit-limit'), receive('70'))).to.throw('must be 100 JPY');
    expect(take(confirmed('credit-limit'), receive('100'))).to.not.have.property('waived');
  });
});
