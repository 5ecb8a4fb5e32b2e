import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { RetryAfter } from '../../src/index.js';
import { Services, textOf, transports, writeEffect, countOf } from '../support/services.js';

const hourMs = 3_600_000;
const once = { attempts: 1, delays: [] };

describe('a handler that throws RetryAfter', () => {
  let services: Services;
  afterEach(() => services.close());

  for (const transport of transports) {
    it(`is rolled back, and gets its event later with the failures so far ${transport}`, async function () {
      services = await Services.create(this, transport);
      const calls: { attempt: number; at: number }[] = [];
      const [failure, later] = [new Error('no'), new RetryAfter(150)];
      const errors = [failure, failure, later, failure, later, later];
      const workers = [1, 2].map(() =>
        services.open({ retry: { attempts: 2, delays: [10] } }).on('thing.made', async (event, tx, { attempt }) => {
          await writeEffect(event, tx);
          const error = errors[calls.push({ attempt, at: Date.now() }) - 1];
          if (error) throw error;
        }),
      );
      await Promise.all(workers.map((worker) => worker.start()));
      await services.publish(services.open(), ['a']);
      expect(await services.effects(1)).to.deep.equal(['a']);
      expect(calls.map(({ attempt }) => attempt)).to.deep.equal([1, 2, 3, 3, 4, 4, 4]);
      for (const index of [2, 4, 5]) expect(Number(calls[index + 1]?.at) - Number(calls[index]?.at)).to.be.at.least(150);
      expect(services.errors.all).to.have.length(1);
    });

    it(`holds an ordered subject, and nothing else ${transport}`, async function () {
      services = await Services.create(this, transport);
      let ms = hourMs;
      const worker = services.open();
      worker.consumer('ledger', { ordered: true, retry: once }).on('thing.made', async (event, tx) => {
        if (textOf(event) === 'a1' && ms > 0) throw new RetryAfter(ms);
        await writeEffect(event, tx);
      });
      await worker.start();
      await services.publish(worker, ['a1', 'a2', 'b1']);
      await until(async () => (await countOf(services, `held_subjects where due > now() + interval '59 minutes'`)) === 1);
      if (!services.broker) await worker.idle();
      expect([await services.effects(1), (await worker.status()).problems]).to.deep.equal([['b1'], []]);
      ms = 0;
      await services.pool.query('update eventing.held_subjects set due = now()');
      expect(await services.effects(3)).to.deep.equal(['b1', 'a1', 'a2']);
    });
  }

  it('pays an attempt for each 100th in a row, and ends in the dead-letter queue of RabbitMQ', async function () {
    services = await Services.create(this, 'on RabbitMQ');
    const attempts = { plain: [] as number[], ordered: [] as number[], timer: [] as number[] };
    const postponing =
      (name: keyof typeof attempts) =>
      (_event: unknown, _tx: unknown, { attempt }: { attempt: number }) => {
        attempts[name].push(attempt);
        if (name !== 'timer' || attempt === 1) throw new RetryAfter(0);
      };
    const retry = { attempts: 2, delays: [] };
    const worker = services.open({ retry }).on('thing.due', postponing('timer'));
    worker.consumer('plain', { retry }).on('thing.made', postponing('plain'));
    worker.consumer('ordered', { retry: once, ordered: true }).on('thing.made', postponing('ordered'));
    await worker.start();
    await services.publish(worker, ['a']);
    const timer = { key: 'k', at: new Date(), type: 'thing.due', subject: 't', data: {} };
    await services.database.transaction((tx) => worker.schedule(tx, timer));
    for (const name of ['shop.plain', 'shop.ordered']) expect(await services.deadLetters(name, 1)).to.deep.equal(['a exhausted']);
    await until(async () => (await countOf(services, 'timers')) + (await countOf(services, 'jobs')) === 0);
    const hundred = (attempt: number) => Array.from({ length: 100 }, () => attempt);
    expect(attempts).to.deep.equal({ plain: [...hundred(1), ...hundred(2)], ordered: hundred(1), timer: [...hundred(1), 2] });
    expect(services.errors.all.join()).to.include('RetryAfter 100 times in a row');
  });
});
