import type { EventData, Shipment } from '@ordermill/contracts';
import { type Clock, DomainError } from '@ordermill/kernel';
import { decide, isOnHold, type Order, type OrderStep, type Paid } from '../domain/order.js';
import type { OrderRepository } from './ports.js';

/** The steps of an order from payment to delivery. */
export class AdvanceOrder {
  constructor(
    private readonly orders: OrderRepository,
    private readonly clock: Clock,
  ) {}

  /** `amount` is the value of the voucher, but at most the amount of the order. */
  discount(orderId: string, { code: voucherCode, amount: discount }: EventData<'voucher.redeemed'>): Promise<Order> {
    return this.advance(orderId, { type: 'discount', voucherCode, discount });
  }

  confirm(orderId: string, paid: Paid): Promise<Order> {
    return this.advance(orderId, { type: 'confirm', paid });
  }

  hold(orderId: string, disputeId: string, paymentVersion: number): Promise<Order> {
    return this.advance(orderId, { type: 'hold', disputeId, paymentVersion });
  }

  release(orderId: string, disputeId: string, paymentVersion: number): Promise<Order> {
    return this.advance(orderId, { type: 'release', disputeId, paymentVersion });
  }

  /** `requestedBy` is the warehouse or an admin; absent for a timer, which does nothing when the step is not possible. */
  send(orderId: string, requestedBy?: string, shipment?: Shipment): Promise<Order> {
    return this.advance(orderId, { type: 'send', shipment }, requestedBy);
  }

  deliver(orderId: string, requestedBy?: string, shipment?: Shipment): Promise<Order> {
    return this.advance(orderId, { type: 'deliver', shipment }, requestedBy);
  }

  private advance(orderId: string, step: OrderStep, requestedBy?: string): Promise<Order> {
    const at = this.clock.now().toISOString();
    return this.orders.change(orderId, (order) => {
      if (order && requestedBy !== undefined) expectPossible(step, order);
      return decide({ actor: requestedBy ?? 'order', at, ...step }, order);
    });
  }
}

const expectPossible = ({ type }: OrderStep, order: Order): void => {
  const { status } = order;
  if (status === 'sent' || status === 'delivered') return;
  if (type === 'deliver')
    throw new DomainError('conflict', 'order_not_deliverable', `The order is ${status}. Only a sent order can be delivered.`);
  if (status !== 'confirmed')
    throw new DomainError('conflict', 'order_not_sendable', `The order is ${status}. Only a confirmed order can be sent.`);
  if (isOnHold(order))
    throw new DomainError(
      'conflict',
      'order_not_sendable',
      'The payment is disputed. The order can be sent when the dispute is won.',
    );
};
