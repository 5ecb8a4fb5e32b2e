import { parseMoney } from '@ordermill/kernel';
import type { EventMetadata, PaymentEvent } from '../events.js';
import { after } from '../evolve.js';
import { isOnCredit, leftOf, type StoredPayment, sumOf } from '../payment.js';
import { startRefund } from './new-refunds.js';
import { refundStopped } from './refund-events.js';
import { allows, failures } from './refund.js';
import { findRefund } from './stored-refunds.js';

/** The refund that an order asks for when some of its items are cancelled, or when a return has arrived. */
export interface ItemRefund {
  readonly refundId: string;
  readonly reason: 'items_cancelled' | 'items_returned';
  /** Which cancellation or return of the order it is. */
  readonly number: number;
  readonly amount: string;
  /** Whether the caller has named the amount, instead of leaving it to the order. */
  readonly isNamed?: boolean | undefined;
  /** What the items are worth beyond `amount`, if other money has gone back for them. */
  readonly covered?: string | undefined;
  /** The price that remains of the order. */
  readonly kept?: string | undefined;
  /** The gateway refunds only multiples of this many minor units. */
  readonly gatewayStep: number;
}

/** Refunds each cancellation and return once, with at most the money that remains. It never throws, and never counts as a full refund. */
export const refundItems = (payment: StoredPayment, request: ItemRefund, metadata: EventMetadata): readonly PaymentEvent[] => {
  const { status, currency, claims = [] } = payment;
  const { reason, number, amount, covered, kept } = request;
  if (claims.some((claim) => claim.reason === reason && claim.number === number)) return [];
  // Items can leave an unpaid order only on credit or after a withdrawal, and the order may not know yet that it was paid since.
  const isPaidInvoice = payment.paymentMode === 'auto' && payment.receipt !== null;
  const mayHaveBeenUnpaid = isOnCredit(payment) || isPaidInvoice || payment.withdrawnReceipts !== undefined;
  // A lost dispute would lower `kept` too.
  const needsPrice = kept !== undefined && mayHaveBeenUnpaid && !payment.disputes?.length;
  const data = { reason, number, amount, ...(covered !== undefined && { covered }), ...(needsPrice && { kept }) };
  const claimed: PaymentEvent = { type: 'payment.refund-claimed', ...metadata, data };
  const hasMoney = (status === 'confirmed' || status === 'refunded') && payment.policy !== 'credit-limit';
  const [rounded, left] = [roundedRefund(payment, request), leftOf(payment).minor];
  const minor = hasMoney ? Math.min(rounded, left) : 0;
  if (minor <= 0) return [claimed];
  const events = [claimed, ...startRefund(payment, request, { minor, currency }, metadata)];
  // Rounding moves an amount in either direction, which is no sign of a typo.
  const mayBeMistyped = request.isNamed === true && left < Math.min(rounded, parseMoney(amount, currency).minor);
  return mayBeMistyped ? [...events, ...stopReduced(after(payment, events), request, metadata)] : events;
};

/**
 * The order refuses a named amount that is too large, but it knows only the refunds that are paid. So here an admin decides. A refund that is paid
 * by hand waits for an admin anyway.
 */
const stopReduced = (payment: StoredPayment, { refundId }: ItemRefund, metadata: EventMetadata): readonly PaymentEvent[] => {
  const refund = findRefund(payment, refundId, (each) => allows(each, 'stop'));
  return refund ? [refundStopped(payment, refund, failures.reduced, metadata)] : [];
};

/**
 * Rounds the sum of all refunds for items up to what the gateway can pay, and returns this refund's part of it. So the customer never gets too
 * little, and the rounding of several refunds does not add up. With a step of 10, two refunds of 14 minor units become 20 and 10.
 */
const roundedRefund = ({ claims = [], currency, reference }: StoredPayment, { amount, gatewayStep }: ItemRefund): number => {
  const step = reference === null ? 1 : gatewayStep;
  const roundUp = (minor: number): number => Math.ceil(minor / step) * step;
  const earlier = sumOf(claims, currency).minor;
  return roundUp(earlier + parseMoney(amount, currency).minor) - roundUp(earlier);
};
