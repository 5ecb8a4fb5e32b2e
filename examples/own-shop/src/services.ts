import { inventory } from './inventory/index.js';
import { mail } from './mail/index.js';
import { payments } from './payments/index.js';
import { vouchers } from './vouchers/index.js';

/** This shop's own services. `payments` and `vouchers` replace two of Ordermill's, and the others are added. */
export const services = [payments, vouchers, inventory, mail];

/** What all processes of this shop must agree on, in development and in production. */
export const shopSettings = {
  EXTRA_SERVICES: 'inventory,mail',
  ORDER_APPROVALS: 'inventory',
  PAYMENT_GATEWAY: process.env.STRIPE_SECRET_KEY?.trim() ? 'stripe' : 'custom',
  PAYMENT_POLICY: 'card',
  CARD_ENTRY: 'hosted',
};

/** Sets the environment variables that are unset or empty. */
export const useDefaults = (defaults: Readonly<Record<string, string>>): void => {
  for (const [name, value] of Object.entries(defaults)) {
    const given = process.env[name] ?? '';
    if (given.trim() === '') process.env[name] = value;
  }
};
