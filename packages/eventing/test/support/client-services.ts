import { promisify } from 'node:util';
import { drizzle as drizzleOnPg } from 'drizzle-orm/node-postgres';
import { integer, pgTable, text } from 'drizzle-orm/pg-core';
import { drizzle as drizzleOnPostgresJs } from 'drizzle-orm/postgres-js';
import createKnex from 'knex';
import { CamelCasePlugin, Kysely, PostgresDialect, sql } from 'kysely';
import pg from 'pg';
import postgres from 'postgres';
import { DataSource, EntitySchema } from 'typeorm';
import { fromDrizzle } from '../../src/clients/drizzle.js';
import { fromKnex } from '../../src/clients/knex.js';
import { fromKysely } from '../../src/clients/kysely.js';
import { fromPg } from '../../src/clients/pg.js';
import { fromTypeOrm } from '../../src/clients/typeorm.js';
import { serviceOf } from '../clients/service.js';

interface Note {
  id: number;
  text: string | null;
}

/** Kysely does not listen for errors: without this listener, the loss of a connection ends the process. */
const withErrorListeners = (pool: pg.Pool) =>
  pool.on('error', () => undefined).on('connect', (client) => client.on('error', () => undefined));

/** A nested transaction for clients that have none. */
const savepoint =
  <Tx>(run: (tx: Tx, statement: string) => Promise<unknown>) =>
  async (tx: Tx, work: (tx: Tx) => Promise<void>): Promise<void> => {
    await run(tx, 'savepoint nested');
    try {
      await work(tx);
    } catch (error) {
      await run(tx, 'rollback to savepoint nested');
      throw error;
    }
  };

export const onPg = async (url: string) => {
  const service = openPg(url);
  await service.connect();
  return service;
};

const openPg = (url: string) => {
  const pool = new pg.Pool({ connectionString: url, max: 2 });
  const idle = new pg.Client(url).on('error', () => undefined);
  return {
    database: fromPg(pool),
    begin: async (work: (tx: pg.PoolClient) => Promise<void>) => {
      const client = await pool.connect();
      try {
        await client.query('begin');
        await work(client);
        await client.query('commit');
      } catch (error) {
        await client.query('rollback');
        throw error;
      } finally {
        client.release();
      }
    },
    nest: savepoint((tx: pg.PoolClient, statement) => tx.query(statement)),
    insert: (tx: pg.PoolClient, id: number) => tx.query('insert into note (id) values ($1)', [id]),
    prepare: (tx: pg.PoolClient, id: number) => {
      const query = promisify(tx.query.bind(tx) as (text: string, callback: (error: Error) => void) => void);
      return () => query(`insert into note (id) values (${id})`);
    },
    run: (tx: pg.PoolClient, statement: string) => tx.query(statement),
    others: { pool, idle },
    knowsItsOwner: false,
    connect: () => idle.connect(),
    close: () => Promise.all([pool.end(), idle.end()]),
  };
};

export const onTypeOrm = async (url: string) => {
  const Notes = new EntitySchema<Note>({
    name: 'note',
    columns: { id: { type: 'integer', primary: true }, text: { type: 'text', nullable: true } },
  });
  const dataSource = await new DataSource({ type: 'postgres', url, poolSize: 2, entities: [Notes] }).initialize();
  const database = fromTypeOrm(dataSource);
  return serviceOf({
    database,
    begin: (work) => dataSource.transaction(work),
    nest: (tx, work) => tx.transaction(work),
    nestAt: (tx, level, work) => tx.transaction(level.toUpperCase() as 'SERIALIZABLE', work),
    insert: (tx, id) => tx.insert(Notes, { id }),
    prepare: (tx, id) => {
      const repository = tx.getRepository(Notes);
      return () => repository.save({ id });
    },
    run: (tx, statement) => tx.query(statement),
    others: { dataSource, manager: dataSource.manager, runner: dataSource.createQueryRunner().manager },
    close: () => dataSource.destroy(),
  });
};

export const onKnex = (url: string) => {
  const knex = createKnex({ client: 'pg', connection: url, pool: { min: 0, max: 2 }, log: { warn: () => undefined } });
  return serviceOf({
    database: fromKnex(knex),
    begin: (work) => knex.transaction(work),
    nest: (tx, work) => tx.transaction(work),
    nestAt: (tx, isolationLevel, work) => tx.transaction(work, { isolationLevel }),
    insert: (tx, id) => tx<Note>('note').insert({ id }),
    prepare: (tx, id) => {
      const builder = knex<Note>('note').transacting(tx).insert({ id });
      return () => builder;
    },
    run: (tx, statement) => tx.raw(statement),
    others: { knex },
    close: () => knex.destroy(),
  });
};

export const onKysely = (url: string) => {
  const pool = withErrorListeners(new pg.Pool({ connectionString: url, max: 2 }));
  const db = new Kysely<{ note: Note }>({ dialect: new PostgresDialect({ pool }), plugins: [new CamelCasePlugin()] });
  return serviceOf({
    database: fromKysely(db),
    begin: (work) => db.transaction().execute(work),
    nest: savepoint((tx, statement) => sql.raw(statement).execute(tx)),
    insert: (tx, id) => tx.insertInto('note').values({ id, text: null }).execute(),
    prepare: (tx, id) => {
      const builder = tx.withSchema('public').insertInto('note').values({ id, text: null });
      return () => builder.execute();
    },
    run: (tx, statement) => sql.raw(statement).execute(tx),
    others: { db },
    close: () => db.destroy(),
  });
};

const note = pgTable('note', { id: integer().primaryKey(), text: text() });

export const onDrizzle = (url: string) => {
  const db = drizzleOnPg(new pg.Pool({ connectionString: url, max: 2 }), { schema: { note } });
  return serviceOf({
    database: fromDrizzle(db),
    begin: (work) => db.transaction(work),
    nest: (tx, work) => tx.transaction(work),
    nestAt: (tx, isolationLevel, work) => (tx as unknown as typeof db).transaction(work, { isolationLevel }),
    insert: (tx, id) => tx.insert(note).values({ id }),
    prepare: (tx, id) => {
      const prepared = tx.insert(note).values({ id }).prepare(`note_${id}`);
      return () => prepared.execute();
    },
    run: (tx, statement) => tx.execute(statement),
    others: { db },
    close: () => db.$client.end(),
  });
};

export const onDrizzleWithPostgresJs = (url: string) => {
  const db = drizzleOnPostgresJs(postgres(url, { max: 2, onnotice: () => undefined, backoff: () => 0.02 }), { schema: { note } });
  return serviceOf({
    database: fromDrizzle(db),
    begin: (work) => db.transaction(work),
    nest: (tx, work) => tx.transaction(work),
    nestAt: (tx, isolationLevel, work) => (tx as unknown as typeof db).transaction(work, { isolationLevel }),
    insert: (tx, id) => tx.insert(note).values({ id }),
    prepare: (tx, id) => {
      const prepared = tx.insert(note).values({ id }).prepare(`note_${id}`);
      return () => prepared.execute();
    },
    run: (tx, statement) => tx.execute(statement),
    others: { db },
    close: () => db.$client.end(),
  });
};
