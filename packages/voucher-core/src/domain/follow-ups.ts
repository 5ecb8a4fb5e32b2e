import type { VoucherEvent } from './voucher.js';

export type FollowUp = { readonly type: 'expire'; readonly at: Date } | { readonly type: 'cancel-expiry' };

/** A voucher does not expire while an order uses it. If it is returned after its date, it expires at once. */
export const followUpsOf = (event: VoucherEvent): readonly FollowUp[] => {
  switch (event.type) {
    case 'voucher.issued':
    case 'voucher.returned':
      return [{ type: 'expire', at: new Date(event.data.expiresAt) }];
    case 'voucher.reserved':
    case 'voucher.revoked':
      return [{ type: 'cancel-expiry' }];
    case 'voucher.withheld':
    case 'voucher.reduction-noted':
    case 'voucher.unlocked':
    case 'voucher.forfeited':
    case 'voucher.expired':
      return [];
  }
};
