import { expect } from 'chai';
import { imbalanceOf } from '../../../src/domain/balance/unbalanced-case.js';
import { repayableOf } from '../../../src/domain/disputes/repayment.js';
import { totalOwedOf } from '../../../src/domain/disputes/stored-disputes.js';
import { leftOf, type StoredPayment } from '../../../src/domain/payment.js';
import { discardRefund, retryRefund } from '../../../src/domain/refunds/stopped-refunds.js';
import {
  adminRefund,
  cancel,
  confirmed,
  dispute,
  items,
  receive,
  report,
  secondDispute,
  stated,
  type Step,
  take,
  withdraw,
} from '../steps.js';

const play = (...steps: readonly Step[]): StoredPayment => take(confirmed('card'), ...steps);
const refunded = (amount: string): Step =>
  report({ refunds: [{ id: 'd1', amount, status: 'succeeded', request: null, code: '' }] });
const discard: Step = (payment) => discardRefund(payment, 'r1', stated);
const retry: Step = (payment) => retryRefund(payment, 'r1', stated);

describe('A repayment after a lost dispute', () => {
  const losses: readonly (readonly [
    what: string,
    steps: readonly Step[],
    lost: string,
    repayable: string,
    left: number,
    owed: number,
  ])[] = [
    ['everything', [dispute('lost')], '100', '100', 100, 100],
    ['a part', [dispute('lost', '40')], '40', '40', 100, 40],
    ['what the bank did not return', [dispute('lost', '100', '30')], '100', '70', 100, 70],
    ['a waiting refund too', [items(2, '30'), dispute('lost')], '100', '70', 70, 100],
    ['goods that came back later', [dispute('lost'), items(1, '30')], '100', '70', 70, 100],
    ['goods that never left', [dispute('lost'), items(1, '0', { covered: '30' })], '100', '70', 70, 100],
    ['money that was partly refunded', [refunded('30'), dispute('lost')], '100', '100', 70, 100],
    ['money that was all refunded', [refunded('100'), dispute('lost')], '100', '100', 0, 100],
  ];
  for (const [what, steps, lost, repayable, left, owed] of losses)
    it(`is ${repayable} if the loss was of ${what}, can be withdrawn, and is owed after a late win`, () => {
      const unpaid = play(...steps);
      const repaid = take(unpaid, receive(repayable));
      expect([leftOf(repaid).minor, repayableOf(repaid), repaid.refunds]).to.deep.equal([left, undefined, unpaid.refunds]);

      const withdrawn = take(repaid, withdraw, withdraw);
      expect([withdrawn.status, withdrawn.disputes, repayableOf(withdrawn)]).to.deep.equal([
        unpaid.status,
        unpaid.disputes,
        repayable,
      ]);

      const won = take(repaid, dispute('won', lost));
      const settled = take(won, adminRefund(String(owed)));
      expect([won, take(won, withdraw), settled].map(totalOwedOf)).to.deep.equal([owed, owed - Number(repayable), 0]);
      expect([repaid, withdrawn, won, settled].flatMap((payment) => imbalanceOf(payment) ?? [])).to.deep.equal([]);
    });

  it('is owed as far as the bank returns a part', () => {
    const payment = play(dispute('lost'), receive(), dispute('lost', '100', '40'));
    expect([totalOwedOf(payment), imbalanceOf(payment)]).to.deep.equal([40, undefined]);
  });

  it('is recorded once, with its exact amount, and never for a cancelled order or an open dispute', () => {
    expect(receive('100', ' Transfer')(play(dispute('lost'), receive()))).to.deep.equal([]);
    expect(() => play(dispute('lost'), receive(), receive('100', 'another'))).to.throw('surplus');
    expect(() => play(dispute('lost'), receive('99'))).to.throw('100 JPY');
    expect(() => play(dispute('lost'), cancel(true), receive())).to.throw('surplus');
    expect(() => play(dispute('open'), receive())).to.throw('surplus');
  });

  it('is refunded by hand, after what the provider still has, and later reports leave that refund alone', () => {
    const payment = play(dispute('lost', '40'), receive(), cancel(false));
    expect(
      payment.refunds.slice(1).map(({ amount, status, failureReason }) => `${amount} ${failureReason ?? status}`),
    ).to.deep.equal(['60 pending', '40 manual_refund']);
    expect([dispute('lost', '40')(payment), imbalanceOf(payment)]).to.deep.equal([[], undefined]);
  });

  it('keeps a refund that the loss had stopped from being discarded', () => {
    const stopped = play(items(1, '30'), dispute('lost', '40'));
    expect(repayableOf(take(stopped, discard))).to.equal('10');
    expect(() => take(stopped, receive('40'), discard)).to.throw('has paid again');
    expect(take(stopped, receive('40'), retry).refunds[0]).to.include({ amount: '30', status: 'pending' });
  });

  it('is owed when its own dispute is won, and not when a later one is', () => {
    const payment = play(dispute('lost', '40'), receive(), secondDispute('lost', '60'), secondDispute('won', '60'));
    expect([payment, take(payment, dispute('won', '40'))].map(totalOwedOf)).to.deep.equal([0, 40]);
  });

  it('is owed again if a second dispute takes it and is won too', () => {
    const payment = play(dispute('lost'), receive(), dispute('won'), secondDispute('lost', '100'));
    expect([payment, take(payment, secondDispute('won', '100'))].map(totalOwedOf)).to.deep.equal([0, 100]);
  });

  it('leaves out goods that came back during an earlier loss', () => {
    const won = play(dispute('lost'), items(1, '30'), dispute('won'));
    expect(repayableOf(take(won, secondDispute('lost', '100')))).to.equal('70');
    expect(imbalanceOf(take(won, secondDispute('lost', '60'), receive('30')))).to.equal(undefined);
  });

  it('balances if a second dispute takes money that was refunded', () => {
    const payment = play(refunded('30'), dispute('lost', '40'), receive(), secondDispute('lost', '60'));
    expect([leftOf(payment).minor, imbalanceOf(payment)]).to.deep.equal([10, undefined]);
  });

  it('balances if a second loss replaces a waiting refund, which is owed only once that dispute is won', () => {
    const lost = play(dispute('lost', '40'), receive(), items(1, '30'), secondDispute('lost', '60'));
    const payments = [lost, take(lost, items(2, '10')), take(lost, secondDispute('won', '60'))];
    expect(payments.flatMap((payment) => imbalanceOf(payment) ?? [])).to.deep.equal([]);
    expect(payments.map(totalOwedOf)).to.deep.equal([0, 0, 30]);
  });

  it('leaves a replaced refund due if the second loss has only returned the repayment', () => {
    const payment = play(dispute('lost'), receive(), dispute('won'), items(1, '30'), secondDispute('lost', '100'));
    expect(imbalanceOf(payment)).to.include({ amount: '30', direction: 'holds_too_much' });
  });

  it('is not due again if it was refunded between two wins', () => {
    for (const earlier of [[], [refunded('30')]]) {
      const lost = play(...earlier, dispute('lost', '40'), receive(), secondDispute('lost', '60'));
      const won = take(lost, dispute('won', '40'), adminRefund('40'), secondDispute('won', '60'));
      expect([totalOwedOf(won), imbalanceOf(won)]).to.deep.equal([0, undefined]);
    }
  });

  it('is the whole second loss once an admin has refunded what that loss covered, and a win then owes nothing', () => {
    const payment = play(dispute('lost'), items(2, '30'), dispute('won'), secondDispute('lost', '60'), adminRefund('30'));
    const won = take(payment, secondDispute('won', '60'));
    expect([repayableOf(payment), totalOwedOf(won), imbalanceOf(won)]).to.deep.equal(['60', 0, undefined]);
  });

  it('cannot be withdrawn once it is going back', () => {
    expect(() => play(dispute('lost'), receive(), items(1, '30'), withdraw)).to.throw('has a refund');
    expect(() => play(dispute('lost'), receive(), dispute('won'), adminRefund('100'), withdraw)).to.throw('was refunded');
  });
});
