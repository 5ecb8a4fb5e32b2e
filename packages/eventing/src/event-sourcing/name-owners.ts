// Services in one database would silently share a table or a stream if they gave it the same name. So `eventing.name_owners` records which
// service uses each name, and the second service is refused.
import pg from 'pg';
import type { QueryRunner } from 'typeorm';
import { NameConflict } from './database-errors.js';
import type { MigratedDatabase } from './migration-lists.js';
import type { MigrationLock } from './migration-lock.js';
import { runMigrations } from './migration-runner.js';

export type NameKind = 'table' | 'stream category' | 'projection';

interface Owner {
  readonly name: string;
  readonly service: string;
}

/** The code of the error, and also of the notice that `create table if not exists` sends instead. */
const duplicateTable = '42P07';

/** Records the service as the owner of these names. Rejects with `NameConflict` if another service owns one of them. */
export const claimNames = async (database: MigratedDatabase, kind: NameKind, names: readonly string[]): Promise<void> => {
  if (names.length === 0) return;
  const values = [kind, names, database.service];
  await database.query({
    text: `insert into eventing.name_owners (kind, name, service)
           select $1, name, $3 from unnest($2::text[]) name order by name on conflict do nothing`,
    values,
  });
  const [other] = await database.query<Owner>({
    text: 'select name, service from eventing.name_owners where kind = $1 and name = any($2) and service <> $3 order by name',
    values,
  });
  if (other) throw new NameConflict(kind, other.name, other.service, database.service);
};

export const claimTablesOfEntities = async (database: MigratedDatabase): Promise<void> => {
  const home = await readHomeSchema(database);
  const tables = database.dataSource.entityMetadatas
    .filter(({ schema }) => schema !== 'eventing')
    .map(({ schema = home, tableName }) => (schema === home ? tableName : `${schema}.${tableName}`));
  await claimNames(database, 'table', tables);
};

/** Runs the service's migrations, and records the tables that they create, including those without an entity. */
export const migrateAndClaimTables = async (database: MigratedDatabase, lock: MigrationLock): Promise<void> => {
  const home = await readHomeSchema(database);
  const before = await listTables(database, home);
  // Frees the names of tables that no longer exist.
  await database.query({ text: `delete from eventing.name_owners where kind = 'table' and name <> all($1)`, values: [before] });
  await claimTablesOfEntities(database);
  const ofOthers = await listRelationsOfOthers(database, home);
  const refuseDuplicate = (message: string, statement: string): void => {
    const other = ofOthers.find((relation) => isMeant(relation, message, statement, home));
    if (other) throw new NameConflict(other.kind, other.name, other.service, database.service);
  };
  try {
    await runMigrations(database, lock, (runner, client) => watchDuplicates(runner, client, refuseDuplicate));
  } finally {
    // If one migration has failed, the earlier ones are still committed.
    const created = (await listTables(database, home)).filter((name) => !before.includes(name));
    await claimNames(database, 'table', created);
  }
};

/** The first schema of the `search_path`. The names of tables in other schemas are recorded as `SCHEMA.TABLE`. */
const readHomeSchema = async (database: MigratedDatabase): Promise<string> => {
  const [row] = await database.query<{ schema: string | null }>({ text: 'select current_schema() as schema' });
  return row?.schema ?? '';
};

/** Tables and views. */
const listTables = async (database: MigratedDatabase, home: string): Promise<readonly string[]> => {
  const rows = await database.query<{ name: string }>({
    text: `select case when nspname = $1 then relname::text else nspname || '.' || relname end as name
           from pg_class join pg_namespace on pg_namespace.oid = relnamespace
           where relkind in ('r', 'p', 'v', 'm') and relpersistence <> 't' and nspname <> 'eventing'`,
    values: [home],
  });
  return rows.map(({ name }) => name);
};

interface Relation extends Owner {
  readonly kind: 'table' | 'index';
  readonly schema: string;
}

/** The tables of other services, and the indexes of those tables. */
const listRelationsOfOthers = (database: MigratedDatabase, home: string): Promise<readonly Relation[]> =>
  database.query<Relation>({
    text: `with owned as (
             select pg_class.oid, nspname as schema, relname as name, service
             from pg_class join pg_namespace on pg_namespace.oid = relnamespace
             join eventing.name_owners on name = case when nspname = $1 then relname::text else nspname || '.' || relname end
             where kind = 'table' and service <> $2)
           select 'table' as kind, schema, name, service from owned
           union all
           select 'index', schema, relname, service from owned
           join pg_index on indrelid = owned.oid join pg_class on pg_class.oid = indexrelid`,
    values: [home, database.service],
  });

/** Whether the server's message about a duplicate is about this relation. The message names no schema, so that comes from the statement. */
const isMeant = ({ kind, schema, name }: Relation, message: string, statement: string, home: string): boolean => {
  // The server may write its messages in another language, with other quotation marks.
  if (!message.split(/[\s\p{Quotation_Mark}]+/u).includes(name)) return false;
  if (kind === 'index') return true;
  const qualifiedNames = [...statement.matchAll(/"?([\w-]+)"?\."?([\w-]+)/g)];
  const [, namedSchema = home] = qualifiedNames.find(([, , table]) => table?.toLowerCase() === name.toLowerCase()) ?? [];
  return namedSchema.toLowerCase() === schema.toLowerCase();
};

/** Calls `onDuplicate` with the server's message after each statement that found its table or index existing. If that throws, the migration fails. */
const watchDuplicates = (
  runner: QueryRunner,
  client: pg.PoolClient,
  onDuplicate: (message: string, statement: string) => void,
): (() => void) => {
  const duplicates: string[] = [];
  const noteDuplicate = ({
    code,
    message = '',
  }: {
    readonly code?: string | undefined;
    readonly message?: string | undefined;
  }): void => {
    if (code === duplicateTable) duplicates.push(message);
  };
  const query = runner.query.bind(runner);
  runner.query = async (...parameters: Parameters<QueryRunner['query']>): Promise<never> => {
    try {
      return (await query(...parameters)) as never;
    } catch (error) {
      const { driverError } = error as { readonly driverError?: unknown };
      if (driverError instanceof pg.DatabaseError) noteDuplicate(driverError);
      throw error;
    } finally {
      for (const message of duplicates.splice(0)) onDuplicate(message, parameters[0]);
    }
  };
  client.on('notice', noteDuplicate);
  return () => void client.off('notice', noteDuplicate);
};
