import { compareMoney, currencyDecimals, formatMoney, invalidField, parseMoney, subtractMoney } from '@ordermill/kernel';

/** An order of `currency` whose charged amount is strictly above `threshold` earns `value`. */
export abstract class VoucherRule {
  abstract readonly threshold: string;
  abstract readonly value: string;
  abstract readonly currency: string;
  /** Milliseconds until a voucher expires. */
  abstract readonly timeToLive: number;
}

export interface EarningOrder {
  readonly userId: string;
  readonly amount: string;
  readonly currency: string;
  readonly discount: string;
}

/** An order after a cancellation of items or a return. `kept` is what is left of its charge. */
export interface ReducedOrder {
  readonly kept: string;
  readonly currency: string;
}

export const earns = ({ amount, currency, discount }: Omit<EarningOrder, 'userId'>, rule: VoucherRule): boolean => {
  if (currency !== rule.currency) return false;
  const charged = subtractMoney(parseMoney(amount, currency), parseMoney(discount, currency));
  return compareMoney(charged, parseMoney(rule.threshold, currency)) > 0;
};

/** Checks the answer of a policy, and writes its amounts with all decimals. Throws a DomainError that names the invalid field. */
export const parseRule = (answer: unknown): VoucherRule => {
  if (typeof answer !== 'object' || answer === null) throw invalidField('rule', 'must be an object, or undefined for no voucher');
  const { threshold, value, currency, timeToLive }: Partial<Record<keyof VoucherRule, unknown>> = answer;
  if (typeof currency !== 'string' || !currencyDecimals.has(currency))
    throw invalidField('currency', 'must be an active ISO 4217 code, such as "EUR"');
  if (typeof threshold !== 'string') throw invalidField('threshold', 'must be a string, such as "100.00"');
  if (typeof value !== 'string') throw invalidField('value', 'must be a string, such as "5.00"');
  const worth = parseMoney(value, currency, 'value');
  if (worth.minor === 0) throw invalidField('value', 'must be above zero; return undefined for no voucher');
  return {
    threshold: formatMoney(parseMoney(threshold, currency, 'threshold')),
    value: formatMoney(worth),
    currency,
    timeToLive: parseTimeToLive(timeToLive),
  };
};

/** As for VOUCHER_TTL_DAYS, so that the expiry is always a valid date. */
export const maxTimeToLiveMs = 100_000 * 86_400_000;

export const parseTimeToLive = (timeToLive: unknown): number => {
  if (typeof timeToLive !== 'number' || !(timeToLive >= 1 && timeToLive <= maxTimeToLiveMs))
    throw invalidField('timeToLive', 'must be a number of milliseconds above zero, and at most 100,000 days');
  return Math.round(timeToLive);
};
