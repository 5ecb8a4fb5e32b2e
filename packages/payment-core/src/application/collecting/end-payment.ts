import type { EventData } from '@ordermill/contracts';
import { type Clock, formatMoney, type IdGenerator } from '@ordermill/kernel';
import { decideCredit } from '../../domain/credit.js';
import { decide } from '../../domain/decide.js';
import { chargeFor, leftOf, type PaymentState } from '../../domain/payment.js';
import type { CreditRepository, PaymentRepository } from '../ports/repositories.js';

/** Ends a payment because its order was cancelled or the customer did not pay in time. */
export class EndPayment {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly credits: CreditRepository,
    private readonly ids: IdGenerator,
    private readonly clock: Clock,
  ) {}

  async cancel(orderId: string, order: EventData<'order.cancelled'>): Promise<PaymentState> {
    const at = this.clock.now().toISOString();
    const refundId = this.ids.next();
    const cancellation = { charge: chargeFor(order), refundId, followsRefund: order.reason === 'payment_refunded', at };
    const ended = await this.payments.change(orderId, (payment) => decide({ type: 'cancel', ...cancellation }, payment));
    if (ended?.status === 'voided' && ended.policy === 'credit-limit') {
      const { userId, currency } = ended;
      const amount = formatMoney(leftOf(ended));
      await this.credits.change(userId, (credit) =>
        decideCredit({ type: 'free', orderId, refundId, amount, currency, at }, credit),
      );
    }
    return ended;
  }

  expire(orderId: string): Promise<PaymentState> {
    const at = this.clock.now().toISOString();
    return this.payments.change(orderId, (payment) => decide({ type: 'expire', at }, payment));
  }
}
