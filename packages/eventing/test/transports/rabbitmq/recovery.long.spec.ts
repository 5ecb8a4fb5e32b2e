import { randomUUID } from 'node:crypto';
import { until } from '@ordermill/testbed';
import { Arrivals, TcpProxy, testEvents, urlThrough, withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { RabbitMqEventBus } from '../../../src/transports/rabbitmq/bus.js';
import type { Topology } from '../../../src/transports/rabbitmq/topology.js';
import { publishSurely, serve } from '../conformance/fixtures.js';
import { privateRabbitmq, type RabbitmqNode } from '../../support/rabbitmq.js';

describe('RabbitMqEventBus after a loss on the broker', () => {
  const closing: (() => Promise<void>)[] = [];
  let node: RabbitmqNode;

  /** Two publishers and two subscribers in a virtual host of their own. A third subscriber, `absent`, never runs. */
  const startSystem = async () => {
    const vhost = randomUUID();
    const url = `${node.url}/${vhost}`;
    const createHost = async () => {
      await node.rabbitmqctl('add_vhost', vhost);
      await node.rabbitmqctl('set_permissions', '-p', vhost, 'guest', '.*', '.*', '.*');
    };
    await createHost();
    const proxy = await TcpProxy.listen(node.port);
    closing.push(() => proxy.close());
    const errors = new Arrivals<string>();
    const buses: RabbitMqEventBus[] = [];
    const open = (services: Topology['services'] = {}) => {
      const topology = { namespace: 'acme', services, retryDelays: [] };
      const bus = new RabbitMqEventBus({
        urls: [urlThrough(proxy, { url })],
        topology,
        onError: (error) => errors.add(String(error)),
      });
      closing.unshift(() => bus.close());
      buses.push(bus);
      return bus;
    };
    const publishers = [open({ absent: ['#'] }), open()] as const;
    const subscribers = await Promise.all(['one', 'two'].map((service) => serve(open(), { service })));
    await until(() => subscribers.every(({ consumer }) => consumer.attached) && publishers.every((bus) => bus.connected));
    expect(publishers.flatMap((bus) => bus.problems())).to.deep.equal([]);
    const replaceBroker = async () => {
      proxy.refuse();
      proxy.cut();
      await node.rabbitmqctl('delete_vhost', vhost);
      await createHost();
    };
    const expectDelivery = async () => {
      await Promise.all(publishers.map((bus) => publishSurely(bus, testEvents(10, 10))));
      await Promise.all(subscribers.map(({ handled }) => handled.count(20)));
      expect(await publishers[0].waiting('absent')).to.be.at.least(20);
      expect(publishers.flatMap((bus) => bus.problems())).to.deep.equal([]);
    };
    const losses = () => errors.all.filter((error) => error.includes('RabbitMQ is new')).length;
    return { url, buses, proxy, publishers, replaceBroker, expectDelivery, losses };
  };

  const scenarios: Readonly<Record<string, (system: Awaited<ReturnType<typeof startSystem>>) => Promise<void>>> = {
    'delivers all events to all subscribers when the broker is replaced': async ({
      replaceBroker,
      proxy,
      expectDelivery,
      losses,
    }) => {
      await replaceBroker();
      proxy.accept();
      await expectDelivery();
      expect(losses()).to.equal(4);
    },
    'does so when the new broker has the exchange already': async ({
      url,
      buses,
      replaceBroker,
      proxy,
      expectDelivery,
      losses,
    }) => {
      await until(() => buses.every((bus) => bus['declaration'].recovery.hasSeen('acme.events.marker')));
      await replaceBroker();
      await withChannel(url, (channel) => channel.assertExchange('acme.events', 'topic'));
      proxy.accept();
      await expectDelivery();
      expect(losses()).to.equal(4);
    },
    'does so when the exchange is deleted, and shows the problem': async ({ url, publishers, expectDelivery }) => {
      await withChannel(url, (channel) => channel.deleteExchange('acme.events'));
      await Promise.all([expectDelivery(), until(() => publishers[0].problems()[0]?.code === 'exchange_lost')]);
    },
    'does not wait after a reconnect to the same broker': async ({ proxy, expectDelivery, losses }) => {
      proxy.cut();
      await expectDelivery();
      expect(losses()).to.equal(0);
    },
    'restores the deleted queue of a subscriber that does not run': async ({ url, publishers: [bus] }) => {
      await withChannel(url, (channel) => channel.deleteQueue('acme.absent'));
      await until(async () => {
        await publishSurely(bus, testEvents(1, 1));
        return (await bus.waiting('absent').catch(() => 0)) > 0;
      });
      expect(bus.problems()).to.deep.equal([]);
    },
  };

  // The scenarios mostly wait, so they run at the same time.
  const results = new Map<string, Promise<void>>();
  before(async function () {
    node = await privateRabbitmq(this);
    for (const [title, run] of Object.entries(scenarios)) results.set(title, startSystem().then(run));
    void Promise.allSettled(results.values());
  });
  after(async () => {
    for (const close of closing) await close();
  });

  for (const title of Object.keys(scenarios)) it(title, () => results.get(title));
});
