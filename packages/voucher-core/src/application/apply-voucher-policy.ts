import type { Clock } from '@ordermill/kernel';
import type { EarningOrder, VoucherRule } from '../domain/rule.js';
import { chooseRule, noteReduction, type Reduction, reductionNoted, ruleOf, type Terms } from '../domain/terms.js';
import { canStillBeIssued } from '../domain/voucher.js';
import type { AdvanceVoucher } from './advance-voucher.js';
import type { TermsRepository, VoucherRepository } from './ports/repositories.js';
import type { PolicyCaller, VoucherPolicy } from './ports/voucher-policy.js';

/**
 * Judges the events of an order by that order's rule, even if they arrive out of sequence. A reduction that comes before the voucher is
 * always noted in the order's terms, because the instance that issues the voucher may have another policy, as during a deploy.
 */
export class ApplyVoucherPolicy {
  /** Undefined if the policy is asked for each order. */
  private readonly commonRule: VoucherRule | undefined;

  constructor(
    policy: VoucherPolicy,
    private readonly policyCaller: PolicyCaller,
    private readonly advanceVoucher: AdvanceVoucher,
    private readonly vouchers: VoucherRepository,
    private readonly terms: TermsRepository,
    private readonly clock: Clock,
    private readonly standardRule: VoucherRule,
  ) {
    this.commonRule = policy.ruleForEveryOrder;
  }

  /** The rule of an order that was sent. Undefined if no voucher may be issued for it. */
  async ruleFor(orderId: string, order: EarningOrder): Promise<VoucherRule | undefined> {
    const terms = this.commonRule ? await this.terms.read(orderId) : await this.askPolicyOnce(orderId, order);
    const rule = terms && ruleOf(terms, this.commonRule);
    if (!rule) return undefined;
    // The noted reductions come first, because they may withhold the voucher.
    for (const reduction of terms.reductions) await this.advanceVoucher.reduce(orderId, reduction, rule);
    return rule;
  }

  /** After a cancellation of items or a return. */
  async reduced(orderId: string, reduction: Reduction): Promise<void> {
    if (canStillBeIssued(await this.vouchers.read(orderId))) return this.reducedBeforeVoucher(orderId, reduction);
    // A voucher from before the policy has no stored rule, so the standard rule judges it.
    const rule = ruleOf(await this.terms.read(orderId), this.commonRule ?? this.standardRule);
    if (rule) await this.advanceVoucher.reduce(orderId, reduction, rule);
  }

  private async reducedBeforeVoucher(orderId: string, reduction: Reduction): Promise<void> {
    const at = this.clock.now().toISOString();
    const rule = ruleOf(await this.terms.change(orderId, (terms) => noteReduction(terms, reduction, at)), this.commonRule);
    if (rule) await this.advanceVoucher.reduce(orderId, reduction, rule);
    // Null means that the order earns nothing, and undefined that it has no rule yet. An instance with a common rule may then be issuing
    // the voucher without writing terms, so this writes to the voucher too, which gives one of the two a version conflict.
    else if (rule === undefined) await this.vouchers.change(orderId, () => [reductionNoted(reduction, at)]);
  }

  /** Undefined if the voucher is settled already, because a replayed event must not put it under a new rule. */
  private async askPolicyOnce(orderId: string, { userId, amount, discount, currency }: EarningOrder): Promise<Terms | undefined> {
    if (!canStillBeIssued(await this.vouchers.read(orderId))) return undefined;
    const stored = await this.terms.read(orderId);
    if (stored.rule !== undefined) return stored;
    const rule = await this.policyCaller.ask({ orderId, userId, amount, discount, currency });
    const at = this.clock.now().toISOString();
    return this.terms.change(orderId, (terms) => chooseRule(terms, rule, at));
  }
}
