import { z } from 'zod';
import type { AcceptedOrder } from './orders.js';
import type { LoggedEvent, Module } from './stored-state.js';

/** The types of all events of one order by service, oldest first. */
export type History = Readonly<Record<Module['name'], readonly string[]>>;

/** Returns the possible histories of an order by its first event. */
export type ExpectedHistories = (created: LoggedEvent) => readonly History[];

/** A paid order that earned a voucher. */
export const deliveredWithVoucher: History = {
  order: ['order.created', 'order.confirmed', 'order.sent', 'order.delivered'],
  payment: ['payment.requested', 'payment.confirmed'],
  voucher: ['voucher.issued'],
};

const declined: History = {
  order: ['order.created', 'order.cancelled'],
  payment: ['payment.requested', 'payment.declined'],
  voucher: ['voucher.withheld'],
};
const refunded = ['payment.requested', 'payment.confirmed', 'payment.refunded'];

const delivered = (earns: boolean): History => ({ ...deliveredWithVoucher, voucher: earns ? ['voucher.issued'] : [] });

/** An order can be cancelled at any moment before its delivery, also while its payment is under way. */
const cancelled = (earns: boolean): readonly History[] => [
  declined,
  { ...declined, payment: ['payment.voided'] },
  { ...declined, payment: refunded },
  { ...declined, order: ['order.created', 'order.confirmed', 'order.cancelled'], payment: refunded },
  ...[declined.voucher, ...(earns ? [['voucher.issued', 'voucher.revoked']] : [])].map((voucher) => ({
    order: ['order.created', 'order.confirmed', 'order.sent', 'order.cancelled'],
    payment: refunded,
    voucher,
  })),
];

const createdData = z.object({ description: z.string(), amount: z.string(), currency: z.string() });
const voucherThreshold = 100;

/** The possible histories follow from the price, the description and the answer to a cancellation. */
export const historiesAfter = (accepted: readonly AcceptedOrder[]): ExpectedHistories => {
  const cancellations = new Map(accepted.map((order) => [order.id, order.cancelled]));
  return ({ subject, data }) => {
    const { description, amount, currency } = createdData.parse(data);
    const earns = currency === 'EUR' && Number(amount) > voucherThreshold;
    const wasCancelled = cancellations.get(subject);
    if (wasCancelled !== undefined) return wasCancelled ? cancelled(earns) : [delivered(earns)];
    if (description.startsWith('test')) return [delivered(earns)];
    return description.startsWith('xxx') ? [declined] : [declined, delivered(earns)];
  };
};
