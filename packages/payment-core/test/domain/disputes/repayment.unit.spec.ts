import { expect } from 'chai';
import { imbalanceOf } from '../../../src/domain/balance/unbalanced-case.js';
import { repayableOf } from '../../../src/domain/disputes/repayment.js';
import { totalOwedOf } from '../../../src/domain/disputes/stored-disputes.js';
import { leftOf, type StoredPayment } from '../../../src/domain/payment.js';
import { adminRefund, cancel, confirmed, dispute, items, receive, report, type Step, take, withdraw } from '../steps.js';

const play = (...steps: readonly Step[]): StoredPayment => take(confirmed('card'), ...steps);
const refunded = (amount: string): Step =>
  report({ refunds: [{ id: 'd1', amount, status: 'succeeded', request: null, code: '' }] });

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

  it('cannot be withdrawn once it is going back', () => {
    expect(() => play(dispute('lost'), receive(), items(1, '30'), withdraw)).to.throw('has a refund');
    expect(() => play(dispute('lost'), receive(), dispute('won'), adminRefund('100'), withdraw)).to.throw('was refunded');
  });
});
