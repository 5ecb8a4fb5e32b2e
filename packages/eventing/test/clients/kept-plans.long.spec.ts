import { expect } from 'chai';
import pg from 'pg';
import { DataSource } from 'typeorm';
import { fromPg } from '../../src/clients/pg.js';
import { planForLargeTables } from '../../src/clients/pg-plans.js';
import { fromTypeOrm } from '../../src/clients/typeorm.js';
import { createEventing } from '../../src/index.js';
import { pageAt } from '../../src/outbox/log-scan.js';
import { withServices } from '../features/jobs/support.js';
import { subjects, writeEffect } from '../support/services.js';
import { divide, keptPlans, withConnection } from './kept-plans.js';

describe('The plans that an adapter keeps', () => {
  it(
    'are made with settings that do not reach the statements of the application',
    withServices(({ url }) =>
      withConnection(url, async (database, pool) => {
        const statement = { name: 'show', text: `select current_setting('enable_seqscan') as setting` };
        await database.query(divide(1));
        expect(await database.query(statement)).to.deep.equal([{ setting: 'off' }]);
        expect((await pool.query(statement.text)).rows).to.deep.equal([{ setting: 'on' }]);
        expect(await database.transaction((tx) => database.queryIn(tx, statement))).to.deep.equal([{ setting: 'on' }]);
      }),
    ),
  );

  for (const [cause, interfere] of Object.entries({
    'DISCARD ALL': (pool: pg.Pool) => pool.query('discard all'),
    'DEALLOCATE ALL': (pool: pg.Pool) => pool.query('deallocate all'),
    'a failed statement': (_: pg.Pool, database: ReturnType<typeof fromPg>) => database.query(divide(0)).catch(String),
  }))
    it(
      `are made again after ${cause}`,
      withServices(({ url }) =>
        withConnection(url, async (database, pool) => {
          for (const divisor of [1, 2]) await database.query(divide(divisor));
          expect(await keptPlans(pool)).to.equal(1);
          await interfere(pool, database);
          expect(await database.transaction((tx) => database.queryIn(tx, divide(3)))).to.deep.equal([{ result: 4 }]);
          expect(await keptPlans(pool)).to.equal(1);
        }),
      ),
    );

  it(
    'are limited in number',
    withServices(({ url }) =>
      withConnection(url, async (database, pool) => {
        for (let n = 0; n < 100; n += 1)
          expect(await database.query({ name: `${n}`, text: `select 12 + ${n} as sum` })).to.deep.equal([{ sum: 12 + n }]);
        expect(await keptPlans(pool)).to.be.within(1, 64);
      }),
    ),
  );

  it(
    'replace each other if their statements have the same key',
    withServices(({ url }) =>
      withConnection(url, async (database, pool) => {
        for (const n of [1, 2, 2, 3, 1])
          expect(await database.query({ planKey: 'sum', text: `select 12 + ${n} as sum` })).to.deep.equal([{ sum: 12 + n }]);
        expect(await keptPlans(pool)).to.equal(1);
      }),
    ),
  );

  it(
    'include one for the inbox record on each connection, which concurrent handlers reuse',
    withServices(async (services) => {
      const pool = new pg.Pool({ connectionString: services.url, max: 6, idleTimeoutMillis: 0 });
      const shop = services.open({ database: fromPg(pool), maxTransactions: 4 });
      const seen: { pid: number; name: string }[][] = [];
      shop.on('thing.made', async (event, tx) => {
        const text = `select pg_backend_pid() as pid, name from pg_prepared_statements where statement ~ '^/[*].*add_event_to_inbox'`;
        seen.push((await tx.query<{ pid: number; name: string }>(text)).rows);
        await writeEffect(event, tx);
      });
      await shop.start();
      await services.publish(shop, subjects(200));
      await services.effects(200);
      await shop.stop();
      await pool.end();
      expect(Math.max(...seen.map((plans) => plans.length))).to.equal(1);
      // The first transaction of a connection borrows its mark.
      expect(new Set(seen.flat().map(({ pid, name }) => `${pid} ${name}`)).size).to.be.within(1, 2 * 6);
    }),
  );

  it(
    'include one for the inbox record with TypeORM',
    withServices(async (services) => {
      const dataSource = await new DataSource({ type: 'postgres', url: services.url, poolSize: 6 }).initialize();
      const shop = createEventing({
        service: 'plans',
        broker: 'postgres',
        database: fromTypeOrm(dataSource),
        maxTransactions: 4,
      });
      const seen: { pid: number; name: string }[][] = [];
      shop.on('plan.made', async (_event, tx) => {
        const text = `select pg_backend_pid() as pid, name from pg_prepared_statements where statement ~ 'add_event_to_inbox'`;
        seen.push(await tx.query(text));
      });
      await shop.start();
      const events = subjects(200).map((subject) => ({ type: 'plan.made', subject, data: {} }));
      await dataSource.transaction((tx) => shop.publish(tx, events));
      await shop.idle();
      await shop.stop();
      await dataSource.destroy();
      expect(seen.flat().length).to.be.greaterThan(150);
      expect(new Set(seen.flat().map(({ pid, name }) => `${pid} ${name}`)).size).to.be.within(1, 6);
    }),
  );

  it(
    'read a page of the log by its primary key, even if the log was analyzed while it was tiny',
    withServices(async (services) => {
      const shop = services.open();
      await shop.start();
      for (const subject of subjects(3)) await services.publish(shop, [subject]);
      await withConnection(services.url, async (_, pool) => {
        await pool.query('vacuum analyze eventing.event_log');
        await pool.query(`begin; ${planForLargeTables.text}; prepare page as ${pageAt('$1::bigint[]')}`);
        const plan = JSON.stringify((await pool.query(`explain execute page('{1}')`)).rows);
        expect(plan.match(/(?<=using |Index Scan on )\w+/g)).to.deep.equal(['event_log_pkey', 'event_log_pkey']);
      });
    }),
  );
});
