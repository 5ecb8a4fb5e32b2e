import { orderStatusAfter } from '@ordermill/contracts/internal';
import { afterItemsCancelled } from './cancellation.js';
import { afterHoldStep } from './stored-holds.js';
import type { Milestones, Order, OrderEvent, OrderState } from './order.js';
import { created } from './placement.js';
import { keptAfter } from './refunds.js';
import { afterReturnStep } from './returns.js';
import { afterParcelStep } from './shipping.js';

export const evolve = (order: OrderState, event: OrderEvent, id: string): OrderState => {
  if (event.type === 'order.created') return created(event, id);
  if (!order) return undefined;
  const version = order.version + 1;
  return {
    ...order,
    ...changeBy(event, order),
    ...milestoneAfter(event.type, event.time, version),
    updatedAt: event.time,
    version,
  };
};

const changeBy = (event: Exclude<OrderEvent, { type: 'order.created' }>, order: Order): Partial<Order> => {
  const { type, data } = event;
  switch (type) {
    case 'order.discounted':
      return { discount: data.discount };
    case 'order.held':
    case 'order.released':
      return afterHoldStep(event, order);
    case 'order.address-changed':
      return data.shippingAddress ? { shippingAddress: data.shippingAddress } : {};
    case 'order.customer-changed':
      return {
        ...(data.customer && { customer: data.customer }),
        ...(data.billingAddress !== undefined && { billingAddress: data.billingAddress }),
      };
    case 'order.sent':
      return { status: orderStatusAfter[type], ...(data.shipment && { shipment: data.shipment }) };
    case 'order.shipment-changed':
      return data.shipment ? { shipment: data.shipment } : {};
    case 'order.found-unpaid':
      return {};
    case 'order.cancelled':
      return { status: orderStatusAfter[type], cancelReason: data.reason };
    case 'order.confirmed':
    case 'order.delivered':
      return { status: orderStatusAfter[type] };
    case 'order.items-cancelled':
      return { ...afterItemsCancelled(event, order), ...keptAfter(data, order) };
    case 'order.parcel-sent':
    case 'order.parcel-tracking-changed':
    case 'order.parcel-delivered':
      return afterParcelStep(event, order);
    case 'order.return-received':
      return { ...afterReturnStep(event, order), ...keptAfter(data, order) };
    case 'order.return-opened':
    case 'order.return-cancelled':
      return afterReturnStep(event, order);
  }
};

const milestones: Readonly<Record<string, (time: string, version: number) => Milestones>> = {
  'order.sent': (sentAt) => ({ sentAt }),
  'order.delivered': (deliveredAt) => ({ deliveredAt }),
  'order.address-changed': (_, addressVersion) => ({ addressVersion }),
  'order.items-cancelled': (_, itemsVersion) => ({ itemsVersion }),
  'order.parcel-sent': (_, itemsVersion) => ({ itemsVersion }),
};

export const milestoneTypes: readonly string[] = Object.keys(milestones);

/** Milestones need no data of their events, so that a reader can add them to an order without loading its whole stream. */
export const milestoneAfter = (type: string, time: string, version: number): Milestones | undefined =>
  milestones[type]?.(time, version);
