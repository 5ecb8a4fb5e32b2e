import { until } from '@ordermill/testbed';
import { withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { gate, Services, subjects, transports, writeEffect, countOf } from '../support/services.js';

describe('a paused consumer', () => {
  let services: Services;
  afterEach(() => services.close());

  for (const transport of transports) {
    it(`finishes running calls, gives back the others, and goes on in their order ${transport}`, async function () {
      services = await Services.create(this, transport);
      const [begun, finish] = [gate(), gate()];
      const attempts = new Set<number>();
      const worker = services.open();
      worker.consumer('mail', { concurrency: 1, prefetch: 10 }).on('thing.made', async (event, tx, { attempt }) => {
        attempts.add(attempt);
        begun.open();
        await finish.opened;
        await writeEffect(event, tx);
      });
      await worker.start();
      const texts = Array.from({ length: 40 }, (_, n) => `a${n}`);
      await services.publish(worker, texts.slice(0, 30));
      await begun.opened;
      await worker.pause('mail');
      finish.open();
      await services.effects(1);
      await services.publish(worker, texts.slice(30));
      const inQueue = async () =>
        services.broker
          ? (await withChannel(services.broker, (channel) => channel.checkQueue(`${services.namespace}.shop.mail`))).messageCount
          : 0;
      await until(async () => (await countOf(services, 'jobs where claim is null')) + (await inQueue()) === 39);
      await until(async () => (await worker.status()).pending === 0);
      if (!services.broker) await worker.idle();
      expect(await worker.status()).to.deep.include({ ready: true, attached: true, paused: ['mail'], problems: [] });
      expect(await services.effects()).to.deep.equal(['a0']);

      await worker.resume('mail');
      expect(await services.effects(40)).to.deep.equal(texts);
      expect([...attempts, ...(await worker.status()).paused]).to.deep.equal([1]);
      expect(services.errors.all).to.deep.equal([]);
    });

    it(`stays paused from the first moment of new instances, until another process resumes it ${transport}`, async function () {
      services = await Services.create(this, transport);
      const openWorker = () => {
        const worker = services.open().on('thing.*', writeEffect);
        worker.consumer('ledger', { ordered: true }).on('thing.made', writeEffect);
        worker.consumer('other').on('other.made', writeEffect);
        return worker;
      };
      const [earlier, web] = [openWorker(), services.open()];
      await earlier.start();
      await earlier.stop();
      await Promise.all([web.pause(), web.pause('ledger')]);
      await services.publish(web, ['a1', 'a2']);
      const timer = { key: 'k', at: new Date(Date.now() - 120_000), type: 'thing.due', subject: 't', data: { text: 'timer' } };
      await services.database.transaction((tx) => web.schedule(tx, timer));
      await services.publish(web, ['other'], 'other.made');

      const workers = [openWorker(), openWorker()];
      for (const status of await Promise.all(workers.map((worker) => worker.start())))
        expect(status).to.deep.include({ ready: true, attached: true, paused: ['shop', 'ledger'], problems: [] });
      await services.effects(1);
      await until(async () => (await countOf(services, 'held_events')) === 2);
      if (!services.broker) await workers[0]?.idle();
      expect(await services.effects()).to.deep.equal(['other']);

      for (const name of (await web.status()).paused) await web.resume(name);
      expect(await services.effects(6)).to.have.members(['other', 'a1', 'a2', 'a1', 'a2', 'timer']);
    });
  }

  it('learns of a pause by another process, and goes on by itself after forMs', async function () {
    services = await Services.create(this, 'on RabbitMQ');
    const [worker, web] = [services.open(), services.open()];
    worker.consumer('mail').on('thing.made', writeEffect);
    await worker.start();
    await web.pause('shop.mail');
    const queue = () => withChannel(services.broker ?? '', (channel) => channel.checkQueue(`${services.namespace}.shop.mail`));
    await until(async () => (await queue()).consumerCount === 0);
    await services.publish(worker, subjects(3));
    await until(async () => (await queue()).messageCount === 3);
    expect((await web.status()).problems).to.deep.equal([]);
    await web.pause('mail', { forMs: 100 });
    await services.effects(3);
    expect((await web.status()).paused).to.deep.equal([]);
  });
});
