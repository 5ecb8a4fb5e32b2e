import { createHash } from 'node:crypto';

// Helpers for writing SQL that runs on every database client.

/** Adds a value to a statement and returns its placeholder. */
export type Parameter = (value: string | number) => string;

/** Builds a statement from parts that have values. */
export const statementOf = (build: (parameter: Parameter) => string) => {
  const values: (string | number)[] = [];
  return { text: build((value) => `$${values.push(value)}`), values };
};

/** SQL: the current time plus the milliseconds in a parameter or column. */
export const after = (ms: string): string => `now() + ${ms}::text::float8 * interval '1 millisecond'`;

/** SQL: a time as `toISOString` writes it. */
export const isoTextOf = (time: string): string => `to_char(${time} at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;

/**
 * SQL: lets the statement's commit return without waiting for the disk, for changes whose loss would only repeat an event. Select
 * it as an extra column, which saves the round trip of `SET LOCAL`.
 */
export const skipDiskFlush = `set_config('synchronous_commit', 'off', true)`;

/** SQL: a parameter as an array that is parsed once. With a plain cast, PostgreSQL parses it again for each row that it filters. */
export const arrayIn = (parameter: string, type: 'uuid' | 'text' | 'bigint'): string =>
  `array(select unnest(${parameter}::text::${type}[]))`;

/** SQL: a row has no claim, or its claim has expired. */
export const isUnclaimed = '(claimed_until is null or claimed_until < now())';

/** SQL: a time in whole milliseconds since 1970. */
export const millisecondsOf = (time: string): string => `round(extract(epoch from ${time}) * 1000)::float8`;

/** SQL: a time in microseconds since 1970. */
export const microsecondsOf = (time: string): string => `round(extract(epoch from ${time}) * 1000000)::float8`;

/** SQL: the time for a parameter that has microseconds since 1970. */
export const timeOf = (microseconds: string): string =>
  `(timestamptz 'epoch' + ${microseconds}::text::float8 * interval '1 microsecond')`;

/** SQL: the milliseconds from now until a time. */
export const millisecondsUntil = (time: string): string => `(extract(epoch from ${time} - now()) * 1000)::float8`;

/** SQL: text as a literal, for conditions that cannot have parameters. */
export const literalOf = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/** Text that PostgreSQL reads as an array. */
export const arrayOf = (items: readonly string[]): string =>
  `{${items.map((item) => `"${item.replaceAll(/["\\]/g, '\\$&')}"`).join()}}`;

/**
 * SQL: the first rows of a query that is ordered by an index. The inner limit is hidden from the planner, which then follows the index even
 * without statistics. The outer limit caps the estimated cost. Without it, the estimate grows with the table until PostgreSQL compiles the
 * statement with JIT, which takes far longer than running it.
 */
export const firstRows = (ordered: string, limit: string | number, lock = ''): string =>
  `select * from (${ordered} limit (select ${limit}) ${lock}) hidden limit ${limit}`;

/**
 * Replaces NUL and halves of surrogate pairs, which PostgreSQL cannot store. One such text would fail a statement that several
 * events share.
 */
export const storable = (text: string): string => text.replaceAll(/[\0\p{Cs}]/gu, '\uFFFD');

/** SHA-256 in hex. */
export const hashOf = (content: Uint8Array | string): string => createHash('sha256').update(content).digest('hex');

/** A UUID of version 8 that is the same for the same text. https://www.rfc-editor.org/rfc/rfc9562#name-uuid-version-8 */
export const uuidOf = (text: string): string => hashOf(text).replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, '$1-$2-8$3-8$4-$5');

/** Text as the key of an index, whose entries have at most 2,700 bytes. Long text is cut to 320 characters, which end with its hash. */
export const indexKeyOf = (text: string): string => storable(text.length > 320 ? `${text.slice(0, 255)} ${hashOf(text)}` : text);

/**
 * SQL: the column `source` of a new job, which is null unless the consumer may track its jobs. `getJob` uses an index on the rows
 * that have a source, and other consumers should not pay for that index.
 */
export const sourceIfTracked = (consumer: string, source: string): string =>
  `case when strpos(${consumer}, '.') > 0
     and ${consumer} not in (select known.consumer from eventing.consumers known where coalesce(results_ms, 0) = 0) then ${source} end`;
