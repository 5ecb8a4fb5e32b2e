import type { Queryable } from '../../core/database-client.js';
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
 * Creates the queues that are missing, and adds patterns. It never removes a pattern, so an old instance cannot unsubscribe a new type. A queue is
 * ordered while any live instance declares it so. An instance of 0.2.0 does not say, so it leaves the queue as it is.
 */
export const bindQueues = async (
  database: Queryable,
  queues: readonly QueueDefinition[],
  { namespace, hasBroker, isOwn }: Binding,
): Promise<void> => {
  if (queues.length === 0) return;
  const isWanted = isHandledLive('queues.consumer', 'coalesce(instances.ordered @> to_jsonb(queues.consumer), true)');
  const ordered = (declared: string): string => (isOwn ? `(${declared} or (queues.ordered and ${isWanted}))` : 'queues.ordered');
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

/** Stores whether these consumers read from RabbitMQ, unless that is undefined. Resolves with the id of each one's queue. */
export const markQueues = async (
  database: Queryable,
  consumers: readonly string[],
  hasBroker: boolean | undefined,
): Promise<ReadonlyMap<string, string>> => {
  const isOwn = 'consumer in (select json_array_elements_text($1::text::json))';
  const rows = await database.query<Pick<Queue, 'consumer' | 'id'>>({
    text: `with marked as (
             update eventing.queues set has_broker = not has_broker, revision = gen_random_uuid()
             where has_broker <> ${hasBroker ?? 'null'} and id in (
               select id from eventing.queues where ${isOwn} and has_broker <> ${hasBroker ?? 'null'} order by consumer for no key update))
           select consumer, id::text as id from eventing.queues where ${isOwn}`,
    values: [JSON.stringify(consumers)],
  });
  return new Map(rows.map(({ consumer, id }) => [consumer, id]));
};

/** SQL: a text that changes with every change of a namespace's queues. */
export const revisionOfQueues = (namespace: string, parameter: Parameter): string =>
  `(select coalesce(md5(string_agg(revision::text, '' order by revision)), '') from eventing.queues
    where namespace = ${parameter(namespace)}::text)`;

/** By default those of all namespaces. */
export const readQueues = async (
  database: Queryable,
  namespace?: string,
): Promise<readonly (Queue & { readonly namespace: string })[]> => {
  const rows = await database.query<{ queue: string }>({
    text: `select json_build_object('id', id, 'namespace', namespace, 'consumer', consumer, 'patterns', patterns, 'ordered', ordered,
             'hasBroker', has_broker)::text as queue
           from eventing.queues where namespace = coalesce($1::text, namespace) order by consumer`,
    values: [namespace ?? null],
  });
  return rows.map(({ queue }) => JSON.parse(queue) as Queue & { readonly namespace: string });
};
