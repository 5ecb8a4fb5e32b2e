import type { Queryable } from '../core/database-client.js';

/**
 * The rows of the log that were committed at one moment. Unlike a snapshot, a mark keeps its meaning on another server.
 *
 * Transaction ids can be compared only within one origin: one PostgreSQL server from its start to its stop. Each row stores its origin. Positions
 * grow from one origin to the next, so they decide about the rows of other origins.
 */
export interface LogMark {
  readonly snapshot: string;
  /** No later position was committed. Decimal. */
  readonly newest: string;
  /** Absent in a checkpoint of schema version 2. Then the snapshot decides about all rows up to `newest`. */
  readonly origin?: string;
}

/** A LogCursor of marks. A reader has read all rows of `last`, and those of `next` up to `position`. Without `next`, no page is half read. */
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

/** Adds a value to a statement and returns its placeholder. */
export type Parameter = (value: string | number) => string;

/** Builds a statement from parts that have values. */
export const statementOf = (build: (parameter: Parameter) => string) => {
  const values: (string | number)[] = [];
  return { text: build((value) => `$${values.push(value)}`), values };
};

/** SQL: a mark has a row of the log. `sqlOf` turns each field of the mark into SQL. `select` parses a value once, not for each row. */
export const isIn = ({ snapshot, newest, origin }: LogMark, sqlOf: (field: string) => string): string => {
  const isOther = origin === undefined ? '' : `coalesce(origin, '-infinity') <> (select ${sqlOf(origin)}::text::timestamptz) or `;
  return `(position <= ${sqlOf(newest)}::text::bigint
    and coalesce(${isOther}pg_visible_in_snapshot(transaction_id, (select ${sqlOf(snapshot)}::text::pg_snapshot)), false))`;
};
