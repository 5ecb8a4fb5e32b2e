import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { yearly } from '../features/cron/report-schedule.js';
import { gate, Services, subjects, writeEffect, countOf } from '../support/services.js';

/** Work that waits for this long without a reason is a stall. */
const stallMs = 31_000;
const texts = ['a1', 'a2', 'a3', 'a4', 'a5', 'a6'];

const expectNoStall = async (worker: ReturnType<Services['open']>): Promise<void> => {
  // A stall in a queue of RabbitMQ counts from the first look.
  await worker.status();
  await sleep(stallMs);
  expect(await worker.status()).to.deep.include({ ready: true, attached: true, problems: [] });
};

const limited = async (services: Services): Promise<void> => {
  const attempts: number[] = [];
  const worker = services.open();
  const rateLimit = { max: 2, perMs: 3_600_000 };
  worker.consumer('mail', { concurrency: 1, rateLimit }).on('thing.made', async (event, tx, { attempt }) => {
    if (attempts.push(attempt) <= 2) throw new Error('no');
    await writeEffect(event, tx);
  });
  await worker.start();
  await services.publish(worker, texts);
  await until(() => attempts.length === 2);
  await expectNoStall(worker);
  await until(async () => (await countOf(services, 'jobs')) >= 2);
  await services.pool.query('delete from eventing.rates');
  expect([await services.effects(2), attempts]).to.deep.equal([
    ['a1', 'a2'],
    [1, 2, 3, 1],
  ]);
};

/** The first event waits for the rate limit and the others wait behind it. A slow release gives a claim time to come between them. */
const releasedTogether = async (services: Services): Promise<void> => {
  let released = 0;
  const query: typeof services.database.query = async (statement) => {
    if (!statement.text.includes('eventing.defer_events')) return services.database.query(statement);
    await sleep(1_000);
    const rows = await services.database.query<never>(statement);
    released += rows.length;
    return rows;
  };
  const worker = services.open({ database: { ...services.database, query } });
  const rateLimit = { max: 1, perMs: 3_600_000 };
  worker.consumer('mail', { concurrency: 1, prefetch: 10, rateLimit }).on('thing.made', writeEffect);
  await worker.start();
  await services.publish(worker, texts);
  await until(() => released >= texts.length - 1);
  await services.pool.query('delete from eventing.rates');
  expect(await services.effects(2)).to.deep.equal(['a1', 'a2']);
};

const paused = async (services: Services): Promise<void> => {
  const worker = services.open().on('thing.made', writeEffect);
  worker.consumer('ledger', { ordered: true }).on('thing.made', writeEffect);
  await worker.start();
  await Promise.all([worker.pause(), worker.pause('ledger')]);
  await services.publish(worker, texts);
  await until(async () => (await countOf(services, 'held_events')) === texts.length);
  await expectNoStall(worker);
  await worker.resume();
  expect((await worker.status()).problems).to.deep.equal([]);
  expect(await services.effects(texts.length)).to.deep.equal(texts);
};

const slow = async (services: Services): Promise<void> => {
  const finish = gate();
  const worker = services
    .open({ concurrency: 1 })
    .on('thing.made', (event, tx) => finish.opened.then(() => writeEffect(event, tx)));
  await worker.start();
  await services.publish(worker, texts);
  await until(async () => (await countOf(services, 'jobs')) === texts.length - 1).finally(finish.open);
  expect(await services.effects(texts.length)).to.deep.equal(texts);
};

/** The first slot frees a place for the timer. The second is its own, although two events have waited for longer. */
const timerBehindBacklog = async (services: Services): Promise<void> => {
  const worker = services.open();
  worker.consumer('mail', { concurrency: 3, rateLimit: { max: 1, perMs: 3_600_000 } }).on('thing.*', writeEffect);
  const allowOne = async (count: number): Promise<string[]> => {
    await services.pool.query('delete from eventing.rates');
    return services.effects(count);
  };
  await worker.start();
  await services.publish(worker, subjects(20));
  await services.effects(1);
  const timer = { consumer: 'mail', key: 'k', inMs: 0, type: 'thing.due', subject: 't', data: { text: 'timer' } };
  await services.database.transaction((tx) => worker.schedule(tx, timer));
  await until(async () => (await countOf(services, 'jobs where key is not null and claim is not null')) === 1);
  // The slot must count as used first, or a late report would fill the limit again.
  await until(async () => (await countOf(services, `rates where slots @> '[{"holder": null}]'`)) === 1);
  await allowOne(2);
  await until(async () => (await countOf(services, `rates where slots @> '[{"holder": null}]'`)) === 1);
  expect(await allowOne(3)).to.include('timer');
};

const stuck = async (services: Services): Promise<void> => {
  const onError = (): void => undefined;
  const mail = services.open({ onError, rateLimit: { max: 5, perMs: 1_000 } }).on('thing.made', writeEffect);
  const clock = services.open({ onError, service: 'clock' }).cron('report', yearly, () => undefined);
  await mail.start();
  await clock.start();
  await services.pool.query('alter table eventing.rates add constraint closed check (false)');
  // The zone comes from a newer instance. Without one, the running instance would store its own definition again.
  await services.pool
    .query(`insert into eventing.instances (id, service, namespace, process, transport, consumers, schedules, seen_at)
                             select 'newer', service, namespace, 'other', transport, consumers, schedules, now() + interval '1 hour'
                             from eventing.instances where service = 'clock'`);
  await services.pool.query(`update eventing.schedules set time_zone = 'Mars/Base', next_run = now()`);
  await services.publish(mail, ['a']);
  const untilStalled = (eventing: typeof mail, cause: string): Promise<void> =>
    until(async () =>
      (await eventing.status()).problems.some(({ code, message }) => code === 'stalled' && message.includes(cause)),
    );
  await sleep(stallMs);
  await Promise.all([untilStalled(mail, 'closed'), untilStalled(clock, 'Mars/Base')]);
};

describe('events that wait for long', function () {
  this.timeout(180_000);
  const opened: Services[] = [];
  after(() => Promise.all(opened.map((services) => services.close())));

  it('move to PostgreSQL with their order and their failures, let timers pass, and are a stall only after a fault', async function () {
    const plays = [
      [limited, 'on RabbitMQ'],
      [releasedTogether, 'on PostgreSQL'],
      [paused, 'on RabbitMQ'],
      [slow, 'within a process'],
      [timerBehindBacklog, 'on PostgreSQL'],
      [stuck, 'on PostgreSQL'],
    ] as const;
    for (const [, transport] of plays) opened.push(await Services.create(this, transport));
    await Promise.all(opened.map(async (services, index) => plays[index]?.[0](services)));
    expect(opened.flatMap(({ errors }) => errors.all)).to.deep.equal([]);
  });
});
