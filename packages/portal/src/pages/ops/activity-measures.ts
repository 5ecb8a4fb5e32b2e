import type { ActivityBucketResponse, ActivityResponse } from '@ordermill/contracts/internal';
import { duration, numeral } from './words.js';

export interface Measure {
  readonly title: string;
  readonly means: string;
  /** Amounts are added up over time, levels are not. */
  readonly kind: 'amount' | 'level';
  /** Null when it is not known. */
  readonly of: (bucket: ActivityBucketResponse) => number | null;
  readonly format: (value: number) => string;
}

export const measures: readonly Measure[] = [
  { title: 'Events', means: 'published by a service', kind: 'amount', of: ({ events }) => events, format: numeral },
  { title: 'Messages handled', means: 'by a service', kind: 'amount', of: ({ handled }) => handled, format: numeral },
  {
    title: 'Failures',
    means: 'failed deliveries, each of which can include several attempts',
    kind: 'amount',
    of: ({ failed }) => failed,
    format: numeral,
  },
  { title: 'Retries', means: 'handled after a failure', kind: 'amount', of: ({ retried }) => retried, format: numeral },
  {
    title: 'Dead letters',
    means: 'messages that are no longer retried',
    kind: 'amount',
    of: ({ deadLetters }) => deadLetters,
    format: numeral,
  },
  {
    title: 'Latency',
    means: 'from an event to its handling, 95th percentile',
    kind: 'level',
    of: ({ p95Ms }) => p95Ms,
    format: duration,
  },
  {
    title: 'Relay lag',
    means: 'age of the oldest event that is not published yet',
    kind: 'level',
    of: ({ lagSeconds }) => (lagSeconds === null ? null : lagSeconds * 1_000),
    format: duration,
  },
  { title: 'Messages waiting', means: 'in the queue of a service', kind: 'level', of: ({ waiting }) => waiting, format: numeral },
  {
    title: 'Unrouted',
    means: 'events that reached no queue',
    kind: 'amount',
    of: ({ unrouted }) => unrouted ?? null,
    format: numeral,
  },
];

export interface Line {
  readonly service: string;
  /** A value for each time of the chart. */
  readonly values: readonly (number | null)[];
  /** The total of an amount, or the latest known level. */
  readonly summary: number | null;
}

/** The start of each bucket, oldest first. */
export const timesOf = (activities: readonly ActivityResponse[]): readonly string[] =>
  [...new Set(activities.flatMap(({ buckets }) => buckets.map(({ at }) => at)))].toSorted();

export const linesOf = (
  { kind, of }: Measure,
  activities: readonly ActivityResponse[],
  times: readonly string[],
): readonly Line[] =>
  activities.map(({ service, buckets }) => {
    const byTime = new Map(buckets.map((bucket) => [bucket.at, of(bucket)]));
    const values = times.map((at) => byTime.get(at) ?? null);
    const summary = kind === 'amount' ? sum(values) : (values.findLast((value) => value !== null) ?? null);
    return { service, values, summary };
  });

/** The upper end of the axis: the highest column of amounts, or the highest level. */
export const highestOf = (kind: Measure['kind'], lines: readonly Line[]): number => {
  const columns = (lines[0]?.values ?? []).map((_, index) => lines.map(({ values }) => values[index] ?? 0));
  return Math.max(0, ...columns.map((column) => (kind === 'amount' ? sum(column) : Math.max(...column))));
};

/** SVG paths through the known values, for a drawing 100 high: lines, and dots for values without neighbours. */
export const pathsOf = (values: readonly (number | null)[], highest: number) => {
  const isKnown = (index: number): boolean => typeof values[index] === 'number';
  let [line, dots] = ['', ''];
  values.forEach((value, index) => {
    if (value === null) return;
    const point = `${index + 0.5} ${(100 - (value / highest) * 100).toFixed(1)}`;
    if (isKnown(index - 1) || isKnown(index + 1)) line += `${isKnown(index - 1) ? 'L' : 'M'}${point}`;
    else dots += `M${point}h0`;
  });
  return { line, dots };
};

const sum = (values: readonly (number | null)[]): number => values.reduce<number>((total, value) => total + (value ?? 0), 0);
