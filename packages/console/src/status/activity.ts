import type { ActivityBucketResponse } from '@ordermill/contracts/library';
import { groupBy, timerSource } from '@ordermill/eventing/internal';
import type { ServiceDatabase } from '../database/service-database.js';
import { isOfService, wasHandled } from '../database/tables.js';

type Bucket = Omit<ActivityBucketResponse, 'at'> & { readonly at: Date };

// The possible widths of a bucket, in seconds. None is shorter than the time between two samples of a service.
const steps = [15, 30, 60, 120, 300, 600, 1_200];
const maxBuckets = 72;
const maxMinutes = 1_440;
/** A bucket no longer changes this long after its end, because no statement that writes its rows runs longer. */
const settledAfterSeconds = 30;

/** Throughput, latency, failures and backlog of one service over time. Complete buckets are read from the database once. */
export class Activity {
  /** The buckets that no longer change, by their width and then by their start, both in seconds. */
  private readonly settled = new Map<number, Map<number, Bucket>>();

  constructor(private readonly database: ServiceDatabase) {}

  /** The buckets of the last minutes, oldest first. The last one is not complete yet. */
  async read(minutes: number): Promise<{ readonly stepSeconds: number; readonly buckets: readonly Bucket[] }> {
    const step = steps.find((seconds) => (minutes * 60) / seconds <= maxBuckets) ?? 1_200;
    const now = Date.now() / 1_000;
    const last = Math.floor(now / step) * step;
    const count = Math.ceil((minutes * 60) / step) + 1;
    const times = Array.from({ length: count }, (_, index) => last - (count - 1 - index) * step);
    const settled = this.settled.get(step) ?? new Map<number, Bucket>();
    this.settled.set(step, settled);
    for (const at of settled.keys()) if (at < now - (maxMinutes + 60) * 60) settled.delete(at);
    const unread = times.filter((at) => !settled.has(at));
    const read = await this.readBuckets(unread, step);
    for (const [at, bucket] of read) if (at + step + settledAfterSeconds < now) settled.set(at, bucket);
    return { stepSeconds: step, buckets: times.flatMap((at) => settled.get(at) ?? read.get(at) ?? []) };
  }

  private async readBuckets(times: readonly number[], step: number): Promise<ReadonlyMap<number, Bucket>> {
    const [first = 0] = times;
    const rows = await Promise.all([this.events(first, step), this.handled(first, step), this.samples(first, step)]);
    // Each of the three statements supplies some fields of a bucket.
    const found = new Map<number, object>();
    for (const { at, ...fields } of rows.flat()) found.set(at, { ...found.get(at), ...fields });
    return new Map(times.map((at) => [at, { ...empty, ...found.get(at), at: new Date(at * 1_000) }]));
  }

  private events(first: number, step: number): Promise<{ readonly at: number; readonly events: number }[]> {
    return this.database.query({
      text: `select ${bucketOf('appended_at')} as at, count(*)::int as events from eventing.event_log
             where appended_at >= to_timestamp($1) and service = $3 and not internal group by 1`,
      values: [first, step, this.database.service],
    });
  }

  private async handled(first: number, step: number) {
    const latency = latencyClass(`date_part('epoch', handled_at - event_time) * 1000`);
    const counts = await this.database.query<LatencyCount & { readonly at: number; readonly retried: number }>({
      text: `select ${bucketOf('handled_at')} as at, case when isfinite(event_time) then ${latency} end as latency,
               count(*)::int as handled, (count(*) filter (where tries > 1))::int as retried
             from ${await this.database.handledMessages()}
             where handled_at >= to_timestamp($1) and ${isOfService('$3')} and source <> $4 and ${wasHandled}
             group by 1, 2`,
      values: [first, step, this.database.service, timerSource],
    });
    return [...groupBy(counts, ({ at }) => at)].map(([at, ofBucket]) => ({
      at,
      handled: sum(ofBucket.map(({ handled }) => handled)),
      retried: sum(ofBucket.map(({ retried }) => retried)),
      p50Ms: percentileOf(ofBucket, 0.5),
      p95Ms: percentileOf(ofBucket, 0.95),
    }));
  }

  /** Samples that the service has stored: the largest backlog and the number of failures. */
  private samples(first: number, step: number): Promise<readonly { readonly at: number }[]> {
    return this.database.query({
      text: `select at, max(pending) as pending, max(lag) as "lagSeconds", sum(waiting)::int as waiting,
               sum(failed)::int as failed, sum(letters)::int as "deadLetters", sum(unrouted)::int as unrouted
             from (select ${bucketOf('at')} as at, max(pending) as pending, max(lag_seconds) as lag, max(waiting) as waiting,
                     sum(failed) as failed, sum(dead_letters) as letters, sum(unrouted) as unrouted
                   from eventing.samples where service = $3 and at >= to_timestamp($1) group by 1, consumer) as of_consumer
             group by at`,
      values: [first, step, this.database.service],
    });
  }
}

const bucketOf = (time: string): string => `floor(date_part('epoch', ${time}) / $2) * $2`;

const empty: Omit<Bucket, 'at'> = {
  events: 0,
  handled: 0,
  retried: 0,
  failed: 0,
  deadLetters: 0,
  unrouted: 0,
  p50Ms: null,
  p95Ms: null,
  pending: null,
  lagSeconds: null,
  waiting: null,
};

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

/** Latencies are counted in classes on a logarithmic scale. Each class is 5 % wide, so there are 20 for each power of e. */
const classesPerPower = 20;

/** SQL: the class of a latency in milliseconds. */
const latencyClass = (ms: string): string => `floor(ln(greatest(0, ${ms}) + 1) * ${classesPerPower})`;

interface LatencyCount {
  /** The class, or null when the time of the event is unknown. */
  readonly latency: number | null;
  readonly handled: number;
}

/** A percentile in milliseconds, such as the median for `part` 0.5. It is the middle of a class, and so within 3 % of the exact value. */
export const percentileOf = (counts: readonly LatencyCount[], part: number): number | null => {
  const known = counts
    .flatMap(({ latency, handled }) => (latency === null ? [] : [{ latency, handled }]))
    .toSorted((a, b) => a.latency - b.latency);
  const total = sum(known.map(({ handled }) => handled));
  let seen = 0;
  for (const { latency, handled } of known) {
    seen += handled;
    if (seen >= total * part) return Math.round(Math.exp((latency + 0.5) / classesPerPower) - 1);
  }
  return null;
};
