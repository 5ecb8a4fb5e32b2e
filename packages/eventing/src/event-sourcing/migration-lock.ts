// The lock that lets one process migrate a database at a time. CREATE INDEX CONCURRENTLY waits for every transaction that has an older
// snapshot, and PostgreSQL sees no deadlock if such a transaction waits for this lock, because the migration runs on another connection.
// So neither the holder of the lock nor those who wait for it may keep a snapshot.
import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { newTag, terminateBackend } from '../postgres/backends.js';
import { longestQuery } from './database-errors.js';

export interface MigrationWaitOptions {
  /** Called once if another process is migrating the database, before this one waits for it. */
  readonly onWait?: () => void;
  /** Calls `onWait` only if the wait takes this long. Default 0. */
  readonly quietMs?: number;
  /** Ends that wait with an AbortError. */
  readonly signal?: AbortSignal;
}

export interface MigrationLock {
  /** Rejects if the lock's connection was lost. Call it before each migration. */
  confirm(): Promise<void>;
  /** Adds a comment to a statement of a migration. Nobody gets the lock while the server runs such a statement, or its transaction. */
  mark(text: string): string;
}

// Any constant: all replicas of a service must use the same.
const migrationLock = 1_868_000_001;
const retryMs = 100;
const watchMs = 500;

/** For each pool whose last attempt failed, the tag of that attempt's statements. The server may not know that their connections are gone. */
const failedTags = new WeakMap<pg.Pool, string>();

/**
 * Runs `work` while `client` holds the lock. The lock belongs to a transaction, because a pooler in transaction mode would hand a session
 * and its lock to another replica. If this rejects, close the client to release the lock.
 */
export const withMigrationLock = async (
  pool: pg.Pool,
  client: pg.PoolClient,
  options: MigrationWaitOptions,
  work: (lock: MigrationLock) => Promise<unknown>,
): Promise<void> => {
  const tag = failedTags.get(pool) ?? newTag();
  failedTags.delete(pool);
  try {
    await waitForLock(client, tag, options);
    await holdLock(client, tag, work);
  } catch (error) {
    failedTags.set(pool, tag);
    throw error;
  }
};

const waitForLock = async (client: pg.PoolClient, tag: string, options: MigrationWaitOptions): Promise<void> => {
  const { onWait, quietMs = 0, signal } = options;
  // Many services of one process may wait with the same signal, and Node.js warns about more than ten listeners on it.
  const ownSignal = AbortSignal.any(signal ? [signal] : []);
  for (let attempt = 0; ; attempt += 1) {
    // This ends the transactions that an earlier attempt left open. A running statement may finish, because ending CREATE INDEX
    // CONCURRENTLY would leave an invalid index. The zeros match nothing, so only the tag selects.
    const { text, values = [] } = terminateBackend({ tag, xid: '0', pid: '0' });
    await send(client, text, values);
    if (await tryLock(client, tag)) return;
    if (attempt === Math.ceil(quietMs / retryMs)) onWait?.();
    await sleep(retryMs, undefined, { signal: ownSignal });
  }
};

/** An idle transaction keeps no snapshot if its level is `read committed` and its last statement had no parameters. */
const tryLock = async (client: pg.PoolClient, tag: string): Promise<boolean> => {
  await send(client, 'begin isolation level read committed; set local idle_in_transaction_session_timeout = 0');
  // The statement returns a row if it got the lock. The text that it looks for is split in two, so that it does not match this statement.
  const { rowCount } = await send(
    client,
    `${tag} select where pg_try_advisory_xact_lock(${migrationLock}) and not exists (
       select from pg_stat_activity
       where datname = current_database() and state in ('active', 'idle in transaction')
         and strpos(query, '/* eventing ' || 'migration */') > 0)`,
  );
  if (rowCount === 0) await send(client, 'rollback');
  return rowCount !== 0;
};

const holdLock = async (client: pg.PoolClient, tag: string, work: (lock: MigrationLock) => Promise<unknown>): Promise<void> => {
  let confirmed: Promise<unknown> = Promise.resolve();
  // A statement that is only a comment takes no snapshot, not even for a moment. After one failure, every later call rejects.
  const confirm = async (): Promise<void> => {
    confirmed = confirmed.then(() => send(client, tag));
    await confirmed;
  };
  // A proxy would close an idle connection. A failure shows in the next `confirm`.
  const watch = setInterval(() => void confirm().catch(() => undefined), watchMs);
  try {
    await work({ confirm, mark: (text) => `/* eventing migration */ ${tag} ${text}` });
  } finally {
    clearInterval(watch);
  }
  await confirmed;
  await send(client, 'commit');
};

const send = (client: pg.PoolClient, text: string, values: readonly unknown[] = []): Promise<pg.QueryResult> =>
  client.query({ text, values: [...values], query_timeout: longestQuery } as pg.QueryConfig);
