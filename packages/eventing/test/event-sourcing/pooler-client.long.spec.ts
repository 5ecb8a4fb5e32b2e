import { programOrSkip, startPgbouncer } from '@ordermill/testbed';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { Database } from '../../src/event-sourcing/index.js';

for (const mode of ['transaction', 'session'] as const)
  describe(`A database behind PgBouncer in ${mode} mode`, () => {
    let database: Database;
    let direct: pg.Client;
    const closing: (() => Promise<unknown>)[] = [];

    before(async function () {
      programOrSkip(this, 'pgbouncer');
      const directUrl = await createEmptyDatabase();
      const { url, stop } = await startPgbouncer(directUrl, mode);
      closing.push(stop);
      database = await Database.open({ url, name: new URL(url).pathname.slice(1), entities: [], migrations: [] });
      closing.push(() => database.close());
      direct = new pg.Client(directUrl);
      await direct.connect();
      closing.push(() => direct.end());
      await direct.query('create table stock as select 1 as count');
    });
    after(async () => {
      for (const close of closing.toReversed()) await close();
    });

    it('gives up waiting for a locked row', async () => {
      await direct.query('begin; select from stock for update');
      const update = { name: 'count', text: 'update stock set count = $1', values: [2] };
      const outcome: unknown = await database.query(update).catch((error: unknown) => error);
      await direct.query('rollback');
      expect(outcome).to.include({ code: 'store_unavailable', message: 'another transaction holds a lock' });
      expect(await database.pool.query(update)).to.include({ command: 'UPDATE', rowCount: 1 });
    });

    it('has its lock timeout in TypeORM too, until a transaction chooses another', async () => {
      expect(await database.dataSource.query('show lock_timeout')).to.deep.equal([{ lock_timeout: '2s' }]);
      await database.dataSource.transaction('SERIALIZABLE', async (tx) => {
        expect(await tx.query('show lock_timeout')).to.deep.equal([{ lock_timeout: '2s' }]);
        await tx.query(`set local lock_timeout = '9s'`);
        expect(await tx.query('select current_setting($1) as value', ['lock_timeout'])).to.deep.equal([{ value: '9s' }]);
      });
    });

    it('passes values as pg does', async () => {
      const row = { list: ['a,b', '"'], time: new Date(1_234), bytes: Buffer.from([0, 255]), data: { a: 1 }, absent: null };
      const text = 'select $1::text[] as list, $2::timestamptz as time, $3::bytea as bytes, $4::jsonb as data, $5::int as absent';
      expect(await database.query({ text, values: Object.values(row) })).to.deep.equal([row]);
    });

    it('runs statements that cannot be part of a transaction', async () => {
      expect(await database.pool.query('create index concurrently on stock (count)')).to.include({ command: 'CREATE' });
      expect(await database.pool.query('do $$ begin commit; end $$')).to.include({ command: 'DO' });
    });

    const ownPaths = [
      'set search_path = tenant',
      'select 1; set search_path = tenant',
      `select set_config('search_path', 'tenant', false)`,
    ];
    for (const statement of mode === 'session' ? ownPaths : [])
      it(`leaves a program the search_path of its session after "${statement}"`, async () => {
        const client = await database.pool.connect();
        try {
          await client.query(statement);
          expect((await client.query('show search_path')).rows).to.deep.equal([{ search_path: 'tenant' }]);
        } finally {
          client.release(true);
        }
      });

    it('keeps the time limit of a statement', async () => {
      const slow = { text: 'select pg_sleep(5)', query_timeout: 10 };
      expect(await database.pool.query(slow).catch((error: unknown) => error)).to.include({ message: 'Query read timeout' });
    });
  });
