import { keepRunning, pausedFor } from '../core/background.js';
import type { Queryable } from '../core/database-client.js';

const periodMs = 15_000;

/** The backlog of one consumer. The relay belongs to the consumer that has the name of the service. */
export interface Sample {
  readonly consumer: string;
  readonly pending: number;
  readonly lagSeconds: number;
  /** Null when it is not known. */
  readonly waiting: number | null;
}

interface SamplerOptions {
  readonly log: { readonly database: Queryable; readonly service: string };
  readonly read: () => Promise<readonly Sample[]>;
  /** Called with every failure. Sampling continues. */
  readonly onError: (error: unknown) => void;
}

const kinds = ['failed', 'deadLetters', 'unrouted'] as const;
type Counts = Record<(typeof kinds)[number], number>;

/** Stores the backlog of a service and the number of its failed messages every 15 seconds, for the charts of operators. */
export class Sampler {
  private readonly stopping = new AbortController();
  private readonly counts = new Map<string, Counts>();
  private running: Promise<void> | undefined;

  constructor(private readonly options: SamplerOptions) {}

  start(): void {
    const { signal } = this.stopping;
    const run = async (): Promise<void> => {
      while (!signal.aborted) {
        await this.sample();
        await pausedFor(periodMs - (Date.now() % periodMs), signal);
      }
    };
    this.running ??= keepRunning(run, { signal, onError: this.options.onError });
  }

  count(consumer: string, kind: keyof Counts): void {
    this.countsOf(consumer)[kind] += 1;
  }

  /** Stores the counts that are left. */
  async drain(): Promise<void> {
    this.stopping.abort();
    await this.running;
    if ([...this.counts.values()].some(({ failed, unrouted }) => failed + unrouted > 0))
      await this.sample().catch(this.options.onError);
  }

  private countsOf(consumer: string): Counts {
    const counts = this.counts.get(consumer) ?? { failed: 0, deadLetters: 0, unrouted: 0 };
    this.counts.set(consumer, counts);
    return counts;
  }

  /** The first instance in each period records the backlog. The counts of all instances are added up. */
  private async sample(): Promise<void> {
    const { log, read } = this.options;
    const rows = (await read()).map((sample) => ({ ...sample, ...this.countsOf(sample.consumer) }));
    await log.database.query({
      name: 'write-samples',
      text: `insert into eventing.samples as kept (at, service, consumer, pending, lag_seconds, waiting, failed, dead_letters, unrouted)
             select to_timestamp(floor(date_part('epoch', now()) / 15) * 15), $1::text, sample.* from json_to_recordset($2::text::json)
               as sample (consumer text, pending integer, "lagSeconds" float8, waiting integer, failed integer, "deadLetters" integer, unrouted integer)
             order by consumer
             on conflict (consumer, at) do update set failed = kept.failed + excluded.failed,
               dead_letters = kept.dead_letters + excluded.dead_letters, unrouted = kept.unrouted + excluded.unrouted
             where excluded.failed + excluded.unrouted > 0`,
      values: [log.service, JSON.stringify(rows)],
    });
    // Subtract instead of resetting, because more may have been counted while the statement ran.
    for (const row of rows) for (const kind of kinds) this.countsOf(row.consumer)[kind] -= row[kind];
  }
}
