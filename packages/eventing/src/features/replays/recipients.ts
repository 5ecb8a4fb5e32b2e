import { type Queryable, queryJson } from '../../core/database-client.js';
import type { CloudEvent } from '../../core/event.js';
import type { ConsumerQueue } from '../../core/ports.js';
import { matchesTopic } from '../../core/topics.js';
import { InvalidOption } from '../../core/validation.js';
import { countWaiting } from '../../queue/counts.js';
import type { RuntimeContext } from '../../runtime/parts.js';
import type { PostgresBus } from '../../transports/postgres/bus.js';
import type { RoutedMessage } from '../../transports/routed-message.js';

// Finds the route by which a replay reaches one consumer. New events take the same route, so an ordered consumer gets both in one sequence.

/** What a database knows of a consumer. */
export interface Recipient {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  readonly namespace: string;
  readonly patterns: readonly string[];
  readonly exchange: string | null;
  readonly inboxMs: number | null;
  /** Its queue in this database. */
  readonly queue: { readonly ordered: boolean; readonly hasBroker: boolean } | null;
}

/** The consumers that have run with this database, or have a queue in it. By default all. */
export const listRecipients = (database: Queryable, only?: string): Promise<readonly Recipient[]> =>
  queryJson(database, {
    text: `select json_build_object('consumer', consumer, 'namespace', coalesce(consumers.namespace, queues.namespace),
               'patterns', coalesce(nullif(consumers.patterns, '[]'), to_jsonb(queues.patterns), '[]'), 'exchange', exchange, 'inboxMs', inbox_ms,
               'queue', case when queues.id is not null then json_build_object('ordered', queues.ordered, 'hasBroker', has_broker) end
             )::text as recipient
           from eventing.consumers full join eventing.queues using (consumer)
           where consumer = coalesce($1::text, consumer) order by consumer limit 5000`,
    values: [only ?? null],
  });

export const unknownConsumer = (name: string, known: readonly Recipient[]): InvalidOption => {
  const names = known.slice(0, 50).map(({ consumer }) => consumer);
  return new InvalidOption(
    'to',
    `there is no consumer "${name}" that gets events of this service. Start it first. Consumers of this database: ${names.join(', ') || 'none'}`,
  );
};

/** Throws InvalidValue unless a pattern matches the type or the routing key. */
export const checkHandlers = (consumer: string, patterns: readonly string[], type: string, routingKey = type): void => {
  if (patterns.some((pattern) => matchesTopic(pattern, type) || matchesTopic(pattern, routingKey))) return;
  throw new InvalidOption(
    'types',
    `${consumer} has no handler for "${type}". It receives: ${patterns.join(', ') || 'no events'}`,
  );
};

export interface Addressed {
  readonly event: CloudEvent;
  readonly message: RoutedMessage;
}

export interface Route {
  /** The messages that are waiting for a free slot, as far as this process can see. */
  readonly waiting: number;
  /** Whether the consumer uses this database, so that its inbox shows its progress. */
  readonly isLocal: boolean;
  /** The patterns that the consumer subscribes to. Undefined when they are not known here. */
  readonly patterns: readonly string[] | undefined;
  /** Each promise resolves when its message is stored, or in process when it is handled. `again`: they may have been sent before. */
  send(messages: readonly Addressed[], again: boolean): readonly Promise<void>[];
}

/** What a service can send messages through. */
export interface Sender extends Pick<RuntimeContext, 'namespace' | 'bus' | 'tables'> {
  readonly database: Queryable;
}

type RouteSearch =
  | { readonly type: 'found'; readonly route: Route }
  /** The database knows the consumer, but the bus has no queue for it now. */
  | { readonly type: 'queue-missing' }
  | { readonly type: 'unknown-consumer' };

/**
 * Finds the route to a consumer's queue, in the database or on the bus. `unconfirmed` counts the caller's own messages, because without a broker,
 * prefetched messages are not in any queue.
 */
export const findRoute = async (
  { database, namespace, bus, tables }: Sender,
  consumer: string,
  unconfirmed: number,
): Promise<RouteSearch> => {
  const recipient = (await listRecipients(database, consumer)).find((one) => one.namespace === namespace);
  // The consumer's queue is in the database if the service or the consumer has no broker. Otherwise it is on the bus.
  if (tables && recipient?.queue && (!bus || !recipient.queue.hasBroker)) {
    const send = sendToTables(tables, consumer, recipient.queue.ordered);
    return {
      type: 'found',
      route: { waiting: await countStored(database, consumer), isLocal: true, patterns: recipient.patterns, send },
    };
  }

  const queue = await bus?.findQueue?.(consumer);
  if (!queue) return recipient && bus ? { type: 'queue-missing' } : { type: 'unknown-consumer' };
  const inTables = recipient ? await countStored(database, consumer) : 0;
  const onBus = Math.max(queue.waiting, unconfirmed - (queue.delayed ?? 0));
  const patterns = recipient?.patterns ?? queue.patterns;
  return {
    type: 'found',
    route: { waiting: inTables + onBus, isLocal: recipient !== undefined, patterns, send: sendToBus(queue) },
  };
};

const sendToTables =
  (tables: PostgresBus, consumer: string, ordered: boolean): Route['send'] =>
  (messages) => {
    const storing = tables.store(messages.map((one) => ({ ...one, queues: [{ consumer, ordered }] })));
    return messages.map(() => storing);
  };

const sendToBus =
  (queue: ConsumerQueue): Route['send'] =>
  (messages, again) =>
    messages.map(({ event, message }) => queue.send(message, event.subject, again));

/** Counts the first few thousand messages of the tables that wait for a slot. */
const countStored = async (database: Queryable, consumer: string): Promise<number> =>
  (await countWaiting(database, [consumer], 2_000))[0] ?? 0;
