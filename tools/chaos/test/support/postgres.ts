import { startTestPostgres } from '@ordermill/testbed';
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

/** Starts a private PostgreSQL that does not wait for the disk, for tests that kill only its clients. `stopTestPostgres` stops it. */
export const startQuickPostgres = async () => {
  const { url } = await startTestPostgres();
  await withDatabase(url, 'postgres', async (client) => {
    await client.query('alter system set fsync = off');
    await client.query('select pg_reload_conf()');
  });
  return {
    url,
    port: Number(new URL(url).port),
    /** Deletes everything that a test has stored. */
    empty: () =>
      withDatabase(url, 'postgres', async (client) => {
        for (const name of await listDatabases(url))
          if (name !== 'postgres') await client.query(`drop database "${name}" with (force)`);
        await client.query('drop schema if exists eventing cascade; drop table if exists effects');
      }),
  };
};

export type QuickPostgres = Awaited<ReturnType<typeof startQuickPostgres>>;
