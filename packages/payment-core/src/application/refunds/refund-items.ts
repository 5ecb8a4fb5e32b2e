import { type Clock, formatMoney, type IdGenerator } from '@ordermill/kernel';
import { onlyProvider, type PaymentState, type StoredPayment } from '../../domain/payment.js';
import { type ItemRefund, refundItems } from '../../domain/refunds/item-refunds.js';
import type { RoutedGateway } from '../ports/providers.js';
import type { PaymentRepository } from '../ports/repositories.js';

/** Records the refund for cancelled items or for a return. CarryOutRefunds sends it to the gateway. */
export class RefundItems {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: Pick<RoutedGateway, 'supportsAmount'>,
    private readonly ids: IdGenerator,
    private readonly clock: Clock,
  ) {}

  execute(orderId: string, request: Omit<ItemRefund, 'refundId' | 'gatewayStep'>): Promise<PaymentState> {
    const metadata = { time: this.clock.now().toISOString(), actor: 'payment' };
    const refund = { ...request, refundId: this.ids.next() };
    return this.payments.change(orderId, (payment) =>
      payment ? refundItems(payment, { ...refund, gatewayStep: this.findStep(payment) }, metadata) : [],
    );
  }

  /** The smallest amount that the gateway can express, in minor units. At Stripe it is 10 for KWD and 100 for MGA. */
  private findStep(payment: StoredPayment): number {
    const { currency } = payment;
    const isSupported = (minor: number): boolean =>
      this.gateway.supportsAmount({ amount: formatMoney({ minor, currency }), currency, ...onlyProvider(payment) });
    return [1, 10, 100].find(isSupported) ?? 1;
  }
}
