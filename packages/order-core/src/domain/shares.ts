// The arithmetic of discounts, in minor units. It knows nothing about orders.

export interface GrossLine {
  /** Price times quantity. It is negative for a discount. */
  readonly gross: number;
  readonly kind: 'goods' | 'shipping' | 'fee';
}

/**
 * What the customer pays for each line, so that the lines add up to `charge`. A discount of the kind `shipping` or `fee` falls on the lines of
 * its kind, so that free postage does not lower the refund for goods. Its excess and all other discounts fall on the goods, and what the
 * goods cannot absorb falls on the other lines.
 */
export const netAmountsOf = (lines: readonly GrossLine[], charge: number): readonly number[] => {
  let net: readonly number[] = lines.map(({ gross }) => Math.max(0, gross));
  const deduct = (discount: number, kinds: readonly GrossLine['kind'][]): void => {
    const weights = lines.map(({ kind }, index) => (kinds.includes(kind) ? (net[index] ?? 0) : 0));
    const shares = spread(Math.min(discount, sumOf(weights)), weights);
    net = net.map((amount, index) => amount - (shares[index] ?? 0));
  };
  for (const kind of ['shipping', 'fee'] as const) {
    const discounts = lines.filter((line) => line.kind === kind && line.gross < 0);
    deduct(sumOf(discounts.map(({ gross }) => -gross)), [kind]);
  }
  deduct(sumOf(net) - charge, ['goods']);
  deduct(sumOf(net) - charge, ['shipping', 'fee']);
  return net;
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
