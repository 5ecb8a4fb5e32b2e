import { z } from 'zod';
import { currency, decimal, orderId, textLike, timestamp } from '../events/fields.js';
import { calendarDay, timeZoneName } from '../library/dates.js';
import { listQuery, pageLimit, pageOf } from '../library/fields.js';
import { defineOperation, exampleIds } from '../library/operation.js';
import { aboutExports, exportFormat, exportResponse } from './exports.js';
import { orderIdParam } from './fields.js';
import { paymentResponse } from './payments.js';

const mostDays = 3_660;

export const paymentTotalsQuery = z
  .strictObject({
    from: calendarDay.meta({ description: 'The first day.' }),
    to: calendarDay.meta({ description: 'The last day, which is included.' }),
    timeZone: timeZoneName.default('UTC').meta({
      description:
        'The time zone in which days begin, such as `Europe/Berlin`. Abbreviations with several meanings, such as `BST`, are refused.',
    }),
  })
  .superRefine(({ from, to }, context) => {
    const days = (Date.parse(to) - Date.parse(from)) / 86_400_000 + 1;
    if (days < 1) context.addIssue({ code: 'custom', path: ['to'], message: 'must not be before from' });
    if (days > mostDays)
      context.addIssue({ code: 'custom', path: ['to'], message: `must end a period of at most ${mostDays} days` });
  });

const ledgerQuery = paymentTotalsQuery.safeExtend({ limit: pageLimit(500), cursor: listQuery.shape.cursor });

const signedDecimal = z.string().regex(/^-?\d+(\.\d{1,4})?$/, 'must be a decimal string, such as "-7.00"');

/** One movement of money. It never changes: a correction is a new entry. */
export const ledgerEntry = z.object({
  id: textLike('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e'),
  time: timestamp,
  day: textLike('2026-11-21').meta({ description: 'The day of `time` in the time zone of the request.' }),
  orderId,
  kind: z.enum(['payment', 'refund', 'refund_reversal', 'chargeback', 'chargeback_reversal', 'payment_reversal']),
  amount: signedDecimal.meta({ description: 'Negative for money that left.', examples: ['207.00'] }),
  currency,
  gatewayId: textLike('pi_3MtwBwLkdIwHu7ix').nullable().meta({
    description:
      'The payment at the payment gateway on which the money moved. Null if it moved in another way, such as by bank transfer.',
  }),
  reference: textLike('transfer 2026-0147')
    .nullable()
    .exactOptional()
    .meta({ description: 'What an admin entered for money that moved outside the payment gateway. Otherwise null.' }),
  orderReference: textLike('WEB-1042')
    .nullable()
    .exactOptional()
    .meta({ description: 'The `reference` of the order. Null for erased orders, and for those placed before 0.4.0.' }),
  provider: textLike('paypal')
    .nullable()
    .exactOptional()
    .meta({ description: 'The payment provider at which the money moved. Null if it moved in another way.' }),
});
export const ledgerPage = pageOf(ledgerEntry);

export const paymentTotal = z.object({
  day: textLike('2026-11-21'),
  currency,
  count: z.int().meta({ description: 'The number of payments that were received.' }),
  received: decimal,
  refunded: decimal.meta({ description: 'Refunds that have succeeded, and lost disputes.', examples: ['7.00'] }),
  net: signedDecimal.meta({
    description: 'The sum of the ledger entries of this day. It can be negative.',
    examples: ['200.00'],
  }),
  ledger: z
    .object({
      payments: signedDecimal.meta({ examples: ['207.00'] }),
      refunds: signedDecimal.meta({ examples: ['-7.00'] }),
      chargebacks: signedDecimal.meta({ examples: ['0.00'] }),
    })
    .exactOptional()
    .meta({ description: 'The sums of the ledger entries of this day by kind, each with its reversals. They add up to `net`.' }),
});
export const paymentTotalList = z.object({ data: z.array(paymentTotal) });

/** The `reason` of the cases that a dispute can leave after its end. */
export const endedDisputeCases = {
  /** A chargeback was lost on a charge that has a refund too, so both may have paid for the same thing. */
  paidTwice: 'paid_twice',
  /** The merchant has the money of a lost dispute again, and the customer may have neither goods nor money. */
  wonAfterLoss: 'won_after_loss',
  /** A chargeback was lost, and has left neither of the other cases. */
  lost: 'dispute_lost',
} as const;

/** The `id` and the `reason` of the case that opens if goods have left when their payment is withdrawn. */
export const sentUnpaidCase = 'sent_unpaid';

/** The `id` and the `reason` of the case that opens if the shop holds more or less for an order than it should. */
export const unbalancedCase = 'unbalanced';

/** The `id` and the `reason` of the case that opens if a payment is still processing after `PAYMENT_PROCESSING_MS`. */
export const undecidedCase = 'undecided';

/** What waits for an admin: a stopped or held refund, an open dispute, what a dispute has left after its end, or a problem of the payment itself. */
export const paymentCase = z.object({
  kind: z.enum(['refund', 'dispute', 'payment']),
  id: textLike('du_1MtJUT2eZvKYlo2C').meta({
    description: 'The id of the refund or dispute. For the kind `payment`, it equals `reason`.',
  }),
  orderId,
  amount: decimal,
  currency,
  reason: textLike('fraudulent').nullable().meta({
    description:
      'The `failureReason` or `pendingReason` of a refund, or the `reason` of an open dispute. After a dispute has ended: `paid_twice` if the customer may have got `amount` both as a refund and as a chargeback, `won_after_loss` if a late win has left the customer without goods and money, or `dispute_lost` for any other loss. For the kind `payment`: `sent_unpaid` if goods had left when the payment was withdrawn, `undecided` if its provider is still processing it after `PAYMENT_PROCESSING_MS`, or `unbalanced` if the shop holds `amount` more or less than it should.',
  }),
  direction: z
    .enum(['holds_too_much', 'holds_too_little'])
    .exactOptional()
    .meta({ description: 'Only for `unbalanced`: whether the shop holds too much or too little for the order.' }),
  dueBy: timestamp.nullable().meta({ description: 'The deadline for the answer to a dispute. Null once it is answered.' }),
  answered: z.boolean().exactOptional().meta({ description: 'True for a dispute whose answer the bank is reviewing.' }),
  pending: z
    .boolean()
    .exactOptional()
    .meta({ description: 'True for a refund that has not stopped: the payment gateway holds it, and pays it when it can.' }),
  refundable: z.boolean().meta({ description: 'True for a dispute during which refunds are sent, such as an inquiry.' }),
  createdAt: timestamp,
});
export const paymentCaseList = z.object({
  data: z.array(paymentCase),
  total: z.int().meta({ description: 'The number of all cases, also of those beyond `limit`.' }),
});

export type PaymentTotalsQuery = z.infer<typeof paymentTotalsQuery>;
export type LedgerQuery = z.infer<typeof ledgerQuery>;
export type LedgerEntry = z.infer<typeof ledgerEntry>;
export type PaymentTotal = z.infer<typeof paymentTotal>;
export type PaymentCase = z.infer<typeof paymentCase>;
export type PaymentCaseList = z.infer<typeof paymentCaseList>;

const oneDay = { from: '2026-11-21', to: '2026-11-21', timeZone: 'Europe/Berlin' };

/** Mount these before `/api/payments/{orderId}`. */
export const paymentReportOperations = {
  getPaymentTotals: defineOperation({
    method: 'get',
    path: '/api/payments/totals',
    tag: 'Payments',
    summary: 'Get the money received and refunded, by day',
    description:
      'One entry for each day and currency in which money moved, oldest first. An order on credit counts when its invoice is paid. A refund counts on the day on which it succeeded, unless it has failed since. `received` and `refunded` leave out withdrawn payments, surplus payments and their refunds. `net` is the sum of the ledger, which has them.',
    access: 'admin',
    query: paymentTotalsQuery,
    responses: { 200: { description: 'The totals.', body: paymentTotalList } },
    examples: {
      month: { summary: 'A month', query: { from: '2026-11-01', to: '2026-11-30', timeZone: 'Europe/Berlin' }, leadsTo: 200 },
      backwards: {
        summary: 'The days in the wrong order',
        query: { from: '2026-11-30', to: '2026-11-01' },
        leadsTo: 'invalid_request',
      },
    },
  }),

  listLedger: defineOperation({
    method: 'get',
    path: '/api/payments/ledger',
    tag: 'Payments',
    summary: 'List the movements of money, oldest first',
    description:
      'One entry for each payment, refund and chargeback, and for each reversal of one of them. An entry never changes. Surplus payments count. Credit, waived amounts and the fees of the payment gateway do not.',
    access: 'admin',
    query: ledgerQuery,
    responses: { 200: { description: 'A page.', body: ledgerPage } },
    examples: {
      day: { summary: 'A day', query: oneDay, leadsTo: 200 },
      ambiguous: { summary: 'An ambiguous time zone', query: { ...oneDay, timeZone: 'BST' }, leadsTo: 'invalid_request' },
    },
  }),

  exportLedger: defineOperation({
    method: 'get',
    path: '/api/payments/ledger/export',
    tag: 'Payments',
    summary: 'Export the ledger as CSV or xlsx',
    description: `One row for each entry of the ledger, with the number of its order. ${aboutExports}`,
    access: 'admin',
    query: paymentTotalsQuery.safeExtend({ format: exportFormat }),
    responses: { 200: exportResponse('id,time,day,orderId,kind,amount,…') },
    examples: { day: { summary: 'A day', query: oneDay, leadsTo: 200 } },
  }),

  listPaymentCases: defineOperation({
    method: 'get',
    path: '/api/payments/cases',
    tag: 'Payments',
    summary: 'List the refunds, disputes and payments that need an admin',
    description: 'The nearest deadline first, then the oldest.',
    access: 'admin',
    query: z.strictObject({ limit: pageLimit(500) }),
    responses: { 200: { description: 'What waits for an admin.', body: paymentCaseList } },
    examples: { first: { summary: 'The most urgent', leadsTo: 200 } },
  }),

  closePaymentCase: defineOperation({
    method: 'post',
    path: '/api/payments/{orderId}/disputes/{disputeId}/close-case',
    tag: 'Payments',
    summary: 'Close a case',
    description:
      'For the cases `paid_twice`, `won_after_loss`, `dispute_lost`, `sent_unpaid`, `undecided` and `unbalanced`, whose difference it accepts. With `outcome`, it ends an open dispute that its payment provider no longer reports. Moves no money, and changes nothing at the payment gateway. Repeating it changes nothing.',
    access: 'admin',
    params: z.object({
      orderId: orderIdParam,
      disputeId: z
        .string()
        .trim()
        .max(255)
        .meta({ description: 'The id of the case, which for a dispute is the id of the dispute.' }),
    }),
    body: z.strictObject({
      outcome: z
        .enum(['won', 'lost'], 'must be won or lost')
        .optional()
        .meta({ description: 'How the open dispute has ended. It is booked as if the provider had reported it.' }),
      amount: decimal.optional().meta({
        description: 'For `unbalanced`: the `amount` that you accept. The request is refused if the case has another one by now.',
      }),
    }),
    bodyOptional: true,
    responses: { 200: { description: 'The payment.', body: paymentResponse } },
    problems: ['payment_not_found', 'dispute_not_found', 'payment_disputed', 'dispute_ended', 'gateway_unavailable'],
    examples: {
      unknown: {
        summary: 'An unknown dispute',
        params: { orderId: exampleIds.openOrder, disputeId: 'du_0' },
        body: {},
        leadsTo: 'dispute_not_found',
      },
    },
  }),
} as const;
