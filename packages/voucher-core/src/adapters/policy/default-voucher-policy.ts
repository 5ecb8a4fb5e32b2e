import type { VoucherPolicy } from '../../application/ports/voucher-policy.js';
import type { VoucherRule } from '../../domain/rule.js';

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
