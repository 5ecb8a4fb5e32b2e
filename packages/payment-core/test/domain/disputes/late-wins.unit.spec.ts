import { expect } from 'chai';
import fc from 'fast-check';
import { imbalanceOf } from '../../../src/domain/balance/unbalanced-case.js';
import { closeCase } from '../../../src/domain/disputes/cases.js';
import { totalOwedOf } from '../../../src/domain/disputes/stored-disputes.js';
import {
  adminRefund,
  cancel,
  confirmed,
  dispute,
  items,
  refundAmounts,
  report,
  secondDispute,
  stated,
  type Step,
  take,
} from '../steps.js';

describe('A lost dispute that is won later', () => {
  const [lose, win] = [dispute('lost'), dispute('won')];
  const close: Step = (payment) => closeCase(payment, 'du_1', stated);
  const outcomeOf = (...steps: readonly Step[]) => {
    const payment = take(confirmed('card'), ...steps);
    return { owed: payment.disputes?.[0]?.owed, refunds: refundAmounts(payment) };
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

  it('owes nothing of a returned part that another dispute has taken', () => {
    const both = (status: 'open' | 'lost', returned?: string): Step =>
      report({
        refunds: [{ id: 'd1', amount: '30', status: 'succeeded', request: null, code: '' }],
        disputes: [
          { id: 'du_1', amount: '40', status, reason: 'fraudulent', withdrawn: true },
          { id: 'du_2', amount: '60', status: 'lost', reason: 'fraudulent', withdrawn: true, returned },
        ],
      });
    const returnPart = both('lost', '20');
    const payment = take(confirmed('card'), both('open'), both('lost'), cancel(true), returnPart);
    expect([totalOwedOf(payment), refundAmounts(payment), returnPart(payment)]).to.deep.equal([0, ['30', '40', '30'], []]);
  });

  it('owes each amount once if two disputes are won, and a refund pays only its own amount of them', () => {
    const part = fc.integer({ min: 1, max: 99 });
    const orders = fc.shuffledSubarray(['first win', 'second win', 'goods'] as const, { minLength: 3 });
    const property = fc.property(part, fc.oneof(part, fc.constant(100)), part, orders, (first, worth, wanted, order) => {
      const steps = {
        'first win': dispute('won', `${first}`),
        'second win': secondDispute('won', `${100 - first}`),
        goods: worth === 100 ? cancel(true) : items(2, '0', { covered: `${worth}` }),
      };
      const lost = take(confirmed('card'), dispute('lost', `${first}`), secondDispute('lost', `${100 - first}`));
      const won = take(lost, ...order.map((name) => steps[name]));
      const paid = Math.min(wanted, worth);
      const refunded = take(won, adminRefund(`${paid}`));
      expect([won, refunded].map(totalOwedOf)).to.deep.equal([worth, worth - paid]);
      expect([won, refunded].map(imbalanceOf)).to.deep.equal([undefined, undefined]);
    });
    fc.assert(property, { seed: 45, numRuns: 300 });
  });

  it('does not owe again what a closed case has owed', () => {
    const ofTwo = [dispute('lost', '40'), secondDispute('lost', '60'), cancel(true), dispute('won', '40'), close];
    const ofPart = [lose, cancel(true), dispute('lost', '100', '40'), close];
    for (const refund of [[], [adminRefund('40')]]) {
      expect(totalOwedOf(take(confirmed('card'), ...ofTwo, ...refund, secondDispute('won', '60')))).to.equal(60);
      expect(totalOwedOf(take(confirmed('card'), ...ofPart, ...refund, win))).to.equal(60);
    }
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
