import type { EventData } from '@ordermill/contracts';
import type { AdvanceVoucher } from './advance-voucher.js';
import type { ApplyVoucherPolicy } from './apply-voucher-policy.js';
import type { KnownOrders } from './ports/repositories.js';
import type { RedeemVoucher } from './redeem-voucher.js';
import type { ReleaseVoucher } from './release-voucher.js';

/**
 * What the other steps of an order mean for its two vouchers. The voucher that the order earns is unlocked or revoked. The voucher that
 * pays for the order is redeemed, and is released again if the order is undone.
 */
export class FollowOrder {
  constructor(
    private readonly knownOrders: KnownOrders,
    private readonly applyPolicy: ApplyVoucherPolicy,
    private readonly advanceVoucher: AdvanceVoucher,
    private readonly redeemVoucher: RedeemVoucher,
    private readonly releaseVoucher: ReleaseVoucher,
  ) {}

  async created(orderId: string, order: EventData<'order.created'>): Promise<void> {
    await this.knownOrders.add(orderId);
    if (order.voucherCode !== null) await this.redeemVoucher.execute(orderId, order.voucherCode, order);
  }

  delivered(orderId: string): Promise<unknown> {
    return this.advanceVoucher.unlock(orderId);
  }

  async cancelled(orderId: string, order: EventData<'order.cancelled'>): Promise<void> {
    await this.advanceVoucher.revoke(orderId, 'order_cancelled');
    if (order.voucherCode !== null) await this.releaseVoucher.execute(orderId, 'order_cancelled');
  }

  async reduced(
    orderId: string,
    order: EventData<'order.items-cancelled'>,
    reason: 'items_cancelled' | 'goods_returned',
  ): Promise<void> {
    await this.applyPolicy.reduced(orderId, { kept: order.kept, currency: order.currency, reason });
    if (order.noGoodsLeft) await this.releaseVoucher.execute(orderId, reason);
  }

  async fullyRefunded(orderId: string): Promise<void> {
    await this.advanceVoucher.revoke(orderId, 'payment_refunded');
    await this.releaseVoucher.execute(orderId, 'payment_refunded');
  }
}
