// What an admin can do with a refund that has stopped.
import type { DomainError } from '@ordermill/kernel';
import type { EventMetadata, PaymentEvent } from '../events.js';
import { conflict, isDisputed, lostDisputesOf, type StoredPayment } from '../payment.js';
import { referenceToStore, type TypedReference } from '../typed-references.js';
import { refundPaid, refundResized, refundStopped } from './refund-events.js';
import { allows, hasRequest, isPaid, type Refund } from './refund.js';
import { isMandatory, withReversal } from './reversal.js';
import { getRefund } from './stored-refunds.js';

const payByHand = 'Return it yourself, and record the refund as paid.';

/** Sends a stopped refund to the gateway again. Throws DomainError if the gateway never had the money. */
export const retryRefund = (payment: StoredPayment, refundId: string, metadata: EventMetadata): readonly PaymentEvent[] => {
  const refund = getRefund(payment, refundId);
  if (refund.state === 'to-pay-by-hand')
    throw conflict('refund_manual', `The payment gateway never had this money. ${payByHand}`);
  if (!allows(refund, 'retry')) return [];
  // A refund that was made at the gateway becomes a request of our own, which needs an id that the gateway has never seen.
  const data = { refundId: refund.id, ...(!hasRequest(refund) && { requestId: `${payment.orderId}-${payment.version}` }) };
  return withReversal(payment, [{ type: 'payment.refund-pending', ...metadata, data }], refund.reason, metadata);
};

/** Records that a stopped refund was paid outside the gateway. Throws DomainError if the gateway or a dispute may return the money too. */
export const confirmRefund = (
  payment: StoredPayment,
  { refundId, ...typed }: TypedReference & { readonly refundId: string },
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const refund = getRefund(payment, refundId);
  if (refund.state === 'paid-elsewhere') return [];
  if (!allows(refund, 'confirm')) throw notStopped(refund);
  if (isDisputed(payment) && refund.kind !== 'manual-surplus')
    throw conflict(
      'payment_disputed',
      'The payment is disputed, so the bank may return this money. Wait until the dispute ends.',
    );
  const data = { refundId: refund.id, reference: referenceToStore(payment, typed) };
  const paidElsewhere: PaymentEvent = { type: 'payment.refund-paid-elsewhere', ...metadata, data };
  return withReversal(payment, [paidElsewhere, refundPaid(payment, refund, metadata)], refund.reason, metadata);
};

/** Removes a stopped partial refund. Throws DomainError for any other refund. */
export const discardRefund = (payment: StoredPayment, refundId: string, metadata: EventMetadata): readonly PaymentEvent[] => {
  const refund = getRefund(payment, refundId);
  if (!allows(refund, 'discard')) throw notStopped(refund);
  if (isMandatory(payment, refund)) throw conflict('refund_owed', explainMandatory(refund));
  if (refund.state === 'stopped-by-loss' && hasRepaidAllLosses(payment))
    throw conflict(
      'refund_owed',
      'The customer has paid again, so the lost dispute no longer replaces this refund. Repeat the refund, or record it as paid.',
    );
  const resized = refundResized(refund.id, { minor: 0, currency: payment.currency }, metadata);
  const removed: PaymentEvent = { ...resized, data: { ...resized.data, discarded: true } };
  if (refund.kind !== 'items') return [removed];
  // The order shows the refund of each cancellation and return, so it needs a public event.
  const failure = refundStopped(payment, refund, refund.failureCode ?? 'refund_failed', metadata);
  return [{ ...failure, data: { ...failure.data, discarded: true } }, removed];
};

const hasRepaidAllLosses = (payment: StoredPayment): boolean =>
  payment.repayment !== undefined && lostDisputesOf(payment).every(({ isRepaid }) => isRepaid);

const explainMandatory = ({ kind, state }: Refund): string => {
  if (kind === 'manual-surplus')
    return `The customer is owed this surplus. ${payByHand} If it never arrived, withdraw the surplus.`;
  const remedy = state === 'to-pay-by-hand' ? payByHand : 'Repeat the refund, or record it as paid.';
  return `After a cancellation, a full refund or a surplus payment, the customer is owed this money. ${remedy}`;
};

export const notStopped = (refund: Refund): DomainError => {
  const message = isPaid(refund) ? 'This refund has been paid already.' : 'The refund is in progress at the payment gateway.';
  return conflict('refund_not_stopped', message);
};
