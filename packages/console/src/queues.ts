import type { QueueResponse } from '@ordermill/contracts/library';
import { countQueues, countWaitingEvents, type QueueCounts } from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import type { Broker, QueueStatus } from './dead-letters.js';
import { InProcessBroker } from './in-process.js';
import { isOfService, type ServiceDatabase } from './service-database.js';

/** What the tables of a service know of one consumer. */
interface Stored extends Pick<QueueCounts, 'waiting' | 'retrying' | 'postponed'> {
  readonly letters: number;
  /** Publishers fill its tables, as with `broker: 'postgres'`. */
  readonly isFilled: boolean;
  readonly instances: number;
  /** The live instances that handle its events on RabbitMQ. */
  readonly instancesOnBroker: number;
  readonly isPaused: boolean;
}

type Queue = Omit<QueueResponse, 'service'>;

/**
 * The queues of all consumers of these services, on the broker and in their tables. Their `service` is the consumer. An `unavailable`
 * service has only what RabbitMQ knows of the consumers that were read earlier, which leaves out pauses and busy instances.
 */
export const listQueues = async (
  broker: Broker | undefined,
  databases: readonly ServiceDatabase[],
): Promise<{ readonly data: readonly QueueResponse[]; readonly unavailable: readonly string[] }> => {
  const services = await Promise.all(databases.map((database) => readService(database)));
  const unavailable = services.filter(({ stored }) => !stored).map(({ service }) => service);
  // The in-process bus counts dead letters in the database, so one that is down would fail the whole list.
  const listed = broker instanceof InProcessBroker ? services.filter(({ stored }) => stored) : services;
  const names = listed.flatMap(({ service, known, stored }) => [
    ...new Set([service, ...known.map(({ consumer }) => consumer), ...(stored?.keys() ?? [])]),
  ]);
  // The retries of an ordered consumer wait in its database.
  const delays = new Map(listed.flatMap(({ known }) => known).map((each) => [each.consumer, each.ordered ? [] : each.delays]));
  const onBroker = await broker?.queues(names, delays);
  const inTables = new Map(listed.flatMap(({ stored }) => [...(stored ?? [])]));
  const data = names.flatMap((service) => {
    const own = inTables.get(service);
    const queues = combine(
      service,
      onBroker?.get(service),
      own && broker instanceof InProcessBroker ? { ...own, letters: 0 } : own,
    );
    const isUnused = !delays.has(service) && names.some((other) => other.startsWith(`${service}.`));
    const isEmpty = queues.every(({ ready, consumers }) => ready + consumers === 0);
    return isUnused && isEmpty && !own?.isFilled ? [] : queues.map((queue) => ({ service, ...queue }));
  });
  return { data, unavailable };
};

/** As `listQueues`, for a caller that must not take unread queues for empty ones. Rejects with `service_unavailable` instead. */
export const readQueues = async (
  broker: Broker | undefined,
  databases: readonly ServiceDatabase[],
): Promise<readonly QueueResponse[]> => {
  const { data, unavailable } = await listQueues(broker, databases);
  if (unavailable.length === 0) return data;
  throw new DomainError('unavailable', 'service_unavailable', `No answer from ${unavailable.join(', ')}. Try again in a moment.`);
};

/** `stored` is undefined if any read of the database fails. */
const readService = async (database: ServiceDatabase) => {
  const { service } = database;
  try {
    const known = await database.consumers();
    const recorded = known.map(({ consumer }) => consumer);
    return { service, known, stored: await readStored(database, recorded) };
  } catch {
    return { service, known: database.lastReadConsumers(), stored: undefined };
  }
};

/** `onBroker` is undefined for a console without a broker. Beside the queues of a broker, an empty table is left out. */
const combine = (
  consumer: string,
  onBroker: readonly QueueStatus[] | undefined,
  stored: Stored | undefined,
): readonly Queue[] => {
  if (!stored) return onBroker ?? [];
  const { waiting, retrying, postponed, letters, isFilled, instances, instancesOnBroker, isPaused } = stored;
  const inTable = (suffix: string, role: Queue['role'], ready: number): Queue => {
    return { queue: `${consumer}${suffix}`, role, ready, consumers: role === 'events' ? instances : 0, inDatabase: true };
  };
  // A publisher can have declared a queue on RabbitMQ for a consumer that has not changed to it.
  const others = (onBroker ?? []).filter(({ ready, consumers }) => !isFilled || ready + consumers > 0);
  const receives = !isFilled && others.some(({ role }) => role === 'events');
  const hasTables = isFilled || !onBroker;
  const tables = [
    !receives && (hasTables || waiting > 0) && inTable('', 'events', waiting),
    (isFilled || retrying + postponed > 0) && { ...inTable('.waiting', 'retry', retrying + postponed), postponed },
    (hasTables || letters > 0) && inTable('.dlq', 'dead letters', letters),
  ].filter((queue) => queue !== false);
  // An instance that is busy or rate-limited cancels its subscription for a while, so RabbitMQ does not count it. One that has lost RabbitMQ reports that itself.
  const withStored = (queue: Queue): Queue => ({
    ...queue,
    ready: queue.ready + waiting,
    consumers: queue.consumers || instancesOnBroker,
  });
  return [...others.map((queue) => (receives && queue.role === 'events' ? withStored(queue) : queue)), ...tables].map((queue) =>
    isPaused && queue.role === 'events' ? { ...queue, paused: true } : queue,
  );
};

const readStored = async (database: ServiceDatabase, recorded: readonly string[]): Promise<ReadonlyMap<string, Stored>> => {
  const { service } = database;
  const [hasJobs, letters, filled, instances, pauses] = await Promise.all([
    database.hasJobs(),
    database.query<{ consumer: string; count: number }>({
      text: `select service as consumer, count(*)::int as count from eventing.dead_letters where ${isOfService('$1')} group by service order by service`,
      values: [service],
    }),
    database.queryOptional<{ consumer: string }>({
      text: `select consumer from eventing.queues where split_part(consumer, '.', 1) = $1 and not has_broker order by consumer`,
      values: [service],
    }),
    database.instances(),
    database.pauses(),
  ]);
  const names = [...new Set([service, ...recorded, ...[...filled, ...letters].map(({ consumer }) => consumer)])];
  const counts = hasJobs
    ? await countQueues(database, names)
    : await Promise.all(recorded.map((name) => countOfVersion3(database, name)));
  // Instances of earlier releases do not show. Without a broker, the process that publishes is the one that handles events.
  const earlier = instances.length === 0 && (await database.relay()).leading;
  const storedOf = (name: string): Stored => {
    const isOwn = ({ consumer }: { readonly consumer: string }): boolean => consumer === name;
    const isFilled = filled.some(isOwn);
    // A service without handlers has no consumer to miss.
    const running = instances.filter(({ consumers }) => Object.hasOwn(consumers, name) || (recorded.length === 0 && !isFilled));
    return {
      ...(counts.find(isOwn) ?? { waiting: 0, retrying: 0, postponed: 0 }),
      letters: letters.find(isOwn)?.count ?? 0,
      isFilled,
      instances: earlier && !isFilled && (recorded.length === 0 || recorded.includes(name)) ? 1 : running.length,
      instancesOnBroker: instances.filter(({ transport, consumers }) => transport === 'rabbitmq' && consumers[name]?.length)
        .length,
      isPaused: pauses.some(isOwn),
    };
  };
  return new Map(names.map((name) => [name, storedOf(name)]));
};

const countOfVersion3 = async (database: ServiceDatabase, consumer: string) => {
  return { consumer, waiting: await countWaitingEvents(database, consumer), retrying: 0, postponed: 0 };
};
