import type { PaymentEventOf } from '../events.js';

/** Whether an admin has discarded the refund. Releases up to 0.6.0 did not say so, but only the service itself resized refunds otherwise. */
export const isDiscard = ({ actor, data }: PaymentEventOf<'payment.refund-resized'>): boolean =>
  data.discarded ?? actor !== 'payment';
