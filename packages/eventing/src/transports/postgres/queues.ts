import { type Queryable, queryJson } from '../../core/database-client.js';
import { isHandledLive } from '../../postgres/instances.js';
import type { Parameter } from '../../postgres/sql.js';

// A row of eventing.queues subscribes a consumer to the events of its database and namespace. `revision` changes with every change of the row.

export interface QueueDefinition {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  readonly patterns: readonly string[];
  readonly ordered?: boolean | undefined;
}

export interface Queue extends QueueDefinition {
  readonly id: string;
  readonly namespace: string;
  /** The consumer has switched to RabbitMQ, so publishers that use RabbitMQ no longer fill this queue. */
  readonly hasBroker: boolean;
}

interface Binding {
  readonly namespace: string;
  /** Only applies to a queue that is newly created. */
  readonly hasBroker: boolean;
  /** False for the queue of another service. Then `ordered` of an existing queue stays. */
  readonly isOwn: boolean;
}

/**
 * Creates the missing queues, and adds patterns to the others. It never removes a pattern, so an old instance cannot unsubscribe
 * a new type. A queue stays ordered while any live instance declares it so.
 */
export const bindQueues = async (
  database: Queryable,
  queues: readonly QueueDefinition[],
  { namespace, hasBroker, isOwn }: Binding,
): Promise<void> => {
  if (queues.length === 0) return;
  const isOrderedByLiveInstance = isHandledLive('queues.consumer', 'instances.ordered @> to_jsonb(queues.consumer)');
  const ordered = (declared: string): string =>
    isOwn ? `(${declared} or (queues.ordered and ${isOrderedByLiveInstance}))` : 'queues.ordered';
  await database.query({
    text: `insert into eventing.queues (namespace, consumer, patterns, ordered, has_broker)
           select $1::text, consumer, patterns, coalesce(ordered, false), ${hasBroker}
           from json_to_recordset($2::text::json) as queue (consumer text, patterns text[], ordered boolean)
           where not exists (
             select from eventing.queues where namespace = $1::text and consumer = queue.consumer
               and patterns operator(pg_catalog.@>) queue.patterns and ordered = ${ordered('coalesce(queue.ordered, false)')})
           order by consumer
           on conflict (consumer) do update set namespace = excluded.namespace, ordered = ${ordered('excluded.ordered')}, revision = gen_random_uuid(),
             patterns = array(select distinct unnest(queues.patterns || excluded.patterns) order by 1)`,
    values: [namespace, JSON.stringify(queues)],
  });
};

/**
 * When a service changes from queues in memory to PostgreSQL, this creates the queues of all consumers in the database that have used
 * memory. Otherwise its backlog would miss those that start a moment later, and those whose processes still use memory.
 */
export const adoptQueuesInMemory = async (database: Queryable, service: string, namespace: string): Promise<void> => {
  await database.query({
    text: `insert into eventing.queues (namespace, consumer, patterns, ordered, has_broker)
           select $2::text, consumer, array_agg(pattern order by pattern), bool_or(ordered), false
           from eventing.bindings join eventing.consumers using (consumer, namespace)
           where namespace = $2::text and transport = 'process'
             and exists (select from eventing.publishers where service = $1::text and namespace = $2::text and transport = 'process')
           group by consumer order by consumer
           on conflict do nothing`,
    values: [service, namespace],
  });
};

/** SQL: the row belongs to one of the consumers in the JSON list $1. */
const isListed = 'consumer in (select json_array_elements_text($1::text::json))';
const selectQueueIds = `select consumer, id::text as id from eventing.queues where ${isListed}`;

type QueueId = Pick<Queue, 'consumer' | 'id'>;

const idsByConsumer = (rows: readonly QueueId[]): ReadonlyMap<string, string> =>
  new Map(rows.map(({ consumer, id }) => [consumer, id]));

/** The id of each consumer's queue. */
export const readQueueIds = async (database: Queryable, consumers: readonly string[]): Promise<ReadonlyMap<string, string>> =>
  idsByConsumer(await database.query<QueueId>({ text: selectQueueIds, values: [JSON.stringify(consumers)] }));

/** Stores whether these consumers read from RabbitMQ. Resolves like `readQueueIds`. */
export const markQueues = async (
  database: Queryable,
  consumers: readonly string[],
  hasBroker: boolean,
): Promise<ReadonlyMap<string, string>> => {
  const rows = await database.query<QueueId>({
    text: `with marked as (
             update eventing.queues set has_broker = ${hasBroker}, revision = gen_random_uuid()
             where has_broker <> ${hasBroker} and id in (
               select id from eventing.queues where ${isListed} and has_broker <> ${hasBroker} order by consumer for no key update))
           ${selectQueueIds}`,
    values: [JSON.stringify(consumers)],
  });
  return idsByConsumer(rows);
};

/** SQL: a text that changes with every change of a namespace's queues. */
export const revisionOfQueues = (namespace: string, parameter: Parameter): string =>
  `(select coalesce(md5(string_agg(revision::text, '' order by revision)), '') from eventing.queues
    where namespace = ${parameter(namespace)}::text)`;

/** Reads the queues of one namespace, or of all. */
export const readQueues = (database: Queryable, namespace?: string): Promise<readonly Queue[]> =>
  queryJson(database, {
    text: `select json_build_object('id', id, 'namespace', namespace, 'consumer', consumer, 'patterns', patterns, 'ordered', ordered,
             'hasBroker', has_broker)::text as queue
           from eventing.queues where namespace = coalesce($1::text, namespace) order by consumer`,
    values: [namespace ?? null],
  });
