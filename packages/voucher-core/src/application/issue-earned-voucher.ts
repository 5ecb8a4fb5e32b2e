import type { Clock } from '@ordermill/kernel';
import { decide } from '../domain/decide.js';
import type { EarningOrder } from '../domain/rule.js';
import type { ApplyVoucherPolicy } from './apply-voucher-policy.js';
import type { VoucherRepository } from './ports/repositories.js';
import { nextCode, type VoucherCodes } from './ports/voucher-codes.js';

/** An order that was sent earns its voucher, if it is large enough for its rule. */
export class IssueEarnedVoucher {
  constructor(
    private readonly policy: Pick<ApplyVoucherPolicy, 'ruleFor'>,
    private readonly vouchers: VoucherRepository,
    private readonly codes: VoucherCodes,
    private readonly clock: Clock,
  ) {}

  async execute(orderId: string, order: EarningOrder): Promise<void> {
    const rule = await this.policy.ruleFor(orderId, order);
    if (!rule) return;

    const at = this.clock.now().toISOString();
    // The code is drawn inside the decision, because the repository decides again if a code is taken.
    await this.vouchers.start(orderId, (voucher) =>
      decide({ type: 'issue', order, rule, code: nextCode(this.codes), at }, voucher),
    );
  }
}
