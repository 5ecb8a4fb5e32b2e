import { setTimeout as sleep } from 'node:timers/promises';
import { adviseCommand } from '../core/advice.js';
import { unlessAborted, withDeadline } from '../core/background.js';
import { type DatabaseClient, limitIdleTime, readCommitted, withDeadlines } from '../core/database-client.js';
import { type Backend, cancelBackend, terminateBackend } from './backends.js';
import { canRestore, findMissing, statementsToRestore } from './schema-damage.js';
import { explainCutMigration, explainFailedMigration } from './schema-errors.js';
import { createSchema, type Execute, readSchemaVersion, schemaVersions, statementsAfter } from './schema.js';

// Any constant: all processes must use the same.
const migrationLock = 1_868_000_004;
const retryMs = 100;
/** Instances that start together wait briefly for each other, which is no reason to call `onWait`. */
const quietMs = 5_000;
/** How long an interrupted migration waits for each step that ends its transaction. */
const endStepMs = 1_000;

/**
 * Brings the schema to the newest version in a transaction of the service's client. It polls for the lock instead of waiting in a
 * statement, because some clients cannot close a busy connection, and Prisma ends a transaction after five seconds. `onWait` is
 * called once if that wait is long. `signal` ends the wait or the migration, which is then done or undone as a whole.
 */
export const migrateDatabase = async <Tx>(
  client: DatabaseClient<Tx>,
  signal?: AbortSignal,
  onWait?: () => void,
): Promise<void> => {
  for (let attempt = 0; !(await migrateUnlessLocked(client, signal)); attempt += 1) {
    if (attempt === quietMs / retryMs) onWait?.();
    await sleep(retryMs, undefined, { signal });
  }
};

/** Resolves with false if another process has the lock. */
const migrateUnlessLocked = async <Tx>(client: DatabaseClient<Tx>, signal = new AbortController().signal): Promise<boolean> => {
  let open: { readonly tx: Tx } | undefined;
  let backend: Backend | undefined;
  const migrateIn = async (tx: Tx): Promise<boolean> => {
    open = { tx };
    const run: Execute = (statement) => unlessAborted(signal, () => client.queryIn(tx, statement));
    await run(readCommitted);
    await run(limitIdleTime);
    [backend] = await run<Backend>({
      text: `select pg_current_xact_id()::text as xid, pg_backend_pid()::text as pid, null::text as tag
             where pg_try_advisory_xact_lock(${migrationLock})`,
    });
    if (backend) await migrateSchema(run);
    return backend !== undefined;
  };
  const transaction = client.transaction(migrateIn, { signal });
  const ended = Promise.allSettled([transaction]).then(() => (open = undefined));
  try {
    return await unlessAborted(signal, () => transaction);
  } catch (error) {
    throw backend ? explainCutMigration('of the schema eventing', adviseCommand('migrate'), error) : error;
  } finally {
    if (signal.aborted && open) await Promise.allSettled([client.abandon?.(open.tx, ended)]);
    if (signal.aborted && backend) await endOnServer(client, backend, ended);
  }
};

/** PostgreSQL keeps a migration's locks until it notices that the client has gone, and some clients wait for the running statement. */
const endOnServer = async <Tx>(client: DatabaseClient<Tx>, backend: Backend, ended: Promise<void>): Promise<void> => {
  const database = withDeadlines(client, endStepMs);
  await Promise.allSettled([database.query(cancelBackend(backend))]);
  await withDeadline(ended, endStepMs, () => undefined);
  await Promise.allSettled([database.query(terminateBackend(backend))]);
};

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
