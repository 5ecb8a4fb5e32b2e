import type { EventData } from '@ordermill/contracts';
import type { Resolve, Subscriptions } from '@ordermill/service-kit';
import { AdvanceVoucher } from '../../application/advance-voucher.js';
import { ApplyVoucherPolicy } from '../../application/apply-voucher-policy.js';
import { KnownOrders } from '../../application/ports/repositories.js';
import { RedeemVoucher } from '../../application/redeem-voucher.js';
import { ReleaseVoucher } from '../../application/release-voucher.js';

export const voucherSubscriptions = (get: Resolve): Subscriptions<'voucher'> => {
  const redeemVoucher = get(RedeemVoucher);
  const advanceVoucher = get(AdvanceVoucher);
  const applyPolicy = get(ApplyVoucherPolicy).strategy;
  const releaseVoucher = get(ReleaseVoucher);
  const knownOrders = get(KnownOrders);
  const reduce = async (orderId: string, order: EventData<'order.items-cancelled'>, reason: string): Promise<void> => {
    await applyPolicy.reduced(orderId, { kept: order.kept, currency: order.currency, reason });
    if (order.noGoodsLeft) await releaseVoucher.execute(orderId, reason);
  };
  return {
    'order.created': async ({ subject, data }) => {
      await knownOrders.add(subject);
      if (data.voucherCode !== null) await redeemVoucher.execute(subject, data.voucherCode, data);
    },
    'order.sent': ({ subject, data }) => applyPolicy.sent(subject, data),
    'order.delivered': ({ subject, data }) => applyPolicy.delivered(subject, data),
    'order.cancelled': async ({ subject, data }) => {
      await advanceVoucher.revoke(subject, 'order_cancelled');
      if (data.voucherCode !== null) await releaseVoucher.execute(subject, 'order_cancelled');
    },
    'order.items-cancelled': ({ subject, data }) => reduce(subject, data, 'items_cancelled'),
    'order.return-received': ({ subject, data }) => reduce(subject, data, 'goods_returned'),
    'payment.reversed': async ({ subject }) => {
      await advanceVoucher.revoke(subject, 'payment_refunded');
      await releaseVoucher.execute(subject, 'payment_refunded');
    },
  };
};
