import type { EventOf, DomainEvent, VoucherStatus } from '@ordermill/contracts';
import type { ReductionNoted } from './terms.js';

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
  /** The earning order was cancelled, refunded or reduced while the voucher was in use. If the voucher comes back, it is revoked. */
  readonly forfeited: boolean;
  readonly forfeitReason?: string;
}

/**
 * The voucher of one order: undefined if there is none yet, `unlocked` if the order was delivered before its voucher was issued,
 * or `withheld` if it never gets one.
 */
export type VoucherState = undefined | 'unlocked' | 'withheld' | StoredVoucher;

export const exists = (voucher: VoucherState): voucher is StoredVoucher => typeof voucher === 'object';

/** The order has no voucher so far, and nothing has ruled one out. */
export const canStillBeIssued = (voucher: VoucherState): voucher is undefined | 'unlocked' =>
  voucher === undefined || voucher === 'unlocked';

/** The first three events are published. The others stay in the log of this service. */
export type VoucherEvent =
  | EventOf<'voucher.issued' | 'voucher.revoked' | 'voucher.expired'>
  // The earning order was cancelled, refunded or reduced before its voucher was issued, so it never gets one.
  | DomainEvent<'voucher.withheld', { readonly reason: string }>
  // The earning order was reduced before its rule was known. The order's terms hold the same note.
  | ReductionNoted
  // The earning order was delivered. This event may come before the voucher is issued.
  | DomainEvent<'voucher.unlocked', { readonly reason: string }>
  // Another order redeemed the voucher.
  | DomainEvent<'voucher.reserved', { readonly redeemedBy: string }>
  // The redeeming order was cancelled or refunded, so the voucher can be used again.
  | DomainEvent<'voucher.returned', { readonly expiresAt: string }>
  // The earning order was cancelled, refunded or reduced while another order used the voucher.
  | DomainEvent<'voucher.forfeited', { readonly reason: string }>;

/** `id` is the id of the earning order, or of a granted voucher. */
export const evolve = (voucher: VoucherState, event: VoucherEvent, id: string): VoucherState => {
  const update = (fields: Partial<StoredVoucher>): VoucherState =>
    exists(voucher) ? { ...voucher, ...fields, updatedAt: event.time, version: voucher.version + 1 } : voucher;

  switch (event.type) {
    case 'voucher.issued':
      return {
        status: 'issued',
        ...event.data,
        orderId: id,
        redeemedBy: null,
        forfeited: false,
        createdAt: event.time,
        updatedAt: event.time,
        // The version counts changes of the state, including an early `voucher.unlocked`.
        version: voucher === 'unlocked' ? 2 : 1,
      };
    case 'voucher.withheld':
      return 'withheld';
    case 'voucher.reduction-noted':
      return voucher;
    case 'voucher.unlocked':
      return voucher === undefined ? 'unlocked' : update({ locked: false });
    case 'voucher.reserved':
      return update({ status: 'redeemed', redeemedBy: event.data.redeemedBy });
    case 'voucher.returned':
      return update({ status: 'issued', redeemedBy: null });
    case 'voucher.forfeited':
      return update({ forfeited: true, forfeitReason: event.data.reason });
    case 'voucher.revoked':
      return update({ status: 'revoked' });
    case 'voucher.expired':
      return update({ status: 'expired' });
    default:
      // A team's own repository may hold other events, which must not erase the state.
      event satisfies never;
      return update({});
  }
};
