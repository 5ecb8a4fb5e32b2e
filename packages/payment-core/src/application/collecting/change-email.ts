import { type Clock, DomainError } from '@ordermill/kernel';
import type { PaymentState } from '../../domain/payment.js';
import type { PaymentRepository } from '../ports/repositories.js';

/** Follows a correction of the order's email address, which later card attempts and payment pages give to the gateway. An open page keeps its address. */
export class ChangeEmail {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly clock: Clock,
  ) {}

  execute(orderId: string, email: string | null, orderVersion: number): Promise<PaymentState> {
    const time = this.clock.now().toISOString();
    return this.payments.change(orderId, (payment) => {
      // The correction has overtaken the event that creates the payment, which may still have the old address.
      if (!payment) throw new DomainError('unavailable', 'payment_not_ready', 'the payment of this order does not exist yet');
      // Only a payment that the customer makes has an email address.
      if (payment.paymentMode !== 'manual' || orderVersion <= (payment.emailVersion ?? 0)) return [];
      return [{ type: 'payment.email-changed', time, actor: 'payment', data: { email, orderVersion } }];
    });
  }
}
