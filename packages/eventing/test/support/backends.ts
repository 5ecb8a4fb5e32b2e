import type pg from 'pg';
import { until } from './test-log.js';

/** Ends the server processes with this `pid` or `usename`, and waits until they are gone. PostgreSQL 13 cannot wait for that itself. */
export const endBackends = async (server: pg.Client, column: 'pid' | 'usename', value: unknown): Promise<void> => {
  const terminate = `select pid, pg_terminate_backend(pid) from pg_stat_activity where ${column} = $1`;
  const pids = (await server.query<{ pid: number }>(terminate, [value])).rows.map(({ pid }) => pid);
  await until(async () => (await server.query('select from pg_stat_activity where pid = any($1)', [pids])).rowCount === 0);
};
