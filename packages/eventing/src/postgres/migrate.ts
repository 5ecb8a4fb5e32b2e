import { type DatabaseClient, readCommitted } from '../core/database-client.js';
import { canRestore, findMissing, statementsToRestore } from './schema-damage.js';
import { explainFailedMigration } from './schema-errors.js';
import { createSchema, type Execute, readSchemaVersion, schemaVersions, statementsAfter } from './schema.js';

// Any constant: all processes must use the same.
const migrationLock = 1_868_000_004;

/** Brings the schema to the newest version in a transaction of the service's client. */
export const migrateDatabase = <Tx>(database: DatabaseClient<Tx>): Promise<void> =>
  database.transaction(async (tx) => {
    await database.queryIn(tx, readCommitted);
    await migrateSchema((statement) => database.queryIn(tx, statement));
  });

/**
 * Brings the schema to the newest version in the transaction of `run`, and restores the functions and triggers that it has lost. Processes that
 * start together wait for each other.
 */
export const migrateSchema = async (run: Execute): Promise<void> => {
  await run({ text: `select pg_advisory_xact_lock(${migrationLock})::text as locked` });
  const current = await readSchemaVersion(run);
  if (current >= schemaVersions.length) {
    const missing = await findMissing(run);
    if (canRestore(current, missing)) await runAtOnce(run, statementsToRestore(missing));
    return;
  }
  const schemas = await run({ text: `select 1 as found from pg_catalog.pg_namespace where nspname = 'eventing'` });
  // `create schema if not exists` needs the right to create schemas even if it has nothing to do, and the schema's owner may lack
  // that right.
  const statements = statementsAfter(current).filter((text) => text !== createSchema || schemas.length === 0);
  await runAtOnce(run, statements);
};

/** Whether `migrateSchema` has something to do for a database with this version. */
export const needsMigration = async (run: Execute, version: number): Promise<boolean> =>
  version < schemaVersions.length || canRestore(version, await findMissing(run));

/**
 * Runs statements in two round trips, because Prisma ends a transaction after five seconds. Most clients send only one statement at a time, and
 * `do` takes no parameters, so the list travels in a setting. That also keeps it out of the errors of clients that quote their statement.
 */
const runAtOnce = async (run: Execute, statements: readonly string[]): Promise<void> => {
  await run({
    text: `select length(set_config('eventing.migration', $1::text, true))::text as size`,
    values: [JSON.stringify(statements)],
  });
  await run({
    text: `do $$
           declare
             statement text;
           begin
             for statement in select json_array_elements_text(current_setting('eventing.migration')::json) loop
               execute statement;
             end loop;
           end $$`,
  }).catch(explainFailedMigration);
};
