import type { EventData } from '@ordermill/contracts';
import type { Order } from '../domain/order.js';
import type { Paid } from '../domain/placement.js';
import type { CancelOrder } from './cancel-order.js';
import type { OrderSteps } from './order-steps.js';

/** Confirms, holds or cancels an order when its payment changes. `paymentVersion` tells a late event from a new one. */
export class FollowPayment {
  constructor(
    private readonly steps: OrderSteps,
    private readonly cancelOrder: CancelOrder,
  ) {}

  confirmed(orderId: string, paid: Paid): Promise<Order> {
    return this.steps.take(orderId, { type: 'confirm', paid });
  }

  async withdrawn(
    orderId: string,
    { onCredit, repayment }: EventData<'payment.confirmation-withdrawn'>,
    paymentVersion: number,
  ): Promise<void> {
    // An order on credit is sent before it is paid, and after a lost dispute an admin has decided about the goods.
    if (onCredit || repayment) return;
    await this.steps.take(orderId, { type: 'hold-until-paid', paymentVersion });
  }

  reconfirmed(orderId: string, paymentVersion: number): Promise<Order> {
    return this.steps.take(orderId, { type: 'release-as-paid', paymentVersion });
  }

  declined(orderId: string): Promise<Order> {
    return this.cancelOrder.afterFailure(orderId, { reason: 'payment_declined' });
  }

  voided(orderId: string, reason: string): Promise<Order> {
    return this.cancelOrder.afterFailure(orderId, { reason });
  }

  fullyRefunded(orderId: string): Promise<Order> {
    return this.cancelOrder.afterRefund(orderId);
  }
}
