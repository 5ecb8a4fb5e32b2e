import type { Queryable } from '../core/database-client.js';

/**
 * Identifies the rows of the log that were committed at one moment. Unlike a snapshot, a mark keeps its meaning on another server.
 *
 * Transaction ids are only comparable within one origin, which is one run of a PostgreSQL server from start to stop. Each row
 * stores its origin. Positions keep increasing from one origin to the next, so rows of other origins are compared by position.
 */
export interface LogMark {
  readonly snapshot: string;
  /** The highest committed position, in decimal. */
  readonly newest: string;
  /** Absent in a checkpoint from schema version 2. The snapshot then applies to all rows up to `newest`. */
  readonly origin?: string;
}

/**
 * Like LogCursor, but with marks. A reader has read all rows in `last`, and the rows in `next` up to `position`. `next` is only set
 * while a read is incomplete.
 */
export interface Checkpoint {
  readonly last: LogMark;
  readonly next?: LogMark;
  /** Decimal. */
  readonly position: string;
}

export const checkpointAt = (last: LogMark): Checkpoint => ({ last, position: '0' });

/** Before the first row of every log. */
export const firstCheckpoint: Checkpoint = checkpointAt({ snapshot: '1:1:', newest: '0' });

/** SQL: a time as text that no setting of the session changes. */
export const textOfTime = (time: string): string => `to_char((${time}) at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')`;

/** SQL: the origin of the server. */
export const currentOrigin = textOfTime('pg_postmaster_start_time()');

/** The mark of all rows that are committed now. */
export const readMark = async (database: Queryable): Promise<LogMark> => {
  const [mark] = await database.query<LogMark>({
    text: `select pg_current_snapshot()::text as snapshot, ${currentOrigin} as origin, coalesce(max(position), 0)::text as newest
           from eventing.event_log`,
  });
  return mark ?? firstCheckpoint.last;
};

/** SQL: whether a mark includes a row of the log. `sqlOf` turns each field of the mark into SQL. The subselects parse a value once, not per row. */
export const isIn = ({ snapshot, newest, origin }: LogMark, sqlOf: (field: string) => string): string => {
  const isOther = origin === undefined ? '' : `coalesce(origin, '-infinity') <> (select ${sqlOf(origin)}::text::timestamptz) or `;
  return `(position <= ${sqlOf(newest)}::text::bigint
    and coalesce(${isOther}pg_visible_in_snapshot(transaction_id, (select ${sqlOf(snapshot)}::text::pg_snapshot)), false))`;
};
