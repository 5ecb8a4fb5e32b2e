import type { Shipment } from '@ordermill/contracts';
import { type Clock, DomainError } from '@ordermill/kernel';
import { decide, type OrderStep } from '../domain/decide.js';
import { expectVersion, type Order } from '../domain/order.js';
import type { ShopRules } from '../domain/rules.js';
import { expectPossible, type NewParcel, type NewTracking } from '../domain/shipping.js';
import type { OrderRepository } from './ports/repositories.js';

/** Sends and delivers an order or its parcels, for the timers and for `FulfilOrder`, which validates the warehouse's input. */
export class ShipOrder {
  constructor(
    private readonly orders: OrderRepository,
    private readonly clock: Clock,
    private readonly rules: ShopRules,
  ) {}

  /** `requestedBy` is the warehouse or an admin; absent for a timer, which does nothing when the step is not possible. */
  send(orderId: string, requestedBy?: string, shipment?: Shipment, ifVersions?: readonly number[]): Promise<Order> {
    return this.take(orderId, { type: 'send', shipment }, { requestedBy, ifVersions });
  }

  async sendParcel(orderId: string, requestedBy: string, parcel: NewParcel, ifVersions?: readonly number[]): Promise<Order> {
    if (this.rules.fulfilment !== 'manual')
      throw new DomainError(
        'conflict',
        'fulfilment_not_manual',
        'Timers send the orders of this shop. Parcels need FULFILMENT=manual.',
      );
    return this.take(orderId, { type: 'send-parcel', ...parcel }, { requestedBy, ifVersions });
  }

  deliver(orderId: string, requestedBy?: string, shipment?: Shipment, ifVersions?: readonly number[]): Promise<Order> {
    return this.take(orderId, { type: 'deliver', shipment }, { requestedBy, ifVersions });
  }

  changeTracking(orderId: string, requestedBy: string, tracking: NewTracking, ifVersions?: readonly number[]): Promise<Order> {
    return this.take(orderId, { type: 'change-tracking', ...tracking }, { requestedBy, ifVersions });
  }

  deliverParcel(orderId: string, requestedBy: string, number: number, ifVersions?: readonly number[]): Promise<Order> {
    return this.take(orderId, { type: 'deliver-parcel', number }, { requestedBy, ifVersions });
  }

  private take(orderId: string, step: OrderStep, { requestedBy, ifVersions }: ShippingRequest): Promise<Order> {
    const at = this.clock.now().toISOString();
    return this.orders.change(orderId, (order) => {
      if (order && requestedBy !== undefined && (step.type === 'send' || step.type === 'deliver'))
        expectPossible(step.type, order);
      const events = decide({ actor: requestedBy ?? 'order', at, ...step }, order);
      // A repeat changes nothing, so it succeeds at any version.
      if (events.length > 0) expectVersion(order, ifVersions);
      return events;
    });
  }
}

interface ShippingRequest {
  readonly requestedBy?: string | undefined;
  readonly ifVersions?: readonly number[] | undefined;
}
