import type { OrderResponse, PaymentResponse } from '@ordermill/contracts';
import { findRepayment, isOnCredit, isZero, refundableOf, showMoney } from './money.js';
import { hasChargeback, isPaidElsewhere, repaymentRefundAdvice } from './payments.js';

/** What happens to the money if an order is cancelled now. */
export const cancellationText = (
  order: Pick<OrderResponse, 'status' | 'paymentMode' | 'amount'>,
  payment: PaymentResponse | undefined,
  isAdmin: boolean,
): string => {
  if (payment?.instructionsUrl) return 'If the payment still arrives, it will be refunded.';
  if (payment?.processingSince) return 'The payment cannot be stopped. It will be refunded when it arrives.';
  if (order.status === 'created')
    return order.paymentMode === 'manual' ? 'Nothing will be charged.' : 'Any payment will be refunded.';
  const left = payment ? refundableOf(payment) : order.amount;
  if (isOnCredit(payment) || payment?.withdrawal) return 'It is not paid yet, so nothing is refunded.';
  if (isZero(left)) return 'There is no further money to refund.';
  const what = payment ? showMoney(left, payment.currency) : 'The payment';
  if (isAdmin && findRepayment(payment?.attempts)) return `A refund of ${what} opens. ${repaymentRefundAdvice}`;
  if (isPaidElsewhere(payment))
    return isAdmin
      ? `A refund of ${what} opens. Return the money yourself, then record it as paid.`
      : `The shop will return ${what}.`;
  return hasChargeback(payment) ? `The refund of ${what} waits until the dispute ends.` : `${what} will be refunded.`;
};
