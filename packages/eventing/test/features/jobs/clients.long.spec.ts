import { programOrSkip, startPgbouncer, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { createEventing, PermanentError } from '../../../src/index.js';
import type { Service } from '../../clients/service.js';
import * as clients from '../../support/client-services.js';
import type { Services } from '../../support/services.js';
import { refuse, withServices } from './support.js';

const useEveryFeature = async ({ namespace, pool, errors }: Services, { database, begin, insert }: Service<unknown>) => {
  const onError = (error: unknown) => errors.add(String(error));
  const shop = createEventing({
    service: 'shop',
    namespace,
    database,
    broker: 'postgres',
    listen: false,
    maxTransactions: 1,
    onError,
  });
  const group = { by: 'tenant', concurrency: 1, rateLimit: { max: 1_000, perMs: 1_000 } };
  shop
    .consumer('work', { group, priorityBy: 'priority', trackJobs: true })
    .on('note.written', async ({ subject }, tx) => {
      if (subject === '2') throw new PermanentError('no');
      await insert(tx, Number(subject));
      return { subject };
    })
    .onDeadLetter(({ subject }, tx) => insert(tx, -Number(subject)));
  const eventOf = (subject: string) => ({ type: 'note.written', subject, data: {}, extensions: { tenant: 'a', priority: 3 } });
  const job = (eventId: string) => shop.getJob({ consumer: 'work', eventId, waitMs: 600_000 });
  const notes = async () => (await pool.query<{ id: number }>('select id from note order by id')).rows.map(({ id }) => id);
  await shop.start();
  try {
    await begin(async (tx) => {
      expect(await shop.cancelJob(tx, { consumer: 'work', eventId: '3' })).to.equal(true);
      for (const eventId of ['1', '2', '3']) await shop.publish(tx, { ...eventOf(eventId), eventId });
      for (const subject of ['4', '5'])
        await shop.schedule(tx, { ...eventOf(subject), consumer: 'work', key: 'once', inMs: 0, ifExists: 'keep' });
      await shop.schedule(tx, { ...eventOf('6'), consumer: 'work', key: 'yearly', cron: { pattern: '0 0 29 2 *' } });
    });
    await pool.query(`update eventing.jobs set due = now() where key = 'yearly'`);
    expect(await job('1')).to.deep.equal({ state: 'done', attempt: 1, error: null, result: { subject: '1' } });
    expect([(await job('2'))?.state, (await job('3'))?.state]).to.deep.equal(['failed', 'cancelled']);
    await until(async () => (await notes()).length === 4);
    await shop.idle();
    expect(await notes()).to.deep.equal([-2, 1, 4, 6]);
    await until(async () => (await shop.erase({ extensions: { tenant: 'a' } })).remaining === 0);
    expect([await shop.getJob({ consumer: 'work', eventId: '1' }), errors.all.length]).to.deep.equal([undefined, 2]);
  } finally {
    await shop.stop();
  }
};

describe('The options of a job queue, behind PgBouncer', () => {
  before(function () {
    programOrSkip(this, 'pgbouncer');
  });

  for (const [name, connect] of Object.entries(clients))
    it(
      `work ${name}`,
      withServices(async (services) => {
        await services.pool.query('create table note (id integer primary key, text text)');
        // The first result cannot be stored, which is reported and costs no attempt.
        await refuse(services, 'job_results', '42501', 1, `new.state = 'done'`);
        const pgbouncer = await startPgbouncer(services.url);
        // Only postgres.js reads this parameter. Its pipelined statements hang behind PgBouncer in transaction mode.
        const client = (await connect(`${pgbouncer.urlOf('transaction')}?max_pipeline=1`)) as Service<unknown>;
        try {
          await useEveryFeature(services, client);
        } finally {
          await client.close();
          await pgbouncer.stop();
        }
      }),
    );
});
