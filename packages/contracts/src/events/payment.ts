import { z } from 'zod';
import { defineEvent } from './definition.js';
import { code, codeLike, currency, decimal, textLike, timestamp, userId } from './fields.js';
import { personal } from './personal.js';
import { paymentMode } from './order.js';

const payment = z.object({ userId, amount: decimal, currency });

/** The decision of a payment policy. It is stored, so that a replay does not decide again. */
const decision = z.object({
  policy: codeLike('description'),
  reason: codeLike('the description starts with "test"'),
  seed: code.nullable(),
});

// Optional fields have no version of their own, so that instances of earlier releases can read the events.
const discount = decimal.exactOptional().meta({ description: 'What a voucher paid, if the rest waits for a card.' });
const waived = decimal.exactOptional().meta({
  description: 'The part of the amount that was too small to charge, or that was taken off an invoice. It is never refunded.',
});
const surplus = z.boolean().exactOptional().meta({
  description: 'True for money that never paid the order, such as a second payment. No `payment.confirmed` announced it.',
});

const repayment = z.boolean().exactOptional().meta({
  description:
    'True for money that the customer paid again after a lost dispute. `amount` is that money, and the order does not change.',
});

const email = personal(textLike('ada@example.org'))
  .exactOptional()
  .meta({ description: 'The email address of the customer, for the payment gateway.' });

const provider = codeLike('paypal')
  .exactOptional()
  .meta({ description: 'The payment provider that took the money. Only in shops that have a list of providers.' });

const refundId = codeLike('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e');
const number = z
  .int()
  .exactOptional()
  .meta({ description: 'Which cancellation or return of the order the refund is for. `reason` says which of the two.' });

const dispute = payment.extend({
  disputeId: codeLike('du_1MtJUT2eZvKYlo2C'),
  surplus,
  gatewayId: codeLike('pi_3MtwBwLkdIwHu7ix')
    .exactOptional()
    .meta({ description: "With `surplus`: the gateway's id of the disputed charge." }),
  provider,
  returned: decimal
    .exactOptional()
    .meta({ description: 'The part of `amount` that the merchant got back, if a lost dispute was partly won.' }),
});

/** How a slow payment, such as a direct debit, has failed. A provider's own words may name the customer or their account. */
export const paymentFailure = z.object({
  providerReason: personal(textLike('insufficient_funds'), { erasedAs: null })
    .nullable()
    .meta({ description: 'The reason that the payment provider gave, if any. Escape it before you show it.' }),
  expiresAt: timestamp.nullable().meta({
    description:
      'The deadline for paying in another way. Only the first failure of an order extends it, so it may have passed. Null if there is none.',
  }),
});

export const paymentEvents = {
  'payment.requested': defineEvent(
    'payment.requested',
    payment.extend({ paymentMode, expiresAt: timestamp.nullable(), discount, email }),
    {
      description: 'The payment of an order was created.',
      consumers: ['order'],
    },
  ),
  /**
   * `attemptId` and `reference` identify a card payment at the payment gateway. They are null when a policy decided. Without an `attemptId`,
   * `reference` is the admin's reference of money that was received elsewhere. Erasure removes such a reference, also from `decision`.
   */
  'payment.confirmed': defineEvent(
    'payment.confirmed',
    payment.extend({
      decision,
      attemptId: code.nullable().default(null),
      reference: code.nullable().default(null),
      waived,
      provider,
      repayment,
    }),
    {
      description: 'The money was received, or a payment policy approved the order.',
      version: 2,
      upcasters: { 1: (data) => ({ ...(data as object), attemptId: null, reference: null }) },
      consumers: ['order'],
    },
  ),
  /** `amount` and `reference` are those of the money that never came. */
  'payment.confirmation-withdrawn': defineEvent(
    'payment.confirmation-withdrawn',
    payment.extend({
      reference: codeLike('transfer 2026-0147'),
      onCredit: z.boolean().exactOptional().meta({ description: 'True if the order is on credit again, and so is not held.' }),
      repayment,
    }),
    {
      description: 'An admin took back a transfer or cash payment that was recorded by mistake. The order is not paid.',
      consumers: ['order'],
    },
  ),
  /** A type of its own, because an instance that knows nothing of withdrawals would ignore a further field of `payment.confirmed`. */
  'payment.reconfirmed': defineEvent('payment.reconfirmed', payment, {
    description: 'Follows the `payment.confirmed` of an order whose payment had been withdrawn, and ends its hold.',
    consumers: ['order'],
  }),
  /** It has a stream of its own, so its `sequence` counts only the failures of its order. */
  'payment.processing-failed': defineEvent('payment.processing-failed', payment.extend(paymentFailure.shape), {
    description: 'A slow payment, such as a direct debit, failed. The customer can pay in another way until `expiresAt`.',
  }),
  'payment.declined': defineEvent('payment.declined', payment.extend({ decision }), {
    description: 'A payment policy declined the payment.',
    consumers: ['order'],
  }),
  /** For each `refundId`, the `payment.refunded` or `payment.refund-failed` with the highest `sequence` counts. */
  'payment.refunded': defineEvent(
    'payment.refunded',
    payment.extend({ refundId, reason: codeLike('order_cancelled'), surplus, number, provider }),
    {
      description: 'Money was returned to the customer: all of it or a part.',
      consumers: ['order', 'payment'],
    },
  ),
  /** Earlier releases kept this event in their log, with only `refundId` and `code`. Published events have the other fields too. */
  'payment.refund-failed': defineEvent(
    'payment.refund-failed',
    z.object({
      refundId,
      code: codeLike('expired_or_canceled_card'),
      userId: userId.exactOptional(),
      amount: decimal.exactOptional(),
      currency: currency.exactOptional(),
      reason: codeLike('order_cancelled').exactOptional(),
      surplus,
      number,
      provider,
      discarded: z.boolean().exactOptional().meta({
        description: 'True if an admin has discarded the stopped refund for a cancellation or return, so it will not be paid.',
      }),
    }),
    {
      description: 'A refund has stopped, possibly after `payment.refunded`. The customer does not have this money.',
      consumers: ['order'],
    },
  ),
  /** Does not wait for the payment gateway, so that the order is not sent while its refund is pending. */
  'payment.reversed': defineEvent('payment.reversed', payment.extend({ reason: codeLike('requested') }), {
    description: 'A full refund has begun, other than that of a cancellation. The money may not have left yet.',
    consumers: ['order', 'voucher'],
  }),
  /** Comes again with the same `disputeId` when its terms change, as when it is answered or an inquiry becomes a chargeback, and when a lost dispute is appealed. */
  'payment.disputed': defineEvent(
    'payment.disputed',
    dispute.extend({
      reason: codeLike('fraudulent'),
      refundable: z.boolean().exactOptional().meta({ description: 'True if refunds are still sent, as during an inquiry.' }),
      withdrawn: z
        .boolean()
        .exactOptional()
        .meta({ description: 'True if the payment gateway has taken the money from the merchant.' }),
      answered: z.boolean().exactOptional().meta({ description: 'True while the bank reviews the answer of the merchant.' }),
      dueBy: timestamp.exactOptional().meta({ description: 'The deadline for the answer at the payment gateway.' }),
    }),
    { description: 'The customer disputes the payment at their bank. The order is not sent.', consumers: ['order'] },
  ),
  /**
   * `reversed`: refunds cover all received money, so the order must not be sent. A lost dispute without it leaves a part of the money, and an admin
   * decides. One with `surplus` took none of the order's money. It comes again with `won` if a lost dispute is won later: the `payment.refunded` with the id of
   * the dispute then no longer counts. It also comes again with `lost` if `returned` changes.
   */
  'payment.dispute-closed': defineEvent(
    'payment.dispute-closed',
    dispute.extend({
      outcome: z.enum(['won', 'lost']),
      reversed: z.boolean(),
      refundedBefore: decimal
        .exactOptional()
        .meta({ description: 'Only when a dispute is first lost: what had been refunded of the same charge, if anything.' }),
      opensCase: z.boolean().exactOptional().meta({
        description: 'True when the payment gateway reports a new loss or a lost appeal, which then is a case for an admin.',
      }),
    }),
    { description: 'A dispute has ended. What a lost dispute took counts as refunded.', consumers: ['order'] },
  ),
  'payment.voided': defineEvent('payment.voided', payment.extend({ reason: codeLike('payment_expired') }), {
    description: 'The payment ended without money: the order was cancelled or not paid in time.',
    consumers: ['order'],
  }),
} as const;
