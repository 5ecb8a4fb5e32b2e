import type { PaymentMode } from '@ordermill/contracts';
import {
  type ChargeOutcome,
  type Receipt,
  receiveMoney,
  settleAttempt,
  type Settlement,
  startAttempt,
} from './collecting/attempts.js';
import type { CardSummary } from './collecting/card.js';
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
import {
  type Cancellation,
  refundCancelled,
  refunded,
  refundPart,
  type RefundRequest,
  stopped,
  unfinishedRefund,
} from './refunds/refunds.js';
import type { Verdict } from './collecting/policy.js';

export type { ChargeOutcome };

export type PaymentCommand = { readonly at: string } & (
  | { readonly type: 'request'; readonly charge: Charge; readonly terms: PaymentTerms }
  | ({ readonly type: 'attempt'; readonly attemptId: string; readonly card: CardSummary; readonly actor: string } & AtProvider)
  | ({ readonly type: 'receive'; readonly actor: string } & Receipt)
  | ({ readonly type: 'settle' } & Settlement)
  | ({ readonly type: 'cancel'; readonly charge: Charge } & Cancellation)
  | { readonly type: 'expire' }
  | { readonly type: 'refund'; readonly request: RefundRequest; readonly actor: string }
  | { readonly type: 'refund-succeeded'; readonly refundId: string }
  | { readonly type: 'refund-pending'; readonly refundId: string }
  | { readonly type: 'refund-failed'; readonly refundId: string; readonly refusals: number; readonly code: string }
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

export const decide = (command: PaymentCommand, payment: PaymentState): readonly PaymentEvent[] => {
  const metadata = { time: command.at, actor: 'actor' in command ? command.actor : 'payment' };
  if (command.type === 'request') return payment ? [] : requestPayment(command.charge, command.terms, metadata);
  if (command.type === 'cancel') return cancel(command, payment, metadata);
  if (command.type === 'expire') {
    // A charge may still succeed, and a payment page may be paid already. If not, the payment expires after them.
    return payment?.status === 'pending' && !payment.withdrawal && !openAttempt(payment) && !payment.checkout
      ? [voided(payment, 'payment_expired', metadata)]
      : [];
  }
  if (!payment) throw paymentNotFound();
  switch (command.type) {
    case 'attempt':
      return startAttempt(payment, command, metadata);
    case 'receive':
      return receiveMoney(payment, command, metadata);
    case 'settle':
      return settleAttempt(payment, command, metadata);
    case 'refund':
      return refundPart(payment, command.request, metadata);
    case 'refund-succeeded': {
      const refund = unfinishedRefund(payment, command.refundId);
      return refund ? [refunded(payment, refund, metadata)] : [];
    }
    case 'refund-pending':
      return unfinishedRefund(payment, command.refundId)
        ? [{ type: 'payment.refund-pending', ...metadata, data: { refundId: command.refundId } }]
        : [];
    case 'refund-failed': {
      const { refundId, refusals, code } = command;
      // Another process may have recorded this refusal already. A bank can also reject a refund that had succeeded.
      const isNew = payment.refusals[refundId] === refusals && payment.refunds.some(({ id }) => id === refundId);
      return isNew ? [stopped(payment, refundId, code, metadata)] : [];
    }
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

const voided = ({ userId, amount, currency }: Charge, reason: string, metadata: EventMetadata): PaymentEvent => ({
  type: 'payment.voided',
  ...metadata,
  data: { userId, amount, currency, reason },
});
