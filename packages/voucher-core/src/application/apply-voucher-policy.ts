import type { EarningOrder, VoucherRule } from '../domain/rule.js';
import { type Reduction, ruleOf } from '../domain/terms.js';
import type { AdvanceVoucher } from './advance-voucher.js';
import type { ApplyRulePerOrder } from './apply-rule-per-order.js';
import type { TermsRepository } from './ports/repositories.js';
import type { VoucherPolicy } from './ports/voucher-policy.js';

/**
 * Judges the events of an order by that order's rule, even if they arrive out of sequence. Usually one rule holds for every order, so each
 * event is judged at once. Only a policy that is asked for each order needs `ApplyRulePerOrder`.
 */
export class ApplyVoucherPolicy {
  private readonly commonRule: VoucherRule | undefined;

  constructor(
    policy: VoucherPolicy,
    private readonly rulePerOrder: ApplyRulePerOrder,
    private readonly advanceVoucher: AdvanceVoucher,
    private readonly terms: TermsRepository,
  ) {
    this.commonRule = policy.ruleForEveryOrder;
  }

  /** The rule of an order that was sent. Undefined if no voucher may be issued for it. */
  async ruleFor(orderId: string, order: EarningOrder): Promise<VoucherRule | undefined> {
    return this.commonRule ?? this.rulePerOrder.ruleFor(orderId, order);
  }

  async delivered(orderId: string, order: Omit<EarningOrder, 'discount'>): Promise<void> {
    if (this.commonRule) await this.advanceVoucher.unlock(orderId, order, this.commonRule);
    else await this.advanceVoucher.unlockUnderAnyRule(orderId);
  }

  /** After a cancellation of items or a return. */
  async reduced(orderId: string, reduction: Reduction): Promise<void> {
    if (!this.commonRule) return this.rulePerOrder.reduced(orderId, reduction);
    const rule = ruleOf(await this.terms.read(orderId), this.commonRule);
    if (rule) await this.advanceVoucher.reduce(orderId, reduction, rule);
  }
}
