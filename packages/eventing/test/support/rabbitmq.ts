import { randomUUID } from 'node:crypto';
import { Arrivals, TcpProxy, urlThrough } from '@ordermill/testbed/eventing';
import type { Channel } from 'amqplib';
import { type PrivateRabbitmq, skipWithoutRabbitmq, startRabbitmq } from '@ordermill/testbed';
import { type CloudEvent, namesOf, RabbitMqEventBus } from '../../src/event-sourcing/index.js';
import type { RabbitMqOptions } from '../../src/transports/rabbitmq/bus.js';

export type RabbitmqNode = PrivateRabbitmq;

let node: Promise<RabbitmqNode> | undefined;

/**
 * Starts a broker for this test run, which is stopped after the last spec. Skips the test when neither a binary nor Docker can start one; with CI=true
 * the test fails instead.
 */
export const privateRabbitmq = (test: Mocha.Context): Promise<RabbitmqNode> => {
  skipWithoutRabbitmq(test);
  return (node ??= startRabbitmq());
};

/** The URL of a broker that other jobs may use at the same time. The test needs its own namespace. */
export const sharedRabbitmqUrl = async (test: Mocha.Context): Promise<string> =>
  process.env['TEST_AMQP_URL'] ?? (await privateRabbitmq(test)).url;

after('stop RabbitMQ', async () => {
  await (await node)?.kill();
});

/** Reads at least `count` messages of a queue. They stay in the queue. */
export const peek = async (channel: Channel, queue: string, count: number) => {
  const { messageCount } = await channel.checkQueue(queue);
  const wanted = Math.max(count, messageCount);
  const messages: Parameters<Parameters<Channel['consume']>[1]>[0][] = [];
  if (wanted === 0) return [];
  await new Promise<void>((resolve, reject) => {
    const add = (message: (typeof messages)[number]): void => {
      if (messages.push(message) === wanted) resolve();
    };
    channel.consume(queue, add).catch(reject);
  });
  return messages.flatMap((message) => (message ? [message] : []));
};

/** Publishes all events at once. Resolves with "published" or the error for each. */
export const outcomesOf = (bus: RabbitMqEventBus, events: readonly CloudEvent[]): Promise<string[]> =>
  Promise.all(events.map((event) => bus.publish(event).then(() => 'published', String)));

/** Opens buses for the tests of a suite and closes them. Each test has its own namespace. Skips the suite without a broker. */
export const rabbitmqBuses = () => {
  const opened: RabbitMqEventBus[] = [];
  let started: { readonly node: RabbitmqNode; readonly proxy: TcpProxy } | undefined;
  let namespace = '';

  before(async function () {
    const broker = await privateRabbitmq(this);
    started = { node: broker, proxy: await TcpProxy.listen(broker.port) };
  });
  beforeEach(() => {
    namespace = `test-${randomUUID()}`;
  });
  afterEach(async () => {
    for (const bus of opened.splice(0)) await bus.close();
  });
  after(() => started?.proxy.close());

  const running = () => {
    if (!started) throw new Error('RabbitMQ has not started');
    return started;
  };
  const open = (options: Partial<RabbitMqOptions> = {}) => {
    const errors = new Arrivals<unknown>();
    const bus = new RabbitMqEventBus({
      urls: [urlThrough(running().proxy, running().node)],
      topology: { namespace, services: { one: ['#'] }, retryDelays: [50, 150] },
      onError: (error) => errors.add(error),
      ...options,
    });
    opened.push(bus);
    return { bus, errors };
  };
  return { open, running, names: () => namesOf(namespace, 'one') };
};
