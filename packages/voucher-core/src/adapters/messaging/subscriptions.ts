import type { Resolve } from '@ordermill/service-kit';
import type { Subscriptions } from '@ordermill/service-kit/internal';
import { FollowOrder } from '../../application/follow-order.js';
import { IssueEarnedVoucher } from '../../application/issue-earned-voucher.js';

export const voucherSubscriptions = (get: Resolve): Subscriptions<'voucher'> => {
  const issueEarnedVoucher = get(IssueEarnedVoucher);
  const order = get(FollowOrder);
  return {
    'order.created': ({ subject, data }) => order.created(subject, data),
    'order.sent': ({ subject, data }) => issueEarnedVoucher.execute(subject, data),
    'order.delivered': ({ subject }) => order.delivered(subject),
    'order.cancelled': ({ subject, data }) => order.cancelled(subject, data),
    'order.items-cancelled': ({ subject, data }) => order.reduced(subject, data, 'items_cancelled'),
    'order.return-received': ({ subject, data }) => order.reduced(subject, data, 'goods_returned'),
    'payment.reversed': ({ subject }) => order.fullyRefunded(subject),
  };
};
