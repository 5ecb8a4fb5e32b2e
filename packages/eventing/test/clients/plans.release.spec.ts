import { programOrSkip, startPgbouncer, until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { withServices } from '../features/jobs/support.js';
import { subjects, writeEffect } from '../support/services.js';
import { divide, keptPlans, withConnection } from './kept-plans.js';

describe('The plans that fromPg keeps', () => {
  it('do not exist behind PgBouncer', async function () {
    programOrSkip(this, 'pgbouncer');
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
      `read few rows when a backlog of ${kind} and timers arrives in ${age} tables`,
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
