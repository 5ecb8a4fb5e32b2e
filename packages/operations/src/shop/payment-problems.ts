import type { ServiceDatabase } from '@ordermill/console/internal';
import type { PaymentCase } from '@ordermill/contracts';
import { endedDisputeCases, manualRefund, unbalancedCase, undecidedCase } from '@ordermill/contracts/internal';
import { orderNumberOf, type SystemProblem } from '@ordermill/contracts/library';
import {
  hasRefusedPage,
  type KeyRefusal,
  listKeyRefusals,
  readOpenCases,
  listUnknownPayments,
  type UnknownPayment,
} from '@ordermill/payment-core/operations';
import { Gauge, register } from 'prom-client';

const mostShown = 50;

const problemCodes = {
  refund: 'refund_stopped',
  dispute: 'dispute_open',
  payment: 'sent_unpaid',
  unbalanced: 'payment_unbalanced',
  undecided: 'payment_undecided',
} as const;

/** Each group has its own problem code, and its own alert. */
const groupOf = ({ kind, reason }: PaymentCase): keyof typeof problemCodes =>
  kind === 'payment' && (reason === unbalancedCase || reason === undecidedCase) ? reason : kind;

/** A key or page that Stripe refuses, money without an order, stopped refunds and open disputes, the most urgent first. */
export const paymentProblems = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  const [refusals, isPageRefused, unknown, cases] = await Promise.all([
    listKeyRefusals(database),
    hasRefusedPage(database),
    listUnknownPayments(database),
    readOpenCases(database),
  ]);
  const more = cases.length - mostShown;
  return [
    ...(refusals.length > 0 ? [{ code: 'gateway_key_refused', message: explainKey(refusals) }] : []),
    ...(isPageRefused ? [{ code: 'payment_page_refused', message: refusedPage }] : []),
    ...(unknown.length > 0 ? [{ code: 'payment_without_order', message: explainUnknown(unknown) }] : []),
    ...cases.slice(0, mostShown).map((each) => ({
      code: problemCodes[groupOf(each)],
      orderId: each.orderId,
      message: explainCase(each),
      // Only the bank can act on an answered dispute.
      ...(each.answered && { severity: 'warning' as const }),
    })),
    ...(more > 0 ? [{ code: 'more_payments', message: `Further stopped refunds and open disputes: ${more}.` }] : []),
  ].map((problem): SystemProblem => ({ service: database.service, severity: 'error', ...problem }));
};

const explainKey = (refusals: readonly KeyRefusal[]): string =>
  refusals.some(({ status }) => status === 401)
    ? 'Stripe refuses the key in STRIPE_SECRET_KEY, so no card is charged or refunded. Set a valid key, and restart the payment service.'
    : `Stripe does not let the key in STRIPE_SECRET_KEY ${refusals.map(({ request }) => request).join(', ')}. Add the permissions in Stripe's dashboard.`;

const refusedPage =
  "Stripe refused to open a payment page because of the shop's request or account, so customers may be unable to pay. The payment service's log names the request. Look it up in Stripe's dashboard.";

const maxUnknownShown = 10;

const explainUnknown = (payments: readonly UnknownPayment[]): string => {
  const shown = payments
    .slice(0, maxUnknownShown)
    .map(
      ({ amount, currency, orderId, reference }) => `${amount} ${currency} for order #${orderNumberOf(orderId)} (${reference})`,
    );
  const more = payments.length > maxUnknownShown ? `, and ${payments.length - maxUnknownShown} more` : '';
  return `Stripe has received money for orders that this shop does not have: ${shown.join(', ')}${more}. If an order was lost when a backup was restored, refund its payment in Stripe's dashboard.`;
};

const explainCase = (found: PaymentCase): string => {
  const { kind, orderId, amount, currency, reason, dueBy, refundable, answered, pending, direction } = found;
  const money = `${amount} ${currency} for order #${orderNumberOf(orderId)}`;
  const why = reason === null ? '' : ` (${reason})`;
  if (direction === 'holds_too_much')
    return `The shop holds ${money} that should have gone back to the customer. On the page of the order, refund it or close the case.`;
  if (direction === 'holds_too_little')
    return `The shop is short of ${money}, because too much has gone back or too little was recorded. Check the payment and its refunds, and settle it with the customer. On the page of the order, correct the recorded amount or close the case.`;
  if (groupOf(found) === undecidedCase)
    return `The payment of ${money} has neither arrived nor failed in time. Look it up at the payment gateway. If you no longer expect it, close the case on the page of the order.`;
  if (kind === 'payment')
    return `The payment of ${money} was withdrawn after goods had left. Ask the customer for the money. On the page of the order, record it or close the case.`;
  if (reason === endedDisputeCases.paidTwice)
    return `The customer may have been paid ${money} twice: by a refund and by a chargeback. If both were for the same thing, settle it with the customer. Then close the case on the page of the order.`;
  if (reason === endedDisputeCases.wonAfterLoss)
    return `A lost dispute was won later, so the customer may be owed ${money}. On the page of the order, refund it or close the case.`;
  if (kind === 'dispute') {
    if (reason === endedDisputeCases.lost)
      return `A chargeback has taken ${money}. If the customer has the goods, appeal or ask them for the money. On the page of the order, record it or close the case.`;
    if (answered) return `The payment of ${money} is disputed${why}. The dispute is answered, and the bank is reviewing it.`;
    const deadline = dueBy === null ? '' : ` by ${dueBy.slice(0, 16).replace('T', ' ')} UTC`;
    const effect = refundable ? 'Refunds are still sent.' : 'No refund starts until the dispute ends.';
    return `The payment of ${money} is disputed${why}. Answer at the payment gateway${deadline}. ${effect}`;
  }
  if (pending)
    return reason === 'insufficient_funds'
      ? `The payment gateway holds the refund of ${money}, because your balance there is too low. Add funds, and it pays the refund.`
      : `The payment gateway holds the refund of ${money}${why}. Look at the refund in its dashboard.`;
  if (reason === 'provider_gone')
    return `The refund of ${money} has stopped, because the shop no longer has the provider that took the payment. Check in that provider's dashboard whether it was paid, or bind the provider again. Then record or repeat the refund on the page of the order.`;
  if (reason === 'not_reported')
    return `The refund of ${money} has stopped, because the payment gateway does not list it. Check in its dashboard that the refund was cancelled. Then repeat or record it on the page of the order.`;
  if (reason === 'charged_back')
    return `The refund of ${money} has stopped, because a lost dispute may have paid for the same thing. On the page of the order, discard or repeat it.`;
  return reason === manualRefund
    ? `The refund of ${money} waits for you: the order was paid outside the payment gateway. Return the money, and record that on the page of the order.`
    : `The refund of ${money} has stopped${why}. On the page of the order, repeat it or record that it was paid in another way.`;
};

const measured = new Set<ServiceDatabase>();

register.registerMetric(
  new Gauge({
    name: 'ordermill_payment_cases',
    help: 'Cases that wait for an admin, by kind: refund, dispute, payment (goods have left unpaid), unbalanced or undecided',
    labelNames: ['kind'],
    registers: [],
    async collect() {
      // Without its database the gauge has no value. The payment service has an alert for that.
      const cases = await Promise.all([...measured].map(readOpenCases)).catch(() => undefined);
      this.reset();
      if (cases?.length)
        for (const kind of Object.keys(problemCodes))
          this.set({ kind }, cases.flat().filter((each) => groupOf(each) === kind && !each.answered).length);
    },
  }),
);

/** Adds stopped refunds and open disputes to the metrics of this process. The returned function removes them. */
export const measurePayments = (databases: readonly ServiceDatabase[]): (() => void) => {
  const database = databases.find(({ service }) => service === 'payment');
  if (!database) return () => undefined;
  measured.add(database);
  return () => void measured.delete(database);
};
