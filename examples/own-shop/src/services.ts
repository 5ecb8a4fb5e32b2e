import { inventory } from './inventory/index.js';
import { invoices } from './invoices/index.js';
import { mail } from './mail/index.js';
import { orders } from './orders/index.js';
import { payments } from './payments/index.js';
import { rewards, withRewards } from './rewards/index.js';
import { vouchers } from './vouchers/index.js';

/** This shop's own services. `orders`, `payments` and `vouchers` replace three of Ordermill's, and the others are added. */
export const services = [orders, payments, withRewards(vouchers), inventory, invoices, mail, rewards];

/** What all processes of this shop must agree on, in development and in production. */
export const shopSettings = {
  // All services use one database. A shop cannot change this once it has data.
  DATABASE_LAYOUT: 'shared',
  ORDER_APPROVALS: 'inventory',
  PAYMENT_GATEWAY: process.env.STRIPE_SECRET_KEY?.trim() ? 'stripe' : 'custom',
  PAYMENT_POLICY: 'card',
  CARD_ENTRY: 'hosted',
  SHOP_NAME: 'Tea Shop',
  PORTAL_LINKS: JSON.stringify([{ on: 'order', label: 'Invoice', href: '/api/invoices/{orderId}' }]),
};
