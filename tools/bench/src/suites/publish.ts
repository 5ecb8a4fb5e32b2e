import { RabbitMqEventBus } from '@ordermill/eventing/event-sourcing';
import { withChannel } from '@ordermill/testbed/eventing';
import { connect as connectManager } from 'amqp-connection-manager';
import { Connection } from 'rabbitmq-client';
import rascal from 'rascal';
import { bindQueue, createEvents, inFlight, propertiesOf, publishRaw } from '../messages.js';
import { type Bench, compare } from '../run.js';
import { atLeast, type Check, ratios } from '../statistics.js';

const exchange = 'bench.events';

/** Persistent events to a quorum queue, 500 waiting for their confirms. */
export const publish = async (bench: Bench): Promise<readonly Check[]> => {
  const { brokerUrl: url } = bench;
  const count = bench.size ?? 12_000;
  const warmUp = createEvents(Math.ceil(count / 10));
  const events = createEvents(count);
  type Publish = (list: typeof events) => Promise<number>;
  const measure = async (publishAll: Publish) => {
    await withChannel(url, (channel) => bindQueue(channel, 'bench.all', exchange));
    await publishAll(warmUp);
    return { 'events/s': await publishAll(events) };
  };

  const results = await compare(bench, {
    Ordermill: async () => {
      const bus = new RabbitMqEventBus({ urls: [url], topology: { namespace: 'bench', services: {}, retryDelays: [] } });
      const figures = await measure((list) => inFlight(list, (event) => bus.publish(event)));
      await bus.close();
      return figures;
    },
    'raw amqplib': () => withChannel(url, (channel) => measure((list) => publishRaw(channel, exchange, list))),
    rascal: async () => {
      const broker = await rascal.BrokerAsPromised.create({
        vhosts: {
          '/': {
            connection: { url },
            // rascal uses a channel until its event is confirmed, so it needs one for each event in flight.
            publicationChannelPools: { confirmPool: { max: 500 } },
            exchanges: { [exchange]: { assert: false } },
            publications: { all: { exchange, confirm: true } },
          },
        },
      });
      const figures = await measure((list) =>
        inFlight(list, async (event) => {
          const options = { ...propertiesOf(event), persistent: true };
          const publication = await broker.publish('all', event, { routingKey: event.type, options });
          await new Promise((resolve, reject) => publication.on('success', resolve).on('error', reject));
        }),
      );
      await broker.shutdown();
      return figures;
    },
    'rabbitmq-client': async () => {
      const connection = new Connection(url);
      const publisher = connection.createPublisher({ confirm: true });
      const figures = await measure((list) =>
        inFlight(list, (event) =>
          publisher.send({ exchange, routingKey: event.type, durable: true, ...propertiesOf(event) }, event),
        ),
      );
      await publisher.close();
      await connection.close();
      return figures;
    },
    'amqp-connection-manager': async () => {
      const connection = connectManager(url);
      const channel = connection.createChannel({ json: true });
      const figures = await measure((list) =>
        inFlight(list, (event) => channel.publish(exchange, event.type, event, { ...propertiesOf(event), persistent: true })),
      );
      await connection.close();
      return figures;
    },
  });
  const against = (name: keyof typeof results) => ratios(results.Ordermill['events/s'], results[name]['events/s']);
  const peers = ['rascal', 'rabbitmq-client', 'amqp-connection-manager'] as const;
  return [atLeast(0.95, '× raw amqplib', against('raw amqplib')), ...peers.map((name) => atLeast(1, `× ${name}`, against(name)))];
};
