import type { RejectionReason } from '@ordermill/contracts';
import type { Clock } from '@ordermill/kernel';
import { decideRedemption, discountOf, type RedeemingOrder, type RedemptionState, rejectionOf } from '../domain/redemption.js';
import { decide, type Voucher, type VoucherState } from '../domain/voucher.js';
import type { RedemptionRepository, VoucherQueries, VoucherRepository } from './ports/repositories.js';

export interface RedeemVoucherInput {
  readonly orderId: string;
  /** As the customer entered it. */
  readonly code: string;
  readonly order: RedeemingOrder;
}

/** Reserves a voucher for an order, or rejects it. Voucher and redemption change atomically, in the transaction of the message. */
export class RedeemVoucher {
  constructor(
    private readonly vouchers: VoucherRepository,
    private readonly redemptions: RedemptionRepository,
    private readonly queries: VoucherQueries,
    private readonly clock: Clock,
  ) {}

  async execute({ orderId, code, order }: RedeemVoucherInput): Promise<RedemptionState> {
    const before = await this.redemptions.read(orderId);
    if (before) return before;
    const at = this.clock.now().toISOString();
    const known = await this.queries.findByCode(code.toUpperCase());
    const refusal = known ? await this.reserve(known, orderId, order, at) : 'unknown';
    const { userId, currency } = order;
    return this.redemptions.change(orderId, (redemption) =>
      decideRedemption(
        known && !refusal
          ? { type: 'grant', at, grant: { code: known.code, userId, currency, amount: discountOf(known.amount, order) } }
          : { type: 'reject', at, rejection: { code, userId, reason: refusal ?? 'unknown' } },
        redemption,
      ),
    );
  }

  private async reserve(
    known: Voucher,
    redeemingOrderId: string,
    order: RedeemingOrder,
    at: string,
  ): Promise<RejectionReason | undefined> {
    let refusal: RejectionReason | undefined;
    await this.vouchers.change(known.orderId, (voucher: VoucherState) => {
      refusal = rejectionOf(voucher, order, at);
      return refusal ? [] : decide({ type: 'reserve', redeemingOrderId, at }, voucher);
    });
    return refusal;
  }
}

export interface ReleaseVoucherInput {
  readonly orderId: string;
  readonly reason?: string;
}

/** Returns a voucher when the order that redeemed it is cancelled, is fully refunded, or has no goods left. */
export class ReleaseVoucher {
  constructor(
    private readonly vouchers: VoucherRepository,
    private readonly redemptions: RedemptionRepository,
    private readonly queries: VoucherQueries,
    private readonly clock: Clock,
  ) {}

  async execute({ orderId, reason }: ReleaseVoucherInput): Promise<RedemptionState> {
    const at = this.clock.now().toISOString();
    const before = await this.redemptions.read(orderId);
    const after = await this.redemptions.change(orderId, (redemption) =>
      decideRedemption({ type: 'release', reason, at }, redemption),
    );
    const voucher = before && before !== 'closed' ? await this.queries.findByCode(before.code) : undefined;
    if (voucher)
      await this.vouchers.change(voucher.orderId, (state) => decide({ type: 'return', redeemingOrderId: orderId, at }, state));
    return after;
  }
}
