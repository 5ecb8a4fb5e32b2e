import type { DatabaseClient } from '@ordermill/eventing';
import type * as PrismaAdapter from '@ordermill/eventing/prisma';
import pg from 'pg';
import type { ClientName, Settings } from './settings.js';

export interface Client<Tx = unknown> {
  readonly database: DatabaseClient<Tx>;
  /** Runs a statement through the client's own API, as a handler does. */
  readonly run: (tx: Tx, text: string) => Promise<unknown>;
}

/** Opens a client as the guide says. A process loads only its own. */
export const openClient = (settings: Settings): Promise<Client> => clients[settings.client](settings);

const connections = 12;

const clientOf = <Tx>(database: DatabaseClient<Tx>, run: (tx: Tx, text: string) => PromiseLike<unknown>): Client => ({
  database,
  run: async (tx, text) => run(tx as Tx, text),
});

// The next statement on a lost connection rejects.
const ignore = (): void => undefined;

const poolOf = (connectionString: string): pg.Pool =>
  new pg.Pool({ connectionString, max: connections }).on('error', ignore).on('connect', (client) => client.on('error', ignore));

type PrismaClient = Parameters<typeof PrismaAdapter.fromPrisma<PrismaTransaction>>[0];

interface PrismaTransaction {
  $queryRawUnsafe<Rows>(text: string): PromiseLike<Rows>;
  $executeRawUnsafe(text: string): PromiseLike<number>;
}

const clients: Readonly<Record<ClientName, (settings: Settings) => Promise<Client>>> = {
  pg: async ({ databaseUrl }) => {
    const { fromPg } = await import('@ordermill/eventing/pg');
    return clientOf(fromPg(poolOf(databaseUrl)), (tx, text) => tx.query(text));
  },
  typeorm: async ({ databaseUrl: url }) => {
    const [{ fromTypeOrm }, { DataSource }] = await Promise.all([import('@ordermill/eventing/typeorm'), import('typeorm')]);
    const dataSource = await new DataSource({ type: 'postgres', url, poolSize: connections }).initialize();
    return clientOf(fromTypeOrm(dataSource), (tx, text) => tx.query(text));
  },
  knex: async ({ databaseUrl: connection }) => {
    const [{ fromKnex }, { default: knex }] = await Promise.all([import('@ordermill/eventing/knex'), import('knex')]);
    return clientOf(fromKnex(knex({ client: 'pg', connection, pool: { min: 0, max: connections } })), (tx, text) => tx.raw(text));
  },
  kysely: async ({ databaseUrl }) => {
    const { fromKysely } = await import('@ordermill/eventing/kysely');
    const { Kysely, PostgresDialect, sql } = await import('kysely');
    const db = new Kysely<object>({ dialect: new PostgresDialect({ pool: poolOf(databaseUrl) }) });
    return clientOf(fromKysely(db), (tx, text) => sql.raw(text).execute(tx));
  },
  drizzle: async ({ databaseUrl }) => {
    const { fromDrizzle } = await import('@ordermill/eventing/drizzle');
    const { drizzle } = await import('drizzle-orm/node-postgres');
    return clientOf(fromDrizzle(drizzle(poolOf(databaseUrl))), (tx, text) => tx.execute(text));
  },
  'drizzle on postgres.js': async ({ databaseUrl }) => {
    const { fromDrizzle } = await import('@ordermill/eventing/drizzle');
    const [{ drizzle }, { default: postgres }] = await Promise.all([import('drizzle-orm/postgres-js'), import('postgres')]);
    const db = drizzle(postgres(databaseUrl, { max: connections, onnotice: ignore }));
    return clientOf(fromDrizzle(db), (tx, text) => tx.execute(text));
  },
  prisma: async ({ databaseUrl, prisma }) => {
    const { fromPrisma } = await import('@ordermill/eventing/prisma');
    const { connect } = (await import(prisma)) as { connect: (url: string, connections: number) => PrismaClient };
    return clientOf(fromPrisma(connect(databaseUrl, connections)), (tx, text) => tx.$executeRawUnsafe(text));
  },
};
