// A payment is reversed when all of the order's money goes back. The order service then cancels what it has not sent.
import { subtractMoney } from '@ordermill/kernel';
import type { EventMetadata, PaymentEvent } from '../events.js';
import { after } from '../evolve.js';
import { type Charge, isAllWaived, receivedOf, type StoredPayment, sumOf } from '../payment.js';
import { isStopped, type Refund } from './refund.js';
import { kindOf, refundsOfOrder } from './stored-refunds.js';

export const isReversed = (payment: StoredPayment): boolean => {
  if (payment.owesAll) return true;
  if (isAllWaived(payment)) return false;
  const refunds = refundsOfOrder(payment).filter(countsTowardsReversal);
  // A refund for items never completes a reversal, because the customer may still be waiting for the other items.
  if (refunds.at(-1)?.kind === 'items') return false;
  return subtractMoney(receivedOf(payment), sumOf(refunds, payment.currency)).minor === 0;
};

/**
 * A stopped refund does not count, because an admin may discard it. A stopped refund for items does, because its items are gone,
 * unless a lost dispute may have paid for them.
 */
const countsTowardsReversal = (refund: Refund): boolean =>
  refund.kind === 'items' ? refund.state !== 'stopped-by-loss' : !isStopped(refund);

/** Whether a refund belongs to a charge that must go back completely. Nobody can discard such a refund. */
export const isMandatory = ({ owesAll = false }: StoredPayment, { isOfSurplus }: Refund): boolean => owesAll || isOfSurplus;

/** Adds `payment.reversed` to the events of a refund with this reason, if they take the last of the order's money. */
export const withReversal = (
  payment: StoredPayment,
  events: readonly PaymentEvent[],
  reason: string,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  if (isReversed(payment) || !isReversed(after(payment, events))) return events;
  // A refund for items gets here only if a lost dispute had stopped it, and that dispute has taken the rest.
  return [...events, reversed(payment, kindOf({ reason }) === 'items' ? 'dispute_lost' : reason, metadata)];
};

export const reversed = ({ userId, amount, currency }: Charge, reason: string, metadata: EventMetadata): PaymentEvent => ({
  type: 'payment.reversed',
  ...metadata,
  data: { userId, amount, currency, reason },
});
