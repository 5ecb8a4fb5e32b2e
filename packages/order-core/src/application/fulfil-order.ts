import type { Shipment } from '@ordermill/contracts';
import { orderCalls, orderOperations, parcelOperations } from '@ordermill/contracts/internal';
import { type Clock, DomainError, parseCall, parseInput } from '@ordermill/kernel';
import { decide, type OrderStep } from '../domain/decide.js';
import { expectVersion, type Lines, type Order } from '../domain/order.js';
import type { ShopRules } from '../domain/rules.js';
import { expectPossible } from '../domain/shipping.js';
import { checkArguments } from './constructor-arguments.js';
import type { OrderRepository } from './ports/repositories.js';
import { type NumberedRequest, type OptionalText, type OrderRequest, parseNumberedRequest, parseRequest } from './requests.js';

/** `send` and `deliver` keep the stored fields that you leave out, unless you give another tracking number. */
export interface ShipmentInput extends OrderRequest {
  readonly carrier?: OptionalText;
  readonly trackingNumber?: OptionalText;
  readonly trackingUrl?: OptionalText;
}

export interface SendParcelInput extends ShipmentInput {
  /** By default all goods that are left. */
  readonly lines?: Lines | undefined;
}

export interface ChangeTrackingInput extends ShipmentInput, NumberedRequest {}

/**
 * What a warehouse does with an order. Each method validates its input as its route does, and rejects with a DomainError that says why the
 * step is not possible.
 *
 * @example
 * await shop.get(orderModule, FulfilOrder).send({ orderId, requestedBy: 'depot', trackingNumber: 'PX123' });
 */
export class FulfilOrder {
  constructor(
    private readonly orders: OrderRepository,
    private readonly clock: Clock,
    private readonly rules: ShopRules,
  ) {
    checkArguments('FulfilOrder', { OrderRepository: orders, Clock: clock, ShopRules: rules });
  }

  async send(input: ShipmentInput): Promise<Order> {
    const { request, body } = parseRequest(orderOperations.sendOrder, input);
    return this.take(request, { type: 'send', shipment: ifGiven(body) });
  }

  async deliver(input: ShipmentInput): Promise<Order> {
    const { request, body } = parseRequest(orderOperations.deliverOrder, input);
    return this.take(request, { type: 'deliver', shipment: ifGiven(body) });
  }

  /** Needs `FULFILMENT=manual`. The new parcel is the last in `parcels`. A repeat sends another parcel, unless you give `ifVersions`. */
  async sendParcel(input: SendParcelInput): Promise<Order> {
    const { request, body } = parseRequest(parcelOperations.sendParcel, input);
    if (this.rules.fulfilment !== 'manual')
      throw new DomainError(
        'conflict',
        'fulfilment_not_manual',
        'Timers send the orders of this shop. Parcels need FULFILMENT=manual.',
      );
    const { lines, ...shipment } = body;
    return this.take(request, { type: 'send-parcel', lines, shipment: ifGiven(shipment) });
  }

  /** Replaces the tracking data of one parcel. Fields that you leave out are cleared. */
  async changeTracking(input: ChangeTrackingInput): Promise<Order> {
    const { request, number, body } = parseNumberedRequest(parcelOperations.changeParcelTracking, input);
    return this.take(request, { type: 'change-tracking', number, shipment: body });
  }

  async deliverParcel(input: NumberedRequest): Promise<Order> {
    const request = parseCall(orderCalls.change, input);
    const { number } = parseInput(orderCalls.numbered, input);
    return this.take(request, { type: 'deliver-parcel', number });
  }

  private take({ orderId, requestedBy: actor, ifVersions }: OrderRequest, step: OrderStep): Promise<Order> {
    const at = this.clock.now().toISOString();
    return this.orders.change(orderId, (order) => {
      // `decide` ignores these steps when they are not possible, as a timer needs it to. A person is told why.
      if (order && (step.type === 'send' || step.type === 'deliver')) expectPossible(step.type, order);
      const events = decide({ actor, at, ...step }, order);
      // A repeat changes nothing, so it succeeds at any version.
      if (events.length > 0) expectVersion(order, ifVersions);
      return events;
    });
  }
}

const ifGiven = (shipment: Shipment): Shipment | undefined =>
  Object.values(shipment).some((value) => value !== null) ? shipment : undefined;
