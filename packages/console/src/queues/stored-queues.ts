import { countQueues, type QueueCounts } from '@ordermill/eventing/internal';
import type { ServiceDatabase } from '../database/service-database.js';
import { isOfService } from '../database/tables.js';

type Counts = Pick<QueueCounts, 'waiting' | 'retrying' | 'postponed'>;

/** What the tables of a service know of one consumer. */
export interface StoredQueue extends Counts {
  readonly deadLetters: number;
  /** Whether its events arrive in its tables, as with `broker: 'postgres'`. */
  readonly isFilledByPublishers: boolean;
  readonly instances: number;
  /** The live instances that handle its events on RabbitMQ. */
  readonly instancesOnBroker: number;
  readonly needsBrokerQueues: boolean;
  readonly isPaused: boolean;
}

const noWork: Counts = { waiting: 0, retrying: 0, postponed: 0 };

/** By consumer. The default consumer is always first, even if the service does not use it. */
export const readStoredQueues = async (database: ServiceDatabase): Promise<ReadonlyMap<string, StoredQueue>> => {
  const recorded = (await database.consumers()).map(({ consumer }) => consumer);
  const [deadLetters, filled, instances, pauses, onBroker] = await Promise.all([
    countDeadLetters(database),
    readFilledQueues(database),
    database.instances(),
    database.pauses(),
    database.consumersOnBroker(),
  ]);
  const names = [...new Set([database.service, ...recorded, ...filled, ...deadLetters.keys()])];
  const counts = await countQueues(database, names);

  const countInstances = (name: string): number => {
    // A service without handlers has no consumer to miss, so every instance counts.
    if (recorded.length === 0 && !filled.includes(name)) return instances.length;
    return instances.filter(({ consumers }) => Object.hasOwn(consumers, name)).length;
  };
  const onRabbitMq = instances.filter(({ transport }) => transport === 'rabbitmq');
  const describe = (name: string): StoredQueue => ({
    ...(counts.find(({ consumer }) => consumer === name) ?? noWork),
    deadLetters: deadLetters.get(name) ?? 0,
    isFilledByPublishers: filled.includes(name),
    instances: countInstances(name),
    instancesOnBroker: onRabbitMq.filter(({ consumers }) => consumers[name]?.length).length,
    needsBrokerQueues: onBroker.includes(name),
    isPaused: pauses.some(({ consumer }) => consumer === name),
  });
  return new Map(names.map((name) => [name, describe(name)]));
};

const countDeadLetters = async (database: ServiceDatabase): Promise<ReadonlyMap<string, number>> => {
  const rows = await database.query<{ consumer: string; count: number }>({
    text: `select service as consumer, count(*)::int as count from eventing.dead_letters
           where ${isOfService('$1')} group by service order by service`,
    values: [database.service],
  });
  return new Map(rows.map(({ consumer, count }) => [consumer, count]));
};

const readFilledQueues = async (database: ServiceDatabase): Promise<readonly string[]> => {
  const rows = await database.query<{ consumer: string }>({
    text: `select consumer from eventing.queues where split_part(consumer, '.', 1) = $1 and not has_broker order by consumer`,
    values: [database.service],
  });
  return rows.map(({ consumer }) => consumer);
};
