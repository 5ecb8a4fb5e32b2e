import type { EventOf, DomainEvent, VoucherStatus } from '@ordermill/contracts';
import { compareMoney, parseMoney, subtractMoney } from '@ordermill/kernel';

export interface Voucher {
  readonly code: string;
  /** The order that earned it. If `isGranted`, this is the voucher's own id, which no order has. */
  readonly orderId: string;
  /** The shop gave the voucher to the customer. Absent if an order earned it. */
  readonly isGranted?: true;
  readonly userId: string;
  readonly amount: string;
  readonly currency: string;
  readonly status: VoucherStatus;
  /** The earning order is not delivered yet. */
  readonly locked: boolean;
  readonly expiresAt: string;
  readonly createdAt: string;
  readonly updatedAt: string;
  readonly version: number;
}

interface StoredVoucher extends Voucher {
  /** The order that redeemed the voucher. */
  readonly redeemedBy: string | null;
  /** The earning order was cancelled while the voucher was redeemed. If it is returned, it is revoked. */
  readonly forfeited: boolean;
  readonly forfeitReason?: string;
}

/**
 * The voucher of one order: undefined if there is none yet, `unlocked` if the order was delivered before its voucher was issued,
 * or `withheld` if it never gets one.
 */
export type VoucherState = undefined | 'unlocked' | 'withheld' | StoredVoucher;

/** Internal: the order was cancelled before it earned a voucher, and never earns one. */
type VoucherWithheld = DomainEvent<'voucher.withheld', { readonly reason: string }>;

/** Internal: the order that earned the voucher is delivered. This event may come before the voucher is issued. */
type VoucherUnlocked = DomainEvent<'voucher.unlocked', { readonly reason: string }>;

/** Internal: another order redeemed the voucher. */
type VoucherReserved = DomainEvent<'voucher.reserved', { readonly redeemedBy: string }>;

/** Internal: that order was cancelled, so the voucher can be used again. */
type VoucherReturned = DomainEvent<'voucher.returned', { readonly expiresAt: string }>;

/** Internal: the earning order was cancelled while the voucher was redeemed. If it is returned, it is revoked. */
type VoucherForfeited = DomainEvent<'voucher.forfeited', { readonly reason: string }>;

export type VoucherEvent =
  | EventOf<'voucher.issued' | 'voucher.revoked' | 'voucher.expired'>
  | VoucherWithheld
  | VoucherUnlocked
  | VoucherReserved
  | VoucherReturned
  | VoucherForfeited;

/** An order of `currency` whose charged amount is strictly above `threshold` earns `value`. */
export abstract class VoucherRule {
  abstract readonly threshold: string;
  abstract readonly value: string;
  abstract readonly currency: string;
  /** Milliseconds until a voucher expires. */
  abstract readonly timeToLive: number;
}

export interface EarningOrder {
  readonly userId: string;
  readonly amount: string;
  readonly currency: string;
  readonly discount: string;
}

/** An order after a cancellation of items or a return. `kept` is what is left of its charge. */
export interface ReducedOrder {
  readonly kept: string;
  readonly currency: string;
}

export type VoucherCommand = { readonly at: string } & (
  | { readonly type: 'issue'; readonly order: EarningOrder; readonly rule: VoucherRule; readonly code: string }
  | { readonly type: 'unlock'; readonly order: Omit<EarningOrder, 'discount'>; readonly rule: VoucherRule }
  | { readonly type: 'unlock-under-any-rule' }
  | { readonly type: 'reduce'; readonly order: ReducedOrder; readonly rule: VoucherRule; readonly reason: string }
  | { readonly type: 'reserve' | 'return'; readonly redeemingOrderId: string }
  | { readonly type: 'revoke' | 'expire'; readonly reason?: string | undefined }
);

export const decide = (command: VoucherCommand, voucher: VoucherState): readonly VoucherEvent[] => {
  const metadata = { time: command.at, actor: 'voucher' };
  if (command.type === 'issue') {
    const isIssued = voucher !== undefined && voucher !== 'unlocked';
    return isIssued || !earns(command.order, command.rule) ? [] : [issue(command, voucher !== 'unlocked', metadata)];
  }
  if (command.type === 'unlock' || command.type === 'unlock-under-any-rule') {
    // `order.delivered` has no discount. An order that is too small even without one needs no event.
    const mayEarn = command.type !== 'unlock' || earns({ ...command.order, discount: '0' }, command.rule);
    const isLocked = typeof voucher === 'object' ? voucher.locked : !voucher && mayEarn;
    return isLocked ? [{ type: 'voucher.unlocked', ...metadata, data: { reason: 'order_delivered' } }] : [];
  }
  if (command.type === 'reduce') {
    // Nothing undoes a revocation, so the lowest `kept` decides, in whichever order the events arrive.
    const { order, rule, reason, at } = command;
    const isTooSmall = order.currency === rule.currency && !earns({ ...order, amount: order.kept, discount: '0' }, rule);
    return isTooSmall ? decide({ type: 'revoke', reason, at }, voucher) : [];
  }
  const reason = ('reason' in command ? command.reason : undefined) ?? 'order_cancelled';
  // A refund of a delivered order may arrive before the voucher is issued.
  if (command.type === 'revoke' && (!voucher || voucher === 'unlocked'))
    return [{ type: 'voucher.withheld', ...metadata, data: { reason } }];
  if (typeof voucher !== 'object') return [];
  const { code, userId, amount, currency, expiresAt, status } = voucher;
  const data = { code, userId, amount, currency };
  switch (command.type) {
    case 'reserve':
      return status === 'issued'
        ? [{ type: 'voucher.reserved', ...metadata, data: { redeemedBy: command.redeemingOrderId } }]
        : [];
    case 'return': {
      if (voucher.redeemedBy !== command.redeemingOrderId) return [];
      const returned = { type: 'voucher.returned', ...metadata, data: { expiresAt } } as const;
      const revoked = {
        type: 'voucher.revoked',
        ...metadata,
        data: { ...data, reason: voucher.forfeitReason ?? reason },
      } as const;
      return voucher.forfeited ? [returned, revoked] : [returned];
    }
    case 'revoke':
      // An order that was placed with the id of a granted voucher has no say over it.
      if (voucher.isGranted) return [];
      if (status === 'redeemed') return voucher.forfeited ? [] : [{ type: 'voucher.forfeited', ...metadata, data: { reason } }];
      return status === 'issued' ? [{ type: 'voucher.revoked', ...metadata, data: { ...data, reason } }] : [];
    case 'expire':
      return status === 'issued' ? [{ type: 'voucher.expired', ...metadata, data }] : [];
  }
};

const issue = (
  { order, rule, code, at }: VoucherCommand & { readonly type: 'issue' },
  locked: boolean,
  metadata: { readonly time: string; readonly actor: string },
): VoucherEvent => ({
  type: 'voucher.issued',
  ...metadata,
  data: {
    code,
    userId: order.userId,
    amount: rule.value,
    currency: rule.currency,
    expiresAt: new Date(Date.parse(at) + rule.timeToLive).toISOString(),
    locked,
  },
});

const earns = ({ amount, currency, discount }: Omit<EarningOrder, 'userId'>, rule: VoucherRule): boolean => {
  if (currency !== rule.currency) return false;
  const charged = subtractMoney(parseMoney(amount, currency), parseMoney(discount, currency));
  return compareMoney(charged, parseMoney(rule.threshold, currency)) > 0;
};

/** `id` is the id of the earning order, or of a granted voucher. */
export const evolve = (voucher: VoucherState, event: VoucherEvent, id: string): VoucherState => {
  const { type, time } = event;
  if (type === 'voucher.withheld') return 'withheld';
  if (type === 'voucher.issued') {
    const fresh = {
      redeemedBy: null,
      forfeited: false,
      createdAt: time,
      updatedAt: time,
      version: voucher === 'unlocked' ? 2 : 1,
    };
    return { status: 'issued', ...event.data, orderId: id, ...fresh };
  }
  if (!voucher && type === 'voucher.unlocked') return 'unlocked';
  if (typeof voucher !== 'object') return voucher;
  return { ...voucher, ...changeBy(event), updatedAt: time, version: voucher.version + 1 };
};

const changeBy = (event: Exclude<VoucherEvent, { type: 'voucher.withheld' | 'voucher.issued' }>): Partial<StoredVoucher> => {
  switch (event.type) {
    case 'voucher.unlocked':
      return { locked: false };
    case 'voucher.reserved':
      return { status: 'redeemed', redeemedBy: event.data.redeemedBy };
    case 'voucher.returned':
      return { status: 'issued', redeemedBy: null };
    case 'voucher.forfeited':
      return { forfeited: true, forfeitReason: event.data.reason };
    case 'voucher.revoked':
      return { status: 'revoked' };
    case 'voucher.expired':
      return { status: 'expired' };
  }
};
