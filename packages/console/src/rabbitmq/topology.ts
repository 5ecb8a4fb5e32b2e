import type { Topology } from '@ordermill/eventing/event-sourcing';
import { namesOf, queuesOf, RenewableChannel, retryDelaysOf } from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import { replyCodes, unlessReply, withConnection } from './connection.js';
import { type Difference, differencesOfExchange, differencesOfQueue } from './differences.js';
import { type NamedQueue, recount } from './queue-reader.js';

export interface TopologyItem {
  readonly kind: 'exchange' | 'queue';
  readonly name: string;
  readonly state: 'ok' | 'create' | 'differs';
  readonly differences: readonly Difference[];
  /** Of a queue that exists and can be counted. */
  readonly messages?: number;
  readonly consumers?: number;
}

const unlessMissing = unlessReply(replyCodes.notFound);

/** Compares the exchange and the queues of RabbitMQ with a topology, and changes nothing. AMQP cannot list bindings. */
export const planTopology = (urls: readonly string[], topology: Topology): Promise<readonly TopologyItem[]> =>
  withConnection(urls, async (model) => {
    const channel = new RenewableChannel(model);
    const { exchange } = namesOf(topology.namespace, '');
    const exists = await channel.run((open) => open.checkExchange(exchange)).catch(unlessMissing);
    const items = [itemOf('exchange', exchange, exists && (await differencesOfExchange(channel, exchange)))];
    const doubtful = new Map<string, NamedQueue>();
    for (const { name, role, arguments: wanted } of queuesIn(topology)) {
      const counts = await channel.run((open) => open.checkQueue(name)).catch(unlessMissing);
      // A queue without a leader also reports no messages and no consumers.
      if (counts?.messageCount === 0 && counts.consumerCount === 0) doubtful.set(name, { queue: name, role });
      items.push({
        ...itemOf('queue', name, counts && (await differencesOfQueue(channel, name, wanted))),
        ...(counts && !doubtful.has(name) && { messages: counts.messageCount, consumers: counts.consumerCount }),
      });
    }
    const recounted = await recount(urls, [...doubtful.values()]);
    return items.map((item) => {
      const messages = recounted.get(item.name);
      return messages === undefined ? item : { ...item, messages, consumers: 0 };
    });
  });

/** Creates what is missing and sets the bindings. Queues that differ stay as they are. Resolves with the plan that it followed. */
export const applyTopology = async (urls: readonly string[], topology: Topology): Promise<readonly TopologyItem[]> => {
  const plan = await planTopology(urls, topology);
  const { exchange } = namesOf(topology.namespace, '');
  const other = plan.find(({ kind }) => kind === 'exchange')?.differences[0];
  if (other)
    throw new DomainError(
      'conflict',
      'exchange_differs',
      `exchange "${exchange}" has another ${other.argument}: delete it first`,
    );
  await withConnection(urls, (model) =>
    new RenewableChannel(model).run(async (channel) => {
      await channel.assertExchange(exchange, 'topic', { durable: true });
      for (const queue of queuesIn(topology))
        if (plan.some(({ name, state }) => name === queue.name && state === 'create'))
          await channel.assertQueue(queue.name, { durable: true, arguments: queue.arguments });
      for (const [service, patterns] of Object.entries(topology.services)) {
        const { queue } = namesOf(topology.namespace, service);
        for (const pattern of patterns) await channel.bindQueue(queue, exchange, pattern);
      }
    }),
  );
  return plan;
};

const queuesIn = (topology: Topology): ReturnType<typeof queuesOf> => {
  const { namespace, services, ordered = [] } = topology;
  return Object.keys(services).flatMap((service) =>
    ordered.includes(service)
      ? queuesOf(namespace, service, [], { ordered: true })
      : queuesOf(namespace, service, retryDelaysOf(topology, service)),
  );
};

/** `differences` is undefined if the exchange or queue does not exist. */
const itemOf = (kind: TopologyItem['kind'], name: string, differences: readonly Difference[] | undefined): TopologyItem =>
  differences
    ? { kind, name, state: differences.length > 0 ? 'differs' : 'ok', differences }
    : { kind, name, state: 'create', differences: [] };
