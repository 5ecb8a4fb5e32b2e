import { type EarningOrder, earns, type ReducedOrder, type VoucherRule } from './rule.js';
import { canStillBeIssued, exists, type Voucher, type VoucherEvent, type VoucherState } from './voucher.js';

export type VoucherCommand = { readonly at: string } & (
  | { readonly type: 'issue'; readonly order: EarningOrder; readonly rule: VoucherRule; readonly code: string }
  | { readonly type: 'unlock'; readonly order: Omit<EarningOrder, 'discount'>; readonly rule: VoucherRule }
  | { readonly type: 'unlock-under-any-rule' }
  | { readonly type: 'reduce'; readonly order: ReducedOrder; readonly rule: VoucherRule; readonly reason: string }
  | { readonly type: 'reserve' | 'return'; readonly redeemingOrderId: string }
  | { readonly type: 'revoke' | 'expire'; readonly reason?: string | undefined }
);

/** The events of an order may arrive twice and in any order, so a command that no longer applies returns no events instead of failing. */
export const decide = (command: VoucherCommand, voucher: VoucherState): readonly VoucherEvent[] => {
  switch (command.type) {
    case 'issue':
      return issue(voucher, command);
    case 'unlock':
    case 'unlock-under-any-rule':
      return unlock(voucher, command);
    case 'reduce':
      return reduce(voucher, command);
    case 'revoke':
      return revoke(voucher, command);
    case 'reserve':
      return reserve(voucher, command);
    case 'return':
      return returnToCustomer(voucher, command);
    case 'expire':
      return expire(voucher, command);
  }
};

const actor = 'voucher';

type Command<Type extends VoucherCommand['type']> = Omit<VoucherCommand & { readonly type: Type }, 'type'>;

const issue = (voucher: VoucherState, { order, rule, code, at }: Command<'issue'>): VoucherEvent[] => {
  if (!canStillBeIssued(voucher) || !earns(order, rule)) return [];
  const expiresAt = new Date(Date.parse(at) + rule.timeToLive).toISOString();
  const locked = voucher !== 'unlocked';
  const data = { code, userId: order.userId, amount: rule.value, currency: rule.currency, expiresAt, locked };
  return [{ type: 'voucher.issued', time: at, actor, data }];
};

/** Even a small order's delivery is recorded, because the rule under which it may earn a voucher is not known until `issue`. */
const unlock = (voucher: VoucherState, { at }: Command<'unlock-under-any-rule'>): VoucherEvent[] => {
  const awaitsDelivery = voucher === undefined || (exists(voucher) && voucher.locked);
  return awaitsDelivery ? [{ type: 'voucher.unlocked', time: at, actor, data: { reason: 'order_delivered' } }] : [];
};

/** Nothing undoes a revocation, so the lowest `kept` decides, in whichever order the events arrive. */
const reduce = (voucher: VoucherState, { order, rule, reason, at }: Command<'reduce'>): VoucherEvent[] => {
  if (order.currency !== rule.currency) return [];
  const stillEarns = earns({ amount: order.kept, currency: order.currency, discount: '0' }, rule);
  return stillEarns ? [] : revoke(voucher, { reason, at });
};

const revoke = (voucher: VoucherState, command: Command<'revoke'>): VoucherEvent[] => {
  const { at } = command;
  const reason = command.reason ?? 'order_cancelled';
  if (canStillBeIssued(voucher)) return [{ type: 'voucher.withheld', time: at, actor, data: { reason } }];
  // An order that was placed with the id of a granted voucher has no say over that voucher.
  if (voucher === 'withheld' || voucher.isGranted) return [];
  if (voucher.status === 'issued') return [revoked(voucher, at, reason)];
  // The redeeming order keeps its discount, so the revocation waits until that order returns the voucher.
  if (voucher.status === 'redeemed' && !voucher.forfeited)
    return [{ type: 'voucher.forfeited', time: at, actor, data: { reason } }];
  return [];
};

const reserve = (voucher: VoucherState, { redeemingOrderId, at }: Command<'reserve'>): VoucherEvent[] => {
  if (!exists(voucher) || voucher.status !== 'issued') return [];
  return [{ type: 'voucher.reserved', time: at, actor, data: { redeemedBy: redeemingOrderId } }];
};

const returnToCustomer = (voucher: VoucherState, { redeemingOrderId, at }: Command<'return'>): VoucherEvent[] => {
  if (!exists(voucher) || voucher.redeemedBy !== redeemingOrderId) return [];
  const returned: VoucherEvent = { type: 'voucher.returned', time: at, actor, data: { expiresAt: voucher.expiresAt } };
  return voucher.forfeited ? [returned, revoked(voucher, at, voucher.forfeitReason ?? 'order_cancelled')] : [returned];
};

const expire = (voucher: VoucherState, { at }: Command<'expire'>): VoucherEvent[] => {
  if (!exists(voucher) || voucher.status !== 'issued') return [];
  const { code, userId, amount, currency } = voucher;
  return [{ type: 'voucher.expired', time: at, actor, data: { code, userId, amount, currency } }];
};

const revoked = ({ code, userId, amount, currency }: Voucher, at: string, reason: string): VoucherEvent => ({
  type: 'voucher.revoked',
  time: at,
  actor,
  data: { code, userId, amount, currency, reason },
});
