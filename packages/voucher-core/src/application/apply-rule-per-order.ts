import type { Clock } from '@ordermill/kernel';
import type { EarningOrder, VoucherRule } from '../domain/rule.js';
import { chooseRule, noteReduction, type Reduction, ruleOf, type Terms } from '../domain/terms.js';
import { canStillBeIssued } from '../domain/voucher.js';
import type { AdvanceVoucher } from './advance-voucher.js';
import { readVoucher } from './legacy/released-ports.js';
import type { TermsRepository, VoucherRepository } from './ports/repositories.js';
import type { PolicyCaller } from './ports/voucher-policy.js';

/** Asks the policy when an order is sent, and stores the answer in the order's terms. Earlier reductions wait there for that answer. */
export class ApplyRulePerOrder {
  constructor(
    private readonly policy: PolicyCaller,
    private readonly advanceVoucher: AdvanceVoucher,
    private readonly vouchers: VoucherRepository,
    private readonly terms: TermsRepository,
    private readonly clock: Clock,
    private readonly standardRule: VoucherRule,
  ) {}

  async ruleFor(orderId: string, order: EarningOrder): Promise<VoucherRule | undefined> {
    // A replayed event must not put a voucher from before the policy under a new rule.
    if (!canStillBeIssued(await readVoucher(this.vouchers, orderId))) return undefined;
    const { rule, reductions } = await this.askPolicyOnce(orderId, order);
    if (!rule) return undefined;
    // The reductions that waited for the rule come first, because they may withhold the voucher.
    for (const reduction of reductions) await this.advanceVoucher.reduce(orderId, reduction, rule);
    return rule;
  }

  async reduced(orderId: string, reduction: Reduction): Promise<void> {
    if (canStillBeIssued(await readVoucher(this.vouchers, orderId))) {
      const at = this.clock.now().toISOString();
      const { rule } = await this.terms.change(orderId, (terms) => noteReduction(terms, reduction, at));
      if (rule) await this.advanceVoucher.reduce(orderId, reduction, rule);
      return;
    }
    // A voucher from before the policy has no stored rule, so the standard rule judges it.
    const rule = ruleOf(await this.terms.read(orderId), this.standardRule);
    if (rule) await this.advanceVoucher.reduce(orderId, reduction, rule);
  }

  private async askPolicyOnce(orderId: string, { userId, amount, discount, currency }: EarningOrder): Promise<Terms> {
    const stored = await this.terms.read(orderId);
    if (stored.rule !== undefined) return stored;
    const rule = await this.policy.ask({ orderId, userId, amount, discount, currency });
    const at = this.clock.now().toISOString();
    return this.terms.change(orderId, (terms) => chooseRule(terms, rule, at));
  }
}
