// The lock that lets one process migrate a database at a time. CREATE INDEX CONCURRENTLY waits for every transaction that has an older
// snapshot, and PostgreSQL sees no deadlock if such a transaction waits for this lock, because the migration runs on another connection.
// So neither the holder of the lock nor those who wait for it may keep a snapshot.
import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';

export interface MigrationWaitOptions {
  /** Called once if another process is migrating the database, before this one waits for it. */
  readonly onWait?: () => void;
  /** Calls `onWait` only if the wait takes this long. Default 0. */
  readonly quietMs?: number;
  /** Ends that wait with an AbortError. */
  readonly signal?: AbortSignal;
}

// Any constant: all replicas of a service must use the same.
const migrationLock = 1_868_000_001;
const retryMs = 100;
const watchMs = 500;

/**
 * Runs `work` while `client` holds the lock. The lock belongs to a transaction, because a pooler in transaction mode would hand a session
 * and its lock to another replica. If this rejects, close the client to release the lock.
 */
export const withMigrationLock = async (
  pool: pg.Pool,
  client: pg.PoolClient,
  { onWait, quietMs = 0, signal }: MigrationWaitOptions,
  work: () => Promise<unknown>,
): Promise<void> => {
  // Many services of one process may wait with the same signal, and Node.js warns about more than ten listeners on it.
  const ownSignal = AbortSignal.any(signal ? [signal] : []);
  for (let attempt = 0; !(await tryLock(client)); attempt += 1) {
    if (attempt === Math.ceil(quietMs / retryMs)) onWait?.();
    await sleep(retryMs, undefined, { signal: ownSignal });
  }
  // If this statement fails, for example for lack of a privilege, the next tick tries again.
  const watch = setInterval(() => void pool.query(disconnectBlockingWaiters).catch(() => undefined), watchMs);
  try {
    await work();
  } finally {
    clearInterval(watch);
  }
  await client.query('commit');
};

/** An idle transaction keeps no snapshot if its level is `read committed` and its last statement had no parameters. */
const tryLock = async (client: pg.PoolClient): Promise<boolean> => {
  await client.query('begin isolation level read committed; set local idle_in_transaction_session_timeout = 0');
  // The statement returns a row if it got the lock.
  const { rowCount } = await client.query(`select where pg_try_advisory_xact_lock(${migrationLock})`);
  if (rowCount === 0) await client.query('rollback');
  return rowCount !== 0;
};

/**
 * Instances of 0.4.0 and earlier wait for the lock inside a statement. If a migration waits for such a statement, this ends its connection.
 * The instance takes that for an outage, and tries again.
 */
const disconnectBlockingWaiters = `
  select pg_terminate_backend(waiter.pid) from pg_locks waiter
  where waiter.locktype = 'advisory' and not waiter.granted and (waiter.classid, waiter.objid, waiter.objsubid) = (0, ${migrationLock}, 1)
    and waiter.database = (select oid from pg_database where datname = current_database())
    and exists (select from pg_locks blocked where not blocked.granted and blocked.virtualxid = waiter.virtualtransaction)`;
