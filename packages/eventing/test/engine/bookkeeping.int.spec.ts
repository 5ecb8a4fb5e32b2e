import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import type { DatabaseClient } from '../../src/index.js';
import { publish, refuse, withServices } from '../features/jobs/support.js';
import { type Services, writeEffect } from '../support/services.js';

const oneAttempt = { attempts: 1, delays: [] };
const tracked = { trackJobs: true, retry: oneAttempt };

const untilReported = ({ errors }: Services) =>
  until(() => errors.all.some((error) => error.includes('the library could not record that: refused')));

const adapters: Record<string, (pool: pg.Pool) => DatabaseClient<pg.PoolClient>> = {
  'with COMMIT': fromPg,
  'before COMMIT': (pool) => {
    const adapter = fromPg(pool);
    return { ...adapter, transaction: (work, options) => adapter.transaction(work, options) };
  },
};

describe('A statement of the library that fails after a handler', () => {
  for (const [when, adapt] of Object.entries(adapters)) {
    it(
      `is reported, and costs no attempt for ten minutes, if it is sent ${when}`,
      withServices(async (services) => {
        // After this code, the adapter also closes the connection.
        await refuse(services, 'job_results', '42501', 1_000, `new.state = 'done'`);
        const shop = services.open({ database: adapt(services.pool) });
        const attempts: number[] = [];
        shop.consumer('work', tracked).on('thing.made', (_event, _tx, { attempt }) => void attempts.push(attempt));
        await shop.start();
        await publish(services, shop, ['a']);
        await untilReported(services);
        await until(() => attempts.length >= 2);
        await services.pool.query(`update eventing.jobs set first_failed_at = now() - interval '10 minutes 1 second'`);
        expect(await services.deadLetters('shop.work', 1)).to.deep.equal(['a exhausted']);
        expect(new Set(attempts)).to.deep.equal(new Set([1]));
      }),
    );

    it(
      `counts if the handler has swallowed an error, and it would be sent ${when}`,
      withServices(async (services) => {
        const shop = services.open({ database: adapt(services.pool) });
        shop.consumer('work', tracked).on('thing.made', (_, tx) => tx.query('select 1 / 0').catch(() => undefined));
        await shop.start();
        await publish(services, shop, ['a']);
        expect(await services.deadLetters('shop.work', 1)).to.deep.equal(['a exhausted']);
      }),
    );
  }

  for (const [table, condition] of [
    ['inbox', `new.id = 'a'`],
    ['job_results', `new.event_id = 'a' and new.state = 'done'`],
  ] as const)
    it(
      `blocks no slot and ends as a dead letter if ${table} keeps refusing a handler that has no transaction`,
      withServices(async (services) => {
        await refuse(services, table, '23514', 1_000, condition);
        const shop = services.open();
        const handled: string[] = [];
        const consumer = shop.consumer('work', { ...tracked, transaction: false, concurrency: 1 });
        consumer.on('thing.made', ({ id }) => void handled.push(id));
        await shop.start();
        await publish(services, shop, ['a', 'b']);
        await untilReported(services);
        await until(() => handled.includes('b'));
        const aged = `update eventing.jobs set first_failed_at = now() - interval '11 minutes' where first_failed_at is not null`;
        await until(async () => (await services.pool.query(aged)).rowCount === 1);
        expect(await services.deadLetters('shop.work', 1)).to.deep.equal(['a exhausted']);
      }),
    );

  it(
    'costs a timer no attempt',
    withServices(async (services) => {
      await refuse(services, 'fired_timers', '40001', 2);
      const shop = services.open();
      const attempts: number[] = [];
      shop.on('thing.due', (event, tx, { attempt }) => {
        attempts.push(attempt);
        return writeEffect(event, tx);
      });
      await shop.start();
      const timer = { type: 'thing.due', key: 'a', subject: 'a', data: { text: 'a' }, inMs: 0 };
      await services.database.transaction((tx) => shop.schedule(tx, timer));
      expect(await services.effects(1)).to.deep.equal(['a']);
      expect(attempts).to.deep.equal([1, 1, 1]);
      await untilReported(services);
    }),
  );

  it(
    'repeats the transaction of a handler without one four times, and then the handler',
    withServices(async (services) => {
      await refuse(services, 'job_results', '40001', 5);
      const shop = services.open();
      const attempts: number[] = [];
      shop.consumer('work', { ...tracked, transaction: false }).on('thing.made', async (event, { attempt, transaction }) => {
        attempts.push(attempt);
        await transaction((tx) => writeEffect(event, tx)).catch(() => Promise.reject(new Error('an error of its own')));
      });
      await shop.start();
      await publish(services, shop, ['a']);
      expect(await services.effects(1)).to.deep.equal(['a']);
      expect(attempts).to.deep.equal([1, 1]);
    }),
  );
});
