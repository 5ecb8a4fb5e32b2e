import type { EventData, EventOf, DomainEvent, RejectionReason } from '@ordermill/contracts';
import { compareMoney, formatMoney, parseMoney } from '@ordermill/kernel';
import { exists, type VoucherState } from './voucher.js';

/** Internal: the order was cancelled before its redemption arrived. */
type RedemptionWithheld = DomainEvent<'voucher.redemption-withheld', { readonly reason: string }>;

export type RedemptionEvent = EventOf<'voucher.redeemed' | 'voucher.rejected' | 'voucher.released'> | RedemptionWithheld;

/** An order that wants to redeem a voucher. */
export interface RedeemingOrder {
  readonly userId: string;
  readonly amount: string;
  readonly currency: string;
}

/** The redemption of one order: undefined at first, then the redeemed voucher, or `closed` when it was rejected or released. */
export type RedemptionState = undefined | 'closed' | EventData<'voucher.redeemed'>;

export type RedemptionCommand = { readonly at: string } & (
  | { readonly type: 'accept'; readonly discount: EventData<'voucher.redeemed'> }
  | { readonly type: 'reject'; readonly rejection: EventData<'voucher.rejected'> }
  | { readonly type: 'release'; readonly reason: string }
);

export const decideRedemption = (command: RedemptionCommand, redemption: RedemptionState): readonly RedemptionEvent[] => {
  const metadata = { time: command.at, actor: 'voucher' };
  switch (command.type) {
    case 'accept':
      return redemption ? [] : [{ type: 'voucher.redeemed', ...metadata, data: command.discount }];
    case 'reject':
      return redemption ? [] : [{ type: 'voucher.rejected', ...metadata, data: command.rejection }];
    case 'release': {
      const { reason } = command;
      if (!redemption) return [{ type: 'voucher.redemption-withheld', ...metadata, data: { reason } }];
      return redemption === 'closed' ? [] : [{ type: 'voucher.released', ...metadata, data: { ...redemption, reason } }];
    }
  }
};

export const evolveRedemption = (_redemption: RedemptionState, event: RedemptionEvent): RedemptionState =>
  event.type === 'voucher.redeemed' ? event.data : 'closed';

/** The reason why an order cannot redeem a voucher, or undefined. Checks the owner first, so that other users learn nothing else. */
export const rejectionOf = (voucher: VoucherState, order: RedeemingOrder, at: string): RejectionReason | undefined => {
  if (!exists(voucher)) return 'unknown';
  if (voucher.userId !== order.userId) return 'not_yours';
  if (voucher.status === 'redeemed') return 'already_redeemed';
  if (voucher.status === 'revoked') return 'revoked';
  if (voucher.status === 'expired' || voucher.expiresAt <= at) return 'expired';
  if (voucher.currency !== order.currency) return 'wrong_currency';
  // The order that earned the voucher could still be cancelled and refunded in full.
  return voucher.locked ? 'earning_order_not_delivered' : undefined;
};

/** The value of the voucher, at most the amount of the order. */
export const discountOf = (value: string, { amount, currency }: RedeemingOrder): string => {
  const worth = parseMoney(value, currency);
  const total = parseMoney(amount, currency);
  return formatMoney(compareMoney(worth, total) > 0 ? total : worth);
};
