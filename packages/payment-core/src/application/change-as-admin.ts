import type { Clock } from '@ordermill/kernel';
import type { EventMetadata, PaymentEvent } from '../domain/events.js';
import { paymentNotFound, type StoredPayment } from '../domain/payment.js';
import type { PaymentRepository } from './ports/repositories.js';

export interface AdminRequest {
  readonly orderId: string;
  readonly admin: string;
}

/** Stores the events that `decideOn` returns for an existing payment, with the admin as their actor. Rejects if the order has no payment. */
export const changeAsAdmin = async (
  payments: PaymentRepository,
  clock: Clock,
  { orderId, admin }: AdminRequest,
  decideOn: (payment: StoredPayment, metadata: EventMetadata) => readonly PaymentEvent[],
): Promise<StoredPayment> => {
  const metadata = { time: clock.now().toISOString(), actor: admin };
  const payment = await payments.change(orderId, (state) => (state ? decideOn(state, metadata) : []));
  if (!payment) throw paymentNotFound();
  return payment;
};
