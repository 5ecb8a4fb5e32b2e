import { expect } from 'chai';
import { voucherOperations } from '@ordermill/contracts/internal';
import { RandomVoucherCodes } from '../../../src/adapters/codes/random-voucher-codes.js';

describe('RandomVoucherCodes', () => {
  it('creates valid codes without duplicates or characters that look alike', () => {
    const codes = new RandomVoucherCodes();
    const drawn = Array.from({ length: 1_000 }, () => codes.next());
    expect(new Set(drawn).size).to.equal(1_000);
    for (const code of drawn) {
      expect(voucherOperations.getVoucher.params?.safeParse({ code }).success).to.equal(true);
      expect(code).not.to.match(/[01OILU]/);
    }
  });
});
