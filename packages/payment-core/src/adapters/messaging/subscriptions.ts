import type { FiredTimer, Handlers } from '@ordermill/eventing/event-sourcing';
import type { Resolve, Subscriptions } from '@ordermill/service-kit';
import { ChangeEmail } from '../../application/collecting/change-email.js';
import { EndPayment } from '../../application/collecting/end-payment.js';
import { ResolveAttempt } from '../../application/collecting/pay-by-card.js';
import { CarryOutRefunds } from '../../application/refunds/carry-out-refunds.js';
import { PayOnPage } from '../../application/collecting/pay-on-page.js';
import { RefundItems } from '../../application/refunds/refund-items.js';
import { FreeCredit, RequestPayment } from '../../application/collecting/request-payment.js';
import { WithdrawPayment } from '../../application/collecting/withdraw-payment.js';
import { PostgresBackOffice } from '../postgres/back-office.js';
import { GatewayPolls, nextLeftPageRead, nextPageRead, nextReportRead } from '../postgres/gateway-polls.js';
import { attemptOf } from '../postgres/follow-up-timers.js';

export const paymentSubscriptions = (get: Resolve): Subscriptions<'payment'> => {
  const requestPayment = get(RequestPayment);
  const changeEmail = get(ChangeEmail);
  const endPayment = get(EndPayment);
  const refundItems = get(RefundItems);
  const freeCredit = get(FreeCredit);
  const withdrawPayment = get(WithdrawPayment);
  const backOffice = get(PostgresBackOffice);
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
    'order.items-cancelled': ({ subject, data: { number, refund, covered } }) =>
      refundItems.execute(subject, { reason: 'items_cancelled', number, amount: refund, covered }),
    'order.return-received': ({ subject, data: { number, refund, covered } }) =>
      refundItems.execute(subject, { reason: 'items_returned', number, amount: refund, covered }),
    'payment.refunded': async ({ subject, data }) => {
      // A surplus never paid the order, so its refund does not lower the debt.
      if (!data.surplus) await freeCredit.execute({ orderId: subject, refunded: data });
    },
  };
};

export const paymentTimers = (get: Resolve): Handlers => {
  const resolveAttempt = get(ResolveAttempt);
  const polls = get(GatewayPolls);
  const carryOutRefunds = get(CarryOutRefunds);
  const payOnPage = get(PayOnPage);
  const endPayment = get(EndPayment);
  return {
    'payment.attempt-due': ({ subject, data }: FiredTimer) =>
      resolveAttempt.execute({ orderId: subject, attemptId: attemptOf(data.key) }),
    'payment.refund-due': async (timer: FiredTimer) =>
      polls.repeat(timer, await carryOutRefunds.execute({ orderId: timer.subject }), nextReportRead),
    'payment.checkout-due': async (timer: FiredTimer) => polls.repeat(timer, await payOnPage.follow(timer.subject), nextPageRead),
    'payment.left-page-due': async (timer: FiredTimer) =>
      polls.repeat(timer, await payOnPage.followLeft(timer.subject), nextLeftPageRead),
    'payment.expiry-due': ({ subject }) => endPayment.expire(subject),
  };
};
