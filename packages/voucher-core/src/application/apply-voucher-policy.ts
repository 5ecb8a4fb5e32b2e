import { type Clock, DomainError } from '@ordermill/kernel';
import { decideTerms, parseRule, type Terms, type TermsCommand } from '../domain/terms.js';
import type { EarningOrder, ReducedOrder, VoucherRule } from '../domain/voucher.js';
import type { AdvanceVoucher } from './advance-voucher.js';
import type { PolicyCaller, SentOrder, TermsRepository, VoucherPolicy, VoucherRepository } from './ports/repositories.js';

/** Gives every order the rule of the settings. */
export class DefaultVoucherPolicy implements VoucherPolicy {
  constructor(private readonly rule: VoucherRule) {}

  /** A getter, so that a team's `{ ...policy, ruleFor }` does not copy it, and its own `ruleFor` is called. */
  get ruleForEveryOrder(): VoucherRule {
    return this.rule;
  }

  ruleFor(): Promise<VoucherRule> {
    return Promise.resolve(this.rule);
  }
}

/** Judges the events of an order by that order's rule, in whichever order they arrive. */
export class ApplyVoucherPolicy {
  /** Undefined if the policy must be asked for each order. */
  private readonly commonRule: VoucherRule | undefined;

  constructor(
    private readonly policy: VoucherPolicy,
    private readonly advanceVoucher: AdvanceVoucher,
    private readonly vouchers: VoucherRepository,
    private readonly terms: TermsRepository,
    private readonly clock: Clock,
    private readonly caller: PolicyCaller,
  ) {
    this.commonRule = policy.ruleForEveryOrder;
  }

  async sent(orderId: string, order: EarningOrder): Promise<void> {
    if (this.commonRule) {
      await this.advanceVoucher.issue(orderId, order, this.commonRule);
      return;
    }
    // A replayed event must not put a voucher from before the policy under a new rule.
    if (await this.isSettled(orderId)) return;
    const { userId, amount, discount, currency } = order;
    const { rule, reductions } = await this.chooseRule({ orderId, userId, amount, discount, currency });
    if (!rule) return;
    for (const reduction of reductions) await this.advanceVoucher.reduce(orderId, reduction, reduction.reason, rule);
    await this.advanceVoucher.issue(orderId, order, rule);
  }

  async delivered(orderId: string, order: Omit<EarningOrder, 'discount'>): Promise<void> {
    if (this.commonRule) await this.advanceVoucher.unlock(orderId, order, this.commonRule);
    else await this.advanceVoucher.unlockUnderAnyRule(orderId);
  }

  /** After a cancellation of items or a return. A stored rule also counts after its policy was removed. */
  async reduced(orderId: string, order: ReducedOrder, reason: string): Promise<void> {
    const mayGetRule = !this.commonRule && !(await this.isSettled(orderId));
    const reduction = { kept: order.kept, currency: order.currency, reason };
    const { rule } = mayGetRule
      ? await this.changeTerms(orderId, { type: 'note-reduction', reduction, at: this.now() })
      : await this.terms.read(orderId);
    if (rule) await this.advanceVoucher.reduce(orderId, order, reason, rule);
    else if (rule === undefined && !mayGetRule) await this.advanceVoucher.reduce(orderId, order, reason, this.commonRule);
  }

  /** Whether the order has its voucher already, or can never get one. */
  private async isSettled(orderId: string): Promise<boolean> {
    const voucher = await this.vouchers.change(orderId, () => []);
    return voucher !== undefined && voucher !== 'unlocked';
  }

  private async chooseRule(order: SentOrder): Promise<Terms> {
    const terms = await this.terms.read(order.orderId);
    if (terms.rule !== undefined) return terms;
    const answer = await this.caller.ask(this.policy, { ...order });
    const rule = answer === undefined ? null : checkAnswer(answer);
    return this.changeTerms(order.orderId, { type: 'choose-rule', rule, at: this.now() });
  }

  private changeTerms(orderId: string, command: TermsCommand): Promise<Terms> {
    return this.terms.change(orderId, (terms) => decideTerms(command, terms));
  }

  private now(): string {
    return this.clock.now().toISOString();
  }
}

/** The error is permanent, so the event becomes a dead letter without retries. */
const checkAnswer = (answer: unknown): VoucherRule => {
  try {
    return parseRule(answer);
  } catch (cause) {
    if (!(cause instanceof DomainError)) throw cause;
    const message = `VoucherPolicy.ruleFor returned an invalid rule (${cause.message}). Correct the policy, then redrive the event.`;
    throw new DomainError('invalid', 'invalid_voucher_rule', message, { cause });
  }
};
