import type { OrderResponse, PaymentResponse } from '@ordermill/contracts';
import { findRepayment, refundableOf, showMoney } from '../../format/money.js';
import { isCreditApproval, isPaidElsewhere } from '../../format/payments.js';

/** Whether an admin can take back the money that was recorded for an order. */
export const canWithdraw = (
  payment: Pick<PaymentResponse, 'status' | 'policy' | 'attempts' | 'refunds'> | null | undefined,
): boolean => {
  if (!payment) return false;
  if (findRepayment(payment.attempts)) return !payment.refunds.some(({ ofRepayment }) => ofRepayment);
  return payment.status === 'confirmed' && isPaidElsewhere(payment) && payment.refunds.every(({ surplus }) => Boolean(surplus));
};

export const moneyToWithdraw = (payment: PaymentResponse): string =>
  showMoney(findRepayment(payment.attempts)?.repaid ?? refundableOf(payment), payment.currency);

/** What happens if that money is withdrawn now. */
export const withdrawalText = (order: Pick<OrderResponse, 'fulfilment'>, payment: PaymentResponse): string => {
  const reversal = `The ledger gets a reversal of ${moneyToWithdraw(payment)}, and no money moves.`;
  if (findRepayment(payment.attempts)) return `${reversal} Unless you have won the dispute, the customer owes this money again.`;
  if (payment.attempts.some((attempt) => isCreditApproval(attempt, payment.policy)))
    return `${reversal} The invoice is open again.`;
  if (order.fulfilment === 'complete') return `${reversal} The goods have left, so a case stays open until the order is paid.`;
  if (order.fulfilment === 'partial') return `${reversal} Until the order is paid, a case stays open and the rest is not sent.`;
  return `${reversal} The order is not sent until it is paid.`;
};
