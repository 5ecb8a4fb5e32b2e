import { randomInt } from 'node:crypto';
import { VoucherCodes } from '../../application/ports/voucher-codes.js';

// Without characters that look alike (0 and O; 1, I and L), and without U, so that codes rarely form words.
const alphabet = '23456789ABCDEFGHJKMNPQRSTVWXYZ';

/** `XXXX-XXXX-XXXX`: 58 random bits. */
export class RandomVoucherCodes extends VoucherCodes {
  override next(): string {
    const group = () => Array.from({ length: 4 }, () => alphabet[randomInt(alphabet.length)]).join('');
    return `${group()}-${group()}-${group()}`;
  }
}
