import { type Clock, DomainError } from '@ordermill/kernel';
import { decide, type OrderStep } from '../domain/decide.js';
import { type Decision, expectVersion, type Order } from '../domain/order.js';
import type { ShopRules } from '../domain/rules.js';
import { expectPossible } from '../domain/shipping.js';
import { changeAfterLostDisputes } from './legacy/lost-disputes.js';
import type { PaymentSummaries } from './ports/history.js';
import type { OrderRepository } from './ports/repositories.js';

interface Caller {
  /** The warehouse or an admin. It is absent for events and timers, for which an impossible `send` or `deliver` does nothing. */
  readonly requestedBy?: string | undefined;
  readonly ifVersions?: readonly number[] | undefined;
}

/** Takes an order one step from payment to delivery. */
export class AdvanceOrder {
  constructor(
    private readonly orders: OrderRepository,
    private readonly clock: Clock,
    private readonly payments: PaymentSummaries,
    private readonly rules: ShopRules,
  ) {}

  async execute(orderId: string, step: OrderStep, caller: Caller = {}): Promise<Order> {
    if (step.type === 'send-parcel' && this.rules.fulfilment !== 'manual')
      throw new DomainError(
        'conflict',
        'fulfilment_not_manual',
        'Timers send the orders of this shop. Parcels need FULFILMENT=manual.',
      );
    if (step.type === 'send' || step.type === 'send-parcel')
      return changeAfterLostDisputes(this.orders, this.payments, this.clock, orderId, () => this.decisionOf(step, caller));
    return this.orders.change(orderId, this.decisionOf(step, caller));
  }

  private decisionOf(step: OrderStep, { requestedBy, ifVersions }: Caller): Decision {
    const at = this.clock.now().toISOString();
    return (order) => {
      if (order && requestedBy !== undefined && (step.type === 'send' || step.type === 'deliver'))
        expectPossible(step.type, order);
      const events = decide({ actor: requestedBy ?? 'order', at, ...step }, order);
      // A repeat changes nothing, so it succeeds at any version.
      if (events.length > 0) expectVersion(order, ifVersions);
      return events;
    };
  }
}
