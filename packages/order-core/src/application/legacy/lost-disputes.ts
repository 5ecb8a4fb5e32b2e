import type { Clock } from '@ordermill/kernel';
import type { OrderStep } from '../../domain/decide.js';
import { readHolds } from '../../domain/stored-holds.js';
import type { Order } from '../../domain/order.js';
import { awaitsSending } from '../../domain/pieces.js';
import type { ShopRules } from '../../domain/rules.js';
import type { PaymentSummaries } from '../ports/history.js';
import type { OrderRepository } from '../ports/repositories.js';
import { ShipOrder, type ShippingRequest } from '../ship-order.js';

/**
 * After a lost dispute, an order stays on hold until an admin releases it. Earlier releases ended that hold at once, and for their orders only
 * the payment's history shows the loss. So before the goods of a once disputed order leave, this class puts such holds back.
 */
export class ShipOrderAfterLostDisputes extends ShipOrder {
  constructor(
    orders: OrderRepository,
    clock: Clock,
    rules: ShopRules,
    private readonly payments: PaymentSummaries,
  ) {
    super(orders, clock, rules);
  }

  protected override async dispatch(orderId: string, step: OrderStep, request: ShippingRequest): Promise<Order> {
    const attempt = await this.dispatchUnlessDisputed(orderId, step, request);
    if (attempt.type === 'dispatched') return attempt.order;

    await this.restoreHolds(orderId, attempt.order);
    return super.dispatch(orderId, step, request);
  }

  /** Most orders were never disputed. Asking that inside the decision, instead of reading the order first, saves them a round trip. */
  private async dispatchUnlessDisputed(orderId: string, step: OrderStep, request: ShippingRequest): Promise<Attempt> {
    const send = this.prepareDecision(step, request);
    const order = await this.orders.change(orderId, (state) => (state && mayHaveLostDispute(state) ? [] : send(state)));
    return { type: mayHaveLostDispute(order) ? 'disputed' : 'dispatched', order };
  }

  /** Changes nothing for a loss that the order knows already, even if an admin has released the order since. */
  private async restoreHolds(orderId: string, order: Order): Promise<void> {
    const payment = (await this.payments.of([order])).get(orderId);
    for (const { disputeId, paymentVersion } of payment?.lostDisputes ?? [])
      await this.orders.change(orderId, this.prepareDecision({ type: 'lose', disputeId, paymentVersion }, {}));
  }
}

interface Attempt {
  /** After `disputed`, the order is unchanged. */
  readonly type: 'dispatched' | 'disputed';
  readonly order: Order;
}

const mayHaveLostDispute = (order: Order): boolean =>
  readHolds(order).some(({ kind }) => kind === 'dispute') && awaitsSending(order);
