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
  status: z.enum(['refunded', 'refused']),
  amount: z.string(),
  reason: z.string().optional(),
});

export type PaywellPayment = z.infer<typeof paywellPayment>;
export type PaywellRefund = z.infer<typeof paywellRefund>;

/** The value of the header Paywell-Signature. */
export const signWebhook = (body: string | Buffer, secret: string): string =>
  createHmac('sha256', secret).update(body).digest('hex');
