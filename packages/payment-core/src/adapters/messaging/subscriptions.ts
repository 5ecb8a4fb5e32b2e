import type { Resolve } from '@ordermill/service-kit';
import type { Subscriptions } from '@ordermill/service-kit/internal';
import { ChangeEmail } from '../../application/collecting/change-email.js';
import { EndPayment } from '../../application/collecting/end-payment.js';
import { RequestPayment } from '../../application/collecting/request-payment.js';
import { WithdrawPayment } from '../../application/collecting/withdraw-payment.js';
import { BackOffice } from '../../application/ports/back-office.js';
import { FreeCredit } from '../../application/refunds/free-credit.js';
import { RefundItems } from '../../application/refunds/refund-items.js';

export const paymentSubscriptions = (get: Resolve): Subscriptions<'payment'> => {
  const requestPayment = get(RequestPayment);
  const changeEmail = get(ChangeEmail);
  const endPayment = get(EndPayment);
  const refundItems = get(RefundItems);
  const freeCredit = get(FreeCredit);
  const withdrawPayment = get(WithdrawPayment);
  const backOffice = get(BackOffice);
  return {
    // An order with a voucher is charged when `order.discounted` states its discount.
    'order.created': async ({ subject, data }) => {
      if (data.reference) await backOffice.addOrderReference(subject, data.reference);
      if (data.voucherCode === null) await requestPayment.execute({ orderId: subject, order: data });
    },
    'order.discounted': ({ subject, data }) => requestPayment.execute({ orderId: subject, order: data }),
    'order.customer-changed': async ({ subject, data: { customer }, sequence }) => {
      // An erased event has no customer.
      if (customer) await changeEmail.execute(subject, customer.email, Math.min(Number(sequence), Number.MAX_SAFE_INTEGER));
    },
    'order.cancelled': ({ subject, data }) => endPayment.cancel(subject, data),
    'order.found-unpaid': ({ subject }) => withdrawPayment.openCase(subject),
    'order.items-cancelled': ({ subject, data: { number, refund, refundNamed, covered, kept } }) =>
      refundItems.execute(subject, { reason: 'items_cancelled', number, amount: refund, isNamed: refundNamed, covered, kept }),
    'order.return-received': ({ subject, data: { number, refund, refundNamed, covered, kept } }) =>
      refundItems.execute(subject, { reason: 'items_returned', number, amount: refund, isNamed: refundNamed, covered, kept }),
    'payment.refunded': async ({ subject, data }) => {
      // A surplus never paid the order, so its refund does not lower the debt.
      if (!data.surplus) await freeCredit.execute({ orderId: subject, refunded: data });
    },
  };
};
