import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'chai';
import { gate, Services, writeEffect } from '../support/services.js';
import { until } from '../support/test-log.js';
import { countOf } from './support.js';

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

describe('events that wait for long @long', function () {
  this.timeout(180_000);
  const opened: Services[] = [];
  after(() => Promise.all(opened.map((services) => services.close())));

  it('move to PostgreSQL with their order and their failures, and are no stall', async function () {
    const plays = [
      [limited, 'on RabbitMQ'],
      [paused, 'on RabbitMQ'],
      [slow, 'within a process'],
    ] as const;
    for (const [, transport] of plays) opened.push(await Services.create(this, transport));
    await Promise.all(opened.map(async (services, index) => plays[index]?.[0](services)));
    expect(opened.flatMap(({ errors }) => errors.all)).to.deep.equal([]);
  });
});
