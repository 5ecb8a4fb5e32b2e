import { compactCode } from '@ordermill/contracts';
import type { Order } from '../domain/order.js';

/** Only instances of earlier releases search these columns. */
export interface SearchColumns {
  readonly searchReference: string | null;
  readonly searchEmail: string | null;
  readonly searchName: string | null;
}

export const searchColumnsOf = ({ reference, customer, shippingAddress }: Order): SearchColumns => {
  const name = customer?.name ?? shippingAddress?.name;
  return {
    searchReference: reference ? fold(reference) : null,
    searchEmail: customer?.email ? fold(customer.email) : null,
    searchName: name ? fold(name) : null,
  };
};

/** The keys by which a search finds an order. The first character of a key says what it is. */
export const searchKeysOf = (
  { reference, customer, shippingAddress, shipment }: Pick<Order, 'reference' | 'customer' | 'shippingAddress' | 'shipment'>,
  paymentReference: string | null | undefined,
): readonly string[] => [
  ...new Set([
    ...[reference, customer?.email, paymentReference].flatMap((text) => (text ? [textKey(text)] : [])),
    ...(shipment?.trackingNumber ? [codeKey(shipment.trackingNumber)] : []),
    ...[customer?.name, shippingAddress?.name, shippingAddress?.company].flatMap((name) => (name ? nameKeys(name) : [])),
  ]),
];

/** Typed text finds the orders that have one of the `exact` keys, or a key that begins with `prefix`. */
export const keysFor = (typed: string): { readonly exact: readonly string[]; readonly prefix: string | undefined } => {
  const words = wordsOf(typed);
  return { exact: [textKey(typed), codeKey(typed)], prefix: words.length > 0 ? wordsKey(words) : undefined };
};

const textKey = (text: string): string => `=${fold(text)}`;

const codeKey = (code: string): string => `#${compactCode(fold(code))}`;

/** Single words are kept apart, so that a first name does not reach the key of every full name that begins with it. */
const wordsKey = (words: readonly string[]): string => `${words.length === 1 ? 'w' : 'n'}${words.join(' ')}`;

const mostPhrases = 6;

/** Each word, the name from each of its first words on, and the first and last word in both orders. */
const nameKeys = (name: string): readonly string[] => {
  const words = wordsOf(name);
  const ends = [...words.slice(0, 1), ...words.slice(1).slice(-1)];
  const phrases = [...words.slice(0, mostPhrases).map((_, index) => words.slice(index)), ends, ends.toReversed()];
  return words.length > 0 ? [...words.map((word) => [word]), ...phrases].map(wordsKey) : [];
};

const wordsOf = (text: string): readonly string[] => fold(text).match(/[^\p{P}\s]+/gu) ?? [];

/** A row of an index holds about 2,700 bytes. */
const longestKey = 600;

/** Letters that Unicode does not split into a letter and an accent. */
const plainLetters: Readonly<Record<string, string>> = { Æ: 'AE', Ð: 'D', Đ: 'D', Ħ: 'H', Ł: 'L', Ø: 'O', Œ: 'OE', Þ: 'TH' };

/**
 * Removes differences of letter case, accents, width, spaces, dashes and apostrophes, and the # before a number. In a database with the locale C, `upper`
 * would change only ASCII.
 */
const fold = (text: string): string => {
  const folded = text
    .replaceAll(/[‘’ʼ´`]/g, "'")
    .normalize('NFKD')
    .replaceAll(/[\u0300-\u036F]/g, '') // other marks, such as the vowels of Hindi, are no accents
    .toLowerCase()
    .toUpperCase()
    .normalize('NFC')
    .replaceAll(/[^ -~]/gu, (letter) => plainLetters[letter] ?? letter)
    .replaceAll(/\p{Cf}/gu, '')
    .replaceAll(/\p{Dash}/gu, '-')
    .replaceAll(/\s+/g, ' ')
    .replace(/^ ?# ?(?=\S)/, '');
  return Array.from(folded.trim()).slice(0, longestKey).join('');
};
