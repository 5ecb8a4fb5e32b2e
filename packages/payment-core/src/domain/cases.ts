import { DomainError } from '@ordermill/kernel';
import type { EventMetadata, PaymentEvent } from './events.js';
import { conflict, type StoredPayment } from './payment.js';

/** Closes the case that a dispute has left after its end. Throws DomainError if there is no such dispute, or if it is still open. */
export const closeCase = (payment: StoredPayment, disputeId: string, metadata: EventMetadata): readonly PaymentEvent[] => {
  const dispute = payment.disputes?.find(({ id }) => id === disputeId);
  if (!dispute) throw new DomainError('not-found', 'dispute_not_found', 'The payment has no dispute with this id.');
  if (dispute.status === 'open')
    throw conflict('payment_disputed', 'The dispute is still open. Answer it at the payment gateway, and wait for its end.');
  const mayBeCase = dispute.owed !== undefined || (dispute.status === 'lost' && dispute.caseClosedAs !== 'lost');
  return mayBeCase ? [{ type: 'payment.case-closed', ...metadata, data: { disputeId } }] : [];
};
