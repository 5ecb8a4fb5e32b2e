import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { startPostgres, temporaryDirectory } from '@ordermill/testbed';
import pg from 'pg';

/** Runs `work` on a new connection to a database of a server. */
export const withDatabase = async <Result>(
  serverUrl: string,
  name: string,
  work: (client: pg.Client) => Promise<Result>,
): Promise<Result> => {
  const client = new pg.Client(new URL(`/${name}`, serverUrl).href);
  await client.connect();
  try {
    return await work(client);
  } finally {
    await client.end();
  }
};

export const listDatabases = (serverUrl: string): Promise<readonly string[]> =>
  withDatabase(serverUrl, 'postgres', async (client) => {
    const { rows } = await client.query<{ datname: string }>(
      'select datname from pg_database where not datistemplate order by 1',
    );
    return rows.map(({ datname }) => datname);
  });

/**
 * Starts a private PostgreSQL for tests that kill only its clients. It does not wait for the disk, and hashes its random password once
 * instead of 4,096 times, because the checks open thousands of connections.
 */
export const startQuickPostgres = async () => {
  const directory = await temporaryDirectory('ordermill-chaos-');
  const { url, port, stop } = await startPostgres(join(directory, 'database'));
  await withDatabase(url, 'postgres', async (client) => {
    await client.query('alter system set fsync = off');
    await client.query('select pg_reload_conf()');
    await client.query(`select set_config(name, '1', false) from pg_settings where name = 'scram_iterations'`);
    await client.query(`alter role current_user password ${client.escapeLiteral(new URL(url).password)}`);
  });
  return {
    url,
    port,
    /** Deletes everything that a test has stored. */
    empty: () =>
      withDatabase(url, 'postgres', async (client) => {
        for (const name of await listDatabases(url))
          if (name !== 'postgres') await client.query(`drop database "${name}" with (force)`);
        await client.query('drop schema if exists eventing cascade; drop table if exists effects');
      }),
    stop: async (): Promise<void> => {
      await stop();
      await rm(directory, { recursive: true });
    },
  };
};

export type QuickPostgres = Awaited<ReturnType<typeof startQuickPostgres>>;
