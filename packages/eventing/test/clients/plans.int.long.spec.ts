import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { planForLargeTables } from '../../src/clients/pg-plans.js';
import { pageAt } from '../../src/outbox/log-scan.js';
import { withServices } from '../jobs/support.js';
import { pgbouncerProgram, startPgbouncer } from '../support/pgbouncer.js';
import { subjects, writeEffect } from '../support/services.js';
import { until } from '../support/test-log.js';

/** Runs `use` with a pool of one connection. */
const withConnection = async (url: string, use: (database: ReturnType<typeof fromPg>, pool: pg.Pool) => Promise<void>) => {
  const pool = new pg.Pool({ connectionString: url, max: 1 });
  try {
    await use(fromPg(pool), pool);
  } finally {
    await pool.end();
  }
};

const divide = (divisor: number) => ({ name: 'divide', text: 'select 12 / $1::integer as result', values: [divisor] });
const keptPlans = async (pool: pg.Pool) =>
  (await pool.query(`select from pg_prepared_statements where statement like 'select 12%'`)).rowCount;

describe('The plans that fromPg keeps', () => {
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
        const text = `select pg_backend_pid() as pid, name from pg_prepared_statements where statement ~ '^/[*].*add_to_inbox'`;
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

  it('do not exist behind PgBouncer @long', async function () {
    // Skipped where apt cannot install PgBouncer. With CI=true, the test fails instead.
    if (!pgbouncerProgram && process.env['CI'] !== 'true') this.skip();
    await withServices(async ({ url }) => {
      const pgbouncer = await startPgbouncer(url);
      try {
        await withConnection(pgbouncer.urlOf('transaction'), async (database, pool) => {
          for (const divisor of [1, 2, 3])
            expect(await database.query(divide(divisor))).to.deep.equal([{ result: 12 / divisor }]);
          expect(await keptPlans(pool)).to.equal(0);
        });
      } finally {
        await pgbouncer.stop();
      }
    }).call(this);
  });

  const backlog = 10_000;
  const series = `from generate_series(1, ${backlog}) n`;
  /** Statements that leave the statistics from which the plans are made. */
  const histories = {
    new: ['analyze'],
    drained: [
      `insert into eventing.jobs (consumer, event_id, type, subject, body, envelope)
       select 'shop.old', n, 't', n, '', repeat(' ', 500) from generate_series(1, 1000) n`,
      'analyze',
      'delete from eventing.jobs',
      'vacuum (analyze, truncate false) eventing.jobs',
    ],
  };
  const kinds = Object.entries({
    events: {},
    'ordered events': { ordered: true },
    'tracked jobs in groups': { group: { by: 'subject', concurrency: 1 }, trackJobs: true },
    'jobs without a transaction': { transaction: false },
  });
  for (const [age, history, kind, options] of Object.entries(histories).flatMap((one) =>
    kinds.map((other) => [...one, ...other] as const),
  ))
    it(
      `read few rows when a backlog of ${kind} and timers arrives in ${age} tables @long`,
      withServices(async (services) => {
        const pool = new pg.Pool({ connectionString: services.url, max: 3, idleTimeoutMillis: 0 });
        const shop = services.open({ database: fromPg(pool), maxTransactions: 1 });
        let handled = 0;
        const count = () => void (handled += 1);
        shop.on('timer.due', (event, tx) => writeEffect(event, tx));
        shop.consumer('work', { ...(options as object), concurrency: 1, prefetch: 2 }).on('thing.made', count);
        await shop.start();
        // An analysis would replace the plans.
        await services.pool.query(`do $$ declare name text; begin
          for name in select tablename from pg_tables where schemaname = 'eventing' loop
            execute format('alter table eventing.%I set (autovacuum_enabled = off)', name); end loop; end $$`);
        for (const statement of history) await services.pool.query(statement);
        for (const [index, subject] of subjects(10).entries()) {
          await services.publish(shop, [subject]);
          await services.database.transaction(async (tx) => {
            await shop.schedule(tx, { key: 'a', inMs: 0, type: 'timer.due', subject, data: { text: subject } });
            await shop.schedule(tx, { consumer: 'work', key: 'b', inMs: 0, type: 'thing.made', subject, data: {} });
          });
          await services.effects(index + 1);
          await until(() => handled === 2 * (index + 1));
        }
        await services.pool.query(`
          insert into eventing.inbox (source, id, service) select '/shop', n, 'shop.work' ${series};
          insert into eventing.job_results (consumer, source, event_id, state) select 'shop.work', '/shop', n, 'done' ${series};
          insert into eventing.jobs (consumer, due, event_id, type, subject, body, envelope, service, key)
          select 'shop.work', now() + interval '1 day', n, 't', n, '', '{}', 'shop', n ${series};
          insert into eventing.timers (key, service, id, due, type, subject, metadata)
          select n, 'shop', gen_random_uuid(), now(), 'timer.due', n, '{"source":"/shop","correlationid":"a"}' ${series}`);
        for (let first = 0; first < backlog; first += 1_000)
          await services.publish(
            shop,
            Array.from({ length: 1_000 }, (_, index) => `${first + index}a`),
          );
        const before = handled;
        await until(() => handled >= before + 300);
        await services.effects(100);
        await shop.stop();
        await pool.end();
        // A connection reports its statistics when it ends.
        const read = async (query: string) => Number((await services.pool.query<{ n: string }>(query)).rows[0]?.n);
        await until(async () => (await read(`select n_tup_ins as n from pg_stat_user_tables where relname = 'effect'`)) >= 100);
        const rows = await read(`select (select sum(seq_tup_read) from pg_stat_user_tables) + sum(idx_tup_read) as n
                                 from pg_stat_user_indexes`);
        // The relay and the sorting into groups pass each row a few times. A bad plan would pass all of them for every job.
        expect(rows).to.be.below(120 * backlog);
      }),
    );
});
