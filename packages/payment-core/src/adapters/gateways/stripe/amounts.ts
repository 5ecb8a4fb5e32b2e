import { decimalsOf, formatMoney, parseMoney } from '@ordermill/kernel';

// https://docs.stripe.com/currencies#special-cases and #zero-decimal
const decimalsAtStripe: ReadonlyMap<string, number> = new Map([
  ['ISK', 2],
  ['UGX', 2],
  ['MGA', 0],
]);

const threeDecimals = 3;

/** The amount in Stripe's smallest unit of the currency, or undefined if it is not a whole number of these units. */
export const stripeAmount = (amount: string, currency: string): number | undefined => {
  const decimals = decimalsOf(currency);
  const { minor } = parseMoney(amount, currency);
  const units = minor * 10 ** ((decimalsAtStripe.get(currency) ?? decimals) - decimals);
  // In currencies with three decimals, Stripe requires the last one to be 0.
  const isExact = Number.isInteger(units) && (decimals !== threeDecimals || units % 10 === 0);
  return isExact ? units : undefined;
};

/** The reverse of `stripeAmount`. */
export const fromStripeAmount = (units: number, currency: string): string => {
  const decimals = decimalsOf(currency);
  const minor = Math.round(units * 10 ** (decimals - (decimalsAtStripe.get(currency) ?? decimals)));
  return formatMoney({ minor, currency });
};
