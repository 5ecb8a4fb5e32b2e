import { inspect } from 'node:util';
import { DomainError, isError } from '@ordermill/kernel';
import { checkTimeout, HandlerTimeout, withDeadline } from '@ordermill/service-kit/internal';
import type { PolicyCaller, SentOrder, VoucherPolicy, VoucherPolicyTimeout } from '../../application/ports/voucher-policy.js';
import { parseRule, type VoucherRule } from '../../domain/rule.js';

/** Makes a policy that hangs, throws or returns an invalid rule fail only the event for which it was asked. */
export class TimedPolicyCaller implements PolicyCaller {
  constructor(
    private readonly policy: VoucherPolicy,
    private readonly timeout: VoucherPolicyTimeout,
  ) {
    checkTimeout('VoucherPolicyTimeout.ms', timeout.ms);
  }

  async ask(order: SentOrder): Promise<VoucherRule | null> {
    const { ms } = this.timeout;
    const answer = await withDeadline(callPolicy(this.policy, order), ms, () => {
      throw new HandlerTimeout(`VoucherPolicy.ruleFor did not answer within ${ms / 1_000} seconds (VoucherPolicyTimeout)`);
    });
    return answer === undefined ? null : checkAnswer(answer);
  }
}

/** Wraps errors, because the service would take an outage of the policy's database for one of its own, and wait for it with all orders. */
const callPolicy = async (policy: VoucherPolicy, order: SentOrder): Promise<unknown> => {
  try {
    return await policy.ruleFor(order);
  } catch (cause) {
    const isPermanent = isError(cause) && 'permanent' in cause && cause.permanent === true;
    if (isPermanent) throw cause;
    throw new Error(`VoucherPolicy.ruleFor failed: ${isError(cause) ? cause.message : inspect(cause)}`, { cause });
  }
};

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
