// The places where a published event can be: the tables of its publisher and its consumer, the consumer's instances, and RabbitMQ.
import { countQueues, defaultRetryPolicy, type EventKey, groupBy } from '@ordermill/eventing/internal';
import type { QueueStatus } from '../dead-letters.js';
import type { RabbitMqBroker } from '../rabbitmq/broker.js';
import type { Sample } from './missing-events.js';
import type { Publisher, Subscription } from './subscription.js';

/** Leaves out the events that the consumer has handled. `offset 0` makes PostgreSQL look up each record, also without statistics. */
export const keepUnhandled = async (
  { database, consumer }: Pick<Subscription, 'database' | 'consumer'>,
  events: readonly EventKey[],
): Promise<readonly EventKey[]> => {
  if (events.length === 0) return [];
  const rows = await database.query<{ number: number }>({
    text: `select number::int from unnest($2::text[], $3::text[]) with ordinality as event (source, id, number)
           where not exists (select from eventing.inbox where source = event.source and id = event.id and service = $1 offset 0)
             and not exists (select from ${await database.handledMessages()}
                             where source = event.source and id = event.id and service = $1 offset 0)
           order by number`,
    values: [consumer, events.map(({ source }) => source), events.map(({ id }) => id)],
  });
  return rows.flatMap(({ number }) => events[number - 1] ?? []);
};

/**
 * When the newest of these handled events was appended to the log, or 0. It compares the event's time as well, because the record of an
 * earlier event with the same id says nothing about the queue.
 */
export const findLastDelivery = async ({ database, consumer }: Subscription, handled: readonly EventKey[]): Promise<number> => {
  const newest = handled.slice(-20);
  if (newest.length === 0) return 0;
  const rows = await database.query<{ number: number }>({
    text: `select number::int from unnest($2::text[], $3::text[], $4::float8[]) with ordinality as event (source, id, time, number)
           where exists (select from ${await database.handledMessages()}
                         where source = event.source and id = event.id and service = $1
                           and abs(date_part('epoch', event_time) * 1000 - event.time) < 2 offset 0)`,
    values: [consumer, newest.map(({ source }) => source), newest.map(({ id }) => id), newest.map(({ time }) => time)],
  });
  return Math.max(0, ...rows.map(({ number }) => newest[number - 1]?.appendedAt ?? 0));
};

/** The positions of the events that wait in a table, and of those that were dropped on purpose. */
export const searchTables = async (
  { database, consumer }: Subscription,
  { database: publisher, clockOffsetMs }: Pick<Publisher, 'database' | 'clockOffsetMs'>,
  events: readonly EventKey[],
): Promise<Record<'stored' | 'dropped', ReadonlySet<string>>> => {
  const ids = events.map(({ id }) => id);
  // An edit can change the id of an event, and its original must not be sent again.
  const atConsumer = await database.query<Trace>({
    text: `select event_id as id, 'stored' as kind, null::timestamptz as at from eventing.jobs
           where consumer = $1 and key is null and event_id = any($2)
           union all
           select event_id, 'stored', null from eventing.held_events join eventing.held_subjects on id = subject_id
           where consumer = $1 and event_id = any($2)
           union all
           select event_id, 'stored', null from eventing.dead_letters where service = $1 and event_id = any($2)
           union all
           select event_id, 'dropped', null from eventing.job_results where consumer = $1 and event_id = any($2) and state = 'cancelled'
           union all
           select event_id, 'dropped', null from eventing.erased_events where consumer = $1 and event_id = any($2)
           union all
           select event_id, 'dropped', at from eventing.operations
           where event_id = any($2) and (
             (action in ('discard', 'edit') and regexp_replace(letter_id, '[.][^.]+$', '') = $1)
             or (action = 'accept-loss' and letter_id = $3 || ':' || $1))`,
    values: [consumer, ids, database.service],
  });
  const atPublisher = await publisher.query<Trace>({
    text: `select id, 'stored' as kind from eventing.refused_events join eventing.event_log using (position) where position = any($2)
           union all
           select event_id, 'dropped' from eventing.operations where event_id = any($3) and action = 'discard' and letter_id = $1 || '.'`,
    values: [publisher.service, events.map(({ position }) => position), ids],
  });
  const traces = groupBy([...atConsumer, ...atPublisher], ({ id }) => id);
  const found = { stored: new Set<string>(), dropped: new Set<string>() };
  for (const { id, position, appendedAt } of events)
    for (const { kind, at } of traces.get(id) ?? [])
      if (!at || at.getTime() >= appendedAt - clockOffsetMs) found[kind].add(position);
  return found;
};

interface Trace {
  readonly id: string;
  readonly kind: 'stored' | 'dropped';
  /** When an operator dropped the event. That does not cover a later event with the same id. */
  readonly at?: Date | null;
}

export interface Traffic extends Pick<Sample, 'at' | 'retries'> {
  /** The messages that wait for a slot, on RabbitMQ and in the tables. */
  readonly waiting: number;
  /** Whether RabbitMQ has a consumer for the queue. A quorum queue without a leader looks empty, but has no consumers either. */
  readonly isAttached: boolean;
  /** Whether RabbitMQ has delivered all messages of the queue. */
  readonly isEmpty: boolean;
  /** The length of the dead-letter queue on RabbitMQ. */
  readonly deadLetters: number;
}

/** Only counts, because reading a retry queue would disturb its delays. `broker` is undefined for a consumer that does not use RabbitMQ. */
export const readTraffic = async (subscription: Subscription, broker: RabbitMqBroker | undefined): Promise<Traffic> => {
  const { database, consumer } = subscription;
  const at = Date.now();
  const [counts] = await countQueues(database, [consumer]);
  const stored = counts?.waiting ?? 0;
  if (!broker) return { at, waiting: stored, isAttached: true, isEmpty: true, retries: [], deadLetters: 0 };

  const queues = await broker.lengths(consumer, [...subscription.delays, ...defaultRetryPolicy.delays]);
  const find = (role: QueueStatus['role']): QueueStatus | undefined => queues.find((queue) => queue.role === role);
  const { ready = 0, consumers = 0 } = find('events') ?? {};
  return {
    at,
    waiting: stored + ready,
    isAttached: consumers > 0,
    isEmpty: consumers > 0 && ready === 0,
    // The name of a retry queue ends with its delay.
    retries: queues
      .filter((queue) => queue.role === 'retry' && queue.ready > 0)
      .map(({ queue, ready: count }) => ({ delay: Number(queue.split('.').at(-1)), count })),
    deadLetters: find('dead letters')?.ready ?? 0,
  };
};
