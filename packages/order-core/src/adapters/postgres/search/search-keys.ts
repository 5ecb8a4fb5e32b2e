import { compactCode, orderNumberIn, uuidParam, withoutOrderLabel } from '@ordermill/contracts/internal';
import type { Order } from '../../../domain/order.js';

export interface Searchable extends Pick<
  Order,
  'reference' | 'customer' | 'shippingAddress' | 'billingAddress' | 'shipment' | 'parcels'
> {
  readonly skus?: readonly (string | null)[];
  readonly voucherCode?: string | null;
}

/**
 * The keys by which a search finds an order. The first character of a key says what it is: `=ADA@EXAMPLE.ORG` is a whole text, `#PX123` a code,
 * `t221123456` a phone number, `wADA` one word of a name, and `nADA LOVELACE` several words.
 */
export const searchKeysOf = (order: Searchable, paymentReference: string | null | undefined): readonly string[] => {
  const { reference, customer, shippingAddress, billingAddress, shipment, parcels, voucherCode, skus = [] } = order;
  const addresses = [shippingAddress, billingAddress].flatMap((address) => address ?? []);
  // `shipment` describes the first parcel.
  const shipments = [shipment, ...(parcels ?? []).slice(1).map((parcel) => parcel.shipment)];
  const codes = [
    ...shipments.map((each) => each?.trackingNumber),
    ...addresses.map(({ postalCode }) => postalCode),
    voucherCode,
    ...[...new Set(given(skus))].slice(0, maxSkus),
  ];
  return [
    ...new Set([
      ...given([reference, customer?.email, paymentReference]).map(textKey),
      ...given(codes).map(codeKey),
      ...given(addresses.map(({ phone }) => phone)).flatMap(storedPhoneKeys),
      ...given([customer?.name, ...addresses.flatMap(({ name, company }) => [name, company])]).flatMap(nameKeys),
    ]),
  ];
};

/** Each key is rewritten whenever the state of its order changes, so an order with 1,000 lines would delay the keys of all other orders. */
const maxSkus = 100;

const given = (texts: readonly (string | null | undefined)[]): readonly string[] => texts.flatMap((text) => (text ? [text] : []));

/** Typed text finds the orders that have one of the `exact` keys, or a key that begins with `prefix`. */
export const keysFor = (typed: string): { readonly exact: readonly string[]; readonly prefix: string | undefined } => {
  const words = wordsOf(typed);
  // A reference may itself look like `Order 7`, so the text also counts as it was typed.
  const exact = [typed, unwrapped(typed)].flatMap((text) => [textKey(text), codeKey(text)]);
  return { exact: [...new Set([...exact, ...typedPhoneKeys(typed)])], prefix: words.length > 0 ? wordsKey(words) : undefined };
};

/** The short number or the id of an order, if the typed text is one. */
export const idsFor = (typed: string): { readonly number: string | undefined; readonly id: string | undefined } => {
  const bare = unwrapped(typed);
  return { number: orderNumberIn(bare), id: uuidParam.safeParse(bare.replaceAll(/\p{Dash}/gu, '-')).data };
};

/** The address in `Ada <ada@example.org>`, `mailto:ada@example.org` or `(ada@example.org),`. */
const emailAddress = /[^\s"“”„«»‹›<>()[\],:;@]+@[^\s"“”„«»‹›<>()[\],:;?@]+/gu;

/** Quotes, brackets, and the punctuation of the sentence that the text was copied from. */
const enclosure = /^[\s"'\p{Pi}\p{Pf}\p{Ps}<]+|[\s"'\p{Pi}\p{Pf}\p{Pe}>.,;:!?]+$/gu;

/** The value in pasted text: an email address without its name and brackets, or a number without its label. */
export const unwrapped = (typed: string): string => {
  const text = typed.normalize('NFKC').replaceAll(/\p{Cf}/gu, '');
  // A name in front of an address can have an @ too.
  const value = text.match(emailAddress)?.at(-1) ?? text;
  return withoutOrderLabel(value.replaceAll(enclosure, '')).replaceAll(enclosure, '');
};

const textKey = (text: string): string => `=${fold(text)}`;

const codeKey = (code: string): string => `#${compactCode(fold(code))}`;

/** Digits with the signs that people put between them. */
const phoneNumber = /\+?[\d./-]{5,}/;

/** No calling code is the beginning of another, so the first digits say whether it has one, two or three digits (ITU-T E.164). */
const callingCode = /^(?:[17]|2[07]|3[0-469]|4[013-9]|5[1-8]|6[0-6]|8[1246]|9[0-58]|\d{3})/;

/** The key is the number without its calling code and leading zeros, so that `+49 (0) 221 123456` and `0221/123456` have the same key. */
const phoneKey = (digits: string, hasCallingCode: boolean): string => {
  const significant = digits.replace(/^0+/, '');
  return `t${hasCallingCode ? significant.replace(callingCode, '').replace(/^0+/, '') : significant}`;
};

/** Finds the first phone number in a text such as `Tel. (+44) 113 496 0000 ext. 12`. */
const parsePhone = (text: string): { readonly digits: string; readonly hasCallingCode: boolean } | undefined => {
  const written = phoneNumber.exec(fold(text).replaceAll(/[ ()]/g, ''))?.[0] ?? '';
  const digits = written.replaceAll(/\D/g, '');
  return digits.length < 5 ? undefined : { digits, hasCallingCode: written.startsWith('+') || digits.startsWith('00') };
};

/** A number that begins with neither a plus nor a zero may or may not have a calling code, so both readings count. */
const phoneKeys = (text: string): readonly string[] => {
  const phone = parsePhone(text);
  if (!phone) return [];
  const { digits, hasCallingCode } = phone;
  if (hasCallingCode || digits.startsWith('0')) return [phoneKey(digits, hasCallingCode)];
  return [phoneKey(digits, false), phoneKey(digits, true)];
};

/** A field may have several numbers. A slash with spaces separates them only before a plus or a zero, because it can also follow an area code. */
const storedPhoneKeys = (text: string): readonly string[] => {
  const keys = text.split(/[,;]| \/ (?=[+0])/).flatMap(phoneKeys);
  // Whatever else the text has, a copy of it finds the order.
  return keys.length === 0 || /\p{L}/u.test(text) ? [...keys, codeKey(text)] : keys;
};

/** Text with letters is not a phone number. */
const typedPhoneKeys = (typed: string): readonly string[] => {
  const text = typed.replace(/^\s*tel:/i, '');
  return /\p{L}/u.test(text) ? [] : phoneKeys(text);
};

const maxWords = 16;

/** Single words are kept apart, so that a first name does not reach the key of every full name that begins with it. */
const wordsKey = (words: readonly string[]): string => `${words.length === 1 ? 'w' : 'n'}${words.slice(0, maxWords).join(' ')}`;

/** People type O'Brien and Anne-Marie as two words, or as one. */
const nameKeys = (name: string): readonly string[] =>
  [name, fold(name).replaceAll(/['-]/g, '')].flatMap((spelling) => phrasesOf(wordsOf(spelling))).map(wordsKey);

/** Lets a search skip middle names or begin with the surname. `A B C` gives each word, `A B C`, `B C A`, `A C` and `C A B`. */
const phrasesOf = (words: readonly string[]): readonly (readonly string[])[] => [
  ...words.map((word) => [word]),
  ...words.slice(1, maxWords).flatMap((_, index) => {
    const skipped = words.slice(0, index + 1);
    const rest = words.slice(index + 1);
    return [skipped.slice(0, 1).concat(rest), rest.concat(skipped)];
  }),
];

/** The vowel signs of Hebrew and Arabic, which most people do not type. */
const optionalMarks = /(?=\p{Mn})[\u0591-\u05C7\u064B-\u065F\u0670]/gu;

/** Chinese, Japanese and Korean names are written with or without spaces, so each of their characters counts as a word. */
const oneWord = /[\p{sc=Han}\p{sc=Hangul}]|[^\p{P}\s\p{sc=Han}\p{sc=Hangul}]+/gu;

const wordsOf = (text: string): readonly string[] =>
  fold(text).normalize('NFD').replaceAll(optionalMarks, '').normalize('NFC').match(oneWord) ?? [];

/** A row of an index holds about 2,700 bytes. */
const maxKeyLength = 600;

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
  return Array.from(folded.trim()).slice(0, maxKeyLength).join('');
};
