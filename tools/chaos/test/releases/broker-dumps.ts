// What a release has left in RabbitMQ, as JSON.
import { setTimeout as sleep } from 'node:timers/promises';
import type { PrivateRabbitmq } from '@ordermill/testbed';
import { withChannel } from '@ordermill/testbed/eventing';
import type { Options } from 'amqplib';

interface Declared {
  readonly name: string;
  readonly durable: boolean;
  readonly arguments: Readonly<Record<string, unknown>>;
}

/** As `rabbitmqctl export_definitions` writes them. */
interface Definitions {
  readonly exchanges: readonly (Declared & { readonly type: string; readonly internal?: boolean })[];
  readonly queues: readonly Declared[];
  readonly bindings: readonly {
    readonly source: string;
    readonly destination: string;
    readonly destination_type: 'queue' | 'exchange';
    readonly routing_key: string;
    readonly arguments: object;
  }[];
}

interface StoredMessage {
  readonly queue: string;
  readonly exchange: string;
  readonly routingKey: string;
  readonly properties: Options.Publish;
  readonly body: string;
}

export interface BrokerDump extends Definitions {
  readonly messages: readonly StoredMessage[];
}

/** A message whose delay has just ended needs a moment to reach its next queue. */
const deadLetteringMs = 1_500;

/** Reads all exchanges, queues and messages, and deletes them. */
export const takeBrokerDump = async (broker: PrivateRabbitmq): Promise<BrokerDump> => {
  const { exchanges, queues, bindings } = JSON.parse(await broker.rabbitmqctl('export_definitions', '-')) as Definitions;
  const messages: StoredMessage[] = [];
  await withChannel(broker.url, async (channel) => {
    // A queue with a single active consumer refuses `get`.
    for (const { name: queue } of queues)
      await channel.consume(queue, (message) => {
        if (!message) return;
        const { exchange, routingKey } = message.fields;
        messages.push({ queue, exchange, routingKey, properties: message.properties, body: message.content.toString() });
      });
    await sleep(deadLetteringMs);
    for (const { name } of queues) await channel.deleteQueue(name);
    for (const { name } of exchanges) await channel.deleteExchange(name);
  });
  return { exchanges, queues, bindings, messages };
};

export const restoreBrokerDump = ({ exchanges, queues, bindings, messages }: BrokerDump, brokerUrl: string): Promise<void> =>
  withChannel(brokerUrl, async (channel) => {
    for (const exchange of exchanges) await channel.assertExchange(exchange.name, exchange.type, exchange);
    for (const queue of queues) await channel.assertQueue(queue.name, queue);
    // Each message arrives through its own exchange and routing key, which lead only to its queue until the real bindings exist.
    for (const { queue, exchange, routingKey, properties, body } of messages) {
      if (exchange) await channel.bindQueue(queue, exchange, routingKey);
      channel.publish(exchange, exchange ? routingKey : queue, Buffer.from(body), properties);
      await channel.waitForConfirms();
      if (exchange) await channel.unbindQueue(queue, exchange, routingKey);
    }
    for (const { source, destination, destination_type: type, routing_key: key, arguments: args } of bindings) {
      if (type === 'queue') await channel.bindQueue(destination, source, key, args);
      else await channel.bindExchange(destination, source, key, args);
    }
  });
