import { z } from 'zod';
import { code, codeLike, currency, decimal, orderId, textLike, timestamp, userId } from '../events/fields.js';
import { paymentFailure } from '../events/payment.js';
import { personal } from '../events/personal.js';
import { flag, listQuery, pageOf, text } from '../library/fields.js';
import { defineOperation, exampleIds } from '../library/operation.js';
import { amountInput, inAnyCase, orderIdParam, priceInput } from './fields.js';

export const paymentStatus = z.enum(['pending', 'confirmed', 'declined', 'refunded', 'voided']);

/** An attempt to pay, by card or by a payment policy. */
export const paymentAttempt = z.object({
  /** Only for cards: the idempotency key for the payment gateway. */
  id: code.nullable(),
  number: z.int(),
  status: z.enum(['processing', 'succeeded', 'declined']),
  reason: code.nullable(),
  card: z
    .object({
      brand: personal(textLike('visa'), { erasedAs: 'unknown' }),
      lastFour: personal(textLike('4242'), { erasedAs: '' }),
    })
    .nullable(),
  createdAt: timestamp,
  withdrawnAt: timestamp
    .exactOptional()
    .meta({ description: 'Only for money that an admin recorded by mistake and took back. The attempt is then `declined`.' }),
  failure: paymentFailure.exactOptional().meta({
    description: 'Only for a slow payment that failed, such as a direct debit. `createdAt` is the time of the failure.',
  }),
  repaid: decimal
    .exactOptional()
    .meta({ description: 'Only for money that an admin recorded after a lost dispute: its amount.' }),
  receipt: code
    .nullable()
    .exactOptional()
    .meta({ description: 'The reference of money that an admin recorded, such as a bank transfer. Null for other attempts.' }),
});

/** The `failureReason` of a refund of money that was received outside the payment gateway. An admin returns it, and records it as paid. */
export const manualRefund = 'manual_refund';

const provider = codeLike('paypal')
  .nullable()
  .exactOptional()
  .meta({ description: 'The payment provider that took the money. Null if none did, as for a bank transfer.' });

export const refund = z.object({
  id: codeLike('01a1fcab-9c3d-7b20-8e15-4f6a7b8c9d0e'),
  amount: decimal,
  status: z
    .enum(['pending', 'succeeded', 'failed'])
    .meta({ description: 'A failed refund has stopped, and waits for an admin.' }),
  reason: codeLike('requested'),
  failureReason: code.nullable().exactOptional().meta({
    description: 'Why a failed refund has stopped. `manual_refund`: return the money yourself, and record it as paid.',
  }),
  pendingReason: code.nullable().exactOptional().meta({
    description:
      'Only for admins: why the payment gateway holds a pending refund. `insufficient_funds`: your balance there is too low.',
  }),
  number: z
    .int()
    .exactOptional()
    .meta({ description: 'Which cancellation or return of the order the refund is for. `reason` says which of the two.' }),
  requestedBy: userId.nullable().exactOptional().meta({
    description: 'Only for admins: who asked for the refund. Null if it followed from the order or the payment gateway.',
  }),
  waitsForDispute: z
    .boolean()
    .exactOptional()
    .meta({ description: 'True while a chargeback keeps this pending refund from being sent.' }),
  note: personal(z.string(), { erasedAs: null, onlyHere: true })
    .nullable()
    .exactOptional()
    .meta({ description: 'Only for admins.' }),
  notedBy: userId.nullable().exactOptional().meta({ description: 'Only for admins: the author of the note.' }),
  surplus: z
    .object({ reference: codeLike('pi_3MtwBwLkdIwHu7ix'), currency })
    .nullable()
    .exactOptional()
    .meta({ description: 'The charge that is returned, if it never paid the order: a second payment, or a wrong amount.' }),
  ofRepayment: z
    .boolean()
    .exactOptional()
    .meta({ description: 'True if it returns money that an admin recorded after a lost dispute, and so is paid by hand.' }),
  provider,
  createdAt: timestamp,
});

export const dispute = z.object({
  id: codeLike('du_1MtJUT2eZvKYlo2C'),
  amount: decimal,
  status: z.enum(['open', 'won', 'lost']),
  reason: codeLike('fraudulent'),
  refundable: z
    .boolean()
    .exactOptional()
    .meta({ description: 'Whether refunds are sent while it is open, as during an inquiry. During a chargeback they wait.' }),
  dueBy: timestamp.nullable().exactOptional().meta({ description: 'The deadline for the answer at the payment gateway.' }),
  answered: z.boolean().exactOptional().meta({ description: 'True while the bank reviews the answer of the merchant.' }),
  returned: decimal
    .nullable()
    .exactOptional()
    .meta({ description: 'The part of `amount` that the merchant got back, if a lost dispute was partly won.' }),
  chargedBack: decimal.exactOptional().meta({
    description:
      'Only while the bank has the money: what the ledger has as a chargeback. It can exceed the refund `dispute_lost`, which counts only up to the payment.',
  }),
  provider,
  createdAt: timestamp,
});

export const paymentResponse = z.object({
  orderId,
  amount: decimal,
  currency,
  status: paymentStatus,
  reason: code.nullable(),
  policy: code.nullable().meta({ examples: ['description'] }),
  attempts: z.array(paymentAttempt),
  refunds: z.array(refund),
  disputes: z.array(dispute).exactOptional(),
  waived: decimal.exactOptional().meta({
    description: 'The part of the amount that was too small to charge, or that was taken off an invoice.',
    examples: ['0.00'],
  }),
  withdrawal: z
    .object({ amount: decimal, createdAt: timestamp })
    .exactOptional()
    .meta({ description: 'Only while the order is unpaid because an admin took back the money that was recorded for it.' }),
  processingSince: timestamp.exactOptional().meta({
    description: 'Only while the order waits for a payment that the customer has finished, such as a direct debit.',
  }),
  instructionsUrl: personal(textLike('https://payments.example.org/slips/4711')).exactOptional().meta({
    description:
      'Only with `processingSince`, while the customer must still act: the http or https address of a payment slip, or of a page that verifies their account.',
  }),
  failure: paymentFailure.extend({ createdAt: timestamp }).exactOptional().meta({
    description: 'The newest slow payment that failed. Absent while another one is processing, and once the order is paid.',
  }),
  repayable: decimal.exactOptional().meta({
    description: 'Only for admins, after a lost dispute: the amount that `confirm` records if the customer pays again.',
  }),
  refundable: decimal
    .exactOptional()
    .meta({ description: 'Only for admins, once the customer has paid again after a lost dispute: what can still be refunded.' }),
  gatewayId: codeLike('pi_3MtwBwLkdIwHu7ix')
    .nullable()
    .exactOptional()
    .meta({ description: 'Only for admins: the id of the payment at the payment gateway.' }),
  provider,
  createdAt: timestamp,
  updatedAt: timestamp,
});

export const payBody = z.strictObject({
  creditCardDetails: z.strictObject({
    number: z
      .string('must be 12 to 19 digits, as a string')
      .meta({ description: '12 to 19 digits; spaces and dashes are allowed.' }),
    cvt: z.union([z.string(), z.int().transform(String)], 'must be 3 or 4 digits'),
    expiry: z.string('must be MM/YY, MM/YYYY or D/M/YYYY').meta({ description: 'MM/YY, MM/YYYY or D/M/YYYY.' }),
  }),
});

export const confirmBody = z.strictObject({
  reference: text(200)
    .trim()
    .min(1, 'must not be empty')
    .meta({ description: 'Identifies the money that you received, for example the id of a bank transfer.' }),
  amount: priceInput.optional().meta({
    description:
      'How much has arrived, by default all that is due. Only an open invoice or a withdrawn payment takes less, if items were cancelled or returned. The rest is then waived, and a difference from the price of the kept goods opens the case `unbalanced`.',
  }),
  late: z
    .boolean()
    .optional()
    .meta({ description: 'Records the money even if the order is cancelled, and then opens its refund.' }),
});

export const surplusBody = z.strictObject({
  reference: confirmBody.shape.reference,
  amount: amountInput.meta({ description: 'How much has arrived, in the currency of the payment.' }),
});

export const refundBody = z.strictObject({
  amount: amountInput.optional(),
  note: personal(text(2_000)).trim().optional().meta({ description: 'Only admins see it. It is in no published event.' }),
});

/** The part of a Stripe event that is used. */
export const stripeEvent = z.looseObject({
  id: z.string(),
  type: z.string(),
  data: z.looseObject({ object: z.record(z.string(), z.unknown()) }),
});
export const stripeWebhookResponse = z.object({ received: z.literal(true) });

export const paymentListQuery = listQuery.extend({
  status: inAnyCase(paymentStatus).optional(),
  userId: userId.optional().meta({ description: 'Lists the payments of this customer. For the roles storefront and admin.' }),
  all: flag.meta({ description: 'For admins, together with `open`: the payments of all customers.' }),
  open: inAnyCase(z.enum(['refund', 'dispute']))
    .optional()
    .meta({
      description: '`refund` finds the payments with a pending or stopped refund, and `dispute` those with an open dispute.',
    }),
});
export const paymentPage = pageOf(paymentResponse);

export type PaymentAttempt = z.infer<typeof paymentAttempt>;
export type Refund = z.infer<typeof refund>;
export type Dispute = z.infer<typeof dispute>;
export type PaymentStatus = z.infer<typeof paymentStatus>;
export type PaymentResponse = z.infer<typeof paymentResponse>;
export type PaymentListQuery = z.infer<typeof paymentListQuery>;

const { openOrder, deliveredOrder, unknownOrder } = exampleIds;

const params = z.object({ orderId: orderIdParam });

const payingWith = (number: string, expiry = '12/34') => ({
  params: { orderId: openOrder },
  body: { creditCardDetails: { number, cvt: '123', expiry } },
});

export const paymentOperations = {
  listPayments: defineOperation({
    method: 'get',
    path: '/api/payments',
    tag: 'Payments',
    summary: 'List your payments, newest first',
    access: 'user',
    query: paymentListQuery,
    responses: { 200: { description: 'A page.', body: paymentPage } },
    problems: ['forbidden'],
    examples: {
      newest: { summary: 'The newest', leadsTo: 200 },
      pending: { summary: 'Unpaid', query: { status: 'pending', limit: 5 }, leadsTo: 200 },
      disputed: { summary: 'Disputed', query: { open: 'dispute' }, leadsTo: 200 },
    },
  }),

  getPayment: defineOperation({
    method: 'get',
    path: '/api/payments/{orderId}',
    tag: 'Payments',
    summary: 'Get the payment of an order',
    description:
      'Includes its attempts, refunds and disputes. The payment exists a moment after the order was placed. The storefront and admins can read any payment.',
    access: 'user',
    params,
    responses: { 200: { description: 'The payment.', body: paymentResponse } },
    problems: ['payment_not_found'],
    examples: {
      yours: { summary: 'Your order', params: { orderId: openOrder }, leadsTo: 200 },
      unknown: { summary: 'An unknown order', params: { orderId: unknownOrder }, leadsTo: 'payment_not_found' },
    },
  }),

  payOrder: defineOperation({
    method: 'post',
    path: '/api/payments/pay/{orderId}',
    tag: 'Payments',
    summary: 'Pay an order by card',
    description:
      'For orders that wait for a card, unless `CARD_ENTRY` is `hosted`. If the card is declined, try again with a new Idempotency-Key. Card numbers and codes are never stored, logged or returned. Test numbers, in development only: 4242424242424242 pays, 4000000000000002 is declined, 4000000000009995 has insufficient funds.',
    access: 'user',
    params,
    body: payBody,
    responses: { 200: { description: 'The payment, confirmed.', body: paymentResponse } },
    problems: [
      'card_declined',
      'insufficient_funds',
      'expired_card',
      'incorrect_number',
      'incorrect_cvc',
      'lost_card',
      'stolen_card',
      'processing_error',
      'amount_too_small',
      'card_entry_hosted',
      'payment_not_found',
      'already_paid',
      'payment_not_manual',
      'payment_not_payable',
      'payment_in_progress',
      'gateway_unavailable',
    ],
    temporaryProblems: ['payment_not_found'],
    examples: {
      declined: { summary: 'A declined card', ...payingWith('4000000000000002'), leadsTo: 'card_declined' },
      insufficientFunds: { summary: 'A card without funds', ...payingWith('4000000000009995'), leadsTo: 'insufficient_funds' },
      expired: { summary: 'An expired card', ...payingWith('4242424242424242', '1/2020'), leadsTo: 'expired_card' },
      mistyped: { summary: 'A wrong digit', ...payingWith('4242424242424241'), leadsTo: 'incorrect_number' },
      short: { summary: 'A number that is too short', ...payingWith('42'), leadsTo: 'invalid_request' },
      paid: {
        summary: 'A paid order',
        ...payingWith('4242424242424242'),
        params: { orderId: deliveredOrder },
        leadsTo: 'already_paid',
      },
      pays: { summary: 'A valid card', ...payingWith('4242 4242 4242 4242'), leadsTo: 200 },
    },
  }),

  confirmPayment: defineOperation({
    method: 'post',
    path: '/api/payments/{orderId}/confirm',
    tag: 'Payments',
    summary: 'Record money received elsewhere',
    description:
      'For manual orders that were paid, for example, by bank transfer or in cash, and for orders on credit whose invoice was paid. Repeating the reference changes nothing, but with another amount it is refused. You return such money yourself: your own refund counts at once, and a cancellation or a return opens a refund that you record as paid. After a lost dispute, it records the amount `repayable` once, if the payment has one. Other money for a cancelled order needs `late`. Record any other money that is not due as a surplus.',
    access: 'admin',
    params,
    body: confirmBody,
    responses: { 200: { description: 'The payment, confirmed.', body: paymentResponse } },
    problems: [
      'payment_not_found',
      'already_paid',
      'payment_not_manual',
      'payment_not_payable',
      'payment_in_progress',
      'reference_used',
      'gateway_unavailable',
    ],
    examples: {
      transfer: {
        summary: 'A bank transfer',
        params: { orderId: openOrder },
        body: { reference: 'transfer 2026-0147' },
        leadsTo: 200,
      },
      paid: {
        summary: 'A paid order',
        params: { orderId: deliveredOrder },
        body: { reference: 'transfer 2026-0148' },
        leadsTo: 'already_paid',
      },
      withoutReference: {
        summary: 'No reference',
        params: { orderId: openOrder },
        body: { reference: ' ' },
        leadsTo: 'invalid_request',
      },
    },
  }),

  withdrawPayment: defineOperation({
    method: 'post',
    path: '/api/payments/{orderId}/confirm/withdraw',
    tag: 'Payments',
    summary: 'Withdraw money that was recorded by mistake',
    description:
      'Takes back a transfer or cash payment while it has no refund, and adds a `payment_reversal` to the ledger. The payment waits for money again, and does not expire. The order keeps its status, but its unsent goods are held until it is paid. If goods have left, a case opens. An order on credit gets its open invoice back instead. Withdrawing money that was paid after a lost dispute only reopens the case of that dispute, unless an admin had closed it.',
    access: 'admin',
    params,
    body: z.strictObject({
      attempt: z.int().min(1).optional().meta({
        description:
          'The `number` of the attempt to withdraw. Without it, a late repeat also withdraws money that was recorded since.',
      }),
    }),
    bodyOptional: true,
    responses: { 200: { description: 'The payment, which waits for money.', body: paymentResponse } },
    problems: ['payment_not_found', 'payment_not_withdrawable', 'payment_has_refund'],
    examples: {
      notRecorded: {
        summary: 'An order that no admin recorded as paid',
        params: { orderId: deliveredOrder },
        body: {},
        leadsTo: 'payment_not_withdrawable',
      },
    },
  }),

  refundPayment: defineOperation({
    method: 'post',
    path: '/api/payments/{orderId}/refunds',
    tag: 'Payments',
    summary: 'Refund a payment or a part of it',
    description:
      'Without an amount, everything that is left is refunded. The payment stays `confirmed` until all of it is refunded. A full refund cancels an order that was not sent, revokes the unused voucher that it earned, and returns the one that it used. During a chargeback the refund waits, and has `waitsForDispute`. During an inquiry it is sent.',
    access: 'admin',
    params,
    body: refundBody,
    bodyOptional: true,
    responses: { 201: { description: 'The refund. The payment gateway may still be processing it.', body: refund } },
    problems: ['payment_not_found', 'payment_not_captured', 'order_erased', 'refund_exceeds_captured'],
    examples: {
      tooMuch: {
        summary: 'Too much',
        params: { orderId: deliveredOrder },
        body: { amount: '99999.00' },
        leadsTo: 'refund_exceeds_captured',
      },
      part: { summary: 'A part', params: { orderId: deliveredOrder }, body: { amount: '7.00' }, leadsTo: 201 },
      rest: { summary: 'The rest', params: { orderId: deliveredOrder }, body: {}, leadsTo: 201 },
      unpaid: { summary: 'An unpaid order', params: { orderId: openOrder }, body: {}, leadsTo: 'payment_not_captured' },
    },
  }),
} as const;

const onRefund = {
  method: 'post',
  tag: 'Payments',
  access: 'admin',
  params: params.extend({ refundId: z.string().trim().max(255).meta({ description: 'The id of the refund.' }) }),
  responses: { 200: { description: 'The refund.', body: refund } },
} as const;

const stopped = { orderId: exampleIds.orderWithStoppedRefund, refundId: exampleIds.stoppedRefund };

export const stoppedRefundOperations = {
  retryRefund: defineOperation({
    ...onRefund,
    path: '/api/payments/{orderId}/refunds/{refundId}/retry',
    summary: 'Repeat a stopped refund',
    description: 'Sends a failed refund to the payment gateway again. Changes nothing for any other refund.',
    problems: ['payment_not_found', 'refund_not_found', 'refund_manual'],
    examples: {
      stopped: { summary: 'A stopped refund', params: stopped, leadsTo: 200 },
      unknown: { summary: 'An unknown refund', params: { orderId: openOrder, refundId: 're_0' }, leadsTo: 'refund_not_found' },
    },
  }),

  confirmRefund: defineOperation({
    ...onRefund,
    path: '/api/payments/{orderId}/refunds/{refundId}/confirm',
    summary: 'Record that a stopped refund was paid in another way',
    description: 'Asks the payment gateway first. Moves no money. Repeating it changes nothing.',
    body: z.strictObject({
      reference: confirmBody.shape.reference.meta({ description: 'Identifies the money that you returned.' }),
    }),
    problems: ['payment_not_found', 'refund_not_found', 'refund_not_stopped', 'payment_disputed', 'gateway_unavailable'],
    examples: {
      transfer: { summary: 'A bank transfer', params: stopped, body: { reference: 'transfer 2026-0201' }, leadsTo: 200 },
    },
  }),

  discardRefund: defineOperation({
    ...onRefund,
    path: '/api/payments/{orderId}/refunds/{refundId}/discard',
    summary: 'Discard a stopped partial refund',
    description: 'Asks the payment gateway first. Moves no money. The amount can be refunded again later.',
    responses: { 200: { description: 'The payment without the refund.', body: paymentResponse } },
    problems: ['payment_not_found', 'refund_not_found', 'refund_not_stopped', 'refund_owed', 'gateway_unavailable'],
    examples: { stopped: { summary: 'A stopped refund', params: stopped, leadsTo: 200 } },
  }),
} as const;

export const surplusOperations = {
  recordSurplus: defineOperation({
    method: 'post',
    path: '/api/payments/{orderId}/surplus',
    tag: 'Payments',
    summary: 'Record money that was not due',
    description:
      'For a second, late or wrong transfer, whatever the status of the payment, which does not change. The money enters the ledger, and a refund opens: return the money yourself, and record the refund as paid. A reference counts once per order, also if it confirmed the payment, so repeating it with the same amount changes nothing.',
    access: 'admin',
    params,
    body: surplusBody,
    responses: { 201: { description: 'The payment, with the open refund.', body: paymentResponse } },
    problems: ['payment_not_found', 'reference_used'],
    examples: {
      second: {
        summary: 'A second transfer',
        params: { orderId: deliveredOrder },
        body: { reference: 'transfer 2026-0153', amount: '95.00' },
        leadsTo: 201,
      },
      unknown: {
        summary: 'An unknown order',
        params: { orderId: unknownOrder },
        body: { reference: 'transfer 2026-0154', amount: '95.00' },
        leadsTo: 'payment_not_found',
      },
    },
  }),

  withdrawSurplus: defineOperation({
    ...onRefund,
    path: '/api/payments/{orderId}/surplus/{refundId}/withdraw',
    summary: 'Withdraw a surplus that was recorded by mistake',
    description:
      'Removes its open refund, and adds a `payment_reversal` to the ledger. The reference can then be used again. Repeating it changes nothing.',
    responses: { 200: { description: 'The payment without the refund.', body: paymentResponse } },
    problems: ['payment_not_found', 'refund_not_found', 'refund_not_stopped'],
    examples: {
      unknown: { summary: 'An unknown refund', params: { orderId: openOrder, refundId: 're_0' }, leadsTo: 'refund_not_found' },
    },
  }),
} as const;

export const stripeOperations = {
  receiveStripeEvent: defineOperation({
    method: 'post',
    path: '/api/payments/stripe/webhook',
    tag: 'Payments',
    summary: 'Receive events from Stripe',
    description:
      'Only Stripe can call this, because it signs its requests. The service does not trust the event: it asks Stripe for the current state.',
    access: 'anyone',
    onlyWith: 'PAYMENT_GATEWAY=stripe',
    headers: z.object({
      'Stripe-Signature': z.string().optional().meta({ description: 'The signature, made with the secret of the endpoint.' }),
    }),
    body: stripeEvent,
    responses: { 200: { description: 'The event was received.', body: stripeWebhookResponse } },
    problems: ['invalid_signature', 'thin_event', 'service_unavailable', 'store_unavailable', 'gateway_unavailable', 'starting'],
    examples: {
      forged: {
        summary: 'A forged event',
        headers: { 'Stripe-Signature': 't=1,v1=00' },
        body: { id: 'evt_1', type: 'charge.refunded', data: { object: {} } },
        leadsTo: 'invalid_signature',
      },
    },
  }),
} as const;
