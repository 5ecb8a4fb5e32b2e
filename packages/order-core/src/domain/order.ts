import { orderStatusAfter, type Shipment, type ShippingAddress } from '@ordermill/contracts';
import { type Approval, approve, reject, type Rejection } from './approvals.js';
import { afterItemsCancelled, cancel, cancelItems, cancelUnsent, type Cause, type ItemsToCancel } from './cancellation.js';
import { changeCustomer, type CustomerCorrection } from './customer.js';
import {
  type DisputeStep,
  followDispute,
  followWithdrawal,
  holdByAdmin,
  type Release,
  releaseByAdmin,
  type WithdrawalStep,
} from './holds.js';
import { afterHoldStep } from './legacy/holds.js';
import { applyDiscount, confirm, created, type Discount, type NewOrder, type Paid, place } from './placement.js';
import { afterReturnStep, type Arrival, cancelReturn, type NewReturn, openReturn, receiveReturn } from './returns.js';
import {
  afterParcelStep,
  changeAddress,
  changeTracking,
  deliver,
  deliverParcel,
  type NewParcel,
  type NewTracking,
  send,
  sendParcel,
} from './shipping.js';
import {
  expectNotErased,
  type Milestones,
  type Order,
  type OrderEvent,
  orderNotFound,
  type OrderState,
  type Origin,
} from './state.js';

// The commands and events of an order. The rules of each topic are in a file beside this one, and follow-ups.ts says what follows an event.

/** What a merchant changes. */
export type OrderChange =
  | { readonly type: 'change-address'; readonly shippingAddress: ShippingAddress }
  | ({ readonly type: 'change-customer' } & CustomerCorrection)
  | ({ readonly type: 'hold-by-admin' | 'release-by-admin' } & Release)
  | ({ readonly type: 'cancel-items' } & ItemsToCancel)
  | ({ readonly type: 'open-return' } & NewReturn)
  | ({ readonly type: 'receive-return' } & Arrival)
  | { readonly type: 'cancel-return'; readonly number: number };

/** A step from payment to delivery. */
export type OrderStep =
  | ({ readonly type: 'discount' } & Discount)
  | { readonly type: 'confirm'; readonly paid: Paid }
  | DisputeStep
  | WithdrawalStep
  | ({ readonly type: 'approve' } & Approval)
  | ({ readonly type: 'reject' } & Rejection)
  | { readonly type: 'send' | 'deliver'; readonly shipment?: Shipment | undefined }
  | ({ readonly type: 'send-parcel' } & NewParcel)
  | ({ readonly type: 'change-tracking' } & NewTracking)
  | { readonly type: 'deliver-parcel'; readonly number: number };

export type OrderCommand = Origin &
  (
    | ({ readonly type: 'place' } & NewOrder)
    | OrderStep
    | OrderChange
    | ({ readonly type: 'cancel' } & Cause)
    | ({ readonly type: 'cancel-unsent' } & Cause)
  );

export const decide = (command: OrderCommand, order: OrderState): readonly OrderEvent[] => {
  if (command.type === 'place') return place(command, order);
  if (!order) throw orderNotFound();
  if ('shippingAddress' in command || ('shipment' in command && command.shipment)) expectNotErased(order);
  switch (command.type) {
    case 'discount':
      return applyDiscount(command, order);
    case 'confirm':
      return confirm(command, order);
    case 'hold':
    case 'release':
    case 'lose':
      return followDispute(command, order);
    case 'hold-until-paid':
    case 'release-as-paid':
      return followWithdrawal(command, order);
    case 'approve':
      return approve(command, order);
    case 'reject':
      return reject(command, order);
    case 'hold-by-admin':
      return holdByAdmin(command, order);
    case 'release-by-admin':
      return releaseByAdmin(command, order);
    case 'change-address':
      return changeAddress(command, order);
    case 'change-customer':
      return changeCustomer(command, order);
    case 'send':
      return send(command, order);
    case 'deliver':
      return deliver(command, order);
    case 'send-parcel':
      return sendParcel(command, order);
    case 'change-tracking':
      return changeTracking(command, order);
    case 'deliver-parcel':
      return deliverParcel(command, order);
    case 'cancel':
      return cancel(command, order);
    case 'cancel-unsent':
      return cancelUnsent(command, order);
    case 'cancel-items':
      return cancelItems(command, order);
    case 'open-return':
      return openReturn(command, order);
    case 'receive-return':
      return receiveReturn(command, order);
    case 'cancel-return':
      return cancelReturn(command, order);
  }
};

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
      return data.customer ? { customer: data.customer } : {};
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
      return afterItemsCancelled(event, order);
    case 'order.parcel-sent':
    case 'order.parcel-tracking-changed':
    case 'order.parcel-delivered':
      return afterParcelStep(event, order);
    case 'order.return-opened':
    case 'order.return-received':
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
