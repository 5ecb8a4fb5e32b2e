import { DomainError } from '@ordermill/kernel';
import type { Resolve } from '@ordermill/service-kit';
import { ExplainedError, ReplacedBindings } from '@ordermill/service-kit/internal';
import { VoucherPolicy } from '../../application/ports/voucher-policy.js';
import { parseRule, VoucherRule } from '../../domain/rule.js';

/** The amounts of a rule are copied into events, so a team's own rule is checked before the first voucher. */
export const checkBoundRules = (get: Resolve): void => {
  const { ruleForEveryOrder } = get(VoucherPolicy);
  if (get(ReplacedBindings).has(VoucherRule)) checkRule('The VoucherRule that wire() binds', get(VoucherRule));
  if (ruleForEveryOrder !== undefined && get(ReplacedBindings).has(VoucherPolicy))
    checkRule('VoucherPolicy.ruleForEveryOrder', ruleForEveryOrder);
};

const checkRule = (name: string, rule: VoucherRule): void => {
  try {
    parseRule(rule);
  } catch (error) {
    if (!(error instanceof DomainError)) throw error;
    throw new ExplainedError(`${name} is invalid (${error.message})`);
  }
};
