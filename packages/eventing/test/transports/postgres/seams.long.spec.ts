import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { PermanentError } from '../../../src/index.js';
import { yearly } from '../../features/cron/report-schedule.js';
import { Services, subjects, textOf, writeEffect } from '../../support/services.js';

describe('A consumer with tables', () => {
  let services: Services;
  afterEach(() => services.close());

  const codesOf = async (eventing: ReturnType<Services['open']>) => (await eventing.status()).problems.map(({ code }) => code);

  it('returns to the queue of RabbitMQ after a pause, also when its first claim fails', async function () {
    services = await Services.create(this, 'on RabbitMQ');
    let isBroken = false;
    const query: typeof services.database.query = (statement) =>
      isBroken && statement.name?.startsWith('claim-events')
        ? Promise.reject(new Error('cut'))
        : services.database.query(statement);
    const worker = services.open({ database: { ...services.database, query } }).on('thing.made', writeEffect);
    await worker.start();
    await worker.pause();
    isBroken = true;
    await worker.resume();
    await until(() => services.errors.all.length > 0);
    isBroken = false;
    await services.publish(worker, ['a']);
    expect(await services.effects(1)).to.deep.equal(['a']);
  });

  for (const ordered of [false, true])
    it(`shows a dead letter that the database refuses, and goes on with other events, with ordered: ${ordered}`, async function () {
      services = await Services.create(this, 'on PostgreSQL');
      const worker = services.open();
      worker.consumer('mail', { ordered, prefetch: 1 }).on('thing.made', (event, tx) => {
        if (textOf(event) === 'bad') throw new PermanentError('no address');
        return writeEffect(event, tx);
      });
      await worker.start();
      await services.pool.query('alter table eventing.dead_letters add constraint closed check (false)');
      await services.publish(worker, ['bad']);
      await until(() => services.errors.all.some((error) => error.includes('closed')));
      expect(await codesOf(worker)).to.include('copy_refused');
      await services.publish(worker, ['good']);
      await services.effects(1);
      await services.pool.query('alter table eventing.dead_letters drop constraint closed');
      expect(await services.deadLetters('shop.mail', 1)).to.deep.equal(['bad rejected']);
      await until(async () => !(await codesOf(worker)).includes('copy_refused'));
    });

  it('leaves its events and timers alone in an instance that has only schedules', async function () {
    services = await Services.create(this, 'on PostgreSQL');
    const worker = services.open().on('thing.made', writeEffect);
    worker.consumer('ledger', { ordered: true }).on('thing.*', writeEffect);
    await worker.start();
    await worker.stop();
    const clock = services.open().cron('report', yearly, () => undefined);
    clock.consumer('ledger', { ordered: true }).cron('close', yearly, () => undefined);
    await clock.start();
    await services.publish(clock, ['a']);
    const timer = { consumer: 'ledger', key: 'k', inMs: -20_000, type: 'thing.due', subject: 't', data: { text: 'timer' } };
    await services.database.transaction((tx) => clock.schedule(tx, timer));
    await until(async () => (await clock.status()).pending === 0);
    await services.pool.query(`update eventing.jobs set due = due - interval '40 seconds'`);
    // It claims from every table when it starts.
    await clock.stop();
    await clock.start();
    expect(await codesOf(clock)).to.deep.equal(['consumer_missing', 'consumer_missing']);
    const { rows } = await services.pool.query('select patterns from eventing.consumers order by consumer');
    expect(rows).to.deep.equal([{ patterns: ['thing.made'] }, { patterns: ['thing.*'] }]);
    await worker.start();
    expect(await services.effects(3)).to.have.members(['a', 'a', 'timer']);
    expect(services.errors.all).to.deep.equal([]);
  });

  it('shows its queue on RabbitMQ when only its schedules are left', async function () {
    services = await Services.create(this, 'on RabbitMQ');
    const earlier = services.open().on('thing.made', writeEffect);
    await earlier.start();
    await earlier.stop();
    const clock = services.open().cron('report', yearly, () => undefined);
    await clock.start();
    await services.publish(clock, subjects(2));
    await until(async () => (await codesOf(clock)).includes('consumer_missing'));
  });
});
