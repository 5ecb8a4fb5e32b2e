// Checks that need only a short connection, and create nothing.
import { normalizeDatabaseUrl, PoolerClient } from '@ordermill/eventing/internal';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { type Environment, explainFailure } from '@ordermill/http-kit';
import pg from 'pg';
import { databaseNameOf, sharesDatabase } from '../config/databases.js';
import { checkSharedDatabase, refuseSharedDatabase } from './database-layout.js';
import { type Arrival, checkOrigin, OtherShop, type Queries, readOrigin } from './database-origin.js';

const missingDatabase = '3D000';

/**
 * For the console, which creates no database and must also run while the server is down. Resolves with false if the order service's
 * database, or the shared one, cannot tell yet to which shop it belongs. Rejects with `OtherShop`.
 */
export const checkShop = async (options: Arrival): Promise<boolean> => {
  const { env, databaseUrl } = options;
  try {
    if (!sharesDatabase(env)) return await checkSeparateShop(options);
    return await withConnection(databaseUrl, (database) => checkSharedDatabase(database, env));
  } catch (err) {
    if (err instanceof OtherShop) throw err;
    // At the first start, the order service has yet to create its database.
    const isEarly = err instanceof pg.DatabaseError && (err.code === missingDatabase || err.severity === 'ERROR');
    if (isEarly) options.log.debug({ err }, 'the origin of the databases cannot be read yet');
    else options.log.warn({ setting: 'DATABASE_URL', reason: explainFailure(err) }, 'waiting for the database');
    return false;
  }
};

const checkSeparateShop = async (options: Arrival): Promise<boolean> => {
  const { env, databaseUrl } = options;
  const url = new URL(databaseUrl);
  url.pathname = `/${databaseNameOf('order', env)}`;
  try {
    const origin = await withConnection(url.href, readOrigin);
    checkOrigin('order', origin, options);
    return origin.type !== 'empty';
  } catch (error) {
    if (error instanceof pg.DatabaseError && error.code === missingDatabase) await refuseSharedShopAt(databaseUrl, env);
    throw error;
  }
};

/** Rejects with `OtherShop` if the database of the URL holds a shared shop. */
export const refuseSharedShopAt = (databaseUrl: string, env: Environment): Promise<void> =>
  withConnection(databaseUrl, (database) => refuseSharedDatabase(database, env));

export const withConnection = async <T>(url: string, work: (database: Queries) => Promise<T>): Promise<T> => {
  const client = new PoolerClient({
    connectionString: normalizeDatabaseUrl(url),
    connectionTimeoutMillis: 5_000,
    query_timeout: 5_000,
  });
  // A lost connection also rejects the query.
  client.on('error', () => undefined);
  await client.connect();
  try {
    await client.pinSearchPath();
    return await work({
      query: async <Row extends object>({ text, values = [] }: Parameters<Database['query']>[0]) =>
        (await (client as pg.Client).query<Row>(text, [...values])).rows,
    });
  } finally {
    await client.end();
  }
};
