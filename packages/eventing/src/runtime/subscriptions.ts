import { type DatabaseClient, type Queryable, readCommitted } from '../core/database-client.js';
import { matchesTopic } from '../core/topics.js';
import { readInstances } from '../postgres/instances.js';
import { countWaiting } from '../queue/counts.js';
import { readQueues } from '../transports/postgres/queues.js';

export interface ListedConsumer {
  readonly consumer: string;
  readonly namespace: string;
  readonly patterns: readonly string[];
  readonly ordered: boolean;
  readonly broker: 'postgres' | 'rabbitmq';
  /** Instances that run it now. */
  readonly instances: number;
  /** Events in the database that wait for a free slot. */
  readonly waiting: number;
}

/** The consumers that have a queue in this database. */
export const listConsumers = async (database: Queryable): Promise<readonly ListedConsumer[]> => {
  const [queues, instances] = [await readQueues(database), await readInstances(database)];
  const waiting = await countWaiting(
    database,
    queues.map(({ consumer }) => consumer),
  );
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
  readonly also?: (database: Queryable) => Promise<boolean>;
}

/** Ends a subscription. Resolves with the number of stored events that it has deleted. Rejects with the reason when it refuses. */
export const removeSubscription = <Tx>(client: DatabaseClient<Tx>, consumer: string, removal: Removal): Promise<number> =>
  client.transaction(async (tx) => {
    const database: Queryable = { query: (statement) => client.queryIn(tx, statement) };
    const { pattern, force = false } = removal;
    await database.query(readCommitted);
    // Waits for relays that fill the queue now.
    await database.query({
      text: 'select 1 as one from eventing.queues where consumer = $1::text for update',
      values: [consumer],
    });
    const queues = await readQueues(database);
    const queue = queues.find((one) => one.consumer === consumer);
    const stored = await countByType(database, consumer);
    const hadMore = pattern === undefined && (await removal.also?.(database));
    if (!queue && !hadMore && (stored.length === 0 || pattern !== undefined))
      throw new Error(`There is no consumer "${consumer}". Consumers: ${queues.map((one) => one.consumer).join(', ') || 'none'}`);
    if (pattern !== undefined && !queue?.patterns.includes(pattern))
      throw new Error(`${consumer} has no pattern "${pattern}". Its patterns: ${queue?.patterns.join(', ')}`);
    const kept = pattern === undefined ? [] : (queue?.patterns.filter((one) => one !== pattern) ?? []);
    const losesType = (type: string): boolean =>
      pattern === undefined || (matchesTopic(pattern, type) && !kept.some((one) => matchesTopic(one, type)));
    const waiting = stored.filter(({ type }) => losesType(type)).reduce((sum, { count }) => sum + Number(count), 0);
    if (!force) await checkUnused(database, consumer, pattern, waiting);
    if (pattern === undefined) await removeQueue(database, consumer);
    else
      await database.query({
        text: 'update eventing.queues set patterns = array_remove(patterns, $2::text), revision = gen_random_uuid() where consumer = $1::text',
        values: [consumer, pattern],
      });
    return pattern === undefined ? waiting : 0;
  });

const countByType = (database: Queryable, consumer: string) =>
  database.query<{ type: string; count: number | string }>({
    text: `select type, count(*)::integer as count from (
             select type from eventing.jobs where consumer = $1::text union all
             select type from eventing.timers where service = $1::text and data is not null union all
             select type from eventing.held_events join eventing.held_subjects on id = subject_id where consumer = $1::text) stored
           group by type`,
    values: [consumer],
  });

const checkUnused = async (
  database: Queryable,
  consumer: string,
  pattern: string | undefined,
  waiting: number,
): Promise<void> => {
  if (waiting > 0)
    throw new Error(
      `Events or timers are waiting for ${consumer}: ${waiting}. Run an instance that has their handler. With --force, they ${pattern === undefined ? 'are deleted' : 'stay, and fail without a handler'}.`,
    );
  const running = (await readInstances(database)).flatMap(({ consumers }) => Object.entries(consumers));
  if (running.some(([name, patterns]) => name === consumer && (pattern === undefined || patterns.includes(pattern))))
    throw new Error(
      `An instance that has run in the last 30 seconds still has this subscription, and would renew it. Deploy without it first, or pass --force.`,
    );
};

/** A consumer on RabbitMQ stays known to operators, because its queue there may have events. */
const removeQueue = (database: Queryable, consumer: string): Promise<unknown> =>
  database.query({
    text: `with queue as (delete from eventing.queues where consumer = $1::text returning has_broker),
           jobs as (delete from eventing.jobs where consumer = $1::text),
           timers as (delete from eventing.timers where service = $1::text and data is not null),
           earlier_lanes as (delete from eventing.lanes where consumer = $1::text),
           lanes as (delete from eventing.group_lanes where consumer = $1::text),
           cursors as (delete from eventing.lane_cursors where consumer = $1::text),
           rates as (delete from eventing.group_rates where consumer = $1::text),
           pause as (delete from eventing.pauses where consumer = $1::text),
           subjects as (delete from eventing.held_subjects where consumer = $1::text returning id),
           events as (delete from eventing.held_events where subject_id in (select id from subjects))
           delete from eventing.consumers where consumer = $1::text and exists (select from queue where not has_broker)
             and not exists (select from eventing.dead_letters where service = $1::text)`,
    values: [consumer],
  });
