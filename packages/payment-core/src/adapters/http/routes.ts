import type { PaymentResponse, Refund } from '@ordermill/contracts';
import {
  checkoutOperations,
  paymentOperations,
  paymentPolicyOperations,
  paymentReportOperations,
  stoppedRefundOperations,
  surplusOperations,
  userIdPrefixes,
} from '@ordermill/contracts/internal';
import { DomainError, invalidField } from '@ordermill/kernel';
import { HttpProblem, idempotentId, mount, requireAnyRole, type Resolve } from '@ordermill/service-kit';
import { hasRole, sendTable } from '@ordermill/service-kit/internal';
import { CloseCase } from '../../application/close-case.js';
import { ConfirmPayment } from '../../application/collecting/confirm-payment.js';
import { PayByCard } from '../../application/collecting/pay-by-card.js';
import { PayOnPage } from '../../application/collecting/pay-on-page.js';
import { RecordSurplus } from '../../application/collecting/record-surplus.js';
import { WithdrawPayment } from '../../application/collecting/withdraw-payment.js';
import { type AdminDetails, BackOffice } from '../../application/ports/back-office.js';
import { ProviderDirectory } from '../../application/ports/providers.js';
import { PaymentRepository } from '../../application/ports/repositories.js';
import { PaymentHttpSettings, PaymentSettings } from '../../application/ports/settings.js';
import { ReadPayments } from '../../application/read-payments.js';
import { RefundPayment, type RefundPaymentResult } from '../../application/refunds/refund-payment.js';
import { ResolveStoppedRefund } from '../../application/refunds/resolve-stopped-refund.js';
import { Card } from '../../domain/collecting/card.js';
import { policies } from '../../domain/collecting/policy.js';
import type { Payment } from '../../domain/payment.js';
import { ledgerTable } from './exports.js';
import { describeRepayment, PaymentResponses } from './responses.js';

const operations = {
  ...paymentOperations,
  ...paymentPolicyOperations,
  ...paymentReportOperations,
  ...checkoutOperations,
  ...stoppedRefundOperations,
  ...surplusOperations,
};

export const paymentRoutes = (get: Resolve) => {
  const readPayments = get(ReadPayments);
  const settings = get(PaymentHttpSettings);
  const paymentSettings = get(PaymentSettings);
  const payOnPage = get(PayOnPage);
  const payByCard = get(PayByCard);
  const confirmPayment = get(ConfirmPayment);
  const withdrawPayment = get(WithdrawPayment);
  const refundPayment = get(RefundPayment);
  const resolveStoppedRefund = get(ResolveStoppedRefund);
  const recordSurplus = get(RecordSurplus);
  const closeCase = get(CloseCase);
  const backOffice = get(BackOffice);
  const providers = get(ProviderDirectory);
  const payments = get(PaymentRepository);
  const responses = new PaymentResponses(providers);
  const describePayment = async (payment: Payment, details: AdminDetails | undefined): Promise<PaymentResponse> => {
    // The view does not say which refunds a loss has covered.
    const stored = details && payment.disputes?.length ? await payments.read(payment.orderId) : undefined;
    return { ...responses.payment(payment, details), ...(stored && describeRepayment(stored)) };
  };
  const paymentForAdmin = async (payment: Payment): Promise<PaymentResponse> =>
    describePayment(payment, (await backOffice.detailsOf([payment.orderId])).get(payment.orderId));
  const refundForAdmin = async ({ payment, refund }: RefundPaymentResult): Promise<Refund> =>
    responses.refund(refund, payment, (await backOffice.detailsOf([payment.orderId])).get(payment.orderId));
  return mount(operations, {
    getPaymentTotals: async ({ query }) => ({ data: await backOffice.totals(query) }),

    listLedger: ({ query }) => backOffice.ledger(query),

    exportLedger: ({ query, ctx }) => sendTable(ctx, ledgerTable(backOffice, query), query.format),

    listPaymentCases: ({ query }) => backOffice.cases(query.limit),

    closePaymentCase: async ({ params, body, user }) =>
      paymentForAdmin(await closeCase.execute({ ...params, ...body, admin: user.userId })),

    listPayments: async ({ query, user, ctx }) => {
      const { userId = user.userId, all, ...filter } = query;
      if (userId !== user.userId) requireAnyRole(ctx, 'storefront', 'admin');
      if (all) requireAnyRole(ctx, 'admin');
      if (all && !filter.open)
        throw invalidField('all', 'needs open=refund or open=dispute. To list all orders, use /api/orders');
      const { data, nextCursor } = await (all ? backOffice.payments(query) : readPayments.list(userId, filter));
      const details = hasRole(ctx, 'admin') ? await backOffice.detailsOf(data.map(({ orderId }) => orderId)) : undefined;
      return {
        data: await Promise.all(data.map((payment) => describePayment(payment, details?.get(payment.orderId)))),
        nextCursor,
      };
    },

    getPayment: async ({ params: { orderId }, user: { userId }, ctx }) => {
      const payment = await readPayments.find({ orderId, userId, readsAll: hasRole(ctx, 'storefront', 'admin') });
      return hasRole(ctx, 'admin') ? paymentForAdmin(payment) : responses.payment(payment);
    },

    getPaymentPolicy: () => Promise.resolve({ name: namePolicy(paymentSettings) }),

    listPaymentProviders: () => Promise.resolve({ data: providers.offered }),

    startCheckout: async ({ params: { orderId }, body, user: { userId }, ctx }) => {
      const origin = settings.publicUrl ?? (settings.trustsHost ? ctx.URL.origin : undefined);
      const caller = { userId, isStorefront: hasRole(ctx, 'storefront'), isAdmin: hasRole(ctx, 'admin') };
      const returnUrls = chooseReturnUrls(orderId, body.returnUrl, origin, caller.isStorefront);
      const request = { orderId, provider: body.provider, ...caller, ...returnUrls };
      const page = await payOnPage.start(request).catch(adviseRetryIfNotFound);
      // The simulated gateway names only a path.
      return { ...page, url: new URL(page.url, origin).href };
    },

    payOrder: async ({ params: { orderId }, body, user: { userId }, ctx }) => {
      if (settings.cardEntry === 'hosted') {
        const message = `This shop takes cards only on its payment page: POST /api/payments/${orderId}/checkout.`;
        throw new DomainError('forbidden', 'card_entry_hosted', message);
      }
      const card = new Card(body.creditCardDetails);
      const request = { orderId, userId, card, attemptId: idempotentId(ctx) };
      return responses.payment(await payByCard.execute(request).catch(adviseRetryIfNotFound));
    },

    confirmPayment: async ({ params: { orderId }, body: { reference, amount, late }, user: { userId } }) => {
      // A person means what they enter, whereas a program that imports a bank statement twice would undo a withdrawal.
      const again = !userId.startsWith(userIdPrefixes.key);
      return paymentForAdmin(await confirmPayment.execute({ orderId, reference, amount, late, again, confirmedBy: userId }));
    },

    withdrawPayment: async ({ params, body, user }) =>
      paymentForAdmin(await withdrawPayment.execute({ ...params, ...body, admin: user.userId })),

    refundPayment: async ({ params: { orderId }, body: { amount, note }, user: { userId } }) => {
      const { payment, refund } = await refundPayment.execute({ orderId, amount, note, requestedBy: userId });
      const notes = note ? [{ refundId: refund.id, note, notedBy: userId }] : [];
      return responses.refund(refund, payment, { notes, requestedBy: { [refund.id]: userId } });
    },

    recordSurplus: async ({ params, body, user }) =>
      paymentForAdmin(await recordSurplus.record({ ...params, ...body, admin: user.userId })),

    withdrawSurplus: async ({ params, user }) => paymentForAdmin(await recordSurplus.withdraw({ ...params, admin: user.userId })),

    retryRefund: async ({ params, user }) => refundForAdmin(await resolveStoppedRefund.retry({ ...params, admin: user.userId })),

    discardRefund: async ({ params, user }) =>
      paymentForAdmin(await resolveStoppedRefund.discard({ ...params, admin: user.userId })),

    confirmRefund: async ({ params, body, user }) =>
      refundForAdmin(await resolveStoppedRefund.confirm({ ...params, ...body, admin: user.userId })),
  });
};

const namePolicy = ({ policy }: PaymentSettings): string => {
  if (policy === 'card') return 'card';
  if (typeof policy !== 'function') return 'credit-limit';
  return Object.entries(policies).find(([, builtIn]) => builtIn === policy)?.[0] ?? 'custom';
};

/** The order's event may still be on its way. Another user's order gets the same answer, so that it does not reveal the order. */
const adviseRetryIfNotFound = (error: unknown): never => {
  if (!(error instanceof DomainError) || error.code !== 'payment_not_found') throw error;
  const message = `${error.message} The payment of a new order can be late, so try again in a moment.`;
  throw new HttpProblem(404, error.code, message, { 'Retry-After': '1' });
};

/** Where the customer goes after the payment page. Only the storefront may send them away from the portal's `origin`. */
const chooseReturnUrls = (orderId: string, requested: string | undefined, origin: string | undefined, isStorefront: boolean) => {
  if (isStorefront && requested) return { returnUrl: requested };
  if (origin === undefined)
    throw invalidField('returnUrl', 'must come from the storefront, because the payment service has no PUBLIC_URL');
  const returnUrl = requested ?? `${origin}/orders/${orderId}`;
  if (!isStorefront && new URL(returnUrl).origin !== origin)
    throw new DomainError('forbidden', 'forbidden', `Only the storefront may name a returnUrl outside ${origin}.`);
  // A customer who gets a link from an admin may have no account, so they could not open the order in the portal.
  return isStorefront || requested ? { returnUrl } : { returnUrl, returnUrlOfOthers: `${origin}/payment-return` };
};
