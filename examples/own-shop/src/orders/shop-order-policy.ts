import type { ShippingAddress } from '@ordermill/contracts';
import { DomainError } from '@ordermill/kernel';
import { OrderPolicy, type OrderToCheck } from '@ordermill/order-core';
import { priceList } from '../price-list.js';

const servedCountries = new Set(['AT', 'DE', 'NL']);
const offer = [...priceList].map(([sku, { price }]) => `${sku} for ${price} EUR`).join(', ');

const refuse = (code: string, message: string): DomainError => new DomainError('unprocessable', code, message);

export class ShopOrderPolicy extends OrderPolicy {
  override describeForCustomers(): string {
    return `We sell ${offer}. Enter each item with one of these SKUs and its price.`;
  }

  /** Customers buy at the prices of the list. Staff and the storefront may also give discounts, and add postage. */
  override async checkOrder({ isTrusted, currency, items }: OrderToCheck): Promise<void> {
    if (isTrusted) return;
    if (currency !== 'EUR') throw refuse('wrong_currency', 'Choose EUR as the currency. We sell in no other.');
    if (items.length === 0) throw refuse('no_items', `Enter items instead of one amount. We sell ${offer}.`);
    for (const { name, sku, kind, price } of items) {
      const product = priceList.get(sku ?? '');
      if (!product) throw refuse('unknown_product', `Enter one of our SKUs for "${name}". We sell ${offer}.`);
      if (kind !== undefined) throw refuse('wrong_kind', `Leave out the kind of "${name}". Only staff add postage and fees.`);
      if (price !== product.price) throw refuse('wrong_price', `Enter ${product.price} as the price of ${sku}.`);
    }
  }

  override async checkAddress({ country }: ShippingAddress): Promise<void> {
    if (!servedCountries.has(country)) throw refuse('country_not_served', `We do not ship to ${country}.`);
  }
}
