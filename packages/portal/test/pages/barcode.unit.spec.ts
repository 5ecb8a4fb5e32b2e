import { expect } from 'chai';
import { barcodeOf } from '../../src/pages/shop/barcode.js';

/** Reads bars by the rule of Code 39: two wide bars of five give a digit, and the place of the wide space gives its group of ten. */
const read = (path: string): string => {
  const bars = [...path.matchAll(/M(\d+) 0h(\d)/g)].map(([, x, width]) => ({ x: Number(x), width: Number(width) }));
  const groups = ['UVWXYZ-. *', '1234567890', 'ABCDEFGHIJ', 'KLMNOPQRST'];
  return Array.from({ length: bars.length / 5 }, (_, index) => {
    const own = bars.slice(index * 5, index * 5 + 5);
    const value = own.reduce((sum, { width }, at) => sum + (width > 1 ? ([1, 2, 4, 7, 0][at] ?? 0) : 0), 0);
    const wideSpace = own.findIndex(({ x, width }, at) => (own[at + 1]?.x ?? 0) - x - width > 1);
    return groups[wideSpace]?.[Math.min(value, 10) - 1];
  }).join('');
};

describe('The barcode of a packing slip', () => {
  it('holds each digit between start and stop, with space on both sides', () => {
    const { path, width } = barcodeOf('0123456789ABCDEFV');
    expect(read(path)).to.equal('*0123456789ABCDEFV*');
    expect(path).to.match(new RegExp(`^M10 .*M${width - 11} 0h1v1h-1z$`));
  });

  it('refuses other characters', () => {
    expect(() => barcodeOf('#12')).to.throw(RangeError);
  });
});
