import { formatMoney, parseMoney } from '@ordermill/kernel';
import type { Invoice } from './entities.js';

/** Writes an invoice as plain text. Prices include tax, which is rounded once for each rate. */
export const formatInvoice = ({ number, issuedAt, address, currency, items }: Invoice): string => {
  const format = (minor: number): string =>
    `${minor < 0 ? '-' : ''}${formatMoney({ minor: Math.abs(minor), currency })} ${currency}`;
  const lines = [`Invoice ${number} of ${issuedAt?.toISOString().slice(0, 10)}`, ''];
  if (address) {
    const { company, name, line1, line2, postalCode, city, country } = address;
    lines.push(...[company, name, line1, line2, postalCode, city, country].flatMap((line) => line ?? []), '');
  }

  const amountsByRate = new Map<string, number>();
  let beforeDiscounts = 0;
  let total = 0;
  for (const { name, price, quantity, isDiscount, taxRate } of items) {
    const amount = parseMoney(price, currency).minor * (isDiscount ? -quantity : quantity);
    lines.push(`${quantity} x ${name}: ${format(amount)}`);
    total += amount;
    if (amount <= 0) continue;
    amountsByRate.set(taxRate, (amountsByRate.get(taxRate) ?? 0) + amount);
    beforeDiscounts += amount;
  }

  lines.push('', `Total: ${format(total)}`);
  for (const [rate, amount] of amountsByRate) {
    // A discount reduces the amounts of all rates in proportion.
    const discounted = (amount * total) / beforeDiscounts;
    const tax = Math.round((discounted * Number(rate)) / (100 + Number(rate)));
    lines.push(`Includes ${rate} % tax: ${format(tax)}`);
  }
  return `${lines.join('\n')}\n`;
};
