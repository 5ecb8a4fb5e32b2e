import pg from 'pg';
import { type Contender, poolSize, type Setup } from './contender.js';

// Loaded late, so that the memory of a process is that of one contender.
const modules = {
  Ordermill: () => import('./ordermill.js'),
  'Ordermill on PostgreSQL': () => import('./ordermill.js').then(({ onPostgres }) => ({ contender: onPostgres })),
  'pg-boss': () => import('./pg-boss.js'),
  'graphile-worker': () => import('./graphile-worker.js'),
  'amqplib by hand': () => import('./amqplib.js'),
  'amqplib by hand, transaction': () => import('./amqplib.js').then(({ withTransaction }) => ({ contender: withTransaction })),
};

export type ContenderName = keyof typeof modules;
/** The contenders of most suites. */
export const contenderNames = ['Ordermill', 'Ordermill on PostgreSQL', 'pg-boss', 'graphile-worker', 'amqplib by hand'] as const;
export const loadContender = async (name: ContenderName): Promise<Contender> => (await modules[name]()).contender;

/** Opens all connections of a pool, so that none is opened during a measurement. */
export const openPool = async ({ databaseUrl, connections = poolSize }: Setup): Promise<pg.Pool> => {
  const pool = new pg.Pool({ connectionString: databaseUrl, max: connections, idleTimeoutMillis: 0 }).on(
    'error',
    () => undefined,
  );
  pool.on('connect', (client) => client.on('error', () => undefined)); // a statement that fails rejects as well
  for (const client of await Promise.all(Array.from({ length: connections }, () => pool.connect()))) client.release();
  return pool;
};
