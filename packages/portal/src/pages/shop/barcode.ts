// Code 39 (ISO/IEC 16388), which scanners read without any setup. A character has five bars and the four spaces between them; 1 is wide.
const patterns: Readonly<Record<string, string>> = {
  0: '000110100',
  1: '100100001',
  2: '001100001',
  3: '101100000',
  4: '000110001',
  5: '100110000',
  6: '001110000',
  7: '000100101',
  8: '100100100',
  9: '001100100',
  A: '100001001',
  B: '001001001',
  C: '101001000',
  D: '000011001',
  E: '100011000',
  F: '001011000',
  V: '011000001',
  '*': '010010100',
};

/** The empty space that a scanner needs on each side. */
const quietZone = 10;

export interface Barcode {
  /** An SVG path that is one unit high. A narrow bar is one unit wide. */
  readonly path: string;
  readonly width: number;
}

/** The bars for upper-case hexadecimal digits and `V`. Throws for other characters. */
export const barcodeOf = (digits: string): Barcode => {
  if (!/^[\dA-FV]+$/.test(digits)) throw new RangeError(`"${digits}" has other characters than 0 to 9, A to F and V`);
  // A narrow space follows each character, so bars and spaces alternate throughout.
  const elements = Array.from(`*${digits}*`, (character) => patterns[character]).join('0');
  let x = quietZone;
  let path = '';
  for (const [index, element] of Array.from(elements).entries()) {
    const width = element === '1' ? 3 : 1;
    if (index % 2 === 0) path += `M${x} 0h${width}v1h-${width}z`;
    x += width;
  }
  return { path, width: x + quietZone };
};
