import { expect } from 'chai';
import { refundsOf } from '../../../src/domain/refunds/stored-refunds.js';
import { adminRefund, cancel, confirmed, dispute, refuse, take } from '../steps.js';

describe('A refund that is not sent yet when a dispute ends', () => {
  for (const [behaviour, steps, expected] of [
    ['is sent after a win', [adminRefund('30'), dispute('won')], ['30 requested']],
    ['disappears if the loss takes all the money', [adminRefund('30'), dispute('lost')], []],
    ['stops if the loss may have paid for the same thing', [adminRefund('30'), dispute('lost', '30')], ['30 stopped-by-loss']],
    ['shrinks and stops if the loss leaves too little', [adminRefund('30'), dispute('lost', '80')], ['20 stopped']],
    ['shrinks and is sent if the order is cancelled', [cancel(false), dispute('lost', '80')], ['20 requested']],
    ['is sent if the bank has returned enough for it', [adminRefund('30'), dispute('lost', '100', '30')], ['30 requested']],
    [
      'resumes if the dispute made the gateway refuse it',
      [adminRefund('30'), refuse('charge_disputed'), dispute('won')],
      ['30 requested'],
    ],
  ] as const)
    it(behaviour, () => {
      const refunds = refundsOf(take(confirmed('card'), dispute('open'), ...steps)).filter(({ kind }) => kind !== 'dispute-loss');
      expect(refunds.map(({ amount, state }) => `${amount} ${state}`)).to.deep.equal(expected);
    });
});

describe('A loss of which the bank returns a part', () => {
  it('is published again with its new amount', () => {
    const events = dispute('lost', '100', '10')(take(confirmed('card'), dispute('lost')));
    expect(events.find(({ type }) => type === 'payment.refunded')?.data).to.include({ refundId: 'du_1', amount: '90' });
  });
});
