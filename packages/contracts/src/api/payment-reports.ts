import { z } from 'zod';
import { currency, decimal, orderId, textLike, timestamp } from '../events/fields.js';
import { pageLimit } from './fields.js';
import { defineOperation } from './operation.js';

const aDay = z.iso.date('must be a day, such as 2026-11-21');
const mostDays = 3_660;

const isTimeZone = (timeZone: string): boolean => {
  try {
    return Boolean(new Intl.DateTimeFormat('en', { timeZone }));
  } catch {
    return false;
  }
};

export const paymentTotalsQuery = z
  .strictObject({
    from: aDay.meta({ description: 'The first day.' }),
    to: aDay.meta({ description: 'The last day.' }),
    timeZone: z
      .string()
      .trim()
      .refine(isTimeZone, 'must be the name of a time zone, such as Europe/Berlin')
      .default('UTC')
      .meta({ description: 'The time zone in which days begin, such as `Europe/Berlin`.' }),
  })
  .superRefine(({ from, to }, context) => {
    const days = (Date.parse(to) - Date.parse(from)) / 86_400_000 + 1;
    if (days < 1) context.addIssue({ code: 'custom', path: ['to'], message: 'must not be before from' });
    if (days > mostDays)
      context.addIssue({ code: 'custom', path: ['to'], message: `must end a period of at most ${mostDays} days` });
  });

export const paymentTotal = z.object({
  day: textLike('2026-11-21'),
  currency,
  count: z.int().meta({ description: 'The number of payments that were received.' }),
  received: decimal,
  refunded: decimal.meta({ description: 'Refunds that have succeeded, and lost disputes.', examples: ['7.00'] }),
});
export const paymentTotalList = z.object({ data: z.array(paymentTotal) });

/** A stopped refund or an open dispute. Both wait for an admin. */
export const paymentCase = z.object({
  kind: z.enum(['refund', 'dispute']),
  id: textLike('du_1MtJUT2eZvKYlo2C').meta({ description: 'The id of the refund or dispute.' }),
  orderId,
  amount: decimal,
  currency,
  reason: textLike('fraudulent')
    .nullable()
    .meta({ description: 'The `failureReason` of a refund, or the `reason` of a dispute.' }),
  dueBy: timestamp.nullable().meta({ description: 'The deadline for the answer to a dispute.' }),
  refundable: z.boolean().meta({ description: 'True for a dispute during which refunds are sent, such as an inquiry.' }),
  createdAt: timestamp,
});
export const paymentCaseList = z.object({
  data: z.array(paymentCase),
  total: z.int().meta({ description: 'The number of all cases, also of those beyond `limit`.' }),
});

export type PaymentTotalsQuery = z.infer<typeof paymentTotalsQuery>;
export type PaymentTotal = z.infer<typeof paymentTotal>;
export type PaymentCase = z.infer<typeof paymentCase>;
export type PaymentCaseList = z.infer<typeof paymentCaseList>;

/** Mount these before `/api/payments/{orderId}`. */
export const paymentReportOperations = {
  getPaymentTotals: defineOperation({
    method: 'get',
    path: '/api/payments/totals',
    tag: 'Payments',
    summary: 'Get the money received and refunded, by day',
    description:
      'One entry for each day and currency in which money moved, oldest first. An order on credit counts when its invoice is paid. A refund counts on the day on which it succeeded, unless it has failed since. Surplus payments and their refunds are left out.',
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

  listPaymentCases: defineOperation({
    method: 'get',
    path: '/api/payments/cases',
    tag: 'Payments',
    summary: 'List stopped refunds and open disputes',
    description: 'The nearest deadline first, then the oldest.',
    access: 'admin',
    query: z.strictObject({ limit: pageLimit(500) }),
    responses: { 200: { description: 'What waits for an admin.', body: paymentCaseList } },
    examples: { first: { summary: 'The most urgent', leadsTo: 200 } },
  }),
} as const;
