// The work of a consumer can wait in two places: on the broker, and in the tables of its service. This file shows both as one list of queues.
import type { QueueResponse } from '@ordermill/contracts/library';
import { namesOf } from '@ordermill/eventing/internal';
import type { KnownConsumer, ServiceDatabase } from '../database/service-database.js';
import { noAnswerFrom, readInTime } from '../database/services.js';
import type { Broker, QueueStatus } from './broker.js';
import { InProcessBroker } from './in-process.js';
import { readStoredQueues, type StoredQueue } from './stored-queues.js';

type Queue = Omit<QueueResponse, 'service'>;

interface Consumer {
  readonly name: string;
  /** What it recorded at its last start, if anything. */
  readonly record: KnownConsumer | undefined;
  /** The retry delays that it has had before. Their queues can still hold messages. */
  readonly earlierDelays: readonly number[];
  /** Undefined if its database cannot be read. */
  readonly stored: StoredQueue | undefined;
}

/**
 * The queues of all consumers of these services. Their `service` is the consumer. An `unavailable` service has only what RabbitMQ knows of
 * the consumers that were read earlier, which leaves out pauses and busy instances.
 */
export const listQueues = async (
  broker: Broker | undefined,
  databases: readonly ServiceDatabase[],
): Promise<{ readonly data: readonly QueueResponse[]; readonly unavailable: readonly string[] }> => {
  const services = await Promise.all(databases.map(readService));
  const unavailable = services.filter(({ isRead }) => !isRead).map(({ service }) => service);
  const all = services.flatMap(({ consumers }) => consumers);
  const consumers = broker instanceof InProcessBroker ? all.flatMap(forInProcessBus) : all;
  const onBroker = broker && (await readBroker(broker, consumers));
  const data = consumers.flatMap((consumer) => {
    const queues = buildQueues(consumer, onBroker?.get(consumer.name));
    if (isUnusedDefault(consumer, consumers) && !queues.some(isInUse)) return [];
    return queues.map((queue) => ({ service: consumer.name, ...queue }));
  });
  return { data, unavailable };
};

/** As `listQueues`, for a caller that must not take unread queues for empty ones. Rejects with `service_unavailable` instead. */
export const readQueues = async (
  broker: Broker | undefined,
  databases: readonly ServiceDatabase[],
): Promise<readonly QueueResponse[]> => {
  const { data, unavailable } = await listQueues(broker, databases);
  const unread = [...unavailable, ...data.filter(({ unknown }) => unknown).map(({ queue }) => queue)];
  if (unread.length === 0) return data;
  throw noAnswerFrom(unread);
};

const readService = async (database: ServiceDatabase) => {
  const { service } = database;
  // The list of problems says why a database cannot be read.
  const stored = await readInTime(readStoredQueues(database)).catch(() => undefined);
  const delays = stored ? await readInTime(readAllDelays(database)).catch(() => []) : [];
  const records = new Map(database.lastReadConsumers().map((record) => [record.consumer, record]));
  const names = stored ? stored.keys() : new Set([service, ...records.keys()]);
  const consumers = [...names].map((name): Consumer => {
    const record = records.get(name);
    const earlier = delays.filter(({ consumer, ms }) => consumer === name && !record?.delays.includes(ms));
    return { name, record, earlierDelays: earlier.map(({ ms }) => ms), stored: stored?.get(name) };
  });
  return { service, isRead: stored !== undefined, consumers };
};

const readAllDelays = (database: ServiceDatabase): Promise<readonly { readonly consumer: string; readonly ms: number }[]> =>
  database.query({
    text: `select distinct consumer, ms::float8 as ms from eventing.bindings, jsonb_array_elements(delays) ms
           where split_part(consumer, '.', 1) = $1 order by consumer, ms`,
    values: [database.service],
  });

/**
 * The in-process bus counts the table of dead letters itself, so the stored count is cleared to avoid counting them twice. A consumer whose
 * database is down is left out, because the bus would fail on it.
 */
const forInProcessBus = (consumer: Consumer): readonly Consumer[] =>
  consumer.stored ? [{ ...consumer, stored: { ...consumer.stored, deadLetters: 0 } }] : [];

/** The retry queue of an earlier delay is listed only while it may hold messages. */
const readBroker = async (broker: Broker, consumers: readonly Consumer[]): ReturnType<Broker['queues']> => {
  const retryDelays = new Map<string, readonly number[]>();
  const earlierQueues = new Set<string>();
  for (const { name, record, earlierDelays } of consumers) {
    if (!record) continue;
    // An ordered consumer has no retry queues, because its retries wait in its database.
    retryDelays.set(name, record.ordered ? [] : [...record.delays, ...earlierDelays]);
    for (const ms of earlierDelays) earlierQueues.add(namesOf(record.namespace, name).retryQueue(ms));
  }
  const found = await broker.queues(
    consumers.map(({ name }) => name),
    retryDelays,
    consumers.filter(({ stored }) => stored?.needsBrokerQueues).map(({ name }) => name),
  );
  const isListed = (status: QueueStatus): boolean => isInUse(status) || !earlierQueues.has(status.queue);
  return new Map([...found].map(([name, queues]) => [name, queues.filter(isListed)]));
};

/** Whether this is the default consumer of a service that has only named consumers. */
const isUnusedDefault = ({ name, record, stored }: Consumer, all: readonly Consumer[]): boolean =>
  !record && !stored?.isFilledByPublishers && all.some((other) => other.name.startsWith(`${name}.`));

const isInUse = ({ ready, consumers, unknown = false }: Queue): boolean => ready > 0 || consumers > 0 || unknown;

/** `onBroker` is undefined for a console without a broker. */
const buildQueues = ({ name, stored }: Consumer, onBroker: readonly QueueStatus[] | undefined): readonly Queue[] => {
  if (!stored) return onBroker ?? [];
  const queues = chooseQueues(name, stored, onBroker);
  return queues.map((queue) => (stored.isPaused && queue.role === 'events' ? { ...queue, paused: true } : queue));
};

/** A consumer gets its events either from the broker or from its tables. Those queues are always shown, and the others only while in use. */
const chooseQueues = (name: string, stored: StoredQueue, onBroker: readonly QueueStatus[] | undefined): readonly Queue[] => {
  const { events, retries, deadLetters } = describeTables(name, stored);
  // While services move to RabbitMQ, a publisher may already have declared a queue there for a consumer that still uses its tables.
  if (stored.isFilledByPublishers) return [...(onBroker ?? []).filter(isInUse), events, retries, deadLetters];
  if (!onBroker) return [events, ...unlessEmpty(retries), deadLetters];
  if (!onBroker.some(({ role }) => role === 'events')) return [...onBroker, ...unlessEmpty(events, retries, deadLetters)];
  const merged = onBroker.map((queue) => (queue.role === 'events' ? addStoredEvents(queue, stored) : queue));
  return [...merged, ...unlessEmpty(retries, deadLetters)];
};

const unlessEmpty = (...queues: readonly Queue[]): readonly Queue[] => queues.filter(({ ready }) => ready > 0);

const describeTables = (name: string, stored: StoredQueue): Record<'events' | 'retries' | 'deadLetters', Queue> => {
  const { waiting, retrying, postponed, deadLetters, instances } = stored;
  return {
    events: { queue: name, role: 'events', ready: waiting, consumers: instances, inDatabase: true },
    retries: { queue: `${name}.waiting`, role: 'retry', ready: retrying + postponed, consumers: 0, inDatabase: true, postponed },
    deadLetters: { queue: `${name}.dlq`, role: 'dead letters', ready: deadLetters, consumers: 0, inDatabase: true },
  };
};

/**
 * An instance that is busy or rate-limited cancels its subscription for a while, so RabbitMQ does not count it. An instance that has lost
 * RabbitMQ reports that itself.
 */
const addStoredEvents = (queue: Queue, { waiting, instancesOnBroker }: StoredQueue): Queue => ({
  ...queue,
  ready: queue.ready + waiting,
  consumers: queue.consumers || instancesOnBroker,
});
