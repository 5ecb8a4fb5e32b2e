import { vouchers } from './vouchers.js';

/** This shop's own services. Each replaces the built-in service of its name, or is added. */
export const services = [vouchers];

/** What all processes of this shop must agree on, in development and in production. */
export const shopSettings = {
  // All services use one database. A shop cannot change this once it has data.
  DATABASE_LAYOUT: 'shared',
  SHOP_NAME: 'My Shop',
};
