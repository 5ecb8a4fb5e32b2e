// The events that several decisions about refunds share.
import type { EventData } from '@ordermill/contracts';
import { formatMoney, type Money } from '@ordermill/kernel';
import type { EventMetadata, PaymentEvent, PaymentEventOf } from '../events.js';
import { onlyProvider, type StoredPayment } from '../payment.js';
import type { Refund } from './refund.js';

export const refundPaid = (payment: StoredPayment, refund: Refund, metadata: EventMetadata): PaymentEvent => ({
  type: 'payment.refunded',
  ...metadata,
  data: describeRefund(payment, refund),
});

export const refundStopped = (
  payment: StoredPayment,
  refund: Refund,
  code: string,
  metadata: EventMetadata,
): PaymentEventOf<'payment.refund-failed'> => ({
  type: 'payment.refund-failed',
  ...metadata,
  data: { ...describeRefund(payment, refund), code },
});

export const refundResized = (
  refundId: string,
  amount: Money,
  metadata: EventMetadata,
): PaymentEventOf<'payment.refund-resized'> => ({
  type: 'payment.refund-resized',
  ...metadata,
  data: { refundId, amount: formatMoney(amount) },
});

const describeRefund = ({ userId }: StoredPayment, refund: Refund): EventData<'payment.refunded'> => ({
  userId,
  currency: refund.charge.currency,
  refundId: refund.id,
  amount: refund.amount,
  reason: refund.reason,
  ...(refund.isOfSurplus && { surplus: true }),
  ...(refund.number !== undefined && { number: refund.number }),
  ...onlyProvider(refund.charge),
});

/** Whether an admin has discarded the refund. Releases up to 0.6.0 did not store `discarded`, so there any resize by a person counts. */
export const isDiscard = ({ actor, data }: PaymentEventOf<'payment.refund-resized'>): boolean =>
  data.discarded ?? actor !== 'payment';
