// Looks for events in the tables of their consumer and their publisher.
import { type EventKey, groupBy } from '@ordermill/eventing/internal';
import type { Publisher, Subscription } from './subscription.js';

/** Leaves out the events that the consumer has handled. `offset 0` makes PostgreSQL look up each record, also without statistics. */
export const keepUnhandled = async <Event extends Pick<EventKey, 'source' | 'id'>>(
  { database, consumer }: Pick<Subscription, 'database' | 'consumer'>,
  events: readonly Event[],
): Promise<readonly Event[]> => {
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
 * Leaves out the events that wait in a queue in the database. Jobs have no index by event id, so this looks only at jobs that became due since
 * these events were appended. `searchTables` finds the others later.
 */
export const keepUnqueued = async (
  { database, consumer }: Subscription,
  events: readonly EventKey[],
): Promise<readonly EventKey[]> => {
  if (events.length === 0) return [];
  const rows = await database.query<{ id: string }>({
    text: 'select event_id as id from eventing.jobs where consumer = $1 and key is null and due between $2 and now() and event_id in (select unnest($3::text[]))',
    values: [consumer, new Date(Math.min(...events.map(({ appendedAt }) => appendedAt))), events.map(({ id }) => id)],
  });
  const queued = new Set(rows.map(({ id }) => id));
  return events.filter(({ id }) => !queued.has(id));
};

interface Trace {
  readonly id: string;
  /** `at consumer` is in one of its tables, `refused` is held by the publisher, and `dropped` was discarded, cancelled or erased on purpose. */
  readonly kind: 'at consumer' | 'refused' | 'dropped' | 'redriven' | 'retry' | 'dead-lettered';
  /** When an operator acted, or when the retry is due. */
  readonly at?: Date | null;
}

/**
 * Finds the rows that say what became of these events, which are their "traces". Resolves with a function that returns the kinds of one event's
 * traces, each with its latest time. A trace without a time has Infinity.
 */
export const searchTables = async (
  { database, consumer, canReadRetries, clockOffsetMs }: Subscription,
  { database: publisher, clockOffsetMs: publisherOffsetMs }: Pick<Publisher, 'database' | 'clockOffsetMs'>,
  events: readonly EventKey[],
): Promise<(event: EventKey) => ReadonlyMap<Trace['kind'], number>> => {
  const ids = events.map(({ id }) => id);
  // An event that an operator has edited counts as dropped, because the edit may have changed its id, and the original must not be sent again.
  const atConsumer = await database.query<Trace>({
    text: `select event_id as id, 'at consumer' as kind, null::timestamptz as at from eventing.jobs
           where consumer = $1 and key is null and event_id = any($2)
           union all
           select event_id, 'at consumer', null from eventing.held_events join eventing.held_subjects on id = subject_id
           where consumer = $1 and event_id = any($2)
           union all
           select event_id, 'at consumer', null from eventing.dead_letters where service = $1 and event_id = any($2)
           union all
           select event_id, 'dropped', null from eventing.job_results where consumer = $1 and event_id = any($2) and state = 'cancelled'
           union all
           select event_id, 'dropped', null from eventing.erased_events where consumer = $1 and event_id = any($2)
           union all
           select event_id, case action when 'redrive' then 'redriven' else 'dropped' end, at + $4 * interval '1 ms' from eventing.operations
           where event_id = any($2) and (
             (action in ('discard', 'edit', 'redrive') and regexp_replace(letter_id, '[.][^.]+$', '') = $1)
             or (action = 'accept-loss' and letter_id = $3 || ':' || $1))`,
    values: [consumer, ids, database.service, clockOffsetMs],
  });
  const atPublisher = await publisher.query<Trace>({
    text: `select id, 'refused' as kind from eventing.refused_events join eventing.event_log using (position) where position = any($2)
           union all
           select event_id, 'dropped' from eventing.operations where event_id = any($3) and action = 'discard' and letter_id = $1 || '.'`,
    values: [publisher.service, events.map(({ position }) => position), ids],
  });
  const readRetries = () =>
    database.query<Trace>({
      text: `select event.id, case kind when 'dead letter' then 'dead-lettered' else 'retry' end as kind, latest_due_at as at
             from unnest($2::text[], $3::text[]) as event (source, id), lateral (
               select * from eventing.retries where source = event.source and id = event.id and service = $1 offset 0) retry`,
      values: [consumer, events.map(({ source }) => source), ids],
    });
  const traces = groupBy([...atConsumer, ...atPublisher, ...(canReadRetries ? await readRetries() : [])], ({ id }) => id);

  return ({ id, appendedAt }) => {
    const times = new Map<Trace['kind'], number>();
    for (const { kind, at } of traces.get(id) ?? []) {
      const time = at?.getTime() ?? Infinity;
      // An id can be used again, so a trace from before the event was appended belongs to another event.
      const isOfEarlierEvent = time < appendedAt - publisherOffsetMs + clockOffsetMs;
      if (!isOfEarlierEvent) times.set(kind, Math.max(time, times.get(kind) ?? 0));
    }
    return times;
  };
};
