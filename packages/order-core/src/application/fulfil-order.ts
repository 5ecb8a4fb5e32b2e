import { orderCalls, orderOperations, parcelOperations, type Shipment } from '@ordermill/contracts';
import { parseCall, parseInput } from '@ordermill/kernel';
import type { Lines, Order } from '../domain/order.js';
import type { ShipOrder } from './ship-order.js';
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
  constructor(private readonly steps: ShipOrder) {}

  async send(input: ShipmentInput): Promise<Order> {
    const { request, body } = parseRequest(orderOperations.sendOrder, input);
    return this.steps.send(request.orderId, request.requestedBy, ifGiven(body), request.ifVersions);
  }

  async deliver(input: ShipmentInput): Promise<Order> {
    const { request, body } = parseRequest(orderOperations.deliverOrder, input);
    return this.steps.deliver(request.orderId, request.requestedBy, ifGiven(body), request.ifVersions);
  }

  /** Needs `FULFILMENT=manual`. The new parcel is the last in `parcels`. A repeat sends another parcel, unless you give `ifVersions`. */
  async sendParcel(input: SendParcelInput): Promise<Order> {
    const { request, body } = parseRequest(parcelOperations.sendParcel, input);
    const { lines, ...shipment } = body;
    const parcel = { lines, shipment: ifGiven(shipment) };
    return this.steps.sendParcel(request.orderId, request.requestedBy, parcel, request.ifVersions);
  }

  /** Replaces the tracking data of one parcel. Fields that you leave out are cleared. */
  async changeTracking(input: ChangeTrackingInput): Promise<Order> {
    const { request, number, body } = parseNumberedRequest(parcelOperations.changeParcelTracking, input);
    return this.steps.changeTracking(request.orderId, request.requestedBy, { number, shipment: body }, request.ifVersions);
  }

  async deliverParcel(input: NumberedRequest): Promise<Order> {
    const { orderId, requestedBy, ifVersions } = parseCall(orderCalls.change, input);
    const { number } = parseInput(orderCalls.numbered, input);
    return this.steps.deliverParcel(orderId, requestedBy, number, ifVersions);
  }
}

const ifGiven = (shipment: Shipment): Shipment | undefined =>
  Object.values(shipment).some((value) => value !== null) ? shipment : undefined;
