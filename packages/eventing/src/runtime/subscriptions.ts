import { type DatabaseClient, limitIdleTime, type Queryable, readCommitted } from '../core/database-client.js';
import { matchesTopic } from '../core/topics.js';
import { readInstances } from '../postgres/instances.js';
import { countWaiting } from '../queue/counts.js';
import { type Queue, readQueues } from '../transports/postgres/queues.js';

export interface ListedConsumer extends Pick<Queue, 'consumer' | 'namespace' | 'patterns'> {
  readonly ordered: boolean;
  readonly broker: 'postgres' | 'rabbitmq';
  /** Instances that run it now. */
  readonly instances: number;
  /** Events in the database that wait for a free slot. */
  readonly waiting: number;
}

/** The consumers that have a queue in this database. */
export const listConsumers = async (database: Queryable): Promise<readonly ListedConsumer[]> => {
  const queues = await readQueues(database);
  const instances = await readInstances(database);
  const names = queues.map(({ consumer }) => consumer);
  const waiting = await countWaiting(database, names);
  return queues.map(({ consumer, namespace, patterns, ordered = false, hasBroker }, index) => ({
    consumer,
    namespace,
    patterns,
    ordered,
    broker: hasBroker ? 'rabbitmq' : 'postgres',
    instances: instances.filter(({ consumers }) => Object.hasOwn(consumers, consumer)).length,
    waiting: waiting[index] ?? 0,
  }));
};

interface Removal {
  /** Without it, the whole queue is removed. */
  readonly pattern?: string | undefined;
  /** Removes the subscription even if events are waiting or an instance still has it. */
  readonly force?: boolean | undefined;
  /**
   * Called when the whole queue is removed, to delete what features have stored for the consumer. Resolves with whether it found
   * rows, and rejects to prevent the removal.
   */
  readonly removeFeatureRows?: (database: Queryable) => Promise<boolean>;
}

/** Ends a subscription, and resolves with the number of deleted events and timers. A refusal rolls back every change. */
export const removeSubscription = <Tx>(client: DatabaseClient<Tx>, consumer: string, removal: Removal): Promise<number> =>
  client.transaction(async (tx) => {
    const database: Queryable = { query: (statement) => client.queryIn(tx, statement) };
    const subscription = await lockSubscription(database, consumer);
    if (removal.pattern === undefined) return removeQueue(database, subscription, removal);
    await removePattern(database, subscription, removal.pattern, removal);
    return 0;
  });

interface Subscription {
  readonly consumer: string;
  /** A consumer without a queue can still have stored work, such as timers. */
  readonly queue: Queue | undefined;
  /** The consumer's stored events and timers. */
  readonly backlog: readonly TypeCount[];
  readonly knownConsumers: readonly string[];
}

interface TypeCount {
  readonly type: string;
  readonly count: number | string;
}

/** The lock waits for relays that are filling the queue, and "read committed" lets the count see the events that they added. */
const lockSubscription = async (database: Queryable, consumer: string): Promise<Subscription> => {
  await database.query(readCommitted);
  await database.query(limitIdleTime);
  await database.query({ text: 'select 1 as one from eventing.queues where consumer = $1::text for update', values: [consumer] });
  const queues = await readQueues(database);
  return {
    consumer,
    queue: queues.find((queue) => queue.consumer === consumer),
    backlog: await countByType(database, consumer),
    knownConsumers: queues.map((queue) => queue.consumer),
  };
};

const removeQueue = async (database: Queryable, subscription: Subscription, removal: Removal): Promise<number> => {
  const { consumer, queue, backlog } = subscription;
  const waiting = sumCounts(backlog);
  const hadFeatureRows = await removal.removeFeatureRows?.(database);
  if (!queue && waiting === 0 && !hadFeatureRows) throw unknownConsumer(subscription);
  if (!removal.force) {
    if (waiting > 0) throw eventsWaiting(consumer, waiting, 'they are deleted');
    const instances = await readInstances(database);
    if (instances.some(({ consumers }) => Object.hasOwn(consumers, consumer))) throw stillSubscribed();
  }
  await deleteConsumerRows(database, consumer);
  return waiting;
};

const removePattern = async (database: Queryable, subscription: Subscription, pattern: string, { force }: Removal) => {
  const { consumer, queue, backlog } = subscription;
  if (!queue) throw unknownConsumer(subscription);
  if (!queue.patterns.includes(pattern))
    throw new Error(`${consumer} has no pattern "${pattern}". Its patterns: ${queue.patterns.join(', ')}`);
  if (!force) {
    const others = queue.patterns.filter((other) => other !== pattern);
    const orphans = backlog.filter(
      ({ type }) => matchesTopic(pattern, type) && !others.some((other) => matchesTopic(other, type)),
    );
    if (orphans.length > 0) throw eventsWaiting(consumer, sumCounts(orphans), 'they stay, and fail without a handler');
    const running = (await readInstances(database)).flatMap(({ consumers }) => Object.entries(consumers));
    if (running.some(([name, patterns]) => name === consumer && patterns.includes(pattern))) throw stillSubscribed();
  }
  await database.query({
    text: `with binding as (delete from eventing.bindings where consumer = $1::text and pattern = $2::text)
           update eventing.queues set patterns = array_remove(patterns, $2::text), revision = gen_random_uuid() where consumer = $1::text`,
    values: [consumer, pattern],
  });
};

const unknownConsumer = ({ consumer, knownConsumers }: Subscription): Error =>
  new Error(`There is no consumer "${consumer}". Consumers: ${knownConsumers.join(', ') || 'none'}`);

const eventsWaiting = (consumer: string, count: number, effectOfForce: string): Error =>
  new Error(
    `Events or timers are waiting for ${consumer}: ${count}. Run an instance that has their handler. With --force, ${effectOfForce}.`,
  );

const stillSubscribed = (): Error =>
  new Error(
    'An instance that has run in the last 30 seconds still has this subscription, and would renew it. Deploy without it first, or pass --force.',
  );

const sumCounts = (counts: readonly TypeCount[]): number => counts.reduce((sum, { count }) => sum + Number(count), 0);

const countByType = (database: Queryable, consumer: string): Promise<TypeCount[]> =>
  database.query<TypeCount>({
    text: `select type, count(*)::integer as count from (
             select type from eventing.jobs where consumer = $1::text union all
             select type from eventing.timers where service = $1::text and data is not null union all
             select type from eventing.held_events join eventing.held_subjects on id = subject_id where consumer = $1::text) stored
           group by type`,
    values: [consumer],
  });

/** The row in eventing.consumers stays if operators may still need it: for dead letters, or for events in a queue on RabbitMQ. */
const deleteConsumerRows = (database: Queryable, consumer: string): Promise<unknown> =>
  database.query({
    text: `with queue as (delete from eventing.queues where consumer = $1::text returning has_broker),
           jobs as (delete from eventing.jobs where consumer = $1::text),
           timers as (delete from eventing.timers where service = $1::text and data is not null),
           lanes as (delete from eventing.group_lanes where consumer = $1::text),
           cursors as (delete from eventing.lane_cursors where consumer = $1::text),
           rates as (delete from eventing.group_rates where consumer = $1::text),
           bindings as (delete from eventing.bindings where consumer = $1::text),
           account as (delete from eventing.consumer_accounts where consumer in ($1::text, $1::text || ' dead letters')),
           pause as (delete from eventing.pauses where consumer = $1::text),
           subjects as (delete from eventing.held_subjects where consumer = $1::text returning id),
           events as (delete from eventing.held_events where subject_id in (select id from subjects))
           delete from eventing.consumers where consumer = $1::text and exists (select from queue where not has_broker)
             and not exists (select from eventing.dead_letters where service = $1::text)`,
    values: [consumer],
  });
