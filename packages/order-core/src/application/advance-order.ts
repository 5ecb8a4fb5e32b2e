import type { EventData, HoldReason, Shipment } from '@ordermill/contracts';
import { type Clock, DomainError } from '@ordermill/kernel';
import { awaitsSending, decide, holdReasonOf, type Order, type OrderStep, type Paid } from '../domain/order.js';
import type { OrderRepository, PaymentSummaries } from './ports.js';

/** The steps of an order from payment to delivery. */
export class AdvanceOrder {
  constructor(
    private readonly orders: OrderRepository,
    private readonly clock: Clock,
    private readonly payments?: PaymentSummaries,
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

  /** For a lost dispute that leaves a part of the money. The order waits for an admin. */
  lose(orderId: string, disputeId: string, paymentVersion: number): Promise<Order> {
    return this.advance(orderId, { type: 'lose', disputeId, paymentVersion });
  }

  /** `requestedBy` is the warehouse or an admin; absent for a timer, which does nothing when the step is not possible. */
  async send(orderId: string, requestedBy?: string, shipment?: Shipment): Promise<Order> {
    const step = { type: 'send', shipment } as const;
    const order = await this.advance(orderId, step, requestedBy, wasDisputed);
    if (!wasDisputed(order)) return order;
    // Earlier releases released an order after a lost dispute. Only its history tells.
    const payment = (await this.payments?.of([order]))?.get(orderId);
    for (const { disputeId, paymentVersion } of payment?.lostDisputes ?? []) await this.lose(orderId, disputeId, paymentVersion);
    return this.advance(orderId, step, requestedBy);
  }

  deliver(orderId: string, requestedBy?: string, shipment?: Shipment): Promise<Order> {
    return this.advance(orderId, { type: 'deliver', shipment }, requestedBy);
  }

  private advance(orderId: string, step: OrderStep, requestedBy?: string, unless?: (order: Order) => boolean): Promise<Order> {
    const at = this.clock.now().toISOString();
    return this.orders.change(orderId, (order) => {
      if (order && unless?.(order)) return [];
      if (order && requestedBy !== undefined) expectPossible(step, order);
      return decide({ actor: requestedBy ?? 'order', at, ...step }, order);
    });
  }
}

const wasDisputed = (order: Order): boolean => awaitsSending(order) && order.disputes !== undefined;

const whyHeld: Readonly<Record<HoldReason, string>> = {
  dispute: 'The payment is disputed. The order can be sent when the dispute is won.',
  dispute_lost: 'A lost dispute took a part of the money. An admin must release or cancel the order.',
  admin: 'The order is on hold. An admin must release it first.',
};

const expectPossible = ({ type }: OrderStep, order: Order): void => {
  const { status } = order;
  if (status === 'sent' || status === 'delivered') return;
  if (type === 'deliver')
    throw new DomainError('conflict', 'order_not_deliverable', `The order is ${status}. Only a sent order can be delivered.`);
  if (status === 'created')
    throw new DomainError(
      'conflict',
      'order_not_sendable',
      'The order waits for its payment. Only a confirmed order can be sent.',
    );
  if (status !== 'confirmed')
    throw new DomainError('conflict', 'order_not_sendable', `The order is ${status}. Only a confirmed order can be sent.`);
  const hold = holdReasonOf(order);
  if (hold) throw new DomainError('conflict', 'order_not_sendable', whyHeld[hold]);
};
