import { groupBy } from '../../core/collections.js';
import type { Queryable } from '../../core/database-client.js';
import { connectToBroker } from './connect.js';
import { Declaration } from './declaration.js';
import { namesOf, type Topology } from './topology.js';

interface KnownConsumer {
  readonly consumer: string;
  readonly namespace: string;
  readonly patterns: readonly string[];
  readonly ordered: boolean;
  readonly exchange: string | null;
}

/**
 * Creates and binds the queue of each consumer that has run on this database, and resolves with the names of the queues. On an empty broker,
 * services that receive each other's events can then start in any order. Calls `onError` for each queue or binding that is not as it should be.
 */
export const createKnownQueues = async (
  database: Queryable,
  url: string,
  onError: (error: unknown) => void,
): Promise<readonly string[]> => {
  const consumers = await database.query<KnownConsumer>({
    text: `select consumer, namespace, patterns, ordered, exchange from eventing.consumers
           where patterns <> '[]' and not exists (select from eventing.queues where consumer = consumers.consumer and not has_broker)
           order by consumer`,
  });
  const model = await connectToBroker(url, { name: 'eventing create-queues' });
  model.on('error', onError);
  try {
    for (const [namespace, members] of groupBy(consumers, (known) => known.namespace))
      await new Declaration(topologyOf(namespace, members), onError).declare(model);
  } finally {
    await model.close().catch(onError);
  }
  return consumers.map(({ namespace, consumer }) => namesOf(namespace, consumer).queue);
};

const topologyOf = (namespace: string, consumers: readonly KnownConsumer[]): Topology => ({
  namespace,
  services: Object.fromEntries(consumers.map(({ consumer, patterns }) => [consumer, patterns])),
  exchanges: Object.fromEntries(consumers.flatMap(({ consumer, exchange }) => (exchange === null ? [] : [[consumer, exchange]]))),
  ordered: consumers.filter(({ ordered }) => ordered).map(({ consumer }) => consumer),
  // Each consumer declares its own retry queues.
  retryDelays: [],
});
