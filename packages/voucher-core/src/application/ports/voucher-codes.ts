import { cleanVoucherCode } from '@ordermill/contracts/internal';

/**
 * Creates codes that are hard to guess and easy to read. By default a code has the form `XXXX-XXXX-XXXX`, with digits and capital letters.
 *
 * @example
 * const fourDigits = () => String(randomInt(10_000)).padStart(4, '0');
 *
 * const vouchers = extendService(voucherModule, {
 *   wire: ({ value }) => value(VoucherCodes, { next: () => `${fourDigits()}-${fourDigits()}-${fourDigits()}` }),
 * });
 */
export abstract class VoucherCodes {
  abstract next(): string;
}

/** The longest code that an order accepts. */
const maxCodeLength = 64;

/** Writes the code as a redemption looks it up, because nobody could use a voucher whose code is stored in lower case. */
export const nextCode = (codes: VoucherCodes): string => {
  const answer: unknown = codes.next();
  const code = typeof answer === 'string' ? cleanVoucherCode(answer.trim()).toUpperCase() : '';
  if (code === '' || code.length > maxCodeLength)
    throw new TypeError(`VoucherCodes.next must return a string of 1 to ${maxCodeLength} characters, such as 7GKQ-M2XW-94TB`);
  return code;
};
