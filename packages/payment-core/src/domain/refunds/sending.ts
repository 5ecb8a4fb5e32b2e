// What the gateway's answer to a refund request changes. What the gateway reports later is recorded by `reconcile`.
import type { EventMetadata, PaymentEvent } from '../events.js';
import type { StoredCapture, StoredPayment } from '../payment.js';
import { refundPaid, refundStopped } from './refund-events.js';
import { allows, failures, isPending } from './refund.js';
import { findRefund, getRefund, refundsOfCharge } from './stored-refunds.js';

export type RefundAnswer =
  | { readonly type: 'refund-succeeded'; readonly refundId: string }
  | { readonly type: 'refund-pending'; readonly refundId: string }
  | { readonly type: 'refund-failed'; readonly refundId: string; readonly refusals: number; readonly code: string };

const stepByAnswer = { 'refund-succeeded': 'pay', 'refund-pending': 'resume', 'refund-failed': 'fail' } as const;

export const recordAnswer = (payment: StoredPayment, answer: RefundAnswer, metadata: EventMetadata): readonly PaymentEvent[] => {
  const refund = findRefund(payment, answer.refundId, (each) => allows(each, stepByAnswer[answer.type]));
  if (!refund) return [];
  switch (answer.type) {
    case 'refund-succeeded':
      return [refundPaid(payment, refund, metadata)];
    case 'refund-pending':
      return [{ type: 'payment.refund-pending', ...metadata, data: { refundId: refund.id } }];
    case 'refund-failed':
      // Another process may have recorded this refusal already.
      return answer.refusals === refund.refusals ? [refundStopped(payment, refund, answer.code, metadata)] : [];
  }
};

/** Records why the gateway holds a pending refund, or with null that it no longer does. Undefined means that the gateway does not say. */
export const notePendingReason = (
  payment: StoredPayment,
  refundId: string,
  pendingReason: string | null | undefined,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const refund = findRefund(payment, refundId, isPending);
  if (!refund || pendingReason === undefined || pendingReason === refund.pendingReason) return [];
  return [{ type: 'payment.refund-pending', ...metadata, data: { refundId, pendingReason } }];
};

/** For a charge without reports: stops the refunds that only a report could end. */
export const stopUnreportedRefunds = (
  payment: StoredPayment,
  capture: StoredCapture,
  metadata: EventMetadata,
): readonly PaymentEvent[] =>
  refundsOfCharge(payment, capture)
    .filter(({ state }) => state === 'reported')
    .map(({ id }) => refundStopped(payment, getRefund(payment, id), failures.notReported, metadata));
