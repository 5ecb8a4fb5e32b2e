import type { EventOf, HoldReason, Shipment, ShippingAddress } from '@ordermill/contracts';
import { compactCode } from '@ordermill/contracts/internal';
import { DomainError } from '@ordermill/kernel';
import { isSameAddress } from './address.js';
import { holdReasonOf, isHeldUntilPaid, isOnHold, pendingApprovalsOf } from './holds.js';
import { basicsOf, type Lines, type Order, type OrderEvent, type Origin, type Parcel } from './order.js';
import {
  expectChangeable,
  expectItems,
  expectNotPartlySent,
  isPartlySent,
  parcelsOf,
  type Supply,
  take,
  unsentGoodsOf,
  unsentPieces,
} from './pieces.js';

// Goods leave and arrive, as a whole or in parcels.

export const changeAddress = (
  { at: time, actor, shippingAddress }: Origin & { readonly shippingAddress: ShippingAddress },
  order: Order,
): readonly OrderEvent[] => {
  expectChangeable(order);
  if (isSameAddress(shippingAddress, order.shippingAddress)) return [];
  return [{ type: 'order.address-changed', time, actor, data: { ...basicsOf(order), shippingAddress } }];
};

interface WithShipment {
  readonly shipment?: Shipment | undefined;
}

/** Sends the whole order, or updates the tracking data of a sent one. It never throws, because timers use it too; see `expectPossible`. */
export const send = (command: Origin & WithShipment, order: Order): readonly OrderEvent[] => {
  if (order.status === 'confirmed') return isOnHold(order) ? [] : [sent(command, order)];
  return isPartlySent(order) ? [] : replaceShipment(command, order);
};

const sent = ({ at: time, actor, shipment }: Origin & WithShipment, order: Order, inParcels?: true): OrderEvent => {
  const { userId, amount, currency, discount } = order;
  return {
    type: 'order.sent',
    time,
    actor,
    data: { userId, amount, currency, discount, ...(shipment && { shipment }), ...(inParcels && { inParcels }) },
  };
};

/** Delivers the whole order, and updates its tracking data. Like `send`, it never refuses. */
export const deliver = (command: Origin & WithShipment, order: Order): readonly OrderEvent[] => {
  if (isPartlySent(order)) return [];
  const replaced = mayBeOfLaterParcel(command.shipment, order) ? [] : replaceShipment(command, order);
  if (order.status !== 'sent') return replaced;
  // An order that was sent as a whole has no stored parcels, so it gets only `order.delivered`.
  const underWay = (order.parcels ?? []).filter(({ deliveredAt }) => deliveredAt === null);
  return [...replaced, ...underWay.map((parcel) => parcelDelivered(command, parcel, order)), delivered(command, order)];
};

/** An unknown number, without a carrier or link, may belong to any of several parcels, so it must not replace what is known about the first. */
const mayBeOfLaterParcel = (given: Shipment | undefined, { shipment: stored, parcels = [] }: Order): boolean =>
  parcels.length > 1 && given?.carrier === null && given.trackingUrl === null && Boolean(stored?.trackingNumber);

export const delivered = ({ at: time, actor }: Origin, order: Order): OrderEvent => ({
  type: 'order.delivered',
  time,
  actor,
  data: basicsOf(order),
});

const shipmentFields = ['carrier', 'trackingNumber', 'trackingUrl'] as const;

const isSameShipment = (given: Shipment, stored: Shipment | null | undefined): boolean =>
  shipmentFields.every((field) => given[field] === (stored?.[field] ?? null));

const replaceShipment = (command: Origin & WithShipment, order: Order): readonly OrderEvent[] => {
  if (!command.shipment || (order.status !== 'sent' && order.status !== 'delivered')) return [];
  if (isAboutOtherLabel(command.shipment, order)) return [];
  const shipment = completeShipment(command.shipment, order.shipment);
  return isSameShipment(shipment, order.shipment) ? [] : [shipmentChanged(command, shipment, order)];
};

/**
 * Keeps the stored fields that a request leaves out. Another tracking number replaces all fields, because the old carrier and link would lead
 * to the wrong parcel.
 */
const completeShipment = (given: Shipment, stored: Shipment | undefined): Shipment => {
  if (!stored) return given;
  const trackingNumber = stored.trackingNumber ?? given.trackingNumber;
  if (given.trackingNumber !== null && compactCode(given.trackingNumber) !== compactCode(trackingNumber ?? '')) return given;
  return { carrier: given.carrier ?? stored.carrier, trackingNumber, trackingUrl: given.trackingUrl ?? stored.trackingUrl };
};

/**
 * The `shipment` of an order is that of its first parcel. A client that knows nothing of parcels may report tracking data that must not replace
 * it: the number of a later parcel, or only the old number of the first parcel, which has been corrected since.
 */
const isAboutOtherLabel = ({ carrier, trackingNumber, trackingUrl }: Shipment, order: Order): boolean => {
  // Without a number, the link identifies the parcel.
  const isNamed = ({ shipment }: Pick<Parcel, 'shipment'>): boolean => {
    if (trackingNumber !== null) return compactCode(shipment?.trackingNumber ?? '') === compactCode(trackingNumber);
    return trackingUrl !== null && shipment?.trackingUrl === trackingUrl;
  };
  const parcels = parcelsOf(order);
  const named = parcels.find(isNamed);
  if (named) return named.number > 1;

  const corrected = parcels.find(({ formerTracking = [] }) => formerTracking.some(isNamed));
  if (!corrected) return false;
  const hasOnlyNumber = carrier === null && trackingUrl === null;
  return corrected.number > 1 || hasOnlyNumber;
};

const shipmentChanged = ({ at: time, actor }: Origin, shipment: Shipment, order: Order): OrderEvent => ({
  type: 'order.shipment-changed',
  time,
  actor,
  data: { ...basicsOf(order), shipment },
});

/** Throws the reason why the whole order cannot be sent or delivered. A step that has happened already is possible. */
export const expectPossible = (step: 'send' | 'deliver', order: Order): void => {
  expectNotPartlySent(order, step === 'send' ? 'Send the rest as a parcel.' : 'Deliver each parcel by its number.');
  if (order.status === 'sent' || order.status === 'delivered') return;
  if (step === 'deliver') throw notDeliverable(order);
  expectSendable(order);
};

const notDeliverable = ({ status }: Order): DomainError =>
  new DomainError('conflict', 'order_not_deliverable', `The order is ${status}. Only a sent order can be delivered.`);

const whyHeld: Readonly<Record<HoldReason, string>> = {
  dispute: 'The payment is disputed. The order can be sent when the dispute is won.',
  dispute_lost: 'A lost dispute took a part of the money. An admin must release or cancel the order.',
  admin: 'The order is on hold. An admin must release it first.',
};

const expectSendable = (order: Order): void => {
  const { status } = order;
  if (status === 'created') throw notSendable('The order waits for its payment. Only a confirmed order can be sent.');
  if (status === 'cancelled') throw notSendable('The order is cancelled. Only a confirmed order can be sent.');
  if (status !== 'confirmed' && !isPartlySent(order)) throw notSendable('Nothing of the order is left to send.');
  if (isHeldUntilPaid(order)) throw notSendable('The payment was withdrawn. The order can be sent when it is paid.');
  const hold = holdReasonOf(order);
  if (hold) throw notSendable(whyHeld[hold]);
  const approvers = pendingApprovalsOf(order);
  if (approvers.length > 0) throw notSendable(`The order waits for the approval of ${approvers.join(' and ')}.`);
};

const notSendable = (message: string): DomainError => new DomainError('conflict', 'order_not_sendable', message);

export interface NewParcel extends WithShipment {
  /** By default all goods that are left. */
  readonly lines?: Lines | undefined;
}

const toSend: Supply = { kinds: ['goods'], countOf: unsentPieces, purpose: 'left to send' };

export const sendParcel = (command: Origin & NewParcel, order: Order): readonly OrderEvent[] => {
  expectItems(order);
  expectSendable(order);
  const { at: time, actor, shipment } = command;
  const lines = command.lines ? take(command.lines, order, toSend) : unsentGoodsOf(order);
  if (lines.length === 0)
    throw new DomainError('unprocessable', 'no_items', 'The order has no goods to put into a parcel. Send it as a whole.');
  const number = (order.parcels?.length ?? 0) + 1;
  const parcel: OrderEvent = {
    type: 'order.parcel-sent',
    time,
    actor,
    data: { ...basicsOf(order), number, lines, ...(shipment && { shipment }) },
  };
  // With `order.sent`, a client that knows nothing of parcels does not send the order again.
  return number === 1 ? [sent(command, order, true), parcel] : [parcel];
};

export interface NewTracking {
  readonly number: number;
  readonly shipment: Shipment;
}

export const changeTracking = (command: Origin & NewTracking, order: Order): readonly OrderEvent[] => {
  const { at: time, actor, number, shipment } = command;
  const parcel = findParcel(order, number);
  if (isSameShipment(shipment, parcel.shipment)) return [];
  const changed: OrderEvent = {
    type: 'order.parcel-tracking-changed',
    time,
    actor,
    data: { ...basicsOf(order), number, lines: [...parcel.lines], shipment },
  };
  // With `order.shipment-changed`, a client that knows nothing of parcels still learns the new `shipment` of the order.
  return number === 1 ? [shipmentChanged(command, shipment, order), changed] : [changed];
};

const findParcel = (order: Order, number: number): Parcel => {
  const parcel = parcelsOf(order)[number - 1];
  if (!parcel) throw new DomainError('not-found', 'parcel_not_found', `The order has no parcel ${number}.`);
  return parcel;
};

export const deliverParcel = (command: Origin & { readonly number: number }, order: Order): readonly OrderEvent[] => {
  const parcel = findParcel(order, command.number);
  if (parcel.deliveredAt !== null) return [];
  if (order.status !== 'sent') throw notDeliverable(order);
  const isLast =
    !isPartlySent(order) && parcelsOf(order).every(({ number, deliveredAt }) => number === parcel.number || deliveredAt !== null);
  return [parcelDelivered(command, parcel, order), ...(isLast ? [delivered(command, order)] : [])];
};

const parcelDelivered = ({ at: time, actor }: Origin, { number, lines }: Parcel, order: Order): OrderEvent => ({
  type: 'order.parcel-delivered',
  time,
  actor,
  data: { ...basicsOf(order), number, lines: [...lines] },
});

export const afterParcelStep = (
  { type, time, data }: EventOf<'order.parcel-sent' | 'order.parcel-tracking-changed' | 'order.parcel-delivered'>,
  { parcels }: Order,
): Partial<Order> => {
  const { number, lines } = data;
  if (type === 'order.parcel-sent')
    return { parcels: [...(parcels ?? []), { number, lines, shipment: data.shipment ?? null, sentAt: time, deliveredAt: null }] };
  // An order that was sent as a whole stores no parcel. The `order.shipment-changed` or `order.delivered` beside this event changes it.
  if (!parcels) return {};
  const change = (parcel: Parcel): Parcel => {
    if (type === 'order.parcel-delivered') return { ...parcel, deliveredAt: time };
    const formerTracking = [...(parcel.formerTracking ?? []), { shipment: parcel.shipment }];
    return { ...parcel, shipment: data.shipment ?? null, formerTracking };
  };
  return { parcels: parcels.map((parcel) => (parcel.number === number ? change(parcel) : parcel)) };
};
