import type { Shipment, ShippingAddress } from '@ordermill/contracts';
import { type Approval, approve, reject, type Rejection } from './approvals.js';
import { cancel, cancelItems, cancelUnsent, type Cause, type ItemsToCancel } from './cancellation.js';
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
import { expectNotErased, type OrderEvent, orderNotFound, type OrderState, type Origin } from './order.js';
import { applyDiscount, confirm, type Discount, type NewOrder, type Paid, place } from './placement.js';
import { type Arrival, cancelReturn, type NewReturn, openReturn, receiveReturn } from './returns.js';
import {
  changeAddress,
  changeTracking,
  deliver,
  deliverParcel,
  type NewParcel,
  type NewTracking,
  send,
  sendParcel,
} from './shipping.js';

// The commands of an order. The rules of each topic are in a file beside this one, and follow-ups.ts says what follows an event.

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
  if (hasAddressOrTracking(command)) expectNotErased(order);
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

/** Both are personal data, which an erased order must not get. */
const hasAddressOrTracking = (command: OrderCommand): boolean => {
  const { type } = command;
  if (type === 'send' || type === 'deliver' || type === 'send-parcel' || type === 'change-tracking')
    return Boolean(command.shipment);
  return type === 'change-address';
};
