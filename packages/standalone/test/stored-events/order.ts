import type { StoredEvents } from './version.js';

const order = { userId: 'ada', amount: '9.99', currency: 'EUR' };
const placed = { ...order, description: 'tea', paymentMode: 'auto', discount: '0.00' };
const items = [{ name: 'tea', price: '3.33', quantity: 3 }];
const voucherCode = '2222-3333-4444';
const address = { name: 'Ada', line1: '1 Mill Lane', line2: null, city: 'Leeds', region: null, postalCode: null, country: 'GB' };
const cancelled = { ...order, discount: '0.00', reason: 'cancelled_by_user' };
const part = { ...order, number: 1, lines: [{ line: 0, quantity: 1 }] };
const refundedPart = { ...part, refund: '3.33', kept: '6.66', noGoodsLeft: false };

export const orderEvents: StoredEvents = {
  'order.created': [
    { stored: { ...placed, items }, reads: { ...placed, items, voucherCode: null } },
    { stored: { ...placed, paymentMode: 'manual', items: [], voucherCode } },
  ],
  'order.discounted': [{ stored: { ...placed, discount: '5.00', voucherCode } }],
  'order.confirmed': [{ stored: order }],
  'order.sent': [{ stored: { ...order, discount: '0.00' } }],
  'order.held': [{ stored: { ...order, disputeId: 'du_1' } }],
  'order.released': [{ stored: { ...order, disputeId: 'du_1' } }],
  'order.shipment-changed': [{ stored: { ...order, shipment: { carrier: 'Post', trackingNumber: 'PX1', trackingUrl: null } } }],
  'order.address-changed': [{ stored: { ...order, shippingAddress: address } }],
  'order.customer-changed': [{ stored: { ...order, customer: { id: 'ada', email: 'ada@example.org', name: null } } }],
  'order.items-cancelled': [{ stored: refundedPart }],
  'order.parcel-sent': [{ stored: { ...part, shipment: { carrier: 'Post', trackingNumber: 'PX1', trackingUrl: null } } }],
  'order.parcel-tracking-changed': [
    { stored: { ...part, shipment: { carrier: null, trackingNumber: 'PX2', trackingUrl: null } } },
  ],
  'order.parcel-delivered': [{ stored: part }],
  'order.return-opened': [{ stored: { ...part, reason: 'Too small' } }],
  'order.return-received': [{ stored: refundedPart }],
  'order.found-unpaid': [{ stored: { userId: 'ada', amount: '9.99', currency: 'EUR' } }],
  'order.return-cancelled': [{ stored: part }],
  'order.noted': [{ stored: { note: 'Ring twice.' } }],
  'order.delivered': [{ stored: order }],
  'order.cancelled': [
    { stored: cancelled, reads: { ...cancelled, voucherCode: null, detail: null } },
    { stored: { ...cancelled, voucherCode, reason: 'voucher_rejected', detail: 'expired' } },
  ],
};
