import { inspect } from 'node:util';
import { checkTimeout, HandlerTimeout, withDeadline } from '@ordermill/service-kit';
import type { PolicyCaller, SentOrder, VoucherPolicy, VoucherPolicyTimeout } from '../../application/ports/repositories.js';

/** Makes a policy that hangs or throws fail only the event for which it was asked. */
export class TimedPolicyCaller implements PolicyCaller {
  constructor(private readonly timeout: VoucherPolicyTimeout) {
    checkTimeout('VoucherPolicyTimeout.ms', timeout.ms);
  }

  ask(policy: VoucherPolicy, order: SentOrder): Promise<unknown> {
    const { ms } = this.timeout;
    return withDeadline(callPolicy(policy, order), ms, () => {
      throw new HandlerTimeout(`VoucherPolicy.ruleFor did not answer within ${ms / 1_000} seconds (VoucherPolicyTimeout)`);
    });
  }
}

/** Wraps errors, because the service would take an outage of the policy's database for one of its own, and wait for it with all orders. */
const callPolicy = async (policy: VoucherPolicy, order: SentOrder): Promise<unknown> => {
  try {
    return await policy.ruleFor(order);
  } catch (cause) {
    const isPermanent = cause instanceof Error && 'permanent' in cause && cause.permanent === true;
    if (isPermanent) throw cause;
    throw new Error(`VoucherPolicy.ruleFor failed: ${cause instanceof Error ? cause.message : inspect(cause)}`, { cause });
  }
};
