// The mails are plain text, so nothing in them needs escaping. If you add HTML, escape every value that you put into it.
import { orderNumberOf, type Shipment } from '@ordermill/contracts';

export interface Message {
  readonly subject: string;
  readonly text: string;
}

interface Sent {
  /** Counts the parcels of an order that is not sent whole. */
  readonly number?: number;
  readonly shipment?: Shipment | null;
}

export const shipmentMessage = (orderId: string, { number, shipment }: Sent): Message => {
  const order = `order #${orderNumberOf(orderId)}`;
  const subject = number === undefined ? `Your ${order} is on its way` : `Parcel ${number} of your ${order} is on its way`;
  return withTracking(subject, shipment);
};

export const trackingMessage = (orderId: string, { number, shipment }: Sent): Message => {
  const order = `order #${orderNumberOf(orderId)}`;
  const what = number === undefined ? `Your ${order}` : `Parcel ${number} of your ${order}`;
  return withTracking(`${what} has new tracking details`, shipment);
};

const withTracking = (subject: string, shipment: Sent['shipment']): Message => {
  const lines = [`${subject}.`];
  if (shipment?.carrier) lines.push(`Carrier: ${shipment.carrier}`);
  if (shipment?.trackingNumber) lines.push(`Tracking number: ${shipment.trackingNumber}`);
  if (shipment?.trackingUrl) lines.push(`Follow it at ${shipment.trackingUrl}`);
  return { subject, text: lines.join('\n') };
};

interface Voucher {
  readonly code: string;
  readonly amount: string;
  readonly currency: string;
  readonly expiresAt: string;
  readonly locked: boolean;
}

export const voucherMessage = (orderId: string, { code, amount, currency, expiresAt, locked }: Voucher): Message => {
  const lines = [
    `Your order #${orderNumberOf(orderId)} has earned you a voucher of ${amount} ${currency}.`,
    `Its code is ${code}, and it expires on ${expiresAt.slice(0, 10)}.`,
  ];
  if (locked) lines.push('You can use it as soon as the order has been delivered.');
  return { subject: `Your voucher of ${amount} ${currency}`, text: lines.join('\n') };
};
