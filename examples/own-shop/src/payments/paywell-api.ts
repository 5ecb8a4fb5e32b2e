// What a real provider's SDK would give you: the objects of its API, and the signature of its webhooks.
import { createHmac } from 'node:crypto';
import { z } from 'zod';

export const paywellPayment = z.object({
  id: z.string(),
  status: z.enum(['open', 'paid', 'expired']),
  /** The page on which the customer pays. */
  url: z.string(),
  amount: z.string(),
  currency: z.string(),
  metadata: z.object({ orderId: z.string(), checkoutId: z.string() }),
});

export const paywellRefund = z.object({
  id: z.string(),
  status: z.enum(['refunded', 'refused']),
  amount: z.string(),
  reason: z.string().optional(),
  /** Null for a refund that was made in Paywell's dashboard, or by another program. */
  metadata: z.object({ refundId: z.string(), refusals: z.number() }).nullable().catch(null),
});

/** What has happened to a payment since it was paid, oldest first. */
export const paywellActivity = z.object({
  refunds: z.array(paywellRefund),
  disputes: z.array(
    z.object({ id: z.string(), amount: z.string(), reason: z.string(), status: z.enum(['open', 'won', 'lost']) }),
  ),
});

/** The body with which Paywell refuses a request for good: `unknown_payment` with the status 404, or another code with 422. */
export const paywellRefusal = z.object({ paywellError: z.string() });

export type PaywellPayment = z.infer<typeof paywellPayment>;
export type PaywellRefund = z.infer<typeof paywellRefund>;
export type PaywellActivity = z.infer<typeof paywellActivity>;

/** Where Paywell sends its webhooks. The shop's gateway forwards every path below /api/payments to the payment service. */
export const webhookPath = '/api/payments/paywell/webhook';

/** The value of the header Paywell-Signature. */
export const signWebhook = (body: string | Buffer, secret: string): string =>
  createHmac('sha256', secret).update(body).digest('hex');
