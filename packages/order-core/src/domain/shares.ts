// The arithmetic of discounts, in minor units. It knows nothing about orders.

export interface GrossLine {
  /** Price times quantity. */
  readonly gross: number;
  readonly isGoods: boolean;
}

/**
 * What the customer pays for each line after `discount`, which is at most the sum of the lines. The discount falls on the goods, and what they
 * cannot absorb falls on the other lines.
 */
export const netAmountsOf = (lines: readonly GrossLine[], discount: number): readonly number[] => {
  const goods = lines.map(({ gross, isGoods }) => (isGoods ? gross : 0));
  const others = lines.map(({ gross, isGoods }) => (isGoods ? 0 : gross));
  const onGoods = Math.min(discount, sumOf(goods));
  const [ofGoods, ofOthers] = [spread(onGoods, goods), spread(discount - onGoods, others)];
  return lines.map(({ gross }, index) => gross - (ofGoods[index] ?? 0) - (ofOthers[index] ?? 0));
};

/** Splits `total` in proportion to the weights, by largest remainder. Ties go to the lower index. */
const spread = (total: number, weights: readonly number[]): readonly number[] => {
  const whole = BigInt(sumOf(weights));
  if (total === 0 || whole === 0n) return weights.map(() => 0);
  // The product of two amounts can exceed what a number holds exactly.
  const parts = weights.map((weight, index) => {
    const product = BigInt(total) * BigInt(weight);
    return { index, share: Number(product / whole), remainder: Number(product % whole) };
  });
  const missing = total - sumOf(parts.map(({ share }) => share));
  const roundedUp = new Set(parts.toSorted((a, b) => b.remainder - a.remainder || a.index - b.index).slice(0, missing));
  return parts.map((part) => part.share + (roundedUp.has(part) ? 1 : 0));
};

export const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);
