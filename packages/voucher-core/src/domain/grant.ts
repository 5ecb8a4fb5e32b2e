import { maximumAmount } from '@ordermill/contracts/internal';
import { DomainError, formatMoney, invalidField, parseMoney } from '@ordermill/kernel';
import { exists, type Voucher, type VoucherEvent, type VoucherState } from './voucher.js';

/** A voucher that the shop gave to a customer, and that no order has earned. */
export interface GrantedVoucher extends Omit<Voucher, 'orderId' | 'isGranted'> {
  /** The subject of its events. */
  readonly id: string;
  readonly orderId: null;
  readonly isGranted: true;
}

interface Grant {
  readonly userId: string;
  readonly amount: string;
  readonly currency: string;
  /** Milliseconds until the voucher expires. */
  readonly timeToLive: number;
  readonly actor: string;
  readonly at: string;
}

/** Writes the value with all decimals of its currency. `path` names the field in an error. */
export const parseValue = (value: string | number, currency: string, path: string): string => {
  const amount = formatMoney(parseMoney(value, currency, path));
  if (Number(amount) > Number(maximumAmount)) throw invalidField(path, `must be at most ${maximumAmount}`);
  return amount;
};

export const idBelongsToOrder = (): DomainError => invalidField('id', 'is the id of an order. Give the voucher an id of its own');

/** A repeat of the same grant has no effect, even if the voucher has been used, revoked or has expired since. */
export const decideGrant = (grant: Grant, nextCode: () => string, voucher: VoucherState): readonly VoucherEvent[] => {
  const { userId, amount, currency, timeToLive, actor, at } = grant;
  if (voucher === undefined) {
    const expiresAt = new Date(Date.parse(at) + timeToLive).toISOString();
    const data = { code: nextCode(), userId, amount, currency, expiresAt, locked: false, isGranted: true } as const;
    return [{ type: 'voucher.issued', time: at, actor, data }];
  }
  if (!exists(voucher) || !voucher.isGranted) throw idBelongsToOrder();
  const isSame =
    voucher.userId === userId &&
    voucher.amount === amount &&
    voucher.currency === currency &&
    Date.parse(voucher.expiresAt) - Date.parse(voucher.createdAt) === timeToLive;
  if (!isSame) throw invalidField('id', 'is the id of a voucher with another customer, value, currency or timeToLive');
  return [];
};

/** An admin takes back a granted voucher. An earned voucher follows its order instead. */
export const decideRevocation = ({ actor, at }: Pick<Grant, 'actor' | 'at'>, voucher: VoucherState): readonly VoucherEvent[] => {
  if (!exists(voucher) || !voucher.isGranted)
    throw notRevocable('An order has earned this voucher. It is revoked when that order is cancelled or refunded.');
  const { code, userId, amount, currency, status } = voucher;
  if (status === 'revoked') return [];
  if (status === 'redeemed') throw notRevocable('An order uses this voucher.');
  if (status === 'expired') throw notRevocable('This voucher has expired.');
  return [{ type: 'voucher.revoked', time: at, actor, data: { code, userId, amount, currency, reason: 'revoked_by_admin' } }];
};

const notRevocable = (detail: string): DomainError => new DomainError('conflict', 'voucher_not_revocable', detail);

export const toGrantedVoucher = (voucher: VoucherState): GrantedVoucher => {
  if (!exists(voucher) || !voucher.isGranted) throw new TypeError('The stream has no granted voucher');
  const { orderId: id, code, userId, amount, currency, status, locked, expiresAt, createdAt, updatedAt, version } = voucher;
  const times = { expiresAt, createdAt, updatedAt };
  return { id, code, orderId: null, isGranted: true, userId, amount, currency, status, locked, ...times, version };
};
