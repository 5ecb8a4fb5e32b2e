import type { Queryable } from '../core/database-client.js';
import { type Parameter, statementOf } from '../postgres/sql.js';
import { parseSnapshot } from './log-cursor.js';
import { currentOrigin, type LogMark } from './log-mark.js';
import { eventColumns } from './outbox.js';

// The queries that scan the log. Services may share the log, and no index includes the service. So each query first takes a
// limited number of rows from an index, and filters them afterwards. It sorts in the order of that index, so that PostgreSQL uses
// the index even without statistics.
//
// A mark (see log-mark.ts) stands for the rows that were committed at one moment. A row is new if it committed after a mark. It
// is late if its position is nevertheless below the mark's newest position, which happens when its transaction was still open.

/** The most rows to sort for one page. When there are more, they are read in the order of their positions. */
export const maxSorted = 5_000;
/** The maximum number of rows that one statement scans in an index. */
export const maxScanned = 20_000;
/** A page ends with the event that reaches this size. Parsed, many small objects take 20 times as much memory. */
const pageBytes = 1024 * 1024;

// A limit that the planner cannot see makes it follow the index. Without statistics it would sort all these rows for each page.
const scanLimit = `limit (select ${maxScanned})`;
const sortLimit = `limit (select ${maxSorted})`;

/** SQL: a table of the next rows of all services after a position. */
export const rowsAfter = (position: string): string =>
  `(select * from eventing.event_log where position > ${position}::text::bigint order by position ${scanLimit}) event_log`;

/**
 * SQL: the edge of a scan, which is the last position of `rowsAfter`. The next scan begins there. It is null if the log ends
 * first.
 */
export const edgeAfter = (position: string): string =>
  `(select position from eventing.event_log where position > ${position}::text::bigint order by position offset (select ${maxScanned - 1}) limit 1)`;

/**
 * SQL: the `position` and `internal` of rows that a mark may not include, possibly with duplicates. `own` is true for the rows of
 * this service that are new. The result is complete if it has fewer than `maxSorted` positions. Positions after the mark are always
 * new, whatever their transaction ids.
 */
export const newRows = (service: string, mark: LogMark, parameter: Parameter): string => `
  (select position, internal, service = ${parameter(service)}::text as own from eventing.event_log
   where position > ${parameter(mark.newest)}::text::bigint order by position ${sortLimit})
  union all ${lateRows(service, mark, parameter)}`;

/** SQL: like `newRows`, for rows that committed after a mark but may have a lower position, because their transaction was newer or still open. */
export const lateRows = (service: string, mark: LogMark, parameter: Parameter): string => {
  const { xmax, running } = parseSnapshot(mark.snapshot);
  const rows = `select position, internal, service = ${parameter(service)}::text and ${hasOriginOf(mark, parameter)} as own
                from eventing.event_log`;
  const later = `(${rows} where transaction_id >= ${parameter(`${xmax}`)}::text::xid8 and ${isNear(mark, parameter)}
                  order by transaction_id, position ${sortLimit})`;
  if (running.length === 0) return later;
  return `${later} union all (${rows} where transaction_id = any (${parameter(`{${running.join()}}`)}::text::xid8[])
                              order by transaction_id, position ${sortLimit})`;
};

const hasOriginOf = ({ origin }: LogMark, parameter: Parameter): string =>
  origin ? `coalesce(origin = ${parameter(origin)}::text::timestamptz, false)` : 'true';

/**
 * A row gets its position and its transaction id in one step. So a row that had a position when a mark was taken has an id near its snapshot,
 * far below this distance.
 */
const nearIds = 1_000_000n;

/**
 * SQL: an upper limit for the transaction ids of late rows. A log that was restored from another cluster can have many rows with
 * higher ids, and PostgreSQL would otherwise read them all.
 */
const isNear = ({ snapshot, origin }: LogMark, parameter: Parameter): string =>
  origin
    ? `transaction_id < case when pg_postmaster_start_time() = ${parameter(origin)}::text::timestamptz
         then pg_snapshot_xmax(pg_current_snapshot()) else ${parameter(`${parseSnapshot(snapshot).xmax + nearIds}`)}::text::xid8 end`
    : 'true';

interface LateSearch {
  readonly service: string;
  readonly mark: LogMark;
  /** A later mark. Rows that it does not include are ignored. */
  readonly next: LogMark;
  readonly shouldContinue: () => boolean;
}

/**
 * Finds a position before the service's first row that is in `next` but not in `mark`. Resolves with undefined if `shouldContinue` returns
 * false or the server changes.
 */
export const beforeNew = async (
  database: Queryable,
  { service, mark, next, shouldContinue }: LateSearch,
): Promise<string | undefined> => {
  const { xmax, running } = parseSnapshot(mark.snapshot);
  // The search must end even if others keep writing.
  const endId = mark.origin === next.origin ? parseSnapshot(next.snapshot).xmax : undefined;
  let before = BigInt(mark.newest);
  let after = { id: `${xmax}`, position: '0' };
  // Each step scans a batch of rows in the order of transaction ids. Only the first step also looks at the transactions that were open.
  for (let open = running; before > 0n; open = []) {
    if (!shouldContinue()) return undefined;
    // For an open transaction, its first row for any service is good enough. `between` is used because with `=` PostgreSQL may scan by position.
    const statement = statementOf(
      (parameter) => `
        with later as (
          select transaction_id, position, service = ${parameter(service)}::text and ${hasOriginOf(mark, parameter)} as own
          from eventing.event_log
          where (transaction_id, position) > (${parameter(after.id)}::text::xid8, ${parameter(after.position)}::text::bigint)
            and ${isNear(mark, parameter)}
          order by transaction_id, position ${scanLimit})
        select least((select min(position) from later where own), (
            select min((select position from eventing.event_log where transaction_id between open.id and open.id
                        order by transaction_id, position limit 1))
            from unnest(${parameter(`{${open.join()}}`)}::text::xid8[]) as open (id)))::text as first,
          edge.transaction_id::text as id, edge.position::text as position, ${currentOrigin} as origin
        from (select) one left join (select * from later order by transaction_id, position offset ${maxScanned - 1}) edge on true`,
    );
    const [row] = await database.query<{ first: string | null; id: string | null; position: string; origin: string }>(statement);
    if (row?.origin !== next.origin) return undefined;
    if (row?.first && BigInt(row.first) <= before) before = BigInt(row.first) - 1n;
    if (!row?.id || (endId !== undefined && BigInt(row.id) >= endId)) break;
    // If the batch ended above `before`, skip the rest of its last transaction, whose other rows have still higher positions.
    after =
      BigInt(row.position) > before ? { id: `${BigInt(row.id) + 1n}`, position: '0' } : { id: row.id, position: row.position };
  }
  return `${before}`;
};

/**
 * SQL: the rows at an array of `positions`, up to the size of a page, and at least one. The sum stops at the row that fills the page, so later
 * rows are not unpacked. Ordering by the primary key makes PostgreSQL look the rows up by that key, even in a plan for a tiny log. Without
 * `offset 0`, it would sum again for each row.
 */
export const pageAt = (positions: string): string => `
  select transaction_id::text as transaction_id, position::text as position, ${eventColumns}
  from eventing.event_log where position = any (${positions}) and coalesce(position <= (
    select position from (
      select position, sum(${sizeOf('data')} + ${sizeOf('metadata')}) over (order by position rows unbounded preceding) as bytes
      from eventing.event_log where position = any (${positions})) sized
    where bytes >= ${pageBytes} limit 1), true) order by event_log.position offset 0`;

/** SQL: about the bytes of JSON as text. The empty path unpacks a compressed value. For small values that is much faster than writing the text. */
const sizeOf = (json: string): string =>
  `case when pg_column_size(${json} #> '{}') < 2000 then pg_column_size(${json} #> '{}') else octet_length(${json}::text) end`;
