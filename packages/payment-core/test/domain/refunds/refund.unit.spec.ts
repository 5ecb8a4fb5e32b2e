import { DomainError } from '@ordermill/kernel';
import { expect } from 'chai';
import { decide } from '../../../src/domain/decide.js';
import type { StoredPayment } from '../../../src/domain/payment.js';
import { type RefundState, transitions } from '../../../src/domain/refunds/refund.js';
import { confirmRefund, discardRefund, retryRefund } from '../../../src/domain/refunds/stopped-refunds.js';
import { findRefund } from '../../../src/domain/refunds/stored-refunds.js';
import { adminRefund, at, confirmed, dispute, items, refuse, report, stated, type Step, take } from '../steps.js';

describe('The states of a refund', () => {
  const dashboardRefund = { id: 'r1', amount: '30', status: 'pending', request: null, code: '' } as const;
  const lost = { id: 'du_1', amount: '10', status: 'lost', reason: 'fraudulent' } as const;
  const steps: Record<keyof typeof transitions, Step> = {
    pay: (payment) => decide({ type: 'refund-succeeded', refundId: 'r1', at }, payment),
    resume: (payment) => decide({ type: 'refund-pending', refundId: 'r1', at }, payment),
    fail: refuse('expired_card'),
    stop: (payment) => report({ refunds: payment === examples.reported ? [dashboardRefund] : [], disputes: [lost] })(payment),
    retry: (payment) => retryRefund(payment, 'r1', stated),
    confirm: (payment) => confirmRefund(payment, { refundId: 'r1', reference: 'transfer 7' }, stated),
    discard: (payment) => discardRefund(payment, 'r1', stated),
  };
  const requested = take(confirmed('card'), adminRefund('30'));

  const examples: Record<RefundState, StoredPayment> = {
    requested,
    'waiting-for-dispute': take(requested, dispute('open', '10')),
    reported: take(confirmed('card'), report({ refunds: [dashboardRefund] })),
    'refused-for-dispute': take(requested, refuse('charge_disputed')),
    'stopped-by-loss': take(requested, dispute('lost', '10')),
    uncertain: take(requested, refuse('outcome_unknown')),
    stopped: take(requested, steps.fail),
    'to-pay-by-hand': take(confirmed('elsewhere'), items(1, '30')),
    paid: take(requested, steps.pay),
    'paid-elsewhere': take(requested, steps.fail, steps.confirm),
  };

  const stateAfter = (payment: StoredPayment, step: Step): string => {
    try {
      return findRefund(take(payment, step), 'r1')?.state ?? 'removed';
    } catch (error) {
      if (error instanceof DomainError) return 'refused';
      throw error;
    }
  };

  for (const state of Object.keys(examples) as RefundState[])
    it(`leaves "${state}" only as the table of transitions says`, () => {
      expect(findRefund(examples[state], 'r1')).to.include({ state });
      for (const step of Object.keys(steps) as (keyof typeof steps)[]) {
        const { from, to } = transitions[step];
        expect(stateAfter(examples[state], steps[step]), step).to.be.oneOf(from.includes(state) ? to : [state, 'refused']);
      }
    });
});
