import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type { Statement } from '../../src/index.js';
import { readMetrics } from '../../src/event-sourcing/internal.js';
import { Services, subjects, writeEffect } from '../support/services.js';

const rows = 100_000;
/** PostgreSQL compiles a statement whose estimated cost is above `jit_above_cost`, by default 100,000. */
const jitAboveCost = 100_000;

interface Plan {
  readonly 'Total Cost': number;
}

describe('The statements of a service with large tables', () => {
  it('stay below the cost at which PostgreSQL compiles them, however large the tables grow', async function () {
    const services = await Services.create(this, 'on PostgreSQL');
    const statements = new Map<string, Statement>();
    const query = <Row extends object>(statement: Statement) => {
      statements.set(statement.text, statement);
      return services.database.query<Row>(statement);
    };
    const database = Object.assign(Object.create(services.database) as typeof services.database, { query });
    const shop = services.open({ database, retry: { attempts: 1, delays: [10] }, subscribers: { gone: ['other.*'] } });
    const handle: Parameters<typeof shop.on>[1] = (event, tx, { attempt }) =>
      attempt === 1 ? Promise.reject(new Error('once')) : writeEffect(event, tx);
    const retry = { attempts: 1, delays: [10] };
    for (const consumer of [shop, shop.consumer('mail', { retry }), shop.consumer('stock', { retry, ordered: true })])
      consumer.on('thing.made', handle);
    shop.cron('report', { pattern: '* * * * * *' }, () => undefined);
    shop.saga('signup', { steps: ['waiting'] }).start('thing.made', (_, begin) => begin('waiting').deadline(0));
    await shop.prepare();
    // Expired rows make retention send its statements.
    await services.pool.query(`insert into eventing.inbox (source, id, service, handled_at) values
      ('/shop', 'a', 'shop', now() - interval '1 year'), ('/shop', 'a', 'shop.mail', now() - interval '1 year');
      insert into eventing.sagas (consumer, subject, step, since, started_at, ended_at) values ('shop.signup', 'old', 'done', now(), now(), now() - interval '1 year')`);
    await shop.start();
    await services.publish(shop, subjects(3));
    await services.database.transaction(async (tx) => {
      for (const consumer of [undefined, 'mail'])
        await shop.schedule(tx, { consumer, key: `${consumer}`, inMs: 0, type: 'thing.made', subject: 'a', data: { text: 'a' } });
    });
    await services.effects(11);
    await until(() => [...statements.keys()].some((text) => text.includes('finish_runs')));
    await Promise.all([shop.status(), readMetrics()]);
    await shop.stop();

    const series = `from generate_series(1, ${rows}) n`;
    const due = `now() - random() * interval '1 day'`;
    await services.pool.query(`
      insert into eventing.jobs (consumer, due, event_id, type, subject, body, envelope, service, key)
      select 'shop.mail', ${due}, n, 't', n, repeat('x', 400)::bytea, '{}', 'shop', case when n % 2 = 0 then n end ${series};
      insert into eventing.timers (key, service, id, due, type, subject, metadata) select n, 'shop', gen_random_uuid(), ${due}, 't', n, '{}' ${series};
      insert into eventing.held_subjects (consumer, source, subject, tail, due, error)
      select 'shop.stock', '/shop', n, 1, ${due}, case when n % 2 = 0 then 'no' end ${series};
      insert into eventing.held_events select id, 1, subject, 't', '', '{}' from eventing.held_subjects;
      insert into eventing.inbox (source, id, service, handled_at) select '/shop', n, 'shop', ${due} ${series};
      insert into eventing.sagas (consumer, subject, step, since, started_at, ended_at) select 'shop.signup', n, 'done', now(), now(), ${due} ${series};
      insert into eventing.event_log (service, id, type, schema_version, subject, time, data, metadata) select 'shop', n, 't', 1, n, now(), '{}', '{}' ${series};
      analyze`);
    // The planner multiplies the rows per page with the real number of pages. So it now takes every table for a hundred times as large.
    await services.pool.query(
      `update pg_class set reltuples = reltuples * 100 where relnamespace = 'eventing'::regnamespace and reltuples > 1000`,
    );
    const costly: string[] = [];
    for (const { text, values = [] } of statements.values()) {
      const { rows: plans } = await services.pool.query<{ 'QUERY PLAN': [{ Plan: Plan }] }>(`explain (format json) ${text}`, [
        ...values,
      ]);
      const cost = plans[0]?.['QUERY PLAN'][0].Plan['Total Cost'] ?? Infinity;
      if (cost >= jitAboveCost) costly.push(`${cost}: ${text.replaceAll(/\s+/g, ' ').slice(0, 200)}`);
    }
    await services.close();
    expect(statements.size).to.be.above(30);
    expect(costly).to.deep.equal([]);
  });

  it('find a timer by its key although the statistics know of no timers', async function () {
    const services = await Services.create(this, 'on PostgreSQL');
    const shop = services.open();
    shop.consumer('mail', { retry: { attempts: 1, delays: [10] } }).on('thing.made', async (event, tx, { attempt }) => {
      if (attempt === 1) throw new Error('once');
      await shop.cancel(tx, 'another');
      await writeEffect(event, tx);
    });
    await shop.prepare();
    const fill = (
      key: string,
    ) => `insert into eventing.jobs (consumer, due, event_id, type, subject, body, envelope, service, key)
      select 'shop.mail', now() + interval '1 day', n, 't', n, '', '{}', 'shop', ${key} from generate_series(1, 20000) n`;
    await services.pool.query(
      `alter table eventing.jobs set (autovacuum_enabled = off); ${fill('null')}; analyze eventing.jobs; ${fill(`repeat('k', 200) || n`)}`,
    );
    await shop.start();
    await services.database.transaction(async (tx) => {
      for (const subject of subjects(10))
        await shop.schedule(tx, { consumer: 'mail', key: subject, inMs: 0, type: 'thing.made', subject, data: {} });
    });
    await services.effects(10);
    await shop.stop();
    // A connection reports its statistics when it ends a transaction, at most once per second.
    let read = 0;
    await until(async () => {
      await Promise.all(Array.from({ length: services.pool.totalCount }, () => services.pool.query('select pg_sleep(0.1)')));
      const { rows: found } = await services.pool.query<{ read: number; deleted: number }>(
        `select idx_tup_fetch::integer as read, n_tup_del::integer as deleted from pg_stat_user_tables where relname = 'jobs'`,
      );
      read = found[0]?.read ?? 0;
      return found[0]?.deleted === 10;
    });
    await services.close();
    expect(read).to.be.below(20_000);
  });
});
