import type { OrderItem } from '@ordermill/contracts';
import { maximumAmount } from '@ordermill/contracts/internal';
import { compareMoney, decimalsOf, DomainError, formatMoney, invalidField, type Money, parseMoney } from '@ordermill/kernel';
import { sumOf } from './shares.js';

type ItemInput = Omit<OrderItem, 'price' | 'kind'> & {
  readonly price: string | number;
  readonly kind?: OrderItem['kind'] | 'goods' | null;
};

export interface PriceInput {
  readonly currency: string;
  /** Allows negative prices and a total of zero. */
  readonly mayDiscount?: boolean;
  readonly amount?: string | number | undefined;
  readonly items?: readonly ItemInput[] | undefined;
}

export interface Price {
  readonly amount: string;
  readonly items: readonly OrderItem[];
}

/**
 * Returns the total of an order from its amount or its items. If both are given, they must agree. Throws DomainError, which names the invalid
 * field.
 */
export const priceOrder = ({ currency, amount, items, mayDiscount = false }: PriceInput): Price => {
  if (amount === undefined && items === undefined) throw invalidField('amount', 'amount or items is required');
  const maximum = maximumOf(currency);
  const limited = (money: Money, path: string): Money => {
    if (compareMoney(money, maximum) > 0) throw invalidField(path, `must be at most ${maximumAmount}`);
    return money;
  };
  const priceOf = (value: string | number, path: string): Money => limited(parseMoney(value, currency, path), path);
  const stated = amount === undefined ? undefined : priceOf(amount, 'amount');
  if (stated?.minor === 0 && !mayDiscount) throw invalidField('amount', 'must be more than zero');
  const lines = (items ?? []).map(({ name, price: signed, quantity, sku, kind, metadata }, index) => {
    const path = `items.${index}.price`;
    const price = priceOf(String(signed).replace(/^-/, ''), path);
    const isDiscount = Number(signed) < 0;
    if (isDiscount && !mayDiscount)
      throw invalidField(path, 'must not be negative: only the storefront and admins give discounts');
    return { name, price, quantity, sku, kind, isDiscount, metadata };
  });
  const gross = sumOf(lines.map(({ price, quantity, isDiscount }) => (isDiscount ? 0 : price.minor * quantity)));
  const discounts = sumOf(lines.map(({ price, quantity, isDiscount }) => (isDiscount ? price.minor * quantity : 0)));
  // With the limit on the sum before discounts, every sum that passes is exact.
  const minor = limited({ minor: gross, currency }, 'items').minor - discounts;
  if (minor < 0) throw invalidField('items', 'must not add up to less than zero');
  const sum = { minor, currency };
  if (stated && items && compareMoney(stated, sum) !== 0) throw totalMismatch(stated, sum);
  if (!stated && minor === 0 && !mayDiscount) throw invalidField('items', 'must add up to more than zero');
  return {
    amount: formatMoney(stated ?? sum),
    items: lines.map(({ name, price, quantity, sku, kind, isDiscount, metadata }) => ({
      name,
      price: formatMoney(price),
      quantity,
      ...(sku && { sku }),
      ...(isDiscount && { isDiscount }),
      ...(kind && kind !== 'goods' && { kind }),
      ...(metadata && { metadata }),
    })),
  };
};

/** The price with its sign. */
export const signedPriceOf = ({ price, isDiscount }: OrderItem): string => (isDiscount ? `-${price}` : price);

const maximumOf = (currency: string): Money =>
  parseMoney(decimalsOf(currency) === 0 ? Math.floor(Number(maximumAmount)) : maximumAmount, currency);

const totalMismatch = (stated: Money, sum: Money): DomainError => {
  const message = `the items add up to ${formatMoney(sum)} ${sum.currency}, not ${formatMoney(stated)}`;
  return new DomainError('unprocessable', 'total_mismatch', message, { errors: [{ path: 'amount', message }] });
};
