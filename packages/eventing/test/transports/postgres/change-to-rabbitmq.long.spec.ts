import { until } from '@ordermill/testbed';
import { withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { countOf, gate, Services, subjects, textOf, writeEffect } from '../../support/services.js';

describe("The change from broker: 'postgres' to RabbitMQ", () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on RabbitMQ');
  });
  afterEach(() => services.close());

  const hasChanged = async () => (await services.pool.query('select from eventing.queues where not has_broker')).rowCount === 0;

  for (const order of [
    ['shop', 'depot'],
    ['depot', 'shop'],
  ] as const)
    it(`keeps every event, and the order of a subject, when ${order.join(' changes before ')}`, async () => {
      const open = (service: string, broker: string | undefined) => {
        const eventing = services.open({ service, broker });
        if (service === 'depot') eventing.consumer('stock', { ordered: true }).on('thing.*', writeEffect);
        return eventing;
      };
      const running = { shop: open('shop', 'postgres'), depot: open('depot', 'postgres') };
      const published: string[] = [];
      const publish = async () => {
        const texts = [0, 1, 2].map((n) => `a${published.length + n}`);
        published.push(...texts);
        await services.publish(running.shop, texts);
      };
      await running.depot.start();
      await running.shop.start();
      for (const service of order) {
        await publish();
        await running[service].stop();
        await publish();
        running[service] = open(service, services.broker);
        await Promise.all([running[service].start(), publish()]);
        await publish();
        await services.effects(published.length);
      }
      await until(hasChanged);
      await publish();
      expect(await services.effects(published.length)).to.deep.equal(published);
      expect(services.errors.all).to.deep.equal([]);
    });

  it('keeps the order of a subject when an old instance of the publisher takes over from a new one', async () => {
    const openDepot = (broker: string | undefined) => {
      const eventing = services.open({ service: 'depot', broker });
      eventing.consumer('stock', { ordered: true }).on('thing.*', writeEffect);
      return eventing;
    };
    const [changed, old] = [services.open(), services.open({ broker: 'postgres' })];
    await changed.start();
    await until(async () => (await countOf(services, 'relays where leader is not null')) === 1);
    await old.start();
    for (const depot of [openDepot('postgres'), openDepot(services.broker)]) {
      await depot.start();
      await depot.stop();
    }
    await services.publish(changed, ['a1']);
    await changed.stop();
    await services.publish(old, ['a2']);
    await until(async () => (await old.status()).pending === 0);
    await openDepot(services.broker).start();
    expect(await services.effects(2)).to.deep.equal(['a1', 'a2']);
  });

  it('calls a handler once for an event that takes both ways, and then leaves the tables out', async () => {
    const calls: string[] = [];
    const end = gate();
    const open = (broker: string | undefined) => {
      const eventing = services.open({ service: 'mail', broker });
      eventing.consumer('send', { transaction: false, concurrency: 20 }).on('thing.*', (event) => {
        calls.push(textOf(event));
        return end.opened;
      });
      return eventing;
    };
    const [shop, old, changed] = [services.open(), open('postgres'), open(services.broker)];
    for (const eventing of [shop, old, changed]) await eventing.start();
    await services.publish(shop, subjects(10));
    const queue = `${services.namespace}.mail.send`;
    await until(async () => calls.length >= 10 && (await shop.status()).pending === 0);
    await withChannel(services.broker ?? '', (channel) =>
      until(async () => (await channel.checkQueue(queue)).messageCount === 0),
    );
    end.open();
    await Promise.all([old.stop(), changed.stop()]);
    expect(calls.toSorted()).to.deep.equal(subjects(10));

    await changed.start();
    await until(hasChanged);
    await services.pool.query('alter table eventing.jobs add constraint closed check (false) not valid');
    await services.publish(shop, ['last']);
    await until(() => calls.includes('last'));
    expect(services.errors.all).to.deep.equal([]);
  });
});
