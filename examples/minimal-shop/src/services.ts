import { vouchers } from './vouchers.js';

/** This shop's own services. Each replaces the built-in service of its name, or is added. */
export const services = [vouchers];

/** What all processes of this shop must agree on, in development and in production. */
export const shopSettings = {
  SHOP_NAME: 'My Shop',
};
