// An admin takes back a transfer or cash payment that was recorded by mistake. The order is confirmed by then and stays so, so its payment
// waits for money without a deadline: an expiry would cancel an order whose goods may have left.
import { sentUnpaidCase } from '@ordermill/contracts/internal';
import { owedPartOf, totalOwedOf } from '../disputes/stored-disputes.js';
import type { EventMetadata, PaymentEvent, PaymentEventOf } from '../events.js';
import { after } from '../evolve.js';
import { conflict, inMinorUnits, leftOf, type StoredPayment } from '../payment.js';
import { startRefund } from '../refunds/new-refunds.js';
import { withReversal } from '../refunds/reversal.js';
import { refundsOfOrder } from '../refunds/stored-refunds.js';

/**
 * A repeat changes nothing. With the number of the `attempt`, that also holds after the order was paid again. Throws DomainError if no admin has
 * recorded the money, or if some of it is going back.
 */
export const withdrawReceipt = (
  payment: StoredPayment,
  attempt: number | undefined,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const { userId, currency, receipt, receiptAmount = payment.amount } = payment;
  const isRepeat =
    Boolean(payment.withdrawal) || payment.attempts.some(({ number, withdrawnAt }) => number === attempt && withdrawnAt);
  if (isRepeat) return [];
  if (attempt !== undefined && attempt !== payment.attempts.length)
    throw conflict('payment_not_withdrawable', `The order was not paid by attempt ${attempt}.`);
  if (payment.repayment) return withdrawRepayment(payment, payment.repayment, metadata);
  // A withdrawn repayment sets no `withdrawal`, so only its attempt shows that this call is a repeat.
  if (payment.attempts.at(-1)?.withdrawnAt) return [];
  if (receipt === null)
    throw conflict(
      'payment_not_withdrawable',
      payment.reference === null
        ? 'No transfer or cash payment is recorded for this order, so there is nothing to withdraw.'
        : 'A payment provider took this money, so it cannot be withdrawn. Refund it instead.',
    );
  if (refundsOfOrder(payment).length > 0)
    throw conflict('payment_has_refund', 'The payment has a refund, so it can no longer be withdrawn.');
  // A cancellation voids a payment that was settled with an amount of 0.
  if (payment.status !== 'confirmed')
    throw conflict('payment_not_withdrawable', 'The order is cancelled, and no money is recorded for it.');
  // Without a refund, an automatic payment has a receipt only if it was an invoice.
  const onCredit = payment.paymentMode === 'auto';
  const data = { userId, amount: receiptAmount, currency, reference: receipt, ...(onCredit && { onCredit }) };
  return [{ type: 'payment.confirmation-withdrawn', ...metadata, data }];
};

/** For money that was paid after a lost dispute. The loss counts as before, so the order is not held. */
const withdrawRepayment = (
  payment: StoredPayment,
  { amount, reference, wasReversed }: NonNullable<StoredPayment['repayment']>,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const { userId, currency, refunds } = payment;
  if (refunds.some(({ ofRepayment }) => ofRepayment))
    throw conflict('payment_has_refund', 'The payment has a refund, so it can no longer be withdrawn.');
  if (owedPartOf(payment, amount) > totalOwedOf(payment))
    throw conflict(
      'payment_has_refund',
      'The dispute was won, and this money was refunded or its case closed, so it can no longer be withdrawn.',
    );
  const data = { userId, amount, currency, reference, repayment: true };
  const events = [{ type: 'payment.confirmation-withdrawn', ...metadata, data }] as const;
  // After a partial loss, the rest of the charge may have been refunded. Then no money remains, and the payment is reversed.
  return wasReversed ? events : withReversal(payment, events, 'dispute_lost', metadata);
};

/** Opens the case of an order whose goods have left, unless the order has been paid or cancelled since. */
export const openUnpaidCase = ({ status, withdrawal }: StoredPayment, metadata: EventMetadata): readonly PaymentEvent[] =>
  status === 'pending' && withdrawal && !withdrawal.case
    ? [{ type: 'payment.case-opened', ...metadata, data: { caseId: sentUnpaidCase } }]
    : [];

/** For money that the shop no longer expects. The order can still be paid. */
export const closeUnpaidCase = ({ withdrawal }: StoredPayment, metadata: EventMetadata): readonly PaymentEvent[] =>
  withdrawal?.case === 'open' ? [{ type: 'payment.case-closed', ...metadata, data: { disputeId: sentUnpaidCase } }] : [];

/**
 * Adds to a confirmation what follows if the payment had been withdrawn. The order's hold ends. And if the order promised a refund before it
 * learnt of the withdrawal, that refund is made now that there is money, as far as it was not taken off the amount.
 */
export const withWithdrawalEnded = (
  payment: StoredPayment,
  confirmed: PaymentEventOf<'payment.confirmed'>,
): readonly PaymentEvent[] => {
  const { orderId, userId, amount, currency, withdrawal, claims = [] } = payment;
  if (!withdrawal) return [confirmed];
  const metadata = { time: confirmed.time, actor: 'payment' };
  const events: PaymentEvent[] = [confirmed];
  if (payment.status === 'pending') events.push({ type: 'payment.reconfirmed', ...metadata, data: { userId, amount, currency } });

  let takenOff = inMinorUnits(payment, confirmed.data.waived);
  for (const { reason, number, amount: promised } of claims.filter(({ awaitsMoney }) => awaitsMoney)) {
    const paid = after(payment, events);
    const minor = Math.min(inMinorUnits(payment, promised) - takenOff, leftOf(paid).minor);
    takenOff = Math.max(0, takenOff - inMinorUnits(payment, promised));
    const request = { refundId: `${orderId}-${reason}-${number}`, reason, number };
    if (minor > 0) events.push(...startRefund(paid, request, { minor, currency }, metadata));
  }
  return events;
};
