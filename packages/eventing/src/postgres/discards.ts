import type { Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { storable } from './sql.js';

// A discarded event has an inbox record with no attempts, so its consumer skips it like a handled event. `erase` adds such a record
// too, but together with a second one, whose id ends in ` erased`. Only a discard can be overridden.

/** An event of a dead letter. A message in a custom format may have no `time`. */
export type DiscardedEvent = Pick<CloudEvent, 'source' | 'id'> & { readonly time?: string };

/** Leaves the record of an event that the consumer has handled after all. */
export const recordDiscards = async (database: Queryable, consumer: string, events: readonly DiscardedEvent[]): Promise<void> => {
  if (events.length === 0) return;
  await database.query({
    text: `insert into eventing.inbox (service, source, id, event_time, tries)
           select $1::text, source, id, to_timestamp(time / 1000), 0
           from json_to_recordset($2::text::json) as event (source text, id text, time float8) order by source, id
           on conflict do nothing`,
    values: [consumer, toJson(events)],
  });
};

/** Lets the consumer handle these events if they were discarded. */
export const overrideDiscards = async (
  database: Queryable,
  consumer: string,
  events: readonly DiscardedEvent[],
): Promise<void> => {
  if (events.length === 0) return;
  await database.query({
    text: `delete from eventing.inbox using json_to_recordset($2::text::json) as event (source text, id text)
           where inbox.source = event.source and inbox.id = event.id and service = $1::text and tries = 0
             and not exists (select from eventing.inbox mark
               where mark.source = event.source and mark.id = event.id || ' erased' and mark.service = $1::text offset 0)`,
    values: [consumer, toJson(events)],
  });
};

/** Publishing the id of a failed job asks for another run, also if an operator has discarded its dead letter. */
export const overrideDiscardsOfJobs = async (tx: Queryable, jobs: readonly DiscardedEvent[]): Promise<void> => {
  const tracking = await tx.query<{ consumer: string }>({ text: 'select consumer from eventing.consumers where results_ms > 0' });
  for (const { consumer } of tracking) await overrideDiscards(tx, consumer, jobs);
};

const toJson = (events: readonly DiscardedEvent[]): string =>
  JSON.stringify(
    events.map(({ source, id, time = '' }) => ({ source: storable(source), id: storable(id), time: Date.parse(time) })),
  );
