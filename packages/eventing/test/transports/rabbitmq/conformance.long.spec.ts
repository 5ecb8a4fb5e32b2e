import { randomUUID } from 'node:crypto';
import { Arrivals, type DeadLetter, TcpProxy, urlThrough, withChannel } from '@ordermill/testbed/eventing';
import { namesOf, RabbitMqEventBus } from '../../../src/event-sourcing/index.js';
import type { BrokerUnderTest, BusHarness } from '../conformance/fixtures.js';
import { eventBusConformance } from '../conformance/suite.js';
import { peek, privateRabbitmq, type RabbitmqNode } from '../../support/rabbitmq.js';

/**
 * RabbitMQ writes the name of its newest quorum queue to disk only after about a second, or when it creates the next one. After a crash in between,
 * that queue has lost its messages and never answers. A test crashes the broker just after its bus has declared the queues, so it first creates a
 * spare one to take that place.
 */
const persistQueues = (url: string) =>
  withChannel(url, (channel) => channel.assertQueue(`spare-${randomUUID()}`, { arguments: { 'x-queue-type': 'quorum' } }));

/** Opens each bus in its own namespace, behind a proxy that can cut its connections. */
class RabbitMqHarness implements BusHarness {
  private proxy: TcpProxy | undefined;
  private node: RabbitmqNode | undefined;

  readonly broker: BrokerUnderTest = {
    cut: () => this.proxy?.cut(),
    restart: async () => {
      if (!this.node) throw new Error('the harness has not started');
      await persistQueues(this.node.url);
      await this.node.kill();
      await this.node.start();
    },
  };

  async start(node: RabbitmqNode): Promise<void> {
    this.node = node;
    this.proxy = await TcpProxy.listen(node.port);
  }

  async stop(): Promise<void> {
    await this.proxy?.close();
  }

  readonly open: BusHarness['open'] = (services, retryDelays) => {
    const { node, proxy } = this;
    if (!node || !proxy) throw new Error('the harness has not started');
    const namespace = `test-${randomUUID()}`;
    const errors = new Arrivals<unknown>();
    const bus = new RabbitMqEventBus({
      urls: [urlThrough(proxy, node)],
      topology: { namespace, services, retryDelays },
      onError: (error) => errors.add(error),
    });
    return Promise.resolve({
      bus,
      errors,
      inject: (service, body) =>
        withChannel(node.url, async (channel) => {
          channel.sendToQueue(namesOf(namespace, service).queue, Buffer.from(body));
          await channel.waitForConfirms();
        }),
      parked: (service, count) =>
        withChannel(node.url, async (channel) => {
          const messages = await peek(channel, namesOf(namespace, service).deadLetters, count);
          return messages.map(({ content, properties }): DeadLetter => {
            const headers: Readonly<Record<string, unknown>> = properties.headers ?? {};
            const [reason, error, tries] = ['reason', 'error', 'tries'].map((name) => headers[`x-ordermill-${name}`]);
            return { service, body: content, failure: { reason, error, tries } as DeadLetter['failure'] };
          });
        }),
      close: () => bus.close(),
    });
  };
}

describe('on RabbitMQ', () => {
  const harness = new RabbitMqHarness();

  before(async function () {
    await harness.start(await privateRabbitmq(this));
  });
  after(() => harness.stop());

  eventBusConformance('RabbitMqEventBus', harness);
});
