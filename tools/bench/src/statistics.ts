export const percentile = (values: readonly number[], percent: number): number => {
  const sorted = values.toSorted((a, b) => a - b);
  const place = ((sorted.length - 1) * percent) / 100;
  const [low = Number.NaN, high = low] = sorted.slice(Math.floor(place));
  return low + (high - low) * (place % 1);
};

export const median = (values: readonly number[]): number => percentile(values, 50);

/** Compares within each round, because a slow minute of the machine slows down both. */
export const ratios = (values: readonly number[], others: readonly number[]): number[] =>
  values.map((value, round) => value / (others[round] ?? Number.NaN));

/** Such as `0.52 (0.48–0.55)`: the median, the lowest and the highest. */
export const spread = (values: readonly number[], digits = 2): string => {
  const format = (value: number): string =>
    value.toLocaleString('en-US', { minimumFractionDigits: digits, maximumFractionDigits: digits });
  const middle = format(median(values));
  return values.length < 2 ? middle : `${middle} (${format(Math.min(...values))}–${format(Math.max(...values))})`;
};

/** One result. The command line also shows its target, if it has one. */
export interface Check {
  readonly result: string;
  /** The numbers of `result`. */
  readonly shown: string;
  readonly unit: string;
  /** What was measured. Results without it compare contenders, or belong to a suite that has only one. */
  readonly contender?: string;
  readonly target?: string;
  /** The tables of the docs leave it out. */
  readonly isUnpublished?: boolean;
  readonly met: boolean;
  /** One for each round. */
  readonly values: readonly number[];
}

/** A result without a target. `unit` follows the numbers, such as `× raw amqplib`. */
export const figure = (unit: string, values: readonly number[], digits = 2): Check => {
  const shown = spread(values, digits);
  return { result: `${shown} ${unit}`, shown, unit, met: true, values };
};

/** The results of one contender, by their units. Numbers below 100 get one decimal, and fractions get two. */
export const figuresOf = (contender: string, results: Readonly<Record<string, readonly number[]>>): Check[] =>
  Object.entries(results).map(([unit, values]) => {
    const middle = median(values);
    const decimals = middle > 0 && middle < 1 ? 2 : 1;
    const check = figure(unit, values, middle < 100 ? decimals : 0);
    return { ...check, contender, result: `${check.result}, ${contender}` };
  });

/** For comparisons that only some runs make, such as that with the last release. */
export const unpublished = (checks: readonly Check[]): Check[] => checks.map((check) => ({ ...check, isUnpublished: true }));

/** Passes when the median is at least `least`. */
export const atLeast = (least: number, unit: string, values: readonly number[]): Check => ({
  ...figure(unit, values),
  target: `≥ ${least} ${unit}`,
  met: median(values) >= least,
});

/** Passes when the median is at most `most`. */
export const atMost = (most: number, unit: string, values: readonly number[], digits = 2): Check => ({
  ...figure(unit, values, digits),
  target: `≤ ${most} ${unit}`,
  met: median(values) <= most,
});
