import { invalidField } from '@ordermill/kernel';
import type { EntityMetadata, EntitySchema } from 'typeorm';
import { isUuid } from '../core/event.js';
import type { Database } from './database.js';

export interface PageQuery {
  readonly limit: number;
  /** The `nextCursor` of the previous page. */
  readonly cursor?: string | undefined;
  /** ISO 8601, inclusive. */
  readonly createdFrom?: string | undefined;
  /** ISO 8601, exclusive. */
  readonly createdTo?: string | undefined;
  /** Default `newest`. */
  readonly sort?: 'newest' | 'oldest' | undefined;
}

export interface ViewPage<Row> {
  readonly rows: readonly Row[];
  /** Null on the last page. */
  readonly nextCursor: string | null;
}

/** SQL and the value that follows it, such as `['status =', 'sent']`. An undefined value leaves the condition out. */
export type Condition = readonly [sql: string, value: unknown];

/** Returns SQL. `parameter` returns the placeholder for a value. */
type WrittenCondition = (parameter: (value: unknown) => string) => string;

/**
 * Returns SQL that finds the rows of a page in other tables, and selects their `created_at` and key. Put `page` at the end of its
 * `where` clause: it contains the period, the cursor, the order and the limit.
 */
export type Candidates = (parameter: (value: unknown) => string, page: string) => string;

/**
 * Reads one page of a view that has a `createdAt`. Paging stays stable while rows are added. `key` is the view's primary key, which must be a
 * UUID. If you pass `candidates`, `where` applies to the candidates. Rejects with a DomainError `invalid_request` if the cursor is invalid.
 */
export const readPage = async <Row extends { readonly createdAt: Date }>(
  database: Database,
  view: EntitySchema<Row>,
  key: keyof Row & string,
  where: readonly (Condition | WrittenCondition)[],
  { limit, cursor, createdFrom, createdTo, sort }: PageQuery,
  candidates?: Candidates,
): Promise<ViewPage<Row>> => {
  const { tablePath, columns } = database.dataSource.getMetadata(view);
  const keyColumn = columns.find(({ propertyName }) => propertyName === key)?.databaseName;
  const [direction, after] = sort === 'oldest' ? ['asc', '>'] : ['desc', '<'];
  const order = `created_at ${direction}, ${keyColumn} ${direction}`;
  const conditions: typeof where = [
    ...where,
    ['created_at >=', createdFrom && new Date(createdFrom)],
    ['created_at <', createdTo && new Date(createdTo)],
  ];
  const values: unknown[] = [];
  const parameter = (value: unknown): string => `$${values.push(value)}`;
  const filters = conditions.flatMap((condition) => {
    if (typeof condition === 'function') return condition(parameter);
    const [sql, value] = condition;
    return value === undefined ? [] : `${sql} ${parameter(value)}`;
  });
  if (cursor !== undefined) filters.push(`(created_at, ${keyColumn}) ${after} (${readCursor(cursor).map(parameter).join(', ')})`);
  const page = `${filters.join(' and ') || 'true'} order by ${order} limit ${limit + 1}`;
  // `offset 0` makes PostgreSQL look up each candidate.
  const query = candidates
    ? `select stored.* from (${candidates(parameter, page)}) candidate
       cross join lateral (select * from ${tablePath} where ${keyColumn} = candidate.${keyColumn} offset 0) stored`
    : `select * from ${tablePath} where ${page}`;
  // To measure a row's uncompressed size, its jsonb values are put into an array. That is much faster than converting them to text.
  const large = columns.filter(({ type }) => type === 'jsonb').map(({ databaseName }) => databaseName);
  const size = large.length > 0 ? `pg_column_size(array[${large.join(', ')}])` : '0';
  const selected = columns.map(({ databaseName, propertyName }) => `"${databaseName}" as "${propertyName}"`).join(', ');
  const fetched = await database.query<Row & Found>({
    text: `select ${selected}, found from ${firstMebibyte(query, order, size)}`,
    values,
  });
  const rows = fetched.slice(0, limit).map(({ found: _found, ...row }) => row as unknown as Row);
  const last = rows.at(-1);
  const hasMore = (fetched[0]?.found ?? 0) > rows.length;
  return { rows, nextCursor: hasMore && last ? writeCursor(last.createdAt, String(last[key])) : null };
};

export interface Found {
  /** The number of rows that the query returns without the limit by bytes. */
  readonly found: number;
}

/**
 * Returns SQL that selects the first rows of a query in order, up to about 1 MiB but at least one row, so that further large rows
 * never leave the database. `size` is SQL for the size of a row in bytes. Each row has the column `found`.
 */
export const firstMebibyte = (query: string, order: string, size: string): string => `(
  select *, count(*) over ()::integer as found,
         sum(${size}) over (order by ${order} rows between unbounded preceding and 1 preceding) as bytes_before
  from (${query}) row) page
  where bytes_before is null or bytes_before < 1048576 order by ${order}`;

const writeCursor = (createdAt: Date, key: string): string => Buffer.from(`${createdAt.getTime()}_${key}`).toString('base64url');

const readCursor = (cursor: string): readonly [createdAt: Date, key: string] => {
  const [, time, key] = /^(\d{1,14})_(.+)$/.exec(Buffer.from(cursor, 'base64url').toString()) ?? [];
  if (time === undefined || key === undefined || !isUuid(key))
    throw invalidField('cursor', 'is not a cursor that a list returned');
  return [new Date(Number(time)), key];
};

/** A state whose `createdAt` and `updatedAt` are dates instead of ISO 8601 strings. */
export type ViewRow<State extends { readonly createdAt: string; readonly updatedAt: string }> = Omit<
  State,
  'createdAt' | 'updatedAt'
> & {
  readonly createdAt: Date;
  readonly updatedAt: Date;
};

/** Converts the ISO 8601 times of a state to the dates that a view stores. */
export const toViewRow = <State extends { readonly createdAt: string; readonly updatedAt: string }>(
  state: State,
): ViewRow<State> => ({
  ...state,
  createdAt: new Date(state.createdAt),
  updatedAt: new Date(state.updatedAt),
});

/** The times of a row as ISO 8601 in UTC. */
export const viewTimes = (row: { readonly createdAt: Date; readonly updatedAt: Date }) => ({
  createdAt: row.createdAt.toISOString(),
  updatedAt: row.updatedAt.toISOString(),
});

/** SQL that inserts or replaces the rows of a view, from one JSON parameter. `table` may be another table with the same columns. */
export const upsertRows = (
  { tablePath, columns, primaryColumns }: EntityMetadata,
  parameter: string,
  table: string = tablePath,
): string => {
  const names = columns.map((column) => `"${column.databaseName}"`);
  const keys = primaryColumns.map((column) => `"${column.databaseName}"`);
  const updates = names.map((name) => `${name} = excluded.${name}`);
  return `insert into ${table} (${names.join(', ')}) select ${names.join(', ')} from jsonb_populate_recordset(null::${table}, ${parameter})
       on conflict (${keys.join(', ')}) do update set ${updates.join(', ')}`;
};

/**
 * Converts entities to rows of their table. Their columns are in the order of jsonb, so that PostgreSQL need not sort them. Columns without a
 * value are left out, and `upsertRows` sets them to null.
 */
export const toRecords = ({ columns }: EntityMetadata, rows: readonly object[]): readonly object[] => {
  const sorted = columns.toSorted(({ databaseName: a }, { databaseName: b }) => a.length - b.length || (a < b ? -1 : 1));
  return rows.map((row) => {
    const record: Record<string, unknown> = {}; // Object.fromEntries takes four times as long
    for (const column of sorted) {
      const value: unknown = column.getEntityValue(row) ?? null;
      if (value !== null) record[column.databaseName] = value;
    }
    return record;
  });
};
