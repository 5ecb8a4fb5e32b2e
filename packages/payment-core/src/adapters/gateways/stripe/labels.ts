import type { Stripe } from 'stripe';
import type { OrderLabel } from '../../../domain/events.js';

/**
 * The parameters of a payment intent by which a merchant finds its order. Their order is fixed, because PostgreSQL changes that of a stored label. There
 * is no `receipt_email`: Stripe would send a receipt, whatever the account's settings say.
 */
export const labelled = (
  ids: Stripe.MetadataParam,
  label: OrderLabel | undefined,
): { readonly metadata: Stripe.MetadataParam; readonly description?: string } => {
  if (!label) return { metadata: ids };
  const { orderNumber, email } = label;
  return { metadata: { ...ids, orderNumber, ...(email !== undefined && { email }) }, description: `Order #${orderNumber}` };
};
