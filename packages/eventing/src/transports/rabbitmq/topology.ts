import type { Catalog, EventDefinition } from '../../core/event.js';
import { isError } from '../../core/realms.js';

/** The queues and bindings of a namespace. Every process declares all of them, so that events are kept for consumers that have never run. */
export interface Topology {
  /** Prefix of every name: `ordermill` gives the exchange `ordermill.events` and queues `ordermill.SERVICE`. */
  readonly namespace: string;
  /** Topic patterns by service. */
  readonly services: Readonly<Record<string, readonly string[]>>;
  /** The exchange to which the patterns of a service are bound, where that is not the exchange of the namespace. It must exist. */
  readonly exchanges?: Readonly<Record<string, string>>;
  /** Topic patterns that an earlier version has bound, by service. The service removes them when it subscribes without them. */
  readonly formerServices?: Readonly<Record<string, readonly string[]>>;
  /** Services whose queue has a single active consumer. */
  readonly ordered?: readonly string[];
  /** Milliseconds. Each service has a retry queue for each delay. */
  readonly retryDelays: readonly number[];
  /** More delays of single services. A service that subscribes needs none here, because it declares the delays of its own policy. */
  readonly ownRetryDelays?: Readonly<Record<string, readonly number[]>>;
}

/** The delays for which a service has retry queues, as far as the topology knows. */
export const retryDelaysOf = ({ retryDelays, ownRetryDelays = {} }: Topology, service: string): readonly number[] => {
  const own = Object.hasOwn(ownRetryDelays, service) ? (ownRetryDelays[service] ?? []) : [];
  return [...new Set([...retryDelays, ...own])];
};

/** Returns the names of the exchange and of a service's queues on RabbitMQ. */
export const namesOf = (namespace: string, service: string) => ({
  exchange: `${namespace}.events`,
  queue: `${namespace}.${service}`,
  deadLetters: `${namespace}.${service}.dlq`,
  retryQueue: (delay: number) => `${namespace}.${service}.retry.${delay}`,
});

/** The services that the events of a catalog name as consumers, each with the types that it handles. Internal events are not published. */
export const servicesOf = (catalog: Catalog): Record<string, string[]> =>
  typesByService(catalog, ({ consumers, internal }) => (internal ? [] : consumers));

/** Services that handled events in an earlier version, each with those types. */
export const formerServicesOf = (catalog: Catalog): Record<string, string[]> =>
  typesByService(catalog, ({ formerConsumers = [] }) => formerConsumers);

const typesByService = (catalog: Catalog, servicesFor: (definition: EventDefinition) => readonly string[]) => {
  const services: Record<string, string[]> = {};
  for (const definition of Object.values(catalog))
    for (const service of servicesFor(definition)) (services[service] ??= []).push(definition.type);
  return services;
};

type QueueArguments = Readonly<Record<string, string | number | boolean>>;

/** A durable queue that a service needs. */
export interface QueueDefinition {
  readonly name: string;
  readonly service: string;
  readonly role: 'events' | 'retry' | 'dead letters';
  readonly arguments: QueueArguments;
}

const deliveryLimit = 20;
// RabbitMQ 4 limits deliveries to 20 by default: reading a dead letter 20 times would delete it. RabbitMQ 3 does not know -1 for "no limit".
const practicallyUnlimited = 1_000_000_000;

const quorum = { 'x-queue-type': 'quorum' };

export const deadLetterArguments: QueueArguments = { ...quorum, 'x-delivery-limit': practicallyUnlimited };

// RabbitMQ 3.10 returns messages to the front of a queue that has a delivery limit. The limit is huge, because a message that reached it
// would be dead-lettered out of its order.
const inOrder = { 'x-single-active-consumer': true, 'x-delivery-limit': practicallyUnlimited };

// At-least-once dead lettering needs reject-publish, and both need quorum queues: https://www.rabbitmq.com/docs/quorum-queues#dead-lettering
const deadLetteringTo = (queue: string): QueueArguments => ({
  'x-dead-letter-exchange': '',
  'x-dead-letter-routing-key': queue,
  'x-dead-letter-strategy': 'at-least-once',
  'x-overflow': 'reject-publish',
});

/** The queues of a service. Targets of dead lettering come first: RabbitMQ holds messages back while their target is missing. */
export const queuesOf = (
  namespace: string,
  service: string,
  delays: Iterable<number>,
  { ordered = false }: { readonly ordered?: boolean } = {},
): readonly QueueDefinition[] => {
  const { queue, deadLetters, retryQueue } = namesOf(namespace, service);
  return [
    { name: deadLetters, service, role: 'dead letters', arguments: deadLetterArguments },
    {
      name: queue,
      service,
      role: 'events',
      arguments: {
        ...quorum,
        'x-delivery-limit': deliveryLimit,
        ...deadLetteringTo(deadLetters),
        ...(ordered ? inOrder : {}),
      },
    },
    ...Array.from(delays, (delay): QueueDefinition => {
      return { name: retryQueue(delay), service, role: 'retry', arguments: { ...quorum, ...deadLetteringTo(queue) } };
    }),
  ];
};

/** The queue of an ordered consumer exists with other arguments. */
export class UnorderedQueue extends Error {
  override readonly name = 'UnorderedQueue';

  constructor(queue: string, difference: string) {
    super(
      `ordered: the queue "${queue}" was not created for an ordered consumer, and RabbitMQ cannot change it. Pause its publishers, let ` +
        'the consumer empty it without `ordered`, stop the consumer, delete the queue, and start with `ordered`. Publishers that list it in ' +
        `\`subscribers\` need { patterns, ordered: true }. RabbitMQ says: ${difference}`,
    );
  }
}

export const replyCodes = { accessRefused: 403, notFound: 404, resourceLocked: 405, preconditionFailed: 406 };

/** Whether the broker answered with this AMQP reply code. */
export const hasReplyCode = (error: unknown, code: number): boolean => isError(error) && 'code' in error && error.code === code;

/** Whether the broker answered with any AMQP reply code. The error of a lost connection has none. */
export const isRefusal = (error: unknown): boolean => isError(error) && 'code' in error && typeof error.code === 'number';
