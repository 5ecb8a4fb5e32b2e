import { withChannel } from '@ordermill/testbed/eventing';
import type { DeadLetter } from '../../src/dead-letters/dead-letters.js';
import { RabbitMqBroker } from '../../src/rabbitmq/broker.js';
import { privateRabbitmq, type RabbitmqNode } from './rabbitmq.js';

/** Gives a suite a broker on which its tests create queues and accounts, as an administrator would. */
export const administeredQueues = () => {
  let node: RabbitmqNode;

  before(async function () {
    node = await privateRabbitmq(this);
  });

  const open = (url = node.url): RabbitMqBroker => new RabbitMqBroker([url], 'given');
  /** Creates the queues of a service, with three dead letters. `isLimited` gives RabbitMQ 3 the default limit of RabbitMQ 4. */
  const create = (service: string, isLimited = false): Promise<void> =>
    withChannel(node.url, async (channel) => {
      const limit = isLimited && channel.connection.serverProperties.version.startsWith('3') && { 'x-delivery-limit': 20 };
      await channel.assertQueue(`given.${service}`);
      await channel.assertQueue(`given.${service}.dlq`, { arguments: { 'x-queue-type': 'quorum', ...limit } });
      for (const text of ['a', 'b', 'c'])
        channel.sendToQueue(`given.${service}.dlq`, Buffer.from(text), { headers: { tenant: text } });
      await channel.waitForConfirms();
    });
  const read = async ({ deadLetters }: RabbitMqBroker, service: string): Promise<readonly DeadLetter[]> => {
    const letters: DeadLetter[] = [];
    await deadLetters.read(service, (letter) => letters.push(letter));
    return letters;
  };
  const accountWith = async (name: string, configure: string, write: string): Promise<string> => {
    await node.rabbitmqctl('add_user', name, 'secret');
    await node.rabbitmqctl('set_permissions', name, configure, write, '.*');
    return node.url.replace('guest:guest', `${name}:secret`);
  };
  const readUntilStopped = async (broker: RabbitMqBroker, service: string): Promise<string> => {
    try {
      for (let reads = 0; reads < 20; reads += 1) await read(broker, service);
      return 'not stopped';
    } catch (error) {
      return String(error);
    }
  };

  return { node: () => node, open, create, read, accountWith, readUntilStopped };
};
