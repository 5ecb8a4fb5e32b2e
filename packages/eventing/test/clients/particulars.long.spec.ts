import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { createEmptyDatabase, TcpProxy } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { drizzle } from 'drizzle-orm/node-postgres';
import { integer, pgTable } from 'drizzle-orm/pg-core';
import createKnex from 'knex';
import pg from 'pg';
import { DataSource, type EntityManager, EntitySchema, type EntitySubscriberInterface } from 'typeorm';
import { fromDrizzle } from '../../src/clients/drizzle.js';
import { fromKnex } from '../../src/clients/knex.js';
import { fromPg } from '../../src/clients/pg.js';
import { fromTypeOrm } from '../../src/clients/typeorm.js';
import { TransactionRequiredError } from '../../src/core/database-client.js';
import { failureOf, handle } from './loans.js';

const insert = (id: number): string => `insert into note (id) values (${id})`;

describe('the transaction of a handler', () => {
  let url: URL;
  const reason = new Error('no');
  let pool: pg.Pool;
  const notes = async () => (await pool.query<{ id: number }>('select id from note order by id')).rows.map(({ id }) => id);

  before(async () => {
    url = new URL(await createEmptyDatabase());
    pool = new pg.Pool({ connectionString: url.href, max: 1 });
    await pool.query('create table note (id integer primary key)');
  });
  beforeEach(() => pool.query('truncate note'));
  after(() => pool.end());

  it('commits although its TypeORM data source is destroyed meanwhile', async () => {
    const dataSource = await new DataSource({ type: 'postgres', url: url.href }).initialize();
    const database = fromTypeOrm(dataSource);
    let destroyed: Promise<void> | undefined;
    await database.transaction(async (tx) => {
      await database.lend?.(tx).tx.query(insert(1));
      destroyed = dataSource.destroy();
      await sleep(10);
    });
    await destroyed;
    expect(await notes()).to.deep.equal([1]);
  });

  it('nests in a Knex transaction that a test has passed in place of the instance', async () => {
    const knex = createKnex({ client: 'pg', connection: url.href });
    const outer = await knex.transaction();
    try {
      const database = fromKnex(outer);
      await database.query({ text: insert(1) });
      await database.transaction((tx) => database.queryIn(tx, { text: insert(2) }));
      await outer.commit();
    } finally {
      await Promise.allSettled([outer.rollback()]);
      await knex.destroy();
    }
    expect(await notes()).to.deep.equal([1, 2]);
  });

  describe('with pg', () => {
    it('does not undo a statement that has succeeded on a connection that the program left in a transaction', async () => {
      await pool.query('begin');
      await fromPg(pool).query({ text: insert(1) });
      await pool.query('commit');
      expect(await notes()).to.deep.equal([1]);
    });

    it('is a client on which other libraries work', async () => {
      const database = fromPg(pool);
      await handle(database, async (tx) => {
        expect(tx).to.be.instanceOf(pg.Client);
        expect(database.endOf?.(tx)).to.be.instanceOf(Promise);
        await drizzle(tx).execute(insert(1));
        await drizzle(tx).transaction((inner) => inner.execute(insert(2)));
        await tx.query(insert(3));
      });
      expect(await notes()).to.deep.equal([0, 1, 2, 3]);
    });

    it('is rolled back when its first statement fails, and the end of that answer is late', async () => {
      const failedTransaction = Buffer.from('Z\0\0\0\x05E');
      const proxy = await TcpProxy.listen(Number(url.port), () => ({
        async *fromServer(bytes) {
          const end = bytes.indexOf(failedTransaction);
          if (end > 0) yield bytes.subarray(0, end);
          if (end >= 0) await sleep(50);
          yield bytes.subarray(Math.max(0, end));
        },
      }));
      const slow = new pg.Pool({ connectionString: Object.assign(new URL(url), { port: proxy.port }).href, max: 1 });
      const database = fromPg(slow);
      const statement = { text: 'select 1 / $1::text::integer', values: ['0'] };
      await failureOf(database.transaction((tx) => database.queryIn(tx, statement), { startsWithQueryIn: true }));
      const next = await slow.query<{ one: number }>('select 1 as one').then(({ rows }) => rows, String);
      await slow.end();
      await proxy.close();
      expect(next).to.deep.equal([{ one: 1 }]);
    });

    it('cannot be released or ended, and keeps no wrapper of the handler', async () => {
      const tx = await handle(fromPg(pool), async (lent) => {
        const query = lent.query.bind(lent);
        Object.assign(lent, { query: (text: string) => query(text.replace('1', '2')) });
        lent.release();
        await failureOf((lent as unknown as pg.Client).end());
        expect(pool.idleCount).to.equal(0);
        await lent.query(insert(1));
        return lent;
      });
      tx.release(true);
      await pool.query(insert(1));
      expect(await notes()).to.deep.equal([0, 1, 2]);
    });

    it('refuses late statements in the style of their call, and survives those that are not awaited', async () => {
      const tx = await handle(fromPg(pool), async (lent) => lent);
      void tx.query(insert(1));
      tx.query(new pg.Query(insert(2)));
      const [error] = (await once(tx.query(new pg.Query(insert(3))), 'error')) as unknown[];
      expect(error).to.be.instanceOf(TransactionRequiredError);
      expect(await notes()).to.deep.equal([0]);
    });

    it('refuses statements after the handler has rolled back', async () => {
      const handler = async (tx: pg.PoolClient): Promise<void> => {
        await tx.query('rollback');
        await failureOf(tx.query(insert(1)));
      };
      expect(String(await failureOf(handle(fromPg(pool), handler)))).to.include('The handler has ended its transaction');
      expect(await notes()).to.deep.equal([]);
    });

    it('sends BEGIN with the first statement, unless the service has replaced queryIn', async () => {
      const database = fromPg(pool);
      const replaced: typeof database = { ...database, queryIn: async (tx, { text }) => (await tx.query<never>(text, [1])).rows };
      for (const [client, status] of [
        [database, 'I'],
        [replaced, 'T'],
      ] as const) {
        const work = async (tx: pg.PoolClient): Promise<void> => {
          expect(tx.getTransactionStatus()).to.equal(status);
          const rows = await client.queryIn(tx, { text: 'insert into note values ($1) returning id', values: [1] });
          expect(rows).to.deep.equal([{ id: 1 }]);
          throw reason;
        };
        expect(await failureOf(client.transaction(work, { startsWithQueryIn: true }))).to.equal(reason);
        expect(await notes()).to.deep.equal([]);
      }
    });

    it('survives the loss of an idle connection', async () => {
      const own = new pg.Pool({ connectionString: url.href });
      const [backend] = await fromPg(own).query<{ pid: number }>({ text: 'select pg_backend_pid() as pid' });
      const removed = new Promise((resolve) => own.once('remove', resolve));
      await pool.query('select pg_terminate_backend($1)', [backend?.pid]);
      await removed;
      expect(own.totalCount).to.equal(0);
      await own.end();
    });
  });

  describe('with TypeORM', () => {
    const Notes = new EntitySchema<{ id: number }>({ name: 'note', columns: { id: { type: 'integer', primary: true } } });
    let dataSource: DataSource;
    before(async () => (dataSource = await new DataSource({ type: 'postgres', url: url.href, entities: [Notes] }).initialize()));
    afterEach(() => dataSource.subscribers.splice(0));
    after(() => dataSource.destroy());

    it('is shared with subscribers, which may write at the commit when the handler may not', async () => {
      const seen: unknown[] = [];
      let late: Promise<unknown> | undefined;
      let lent: EntityManager;
      let startLate: () => void;
      const subscriber: EntitySubscriberInterface = {
        afterInsert: ({ manager, queryRunner }) => void seen.push(manager === lent, queryRunner.data['user']),
        beforeTransactionCommit: async ({ manager }) => {
          startLate();
          seen.push((await late) instanceof TransactionRequiredError);
          await manager.query(insert(2));
        },
        afterTransactionCommit: ({ queryRunner }) => void seen.push(queryRunner === lent.queryRunner, queryRunner.data['user']),
      };
      dataSource.subscribers.push(subscriber);
      await handle(fromTypeOrm(dataSource), async (tx) => {
        lent = tx;
        Object.assign(tx.queryRunner ?? {}, { data: { user: 'ann' } });
        await tx.insert(Notes, { id: 1 });
        late = new Promise<void>((resolve) => (startLate = resolve)).then(() => failureOf(tx.query(insert(3))));
      });
      expect(seen).to.deep.equal([true, 'ann', true, true, 'ann']);
      expect(await notes()).to.deep.equal([0, 1, 2]);
    });

    it('is rolled back and rejected if a subscriber begins a nested transaction before the commit, and does not end it', async () => {
      dataSource.subscribers.push({ beforeTransactionCommit: ({ queryRunner }) => queryRunner.startTransaction() });
      const error = await failureOf(fromTypeOrm(dataSource).transaction((tx) => tx.query(insert(1))));
      expect(error).to.have.property('message').that.includes('nested transaction');
      await dataSource.query('commit');
      expect(await notes()).to.deep.equal([]);
    });

    it('does not leave a transaction in the pool that a subscriber begins after the commit', async () => {
      dataSource.subscribers.push({
        afterTransactionCommit: async ({ queryRunner }) => {
          await queryRunner.startTransaction();
          await queryRunner.query(insert(2));
        },
      });
      await fromTypeOrm(dataSource).transaction((tx) => tx.query(insert(1)));
      await dataSource.query('commit');
      expect(await notes()).to.deep.equal([1]);
    });

    it('runs a statement that has begun when the handler returns', async () => {
      await handle(fromTypeOrm(dataSource), async (tx) => void tx.query(insert(1)));
      expect(await notes()).to.deep.equal([0, 1]);
    });

    it('commits only when the handler returns, and fails after its rollback', async () => {
      const database = fromTypeOrm(dataSource);
      const commitAndThrow = async (tx: EntityManager): Promise<void> => {
        await tx.queryRunner?.commitTransaction();
        await tx.queryRunner?.release();
        await tx.query(insert(1));
        throw reason;
      };
      expect(await failureOf(handle(database, commitAndThrow))).to.equal(reason);
      await failureOf(handle(database, async (tx) => tx.queryRunner?.rollbackTransaction()));
      expect(await notes()).to.deep.equal([]);
    });
  });

  it('with Knex, commits only when the handler returns, and fails after its rollback', async () => {
    const knex = createKnex({ client: 'pg', connection: url.href });
    const database = fromKnex(knex);
    const committed = handle(database, async (tx) => {
      await tx.commit();
      await tx.raw(insert(1));
      throw reason;
    });
    expect(await failureOf(committed)).to.equal(reason);
    expect(await failureOf(handle(database, async (tx) => void (await tx.rollback(reason))))).to.have.property('cause', reason);
    await knex.destroy();
    expect(await notes()).to.deep.equal([]);
  });

  it('with Drizzle, ends for relational queries too', async () => {
    const note = pgTable('note', { id: integer().primaryKey() });
    const tx = await handle(fromDrizzle(drizzle(pool, { schema: { note } })), async (lent) => {
      expect(await lent.query.note.findMany()).to.deep.equal([{ id: 0 }]);
      return lent;
    });
    expect(await failureOf(tx.query.note.findMany()))
      .to.have.property('cause')
      .that.is.instanceOf(TransactionRequiredError);
  });
});
