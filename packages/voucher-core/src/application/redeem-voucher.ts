import type { RejectionReason } from '@ordermill/contracts';
import type { Clock } from '@ordermill/kernel';
import { decide } from '../domain/decide.js';
import { decideRedemption, discountOf, type RedeemingOrder, type RedemptionCommand, rejectionOf } from '../domain/redemption.js';
import type { RedemptionRepository, VoucherQueries, VoucherRepository } from './ports/repositories.js';

/** Reserves a voucher for an order, or rejects it. Voucher and redemption change atomically, in the transaction of the message. */
export class RedeemVoucher {
  constructor(
    private readonly vouchers: VoucherRepository,
    private readonly redemptions: RedemptionRepository,
    private readonly queries: VoucherQueries,
    private readonly clock: Clock,
  ) {}

  /** `code` is written as the customer entered it. */
  async execute(orderId: string, code: string, order: RedeemingOrder): Promise<void> {
    if (await this.redemptions.read(orderId)) return;
    const outcome = await this.tryToReserve(orderId, code, order);
    await this.redemptions.change(orderId, (redemption) => decideRedemption(outcome, redemption));
  }

  private async tryToReserve(redeemingOrderId: string, code: string, order: RedeemingOrder): Promise<RedemptionCommand> {
    const { userId, currency } = order;
    const at = this.clock.now().toISOString();
    const voucher = await this.queries.findByCode(code.toUpperCase());
    if (!voucher) return { type: 'reject', at, rejection: { code, userId, reason: 'unknown' } };

    // The voucher is checked inside the change, because another order may have taken it since the query.
    let reason: RejectionReason | undefined;
    await this.vouchers.change(voucher.orderId, (state) => {
      reason = rejectionOf(state, order, at);
      return reason ? [] : decide({ type: 'reserve', redeemingOrderId, at }, state);
    });
    if (reason) return { type: 'reject', at, rejection: { code, userId, reason } };
    return { type: 'accept', at, discount: { code: voucher.code, userId, currency, amount: discountOf(voucher.amount, order) } };
  }
}
