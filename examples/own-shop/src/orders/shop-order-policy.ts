import type { ShippingAddress } from '@ordermill/contracts';
import { DomainError } from '@ordermill/kernel';
import { OrderPolicy, type OrderToCheck } from '@ordermill/order-core';
import { priceList, standardTaxRate } from './price-list.js';

const servedCountries = new Set(['AT', 'DE', 'NL']);
const taxRates = new Set(['0', '7', '19']);

const refuse = (code: string, message: string): DomainError => new DomainError('unprocessable', code, message);

export class ShopOrderPolicy extends OrderPolicy {
  /** Customers buy at the prices of the list. Staff and the storefront may also give discounts, and add postage. */
  override async checkOrder({ isTrusted, currency, items }: OrderToCheck): Promise<void> {
    if (items.some(({ metadata }) => !taxRates.has(metadata?.taxRate ?? standardTaxRate)))
      throw refuse('unknown_tax_rate', `The metadata taxRate must be one of ${[...taxRates].join(', ')}.`);
    if (isTrusted) return;
    if (currency !== 'EUR') throw refuse('wrong_currency', 'We sell in EUR only.');
    if (items.length === 0) throw refuse('no_items', 'An order needs items.');
    for (const { name, sku, kind, price, metadata } of items) {
      const product = priceList.get(sku ?? '');
      if (!product || kind !== undefined) throw refuse('unknown_product', `We do not sell "${name}". Check its SKU.`);
      if (price !== product.price) throw refuse('wrong_price', `${sku} costs ${product.price}.`);
      // The invoice takes the rate from here, so a customer must not choose it either.
      const taxRate = metadata?.taxRate ?? standardTaxRate;
      if (taxRate !== product.taxRate) throw refuse('wrong_tax_rate', `${sku} needs the metadata taxRate: "${product.taxRate}".`);
    }
  }

  override async checkAddress({ country }: ShippingAddress): Promise<void> {
    if (!servedCountries.has(country)) throw refuse('country_not_served', `We do not ship to ${country}.`);
  }
}
