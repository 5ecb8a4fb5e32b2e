import { nameOf, type Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { type Parameter, statementOf } from '../postgres/sql.js';
import type { LogPlace } from './log-cursor.js';
import { type Checkpoint, checkpointAt, currentOrigin, isIn, type LogMark } from './log-mark.js';
import { beforeNew, edgeAfter, lateRows, maxSorted, newRows, pageAt, rowsAfter } from './log-scan.js';
import { type EventRow, toCloudEvent } from './outbox.js';

/** What a transaction of this process has written. */
export interface Written {
  /** Whether the transaction is still open, and will most likely commit soon. Default false. */
  readonly isOpen?: boolean;
  /** The id of the transaction, while it is open. */
  readonly transactionId?: string | undefined;
  readonly events: readonly { readonly id: string; readonly internal?: boolean }[];
  /** When the first of the timers that were set is due, in milliseconds since 1970; Infinity without timers. */
  readonly nextTimer: number;
  /** `SERVICE.NAME`, when that timer belongs to a named consumer. */
  readonly consumer?: string | undefined;
}

export interface ServiceLog {
  readonly database: Queryable;
  readonly service: string;
  /** Calls `listener` when a transaction of this process has written, in some services before it commits. */
  onCommit(listener: (written: Written) => void): void;
}

export interface LogEntry extends LogPlace {
  readonly event: CloudEvent;
  /** The size of its data and metadata as JSON. */
  readonly bytes: number;
}

export interface LogPage {
  /** Events of one subject are in the order of their commits. */
  readonly entries: readonly LogEntry[];
  /** A mark that includes all entries of the page. */
  readonly mark: LogMark;
  /** Read the next page after this. */
  readonly reached: Checkpoint;
  /** The server that has answered. */
  readonly origin: string;
  /** The number of new entries, internal ones included. */
  readonly found: number;
  /** The number of rows that `also` has changed. */
  readonly changed: number;
  /** How many new rows of all services were seen, up to about 5,000. Zero within a long read. */
  readonly seen: number;
  /** The value of `beside`. */
  readonly beside: string;
}

interface LogQuery {
  readonly service: string;
  readonly after: Checkpoint;
  readonly limit: number;
  /** Leaves out internal entries, which are not published. */
  readonly skipsInternal?: boolean;
  /** An update that is sent in the same statement to save a round trip, such as the renewal of the lease. */
  readonly also?: { readonly name: string; readonly update: (parameter: Parameter) => string };
  /** SQL for a text that is read in the same statement, and so with the same snapshot, such as the revision of the queues. */
  readonly beside?: ((parameter: Parameter) => string) | undefined;
  /** Called between the statements of a long search. If it returns false, the page is empty and the checkpoint does not advance. */
  readonly shouldContinue?: () => boolean;
}

interface Row extends EventRow {
  readonly snapshot: string;
  readonly origin: string;
  readonly newest: string | null;
  readonly seen: number | string;
  readonly found: number | string;
  /** How many entries the page would have without its limits. Within a long read, at most one more than its limit. */
  readonly wanted: number | string;
  /** Within a long read: the last position that was looked at, unless the log ends before. */
  readonly edge: string | null;
  readonly changed: number | string;
  readonly beside?: string;
  readonly transaction_id: string;
  /** Null when there is no entry. */
  readonly position: string | null;
}

/**
 * Reads the next entries of a service's log: those that are committed now, but were not when the mark `after.last` was taken. It
 * does not wait for open transactions, whose entries come with a later page.
 *
 * A page has at most `limit` entries and about 1 MiB. If more entries are new, this begins a long read, which goes through them
 * page by page in the order of their positions. `reached` has `next` until that read is complete, and a page of it can be empty.
 */
export const readLog = async (database: Queryable, query: LogQuery): Promise<LogPage> => {
  const { service, after, limit, also, shouldContinue = () => true } = query;
  const { text, values } = statementOf((parameter) => selectPage(query, parameter));
  const rows = await database.query<Row>({ name: nameOf(also?.name ?? 'read-log', text), text, values });
  const {
    snapshot = '',
    origin = '',
    newest,
    seen = 0,
    found = 0,
    wanted = 0,
    edge = null,
    changed = 0,
    beside = '',
  } = rows[0] ?? {};
  const mark = after.next ?? { snapshot, origin, newest: newest ?? after.last.newest };
  const entries = rows.flatMap((row) => (row.position === null ? [] : toEntry(row, row.position)));
  const resumeAt = (position?: string): Checkpoint =>
    position === undefined ? after : { last: after.last, next: mark, position };
  const page = {
    entries,
    mark,
    origin,
    found: Math.min(Number(found), limit),
    seen: Number(seen),
    changed: Number(changed),
    beside,
  };
  if (limit === 0) return { ...page, reached: after };
  // Too many rows are new to sort them, so a long read begins just before the first of them.
  if (page.seen >= maxSorted)
    return {
      ...page,
      found: 0,
      reached: resumeAt(await beforeNew(database, { service, mark: after.last, next: mark, shouldContinue })),
    };
  // The page is full, so the next one begins after its last entry.
  if (entries.length < Number(wanted)) return { ...page, reached: resumeAt(entries.at(-1)?.position) };
  // The read is complete, unless the scan of a long read has stopped before the end of the mark.
  return { ...page, reached: edge !== null && BigInt(edge) < BigInt(mark.newest) ? resumeAt(edge) : checkpointAt(mark) };
};

const selectPage = ({ service, after, limit, skipsInternal = false, also, beside }: LogQuery, parameter: Parameter): string => {
  const max = `${parameter(limit)}::integer`;
  const isWanted = skipsInternal ? 'not internal' : 'true';
  // The usual read finds the new rows by their transaction ids, and sorts them.
  const usualRead = (): string => `
    select count(*)::integer as seen, (count(*) filter (where own))::integer as found, null as edge,
      array_agg(position order by position) filter (where own and ${isWanted}) as positions
    from (select position, internal, bool_or(own) as own from (${newRows(service, after.last, parameter)}) unread
          group by position, internal) unread`;
  const longRead = (next: LogMark, position: string): string => `
    select 0 as seen, cardinality(positions) as found, positions,
      case when cardinality(positions) <= ${max} then ${edgeAfter(position)}::text end as edge
    from (select array(
      select position from ${rowsAfter(position)}
      where coalesce(service = ${parameter(service)}::text and ${isWanted} and ${isIn(next, parameter)}
        and not ${isIn(after.last, parameter)}, false)
      order by position limit ${max} + 1) as positions offset 0) unread`;
  // Reads only new positions, because the index can hold many deleted rows before the newest one.
  const newer = `(select position from eventing.event_log where position > ${parameter(after.last.newest)}::text::bigint
                  order by position desc limit 1)::text`;
  return `${also ? `with also as (${also.update(parameter)} returning 1)` : ''}
          select pg_current_snapshot()::text as snapshot, ${currentOrigin} as origin, ${newer} as newest, seen, found, edge,
            coalesce(cardinality(positions), 0) as wanted, ${also ? '(select count(*)::integer from also)' : '0'} as changed,
            ${beside ? `${beside(parameter)} as beside,` : ''} entry.*
          from (${after.next ? longRead(after.next, parameter(after.position)) : usualRead()} offset 0) page
          left join lateral (${pageAt(`positions[1:case when seen < ${maxSorted} then ${max} else 0 end]`)}) entry on true
          order by entry.position::bigint`;
};

const toEntry = (row: Row, position: string): LogEntry => ({
  transactionId: row.transaction_id,
  position,
  event: toCloudEvent(row),
  bytes: row.data.length + row.metadata.length,
});

/** The events that come after a checkpoint. Internal entries do not count. */
interface Unread {
  /** Counted up to 5,000. At least 1 unless `isWhole`. */
  readonly pending: number;
  /** The age of the oldest. */
  readonly lagSeconds: number;
  /** No event has a lower position. Undefined when there is none. */
  readonly first: bigint | undefined;
  /** False when the count has given up after a million rows that are not events of the service. */
  readonly isWhole: boolean;
}

const maxCountingSteps = 50;

/** Counts the events after a checkpoint. `others` returns SQL for more positions to count. */
export const countUnread = async (
  database: Queryable,
  service: string,
  after: Checkpoint,
  others?: (service: string) => string,
): Promise<Unread> => {
  let pending = 0;
  let lagSeconds = 0;
  let from = after.next ? after.position : after.last.newest;
  let first: bigint | undefined;
  for (let step = 0; step < maxCountingSteps; step += 1) {
    const statement = statementOf((parameter) => {
      const position = parameter(from);
      const parts = [
        `select position from ${rowsAfter(position)}
         where coalesce(service = ${parameter(service)}::text and not internal and not ${isIn(after.last, parameter)}, false)
         order by position limit ${maxSorted}`,
      ];
      if (step === 0)
        parts.push(`select position from (${lateRows(service, after.next ?? after.last, parameter)}) late
                    where own and not internal and position <= ${position}::text::bigint`);
      if (step === 0 && others) parts.push(`${others(parameter(service))} limit ${maxSorted}`);
      // PostgreSQL looks up the rows of an array by the primary key. With a join it may read the whole table.
      return `select count(*)::integer as pending, coalesce(extract(epoch from now() - min(appended_at)), 0)::float8 as lag,
                min(position)::text as first, case when count(*) < ${maxSorted} then ${edgeAfter(position)}::text end as edge
              from eventing.event_log where position = any (array(
                select distinct position from ((${parts.join(') union all (')})) unread order by position limit ${maxSorted}))`;
    });
    const [row] = await database.query<Record<'pending' | 'lag', number | string> & Record<'first' | 'edge', string | null>>(
      statement,
    );
    pending = Math.min(maxSorted, pending + Number(row?.pending ?? 0));
    lagSeconds = Math.max(lagSeconds, Number(row?.lag ?? 0));
    if (row?.first) first ??= BigInt(row.first);
    if (!row?.edge || pending === maxSorted) return { pending, lagSeconds, first, isWhole: true };
    from = row.edge;
  }
  return { pending: Math.max(1, pending), lagSeconds, first: first ?? BigInt(from), isWhole: false };
};
