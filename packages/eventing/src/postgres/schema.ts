import type { Statement } from '../core/database-client.js';
import { functionStatements, readFolder, readStatements } from './sql-functions.js';

/** Runs one statement of an open transaction. */
export type Execute = <Row extends object>(statement: Statement) => Promise<Row[]>;

/** The statements of each file in `migrations`, oldest first. A version that was released never changes: add a file with the next number. */
export const schemaVersions: readonly (readonly string[])[] = readFolder('migrations');

/** The version of the last release. Operators' tools also read this one, so that they work during an update. */
export const minSchemaVersion = 12;

export const createSchema = 'create schema if not exists eventing';
const createVersions = `create table if not exists eventing.schema_versions (version integer primary key, applied_at timestamptz not null default now())`;

/** The statements that bring a schema of this version to the newest. */
export const statementsAfter = (current: number): readonly string[] => [
  ...(current === 0 ? [createSchema, createVersions] : []),
  ...schemaVersions.slice(current).flat(),
  ...functionStatements(),
  `insert into eventing.schema_versions (version) select generate_series(${current + 1}, ${schemaVersions.length})`,
  ...readStatements('hand-over.sql'),
];

/** The version of the schema in a database; 0 when there is none. */
export const readSchemaVersion = async (run: Execute): Promise<number> => {
  // to_regclass() does not always see a schema that another connection has created after an earlier call.
  const [found] = await run<{ tables: number | string }>({
    text: `select count(*)::integer as tables from pg_catalog.pg_class join pg_catalog.pg_namespace on pg_namespace.oid = relnamespace
           where nspname = 'eventing' and relname = 'schema_versions'`,
  });
  if (Number(found?.tables ?? 0) === 0) return 0;
  const [row] = await run<{ version: number | string }>({
    text: 'select coalesce(max(version), 0) as version from eventing.schema_versions',
  });
  return Number(row?.version ?? 0);
};
