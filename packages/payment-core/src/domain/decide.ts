import type { PaymentMode } from '@ordermill/contracts';
import { settleAttempt, type Settlement, startAttempt } from './collecting/attempts.js';
import type { CardSummary } from './collecting/card.js';
import type { Verdict } from './collecting/policy.js';
import { type Receipt, receiveMoney } from './collecting/receipts.js';
import type { EventMetadata, PaymentEvent } from './events.js';
import {
  type AtProvider,
  type Charge,
  isAllWaived,
  isFree,
  isOnCredit,
  openAttempt,
  paymentNotFound,
  type PaymentState,
} from './payment.js';
import { type Cancellation, refundCancelled, refundOnRequest, type RefundRequest } from './refunds/new-refunds.js';
import { recordAnswer, type RefundAnswer } from './refunds/sending.js';
import type { TypedReference } from './typed-references.js';

export type PaymentCommand = { readonly at: string } & (
  | { readonly type: 'request'; readonly charge: Charge; readonly terms: PaymentTerms }
  | ({ readonly type: 'attempt'; readonly attemptId: string; readonly card: CardSummary; readonly actor: string } & AtProvider)
  | ({ readonly type: 'receive'; readonly actor: string } & Receipt & TypedReference)
  | ({ readonly type: 'settle' } & Settlement)
  | ({ readonly type: 'cancel'; readonly charge: Charge } & Cancellation)
  | { readonly type: 'expire' }
  | { readonly type: 'refund'; readonly request: RefundRequest; readonly actor: string }
  | RefundAnswer
);

/** A policy decides at once, or the payment waits for the customer until `expiresAt`. */
export type PaymentTerms =
  | { readonly paymentMode: Extract<PaymentMode, 'auto'>; readonly verdict: Verdict }
  | {
      readonly paymentMode: Extract<PaymentMode, 'manual'>;
      readonly expiresAt: string;
      readonly discount?: string;
      readonly email?: string;
    };

/** The commands that the package exports. Use cases call other decisions, such as `reconcile` or `retryRefund`, directly. */
export const decide = (command: PaymentCommand, payment: PaymentState): readonly PaymentEvent[] => {
  const metadata = { time: command.at, actor: 'actor' in command ? command.actor : 'payment' };
  if (command.type === 'request') return payment ? [] : requestPayment(command.charge, command.terms, metadata);
  if (command.type === 'cancel') return cancel(command, payment, metadata);
  if (command.type === 'expire') return expire(payment, metadata);
  if (!payment) throw paymentNotFound();
  switch (command.type) {
    case 'attempt':
      return startAttempt(payment, command, metadata);
    case 'receive':
      return receiveMoney(payment, command, metadata);
    case 'settle':
      return settleAttempt(payment, command, metadata);
    case 'refund':
      return refundOnRequest(payment, command.request, metadata);
    case 'refund-succeeded':
    case 'refund-pending':
    case 'refund-failed':
      return recordAnswer(payment, command, metadata);
  }
};

const requestPayment = (charge: Charge, terms: PaymentTerms, metadata: EventMetadata): readonly PaymentEvent[] => {
  if (terms.paymentMode === 'manual') return [{ type: 'payment.requested', ...metadata, data: { ...charge, ...terms } }];
  const requested: PaymentEvent = {
    type: 'payment.requested',
    ...metadata,
    data: { paymentMode: 'auto', expiresAt: null, ...charge },
  };
  const { approved, ...decision } = terms.verdict;
  const decided: PaymentEvent = approved
    ? { type: 'payment.confirmed', ...metadata, data: { decision, attemptId: null, reference: null, ...charge } }
    : { type: 'payment.declined', ...metadata, data: { ...charge, decision } };
  return [requested, decided];
};

/** Refunds captured money. If there is none, as for an unpaid order on credit, voids the payment, even if the order is not known yet. */
const cancel = (
  { charge, ...cancellation }: PaymentCommand & { readonly type: 'cancel' },
  payment: PaymentState,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const reason = 'order_cancelled';
  if (!payment || payment.status === 'pending') return [voided(payment ?? charge, reason, metadata)];
  if (payment.status === 'voided' || payment.status === 'declined') return [];
  const hasNoMoney = payment.status === 'confirmed' && (isFree(payment) || isAllWaived(payment) || isOnCredit(payment));
  return hasNoMoney ? [voided(payment, reason, metadata)] : refundCancelled(payment, cancellation, metadata);
};

const expire = (payment: PaymentState, metadata: EventMetadata): readonly PaymentEvent[] => {
  if (payment?.status !== 'pending' || payment.withdrawal) return [];
  // A charge may still succeed, and a payment page may be paid already. If neither pays, its end makes the expiry due again.
  if (openAttempt(payment) || payment.checkout) return [];
  return [voided(payment, 'payment_expired', metadata)];
};

const voided = ({ userId, amount, currency }: Charge, reason: string, metadata: EventMetadata): PaymentEvent => ({
  type: 'payment.voided',
  ...metadata,
  data: { userId, amount, currency, reason },
});
