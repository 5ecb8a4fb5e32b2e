import type { PaymentEventOf } from '../events.js';

/** Whether an admin has discarded the refund. Releases up to 0.6.0 did not store `discarded`, so there any resize by a person counts. */
export const isDiscard = ({ actor, data }: PaymentEventOf<'payment.refund-resized'>): boolean =>
  data.discarded ?? actor !== 'payment';
