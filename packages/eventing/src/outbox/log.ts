import { nameOf, type Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { type LogPlace, parseSnapshot } from './log-cursor.js';
import { type Checkpoint, checkpointAt, currentOrigin, isIn, type LogMark, type Parameter, statementOf } from './log-mark.js';
import { eventColumns, type EventRow, toCloudEvent } from './outbox.js';

/** What a transaction of this process has written. */
export interface Written {
  /** Whether the transaction is still open, and will most likely commit soon. Default false. */
  readonly isOpen?: boolean;
  readonly events: readonly { readonly id: string; readonly internal?: boolean }[];
  /** When the first of the timers that were set is due, in milliseconds since 1970; Infinity without timers. */
  readonly nextTimer: number;
}

export interface ServiceLog {
  readonly database: Queryable;
  readonly service: string;
  /** Calls `listener` when a transaction of this process has written, in some services before it commits. */
  onCommit(listener: (written: Written) => void): void;
}

export interface LogEntry extends LogPlace {
  /** Not published. */
  readonly internal: boolean;
  readonly event: CloudEvent;
}

export interface LogPage {
  /** Events of one subject are in the order of their commits. */
  readonly entries: readonly LogEntry[];
  /** Has all entries. */
  readonly mark: LogMark;
  /** Read the next page after this. */
  readonly reached: Checkpoint;
  /** The server that has answered. */
  readonly origin: string;
  /** The number of new entries, internal ones included. */
  readonly found: number;
  /** The number of rows that `also` has changed. */
  readonly changed: number;
  /** The size of the data of all entries. */
  readonly bytes: number;
}

interface LogQuery {
  readonly service: string;
  readonly after: Checkpoint;
  readonly limit: number;
  /** Leaves out internal entries, which are not published. */
  readonly skipsInternal?: boolean;
  /** An update for the same round trip. */
  readonly also?: { readonly name: string; readonly update: (parameter: Parameter) => string };
}

interface Row extends EventRow {
  readonly snapshot: string;
  readonly origin: string;
  readonly newest: string | null;
  /** How many new rows there are, up to 5,000. */
  readonly found: number | string;
  /** The last position of a full page; null when the page has all new rows. */
  readonly end: string | null;
  readonly changed: number | string;
  readonly transaction_id: string;
  /** Null when there is no entry. */
  readonly position: string | null;
  readonly internal: number | string;
}

/**
 * Reads the next entries of a service's log: those that are committed now, but were not when the mark `after.last` was taken. Does not wait
 * for open transactions: their entries come with a later page. A page can be empty although more entries follow; then `reached` has `next`.
 */
export const readLog = async (
  database: Queryable,
  { service, after, limit, skipsInternal = false, also }: LogQuery,
): Promise<LogPage> => {
  const values: (string | number)[] = [];
  const parameter = (value: string | number): string => `$${values.push(value)}`;
  const unread = after.next ? rowsWithin(service, after, after.next, limit, parameter) : newRows(service, after.last, parameter);
  const last = `${parameter(limit)}::integer`;
  // Reads only new positions: behind the newest row, the index can have many deleted ones.
  const newer = `(select position from eventing.event_log where position > ${parameter(after.last.newest)}::text::bigint
                  order by position desc limit 1)::text`;
  // PostgreSQL looks up the rows of an array by the primary key. With a join it may read the whole table.
  const text = `${also ? `with also as (${also.update(parameter)} returning 1)` : ''}
           select pg_current_snapshot()::text as snapshot, ${currentOrigin} as origin, ${newer} as newest,
             cardinality(positions) as found, positions[${last}]::text as "end",
             ${also ? '(select count(*)::integer from also)' : '0'} as changed, entry.*
           from (select array(select distinct position from (${unread}) unread order by position) as positions offset 0) page
           left join lateral (
             select transaction_id::text as transaction_id, position::text as position, internal::integer as internal, ${eventColumns}
             from eventing.event_log where position = any (positions[1:${last}])${skipsInternal ? ' and not internal' : ''}) entry
             on cardinality(positions) < ${maxSorted}
           order by entry.position::bigint`;
  const rows = await database.query<Row>({ name: nameOf(also?.name ?? 'read-log', text), text, values });
  const { snapshot = '', origin = '', newest, found = 0, end = null, changed = 0 } = rows[0] ?? {};
  const mark = after.next ?? { snapshot, origin, newest: newest ?? after.last.newest };
  const isTooLong = Number(found) >= maxSorted;
  const position = isTooLong ? await beforeNew(database, service, after.last) : end;
  return {
    entries: rows.flatMap((row) => (row.position === null ? [] : toEntry(row, row.position))),
    mark,
    reached: position === null ? checkpointAt(mark) : { last: after.last, next: mark, position },
    origin,
    found: isTooLong ? 0 : Math.min(Number(found), limit),
    changed: Number(changed),
    bytes: rows.reduce((sum, row) => sum + (row.position === null ? 0 : row.data.length), 0),
  };
};

const toEntry = (row: Row, position: string): LogEntry => ({
  transactionId: row.transaction_id,
  position,
  internal: Number(row.internal) === 1,
  event: toCloudEvent(row),
});

/**
 * How many entries come after a checkpoint, up to 5,000, with the age of the oldest and the position of the first. `others` returns SQL for
 * more positions to count. Internal entries count only when that limit is reached, because events may follow them.
 */
export const countUnread = async (
  database: Queryable,
  service: string,
  after: Checkpoint,
  others?: (service: string) => string,
): Promise<{ readonly pending: number; readonly lagSeconds: number; readonly first: bigint | undefined }> => {
  const statement = statementOf((parameter) => {
    const parts = [newRows(service, after.next ?? after.last, parameter)];
    if (after.next) parts.push(`(${rowsWithin(service, after, after.next, maxSorted, parameter)})`);
    if (others) parts.push(`(${others(parameter(service))} order by position limit ${maxSorted})`);
    return `select count(*)::int as pending, coalesce(extract(epoch from now() - min(appended_at)), 0)::float8 as lag,
              min(position)::text as first
            from (select position, appended_at, internal, count(*) over () as found from eventing.event_log where position = any (array(
              select distinct position from (${parts.join(' union all ')}) unread order by position limit ${maxSorted}))) entry
            where not internal or found = ${maxSorted}`;
  });
  const [row] = await database.query<{ pending: number | string; lag: number | string; first: string | null }>(statement);
  const first = row?.first ? BigInt(row.first) : undefined;
  return { pending: Number(row?.pending ?? 0), lagSeconds: Math.max(0, Number(row?.lag ?? 0)), first };
};

/** `coalesce` hides the comparison from the planner. Without statistics it expects few matches, and would read the whole table. */
const isOf = (service: string, parameter: Parameter): string => `coalesce(service = ${parameter(service)}::text, false)`;

/** The most rows to sort for one page. When there are more, they are read in the order of their positions. */
const maxSorted = 5_000;

/**
 * SQL: rows that a mark does not have, some twice. Later positions are new, whatever their transaction ids are. Each part is sorted like an index, so that
 * PostgreSQL uses this index even without statistics.
 */
const newRows = (service: string, mark: LogMark, parameter: Parameter): string => {
  const rows = `select position from eventing.event_log where ${isOf(service, parameter)}`;
  const later = `${rows} and position > ${parameter(mark.newest)}::text::bigint order by position`;
  return [later, ...lateRows(rows, mark, parameter)].map((part) => `(${part} limit ${maxSorted})`).join(' union all ');
};

/**
 * A row gets its position and its transaction id in one step. So a row that had a position when a mark was taken has an id near its snapshot,
 * far below this distance.
 */
const nearIds = 1_000_000n;

/**
 * SQL: those of `rows` that were committed after a mark although their position may be lower: their transactions are later than its snapshot,
 * or were open. The upper limit of ids keeps PostgreSQL from reading all rows that came from a cluster with higher ones.
 */
const lateRows = (rows: string, { snapshot, origin }: LogMark, parameter: Parameter): readonly string[] => {
  const { xmax, running } = parseSnapshot(snapshot);
  const time = origin && `${parameter(origin)}::text::timestamptz`;
  const own = time ? `${rows} and coalesce(origin = ${time}, false)` : rows;
  const isNear = time
    ? `and transaction_id < case when pg_postmaster_start_time() = ${time}
         then pg_snapshot_xmax(pg_current_snapshot()) else ${parameter(`${xmax + nearIds}`)}::text::xid8 end`
    : '';
  const later = `${own} and transaction_id >= ${parameter(`${xmax}`)}::text::xid8 ${isNear} order by transaction_id, position`;
  return running.length === 0
    ? [later]
    : [later, `${own} and transaction_id = any (${parameter(`{${running.join()}}`)}::text::xid8[])`];
};

/** A position before the first row that a mark does not have. `+ 0` keeps PostgreSQL from walking through all positions that were read before. */
const beforeNew = async (database: Queryable, service: string, mark: LogMark): Promise<string> => {
  const statement = statementOf((parameter) => {
    const newest = `${parameter(mark.newest)}::text::bigint`;
    const rows = `select position from eventing.event_log where ${isOf(service, parameter)} and position + 0 <= ${newest}`;
    const late = lateRows(rows, mark, parameter);
    return `select least(min(position + 0) - 1, ${newest})::text as position
            from (${late.map((part) => `(${part})`).join(' union all ')}) late`;
  });
  const [row] = await database.query<{ position: string }>(statement);
  return row?.position ?? '0';
};

/**
 * SQL: rows that the mark `next` has and `last` has not, by position. Nearly all rows after the position match, so an index scan is fast.
 * `coalesce` hides the upper limit: without statistics, the planner expects few rows in a range, and would sort them all for each page.
 */
const rowsWithin = (
  service: string,
  { last, position }: Checkpoint,
  next: LogMark,
  limit: number,
  parameter: Parameter,
): string => `
  select position from eventing.event_log
  where ${isOf(service, parameter)} and position > ${parameter(position)}::text::bigint
    and coalesce(${isIn(next, parameter)} and not ${isIn(last, parameter)}, false)
  order by position limit ${parameter(limit)}::integer`;
