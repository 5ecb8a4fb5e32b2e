import type { Clock } from '@ordermill/kernel';
import { decide } from '../domain/decide.js';
import { decideRedemption } from '../domain/redemption.js';
import type { RedemptionRepository, VoucherQueries, VoucherRepository } from './ports/repositories.js';

/** Returns a voucher when the order that redeemed it is cancelled, is fully refunded, or has no goods left. */
export class ReleaseVoucher {
  constructor(
    private readonly vouchers: VoucherRepository,
    private readonly redemptions: RedemptionRepository,
    private readonly queries: VoucherQueries,
    private readonly clock: Clock,
  ) {}

  async execute(orderId: string, reason: string): Promise<void> {
    const at = this.clock.now().toISOString();
    const redemption = await this.redemptions.read(orderId);
    await this.redemptions.change(orderId, (state) => decideRedemption({ type: 'release', reason, at }, state));
    if (!redemption || redemption === 'closed') return;

    const voucher = await this.queries.findByCode(redemption.code);
    if (!voucher) return;
    await this.vouchers.change(voucher.orderId, (state) => decide({ type: 'return', redeemingOrderId: orderId, at }, state));
  }
}
