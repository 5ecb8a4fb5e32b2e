import { setTimeout as sleep } from 'node:timers/promises';
import { keepRunning } from '../core/background.js';
import type { Queryable } from '../core/database-client.js';
import { firstRows, literalOf } from '../postgres/sql.js';
import { isIn, textOfTime } from './log-mark.js';
import type { ServiceLog } from './log.js';
import { storedMarks } from './relay-checkpoint.js';

/** Rows that are deleted `ms` after the time in `column`. */
export interface Expiry {
  readonly table: string;
  readonly column: string;
  readonly ms: number;
  /** SQL; default: all rows. */
  readonly condition?: string;
  /** SQL: the condition of the index on `column`, if that is a partial index. */
  readonly indexed?: string;
  /** SQL: a change that commits with each batch. It reads the times of the rows as `at` from `deleted`. */
  readonly record?: string;
  /** `row` is SQL for a text that describes a deleted row. `onDeleted` gets those of each batch. */
  readonly report?: { readonly row: string; readonly onDeleted: (rows: readonly string[]) => void };
  /** More columns that `record` reads from `deleted`. */
  readonly returning?: readonly string[];
  /** Runs before the rows that are older than `cutoff` are deleted. */
  readonly prepare?: (database: Queryable, cutoff: string, signal: AbortSignal) => Promise<void>;
}

/**
 * How inbox records are deleted. It also records the time of the newest event whose record was deleted, which replays need to know.
 * That time comes from the event's producer and may be wrong, so it is capped at the present.
 */
export const inboxExpiry = {
  table: 'eventing.inbox',
  column: 'handled_at',
  returning: ['service', 'event_time'],
  record: `insert into eventing.deleted_events as known (service, until)
           select 'inbox:' || service, least(max(coalesce(event_time, at)), now()) from deleted group by service order by service
           on conflict (service) do update set until = greatest(known.until, excluded.until)`,
};

export interface RetentionOptions {
  readonly log: Pick<ServiceLog, 'database' | 'service'>;
  /** Milliseconds for which the inbox is kept. Must be longer than the time in which a message can be redelivered. */
  readonly inboxMs: number;
  /** More rows to delete. */
  readonly others?: readonly Expiry[];
  /** Called with every failure. Deleting continues. */
  readonly onError?: (error: unknown) => void;
}

const milliseconds = { betweenBatches: 100, betweenRounds: 60_000, startOver: 3_600_000 };
const batchSize = 1_000;
/** The most rows that one statement looks at, apart from further rows with the same time as the last. */
const maxScanned = 10_000;

/** How far the rows of an expiry have been scanned. Rows that are kept, such as those of other services, are only scanned again once per hour. */
interface Progress {
  /** The time up to which the rows have been scanned. */
  after: string;
  readonly startedAt: number;
}

/** Deletes expired rows of a service in small batches. */
export class Retention {
  private readonly stopping = new AbortController();
  private running: Promise<void> | undefined;
  private readonly all: readonly Expiry[];
  private readonly progress = new Map<Expiry, Progress>();

  constructor(private readonly options: RetentionOptions) {
    const { log, inboxMs: ms, others = [] } = options;
    const condition = `service = ${literalOf(log.service)}`;
    this.all = [{ ...inboxExpiry, ms, condition }, { table: 'eventing.tries', column: 'last_at', ms, condition }, ...others];
  }

  start(): void {
    const onError = (error: unknown): void => this.options.onError?.(error);
    this.running ??= keepRunning(() => this.clean(), { signal: this.stopping.signal, onError });
  }

  async drain(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  private async clean(): Promise<void> {
    for (const expiry of this.all) await this.deleteAll(expiry);
    await sleep(milliseconds.betweenRounds, undefined, { signal: this.stopping.signal });
  }

  private async deleteAll(expiry: Expiry): Promise<void> {
    const { database } = this.options.log;
    const { signal } = this.stopping;
    const { table, column, ms, indexed = 'true', prepare } = expiry;
    const progress = this.progressOf(expiry);
    const cutoffSql = `now() - $1::text::float8 * interval '1 millisecond'`;
    const [expired] = await database.query<{ cutoff: string }>({
      text: `select ${textOfTime(cutoffSql)} as cutoff from ${table}
             where ${indexed} and ${column} > $2::text::timestamptz and ${column} < ${cutoffSql} order by ${column} limit 1`,
      values: [`${ms}`, progress.after],
    });
    if (!expired) return;
    await prepare?.(database, expired.cutoff, signal);
    const text = deleteBatch(expiry);
    while (!signal.aborted) {
      const [row] = await database.query<{ reached: string | null; reported?: string | null }>({
        text,
        values: [progress.after, expired.cutoff],
      });
      if (row?.reported) expiry.report?.onDeleted(JSON.parse(row.reported) as string[]);
      if (!row?.reached) return;
      progress.after = row.reached;
      await sleep(milliseconds.betweenBatches, undefined, { signal });
    }
  }

  private progressOf(expiry: Expiry): Progress {
    const known = this.progress.get(expiry);
    if (known && performance.now() - known.startedAt < milliseconds.startOver) return known;
    const progress = { after: '-infinity', startedAt: performance.now() };
    this.progress.set(expiry, progress);
    return progress;
  }
}

/**
 * SQL: deletes rows between the times $1 and $2. `reached` is the time after which the next batch begins, or null after the last batch.
 * `skip locked` lets replicas delete at the same time. `coalesce` keeps the planner on the index of the time.
 */
const deleteBatch = ({ table, column, condition = 'true', indexed = 'true', record, returning = [], report }: Expiry): string => {
  const rows = `${table} where ${indexed} and ${column} > $1::text::timestamptz`;
  const isExpired = `coalesce(${column} < $2::text::timestamptz, false)`;
  const batch = `select ctid as place from ${rows} and ${column} <= least((select at from edge), $2::text::timestamptz)
                   and ${isExpired} and coalesce(${condition}, false) order by ${column}`;
  return `
    with edge as (select at from (${firstRows(`select ${column} as at from ${rows} order by ${column}`, maxScanned)}) passed offset ${maxScanned - 1}),
    deleted as (
      delete from ${table} where ctid = any (array(
        ${firstRows(batch, batchSize, 'for update skip locked')}))
      returning ${[`${column} as at`, ...returning, ...(report ? [`${report.row} as described`] : [])].join(', ')})${record ? `, recorded as (${record})` : ''}
    select ${textOfTime(`case when count(*) = ${batchSize} then max(at) - interval '1 microsecond'
                         else (select at from edge where at < $2::text::timestamptz) end`)} as reached${report ? ', json_agg(described)::text as reported' : ''}
    from deleted`;
};

/** SQL: the row is an event of a service that uses `createEventing`, the relay's checkpoint has passed it, and it does not wait as refused. */
export const isPublishedEvent = (service: string): string => {
  const isOwn = `service = ${literalOf(service)}`;
  // The mark is not known here, so it is given as the names of its fields, and the SQL reads each field from the stored checkpoint.
  const isPassed = isIn(
    { snapshot: 'snapshot', newest: 'newest', origin: 'origin' },
    (field) => `(select ${storedMarks} #>> '{last,${field}}' from eventing.relays where ${isOwn})`,
  );
  return `stream is null and ${isOwn} and coalesce(${isPassed}, false)
    and not exists (select from eventing.refused_events held where held.position = event_log.position offset 0)`;
};

/** Expires published events `ms` after they were appended, except those that the console has found to be lost (see its kept-events.ts). */
export const publishedEvents = (service: string, ms: number): Expiry => {
  const name = literalOf(service);
  return {
    table: 'eventing.event_log',
    column: 'appended_at',
    ms,
    indexed: 'stream is null',
    condition: `${isPublishedEvent(service)} and position not in (
      select json_array_elements_text(account -> 'positions')::bigint from eventing.consumer_accounts
      where starts_with(consumer, ${name} || ' keeps for ') and (account ->> 'until')::timestamptz > now())`,
    record: `insert into eventing.deleted_events as known (service, until) select ${name}, max(at) from deleted having count(*) > 0
             on conflict (service) do update set until = greatest(known.until, excluded.until)`,
  };
};
