import { addMoney, currencyDecimals, formatMoney, multiplyMoney, parseMoney } from '@ordermill/kernel';
import { isZero } from './money.js';

/** The value of a field, or the error to show. */
export type Typed<Value> =
  | { readonly value: Value; readonly problem?: undefined }
  | { readonly value?: undefined; readonly problem: string };

/** Reads an amount of zero or more, in any language: `12,50`, `1.234,56`, `1'234.50`, `€12.50`. The value has the decimals of the currency. */
export const readAmount = (text: string, currency: string): Typed<string> => {
  const decimals = currencyDecimals.get(currency) ?? 0;
  const bare = withoutCurrency(text, currency);
  const readings = readingsOf(bare);
  const [fractional, grouped] = readings.toSorted((a, b) => Number(a) - Number(b));
  if (fractional === undefined) return { problem: `Enter an amount like ${(207).toFixed(decimals)}` };
  // `1.234` is how dinars are written, and yen have no fractions. In euros it may be a thousand or a slip.
  const isClear = grouped === undefined || decimals === 0 || (decimals >= 3 && bare.includes('.'));
  if (!isClear) return twoMeanings(fractional, grouped);
  const number = decimals === 0 ? (grouped ?? fractional) : fractional;
  const [whole = '', fraction = ''] = number.split('.');
  if (fraction.length > decimals) return { problem: `${currency} has ${decimals === 0 ? 'no' : decimals} decimals` };
  if (whole.length > 11) return { problem: 'This amount is too large' };
  return { value: formatMoney(parseMoney(number, currency)) };
};

/** The error to show for a typed amount that must be above zero, or null. */
export const priceProblem = (price: string, currency: string): string | null => {
  const { value, problem } = readAmount(price, currency);
  return problem ?? (isZero(value) ? 'Enter an amount above zero' : null);
};

/** The exact sum of the lines with a valid price and quantity. Null if it is too large to be exact. */
export const totalOf = (
  lines: readonly { readonly price: string; readonly quantity: number }[],
  currency: string,
): string | null => {
  try {
    const amounts = lines.flatMap(({ price, quantity }) => {
      const { value } = readAmount(price, currency);
      return value && Number.isSafeInteger(quantity) && quantity > 0
        ? [multiplyMoney(parseMoney(value, currency), quantity)]
        : [];
    });
    return formatMoney(amounts.reduce(addMoney, { minor: 0, currency }));
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
};

export const readQuantity = (text: string): Typed<number> => {
  const [first, second] = readingsOf(text);
  if (first !== undefined && second !== undefined) return twoMeanings(first, second);
  const value = Number(first);
  const isValid = !first?.includes('.') && value >= 1 && value <= 1_000_000;
  return isValid ? { value } : { problem: 'Enter a whole number from 1 to 1 million' };
};

/** Reads how many of `most` pieces are meant. An empty field means none. */
export const readPieces = (text: string, most: number): Typed<number> => {
  const [first, second] = text.trim() === '' ? ['0'] : readingsOf(text);
  if (first !== undefined && second !== undefined) return twoMeanings(first, second);
  const value = Number(first);
  return Number.isInteger(value) && value <= most ? { value } : { problem: `Enter a whole number from 0 to ${most}` };
};

/** Removes the code or symbol of this currency before or after the number. That of another currency stays, and so is refused. */
const withoutCurrency = (text: string, currency: string): string => {
  if (!currencyDecimals.has(currency)) return text;
  const symbols = (['symbol', 'narrowSymbol'] as const).flatMap((currencyDisplay) =>
    new Intl.NumberFormat(undefined, { style: 'currency', currency, currencyDisplay })
      .formatToParts(0)
      .flatMap(({ type, value }) => (type === 'currency' ? value.toUpperCase() : [])),
  );
  const typed = text.trim().toUpperCase();
  for (const sign of [currency, ...symbols]) {
    if (typed.startsWith(sign)) return typed.slice(sign.length);
    if (typed.endsWith(sign)) return typed.slice(0, -sign.length);
  }
  return text;
};

const twoMeanings = (one: string, other: string): Typed<never> => ({
  problem: `This can mean ${one} or ${other}. Write it without a thousands separator`,
});

/** Digits in groups of three, or of two and then three as in India, with one kind of separator. */
const groupedDigits = /^[1-9]\d{0,2}([., '])(?:(?:\d{3}\1)*|(?:\d{2}\1)*)\d{3}$/;

/** What the text means with a decimal point and with a decimal comma, as plain decimals without needless zeros. */
const readingsOf = (text: string): readonly string[] => {
  const plain = text
    .replaceAll(/[，．０-９]/g, (wide) => wide.normalize('NFKC'))
    .replaceAll(/\p{Cf}/gu, '')
    .replaceAll(/\s+/g, ' ')
    .replaceAll('’', "'")
    .trim()
    .replace(/(?<=\d[.,])\p{Dash}{1,2}$/u, ''); // 12,– is 12
  if (plain.length > 40 || !/\d/.test(plain)) return [];
  const readings = ['.', ','].flatMap((mark) => {
    const [whole = '', fraction = '', ...rest] = plain.split(mark);
    if (rest.length > 0 || /\D/.test(fraction) || (/\D/.test(whole) && !groupedDigits.test(whole))) return [];
    return `${BigInt(whole.replaceAll(/\D/g, ''))}.${fraction}`.replace(/\.?0*$/, '');
  });
  return [...new Set(readings)];
};
