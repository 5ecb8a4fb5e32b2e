import { type DomainError, parseMoney } from '@ordermill/kernel';
import type { EventMetadata, PaymentEvent } from '../events.js';
import {
  type AtProvider,
  capturesOf,
  conflict,
  labelOf,
  onlyProvider,
  openAttempt,
  type StoredCapture,
  type StoredPayment,
} from '../payment.js';
import { refundRest } from '../refunds/new-refunds.js';
import type { CardSummary } from './card.js';
import { isWaivable, waive, type WaiverLimits } from './waiver.js';
import { withWithdrawalEnded } from './withdrawal.js';

/** The gateway's final answer to an attempt. */
export type ChargeOutcome =
  | { readonly status: 'captured'; readonly reference: string }
  | { readonly status: 'declined'; readonly code: string };

// Each attempt makes every later decision slower, and a thief could test stolen cards.
export const maxAttempts = 20;

/** Whether another card can be tried. */
export const canTryAgain = ({ status, attempts }: StoredPayment): boolean =>
  status === 'pending' && attempts.length < maxAttempts;

/**
 * Records an attempt before the gateway is called. A repeated attempt changes nothing. Throws DomainError if the order cannot be paid by
 * card now.
 */
export const startAttempt = (
  payment: StoredPayment,
  { attemptId, card, provider }: AtProvider & { readonly attemptId: string; readonly card: CardSummary },
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  if (payment.attempts.some(({ id }) => id === attemptId)) return [];
  expectChargeable(payment);
  if (payment.processingSince) throw paymentIsProcessing();
  if (payment.attempts.length >= maxAttempts)
    throw conflict('payment_not_payable', `${maxAttempts} cards were declined. Place a new order to try others.`);
  const data = { attemptId, card, label: labelOf(payment), ...onlyProvider({ provider }) };
  return [{ type: 'payment.attempted', ...metadata, data }];
};

export const paymentIsProcessing = (): DomainError =>
  conflict('payment_in_progress', 'The payment gateway is processing a payment of the order.');

export const expectPayable = (payment: StoredPayment): void => {
  const { status, paymentMode } = payment;
  if (status === 'confirmed' || status === 'refunded') throw conflict('already_paid', 'The order is paid already.');
  if (status === 'voided') throw conflict('payment_not_payable', 'The payment is voided. It can no longer be paid.');
  if (paymentMode === 'auto')
    throw conflict(
      'payment_not_manual',
      status === 'declined'
        ? 'The payment was declined, and can no longer be paid. Place a new order with the paymentMode "manual".'
        : 'The order is paid automatically, not by card.',
    );
  if (status !== 'pending') throw conflict('payment_not_payable', `The payment is ${status}. It can no longer be paid.`);
  if (openAttempt(payment)) throw conflict('payment_in_progress', 'Another attempt to pay the order is in progress.');
};

/** Whether items were cancelled or returned while the payment was withdrawn. The customer then owes less than the amount of the payment. */
export const hasShrunkUnpaid = ({ claims = [] }: StoredPayment): boolean => claims.some(({ awaitsMoney }) => awaitsMoney);

/** As `expectPayable`, for a payment provider, which always takes the whole amount. */
export const expectChargeable = (payment: StoredPayment): void => {
  expectPayable(payment);
  if (hasShrunkUnpaid(payment))
    throw conflict(
      'payment_not_payable',
      'Items were taken off this order, so a payment provider would charge too much. The rest can be paid by transfer or in cash.',
    );
};

export interface Settlement {
  readonly attemptId: string;
  readonly outcome: ChargeOutcome;
  /** Without them, the default limits apply. */
  readonly waiverLimits?: WaiverLimits | undefined;
}

/** Records the outcome of an attempt, once. */
export const settleAttempt = (
  payment: StoredPayment,
  { attemptId, outcome, waiverLimits }: Settlement,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  if (openAttempt(payment)?.id !== attemptId) return [];
  const { amount, currency } = payment;
  if (outcome.status === 'captured') {
    const capture = { reference: outcome.reference, amount, currency, ...onlyProvider({ provider: payment.attemptProvider }) };
    return recordCapture(payment, attemptId, capture, metadata);
  }
  const { code } = outcome;
  return isWaivable(payment, code, waiverLimits)
    ? waive(payment, attemptId, metadata)
    : [{ type: 'payment.attempt-failed', ...metadata, data: { attemptId, code } }];
};

/**
 * Records money that the gateway has received, once. It goes back unless the order waits for exactly this amount. An attempt has at most one
 * such refund, so its id serves for both.
 */
export const recordCapture = (
  payment: StoredPayment,
  attemptId: string,
  capture: StoredCapture,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const { reference, amount, currency } = capture;
  const provider = onlyProvider(capture);
  if (capturesOf(payment).some((known) => mayBeSameCharge(known, capture))) return [];
  const wasDecided = payment.policy !== null;
  const isAmountDue =
    currency === payment.currency && parseMoney(amount, currency).minor === parseMoney(payment.amount, currency).minor;
  if (wasDecided || !isAmountDue) {
    const reason = wasDecided ? 'paid_elsewhere' : 'wrong_amount';
    return [
      { type: 'payment.surplus-received', ...metadata, data: { attemptId, reference, amount, currency, ...provider } },
      {
        type: 'payment.refund-requested',
        ...metadata,
        data: { refundId: attemptId, amount, reason, surplus: { reference, currency }, ...provider },
      },
    ];
  }
  const isByCard = payment.attempts.some(({ id, card }) => id === attemptId && card !== null);
  const decision = { policy: 'card', reason: isByCard ? 'the card was charged' : 'paid at the provider', seed: null };
  const data = { userId: payment.userId, amount, currency, decision, attemptId, reference, ...provider };
  const confirmed = { type: 'payment.confirmed', ...metadata, data } as const;
  if (payment.status === 'pending') return withWithdrawalEnded(payment, confirmed);
  // The payment was voided before the money arrived.
  return [confirmed, ...refundRest({ ...payment, reference }, { refundId: attemptId, reason: 'order_cancelled' }, metadata)];
};

/** A charge that was stored without a provider may belong to any of them. */
const mayBeSameCharge = (one: StoredCapture, other: StoredCapture): boolean =>
  one.reference === other.reference &&
  (one.provider === undefined || other.provider === undefined || one.provider === other.provider);
