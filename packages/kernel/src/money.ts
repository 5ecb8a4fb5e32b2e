import { invalidField } from './domain-error.js';

/** An exact amount in whole minor units (EUR cents, JPY yen, KWD fils), never negative, at most 2^53 - 1. */
export interface Money {
  readonly minor: number;
  readonly currency: string;
}

/** The number of decimals of a currency. Throws `invalid_request` for the field `path` when the code is not an active one of ISO 4217. */
export const decimalsOf = (currency: string, path = 'currency'): number => {
  const decimals = currencyDecimals.get(currency);
  if (decimals === undefined) throw invalidField(path, `"${currency.slice(0, 20)}" is not an active ISO 4217 currency code`);
  return decimals;
};

/**
 * Reads a decimal string or a JSON number (`"207.00"`, `207`) exactly.
 * Throws `invalid_request` for the field `path` when the value has a sign, an exponent or more decimals than the currency.
 */
export const parseMoney = (value: string | number, currency: string, path = 'amount'): Money => {
  const decimals = decimalsOf(currency);
  const [, whole, fraction = ''] = /^(\d{1,15})(?:\.(\d+))?$/.exec(String(value)) ?? [];
  if (whole === undefined) throw invalidField(path, 'must be a plain decimal number, such as "207.00"');
  if (fraction.length > decimals) throw invalidField(path, `${currency} has ${decimals} decimals, ${fraction.length} were given`);
  const minor = Number(whole + fraction.padEnd(decimals, '0'));
  if (!Number.isSafeInteger(minor)) throw invalidField(path, 'is too large');
  return { minor, currency };
};

/** Writes all decimals of the currency: EUR `"207.00"`, JPY `"100"`. */
export const formatMoney = ({ minor, currency }: Money): string => {
  const decimals = decimalsOf(currency);
  const digits = String(minor).padStart(decimals + 1, '0');
  return decimals === 0 ? digits : `${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
};

// The functions below throw TypeError when the currencies differ, and RangeError when the result is not exact.

export const addMoney = (a: Money, b: Money): Money => {
  checkCurrency(a, b);
  return { minor: exact(a.minor + b.minor), currency: a.currency };
};

/** Never below zero. */
export const subtractMoney = (a: Money, b: Money): Money => {
  checkCurrency(a, b);
  return { minor: Math.max(0, a.minor - b.minor), currency: a.currency };
};

/** `quantity` is a whole number. */
export const multiplyMoney = (price: Money, quantity: number): Money => ({
  minor: exact(price.minor * quantity),
  currency: price.currency,
});

/** Negative when `a` is less than `b`, zero when they are equal, otherwise positive. */
export const compareMoney = (a: Money, b: Money): number => {
  checkCurrency(a, b);
  return a.minor - b.minor;
};

/**
 * The default refund for `pieces` more pieces of a line, in minor units. Each piece is worth an equal part of the line's net amount, rounded
 * down. The piece that empties the line also gets the rest of that division, so no cent is lost.
 */
export const defaultRefundOf = (
  line: { readonly netMinor: number; readonly quantity: number; readonly cancelled: number; readonly returned: number },
  pieces: number,
): number => {
  const rest = line.netMinor % line.quantity;
  const emptiesLine = pieces > 0 && line.cancelled + line.returned + pieces === line.quantity;
  return ((line.netMinor - rest) / line.quantity) * pieces + (emptiesLine ? rest : 0);
};

const checkCurrency = (a: Money, b: Money): void => {
  if (a.currency !== b.currency) throw new TypeError(`${a.currency} and ${b.currency} cannot be combined`);
};

const exact = (minor: number): number => {
  if (!Number.isSafeInteger(minor)) throw new RangeError('The amount is too large to be exact');
  return minor;
};

const codesByDecimals: Readonly<Record<number, string>> = {
  0: 'BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF',
  2: `AED AFN ALL AMD AOA ARS AUD AWG AZN BAM BBD BDT BMD BND BOB BOV BRL BSD BTN BWP BYN BZD CAD CDF CHE CHF CHW CNY COP COU CRC
      CUP CVE CZK DKK DOP DZD EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GTQ GYD HKD HNL HTG HUF IDR ILS INR IRR JMD KES KGS KHR
      KPW KYD KZT LAK LBP LKR LRD LSL MAD MDL MGA MKD MMK MNT MOP MRU MUR MVR MWK MXN MXV MYR MZN NAD NGN NIO NOK NPR NZD PAB PEN
      PGK PHP PKR PLN QAR RON RSD RUB SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD SSP STN SVC SYP SZL THB TJS TMT TOP TRY TTD TWD TZS
      UAH USD USN UYU UZS VED VES WST XAD XCD XCG YER ZAR ZMW ZWG`,
  3: 'BHD IQD JOD KWD LYD OMR TND',
  4: 'CLF UYW',
};

/** The number of decimals of every active ISO 4217 code that has a minor unit. Metals, test codes and some funds have none. */
export const currencyDecimals: ReadonlyMap<string, number> = new Map(
  Object.entries(codesByDecimals).flatMap(([decimals, codes]) =>
    codes.split(/\s+/).map((code) => [code, Number(decimals)] as const),
  ),
);
