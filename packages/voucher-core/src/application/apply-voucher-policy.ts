import type { EarningOrder, VoucherRule } from '../domain/rule.js';
import { type Reduction, ruleOf } from '../domain/terms.js';
import type { AdvanceVoucher } from './advance-voucher.js';
import type { ApplyRulePerOrder } from './apply-rule-per-order.js';
import type { TermsRepository } from './ports/repositories.js';
import type { VoucherPolicy } from './ports/voucher-policy.js';

/** Judges the events of an order by that order's rule, even if they arrive out of sequence. */
interface Strategy {
  sent(orderId: string, order: EarningOrder): Promise<unknown>;
  delivered(orderId: string, order: Omit<EarningOrder, 'discount'>): Promise<unknown>;
  /** After a cancellation of items or a return. */
  reduced(orderId: string, reduction: Reduction): Promise<unknown>;
}

/** Chooses, once, between one rule for every order and a policy that is asked for each order. */
export class ApplyVoucherPolicy {
  readonly strategy: Strategy;

  constructor(policy: VoucherPolicy, rulePerOrder: ApplyRulePerOrder, advanceVoucher: AdvanceVoucher, terms: TermsRepository) {
    const commonRule = policy.ruleForEveryOrder;
    this.strategy = commonRule ? applyCommonRule(commonRule, advanceVoucher, terms) : rulePerOrder;
  }
}

/** The rule is known in advance, so each event is judged at once, and no terms are stored. */
const applyCommonRule = (commonRule: VoucherRule, advanceVoucher: AdvanceVoucher, terms: TermsRepository): Strategy => ({
  sent: (orderId, order) => advanceVoucher.issue(orderId, order, commonRule),
  delivered: (orderId, order) => advanceVoucher.unlock(orderId, order, commonRule),
  reduced: async (orderId, reduction) => {
    const rule = ruleOf(await terms.read(orderId), commonRule);
    if (rule) await advanceVoucher.reduce(orderId, reduction, rule);
  },
});
