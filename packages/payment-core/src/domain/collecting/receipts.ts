import type { PaymentAttempt } from '@ordermill/contracts';
import { formatMoney, invalidField, parseMoney } from '@ordermill/kernel';
import { repayableOf } from '../disputes/repayment.js';
import type { EventMetadata, PaymentEvent, PaymentEventOf } from '../events.js';
import { conflict, inMinorUnits, isFree, isOnCredit, leftOf, type StoredPayment } from '../payment.js';
import { refundRest } from '../refunds/new-refunds.js';
import { isSameReference, referenceToStore, type TypedReference } from '../typed-references.js';
import { expectPayable } from './attempts.js';
import { expectNoSurplus, receiptOf, referenceUsed } from './surplus.js';
import { withWithdrawalEnded } from './withdrawal.js';

/** Money that was received outside the gateway. */
export interface Receipt {
  /** Identifies the money where it was received, such as a bank transfer. Repeating a reference changes nothing, but is refused with another amount. */
  readonly reference: string;
  /** How much has arrived, by default all that is due. It can be less for an invoice or a withdrawn payment whose order has lost items, and the rest is then waived. */
  readonly amount?: string | number | undefined;
  /** Whether to record the money even if the order is cancelled. Its refund then opens. */
  readonly late?: boolean | undefined;
  /** Whether to record the money even if an admin has withdrawn a payment with this reference. A program that repeats its calls must not set it. */
  readonly again?: boolean | undefined;
}

/**
 * Records money that was received outside the gateway, once per receipt. An order on credit is confirmed before it is paid. With `late`, money for a
 * cancelled order is recorded too, and its refund opens. Throws DomainError if the order cannot be paid or a card is being charged.
 */
export const receiveMoney = (
  payment: StoredPayment,
  { amount: arrived, late = false, again = false, ...typed }: Receipt & TypedReference,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const { orderId, userId, amount, currency, status } = payment;
  const storedReference = referenceToStore(payment, typed);
  const known = receiptOf(payment);
  // On an erased order, 0.11.0 stored only "erased", which may stand for any reference.
  if (known && (known.reference === 'erased' || isSameReference(known.reference, typed))) {
    if (differsFrom(payment, arrived, known.amount)) throw referenceUsed(known);
    return [];
  }
  if (!again) expectNotWithdrawn(payment, typed);
  expectNoSurplus(payment, typed);
  const decision = { policy: 'elsewhere', reason: `${receiptPrefix}${storedReference}`, seed: null };
  const received = { userId, amount, currency, decision, attemptId: null, reference: storedReference };

  // After a lost dispute, the money is a repayment of that loss.
  const repayable = repayableOf(payment);
  if (repayable !== undefined) {
    if (differsFrom(payment, arrived, repayable))
      throw invalidField(
        'amount',
        `must be the ${repayable} ${currency} that the lost dispute has left unpaid. Record a wrong transfer as a surplus`,
      );
    return [{ type: 'payment.confirmed', ...metadata, data: { ...received, amount: repayable, repayment: true } }];
  }

  // Otherwise the money pays the order, or is late: it arrives for a cancelled order, and goes back.
  const hasEndedUnpaid = (status === 'voided' || status === 'declined') && !isFree(payment) && !payment.waived;
  if (!hasEndedUnpaid) expectWaitingForMoney(payment);
  else if (!late)
    throw conflict(
      status === 'declined' ? 'payment_not_manual' : 'payment_not_payable',
      `The payment was ${status}, and its order is cancelled. If the money has arrived anyway, send "late": true to record it and open its refund.`,
    );

  const data = { ...received, ...waivedRest(payment, arrived) };
  const confirmed: PaymentEventOf<'payment.confirmed'> = { type: 'payment.confirmed', ...metadata, data };
  if (!hasEndedUnpaid) return withWithdrawalEnded(payment, confirmed);
  // A payment has at most one receipt, so the id of the order can name its refund.
  const withReceipt = { ...payment, receipt: storedReference };
  return [confirmed, ...refundRest(withReceipt, { refundId: orderId, reason: 'order_cancelled' }, metadata)];
};

/** Stored attempts have their receipt only behind this text in `reason`, so it must never change. */
export const receiptPrefix = 'received elsewhere: ';

/** The reference that `receiveMoney` recorded with an attempt, or null for any other attempt. */
export const receiptOfAttempt = ({ reason }: PaymentAttempt): string | null =>
  reason?.startsWith(receiptPrefix) ? reason.slice(receiptPrefix.length) : null;

const differsFrom = (payment: StoredPayment, arrived: Receipt['amount'], expected: string): boolean =>
  arrived !== undefined && parseMoney(arrived, payment.currency).minor !== inMinorUnits(payment, expected);

const expectNotWithdrawn = ({ withdrawnReceipts = [] }: StoredPayment, typed: TypedReference): void => {
  if (withdrawnReceipts.some((reference) => isSameReference(reference, typed)))
    throw conflict(
      'reference_used',
      'An admin has withdrawn the payment with this reference, so only an admin can record it again.',
    );
};

const expectWaitingForMoney = (payment: StoredPayment): void => {
  if (isOnCredit(payment)) return;
  if (payment.status === 'confirmed' || payment.status === 'refunded')
    throw conflict('already_paid', 'The order is paid already. If further money has arrived, record it as a surplus.');
  expectPayable(payment);
};

/** Throws DomainError for any other difference from the amount due, so that an instalment is not mistaken for the whole payment. */
const waivedRest = (payment: StoredPayment, arrived: Receipt['amount']): { readonly waived?: string } => {
  if (arrived === undefined) return {};
  const { currency, claims } = payment;
  const due = leftOf(payment);
  const minor = due.minor - parseMoney(arrived, currency).minor;
  if (minor === 0) return {};
  if (minor < 0)
    throw invalidField(
      'amount',
      `must be at most the ${formatMoney(due)} ${currency} that are due. Record a wrong transfer as a surplus`,
    );
  const mayShrinkUnpaid = isOnCredit(payment) || (payment.status === 'pending' && Boolean(payment.withdrawal));
  if (!mayShrinkUnpaid || !claims)
    throw invalidField(
      'amount',
      `must be ${formatMoney(due)} ${currency}: only an open invoice or a withdrawn payment with cancelled or returned items can be settled with less. Record a wrong transfer as a surplus`,
    );
  return { waived: formatMoney({ minor, currency }) };
};
