import { paymentAttempt } from '@ordermill/contracts';
import { notPersonal, personal } from '@ordermill/contracts/internal';
import { z } from 'zod';

const code = notPersonal(z.string());

/** No rule erases it, because `eraseTypedReferences` replaces it with a hash if a person has typed it. */
const reference = code;

const debt = z.object({ orderId: code, amount: code, currency: code });
const credit = debt.extend({ carriedOver: z.array(debt.extend({ refundIds: z.array(code) })).exactOptional() });

const label = z.object({ orderNumber: code, email: personal(z.string()).exactOptional() }).exactOptional();

const { failure } = paymentAttempt.shape;

const provider = code.exactOptional();

/** The data of the events that stay in the log of this service, by type. */
export const internalEventData: Readonly<Record<string, z.ZodType>> = {
  'payment.attempted': z.object({ attemptId: code, card: paymentAttempt.shape.card.unwrap(), label, provider }),
  'payment.attempt-failed': z.object({ attemptId: code, code }),
  'payment.checkout-requested': z.object({
    checkoutId: code,
    returnUrl: personal(z.string()),
    expiresAt: code,
    label,
    provider,
  }),
  'payment.checkout-opened': z.object({
    pageId: code,
    url: code,
    processingUntil: code.nullable().exactOptional(),
    instructionsUrl: personal(z.string()).exactOptional(),
    failure,
  }),
  'payment.checkout-closed': z.object({ checkoutId: code, reason: code, failure }),
  'payment.surplus-received': z.object({
    attemptId: code,
    reference,
    amount: code,
    currency: code,
    manual: z.literal(true).exactOptional(),
    provider,
  }),
  'payment.surplus-withdrawn': z.object({ refundId: code, reference, amount: code, currency: code }),
  'payment.refund-requested': z.object({
    refundId: code,
    amount: code,
    reason: code,
    surplus: z.object({ reference, currency: code }).exactOptional(),
    manual: z.literal(true).exactOptional(),
    ofRepayment: z.literal(true).exactOptional(),
    number: z.int().exactOptional(),
    provider,
  }),
  'payment.refund-pending': z.object({
    refundId: code,
    refusals: z.int().exactOptional(),
    pendingReason: code.nullable().exactOptional(),
    requestId: code.nullable().exactOptional(),
  }),
  'payment.refund-resized': z.object({
    refundId: code,
    amount: code,
    repeats: code.exactOptional(),
    discarded: z.literal(true).exactOptional(),
  }),
  'payment.refund-paid-elsewhere': z.object({ refundId: code, reference }),
  'payment.refund-claimed': z.object({
    reason: code,
    number: z.int(),
    amount: code,
    covered: code.exactOptional(),
    kept: code.exactOptional(),
  }),
  'payment.email-changed': z.object({ email: personal(z.string()).nullable(), orderVersion: z.int() }),
  'payment.case-opened': z.object({ caseId: code }),
  'payment.case-closed': z.object({
    disputeId: code,
    accepted: z.array(z.object({ minor: z.int(), currency: code })).exactOptional(),
  }),
  'credit.used': credit,
  'credit.freed': credit.extend({ refundId: code.exactOptional() }),
};

/** The streams of `payment.processing-failed`. An instance of 0.6.0 could not read a payment whose own stream had that type. */
export const failureCategory = 'failure';
