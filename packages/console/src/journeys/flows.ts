import { type JourneyEvent, longestHistory, toHistoryEntry } from '@ordermill/contracts/library';
import { eventColumns, type EventRow, firstEvents, toPublishedEvent } from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import type { ServiceDatabase } from '../database/service-database.js';

/** The events of some subjects: all of them, or those with a correlation id. */
export interface Flow {
  readonly subjects: readonly string[];
  readonly correlationId?: string;
}

export type StoredEvent = Omit<JourneyEvent, 'internal' | 'deliveries'>;

/** Events of the subjects' streams, and their events without a stream. */
export const readEvents = async (database: ServiceDatabase, { subjects, correlationId }: Flow): Promise<StoredEvent[]> => {
  const events = `select * from eventing.event_log
    where service = $1 and (stream = any($2) or (stream is null and subject = any($3)))
      and ($5::text is null or metadata ->> 'correlationid' = $5)`;
  const rows = await database.query<EventRow & { readonly omitted: boolean }>({
    text: `select ${eventColumns}, omitted from ${firstEvents(events, '$4')}`,
    values: [database.service, await database.streamsOf(subjects), subjects, longestHistory, correlationId ?? null],
  });
  return rows.map((row) => {
    const event = { ...toPublishedEvent(row), dataOmitted: row.omitted };
    return { ...toHistoryEntry(event), subject: event.subject, correlationId: event.correlationid };
  });
};

/** How many positions of a log are searched: at its end, and before and after the position at which the flow began. */
const searched = { newest: 100_000, beforeStart: 20_000, afterStart: 100_000 };
const maxSubjects = 100;

/**
 * Finds the subjects of the events with a correlation id. `spellings` are the ways to write that id, and the first one that has events counts.
 *
 * The log has no index by correlation id, because that would slow down `publish`. So this searches only the newest events of each log. If the
 * id is a UUID of version 7, which contains the time at which the flow began, it also searches the events around that time.
 */
export const findFlow = async (
  databases: readonly ServiceDatabase[],
  spellings: readonly string[],
): Promise<Flow | undefined> => {
  const search = (database: ServiceDatabase): Promise<readonly Found[]> =>
    searchLog(database, spellings).catch((error: unknown) => {
      if (error instanceof DomainError) return []; // the journey names the service as unavailable
      throw error;
    });
  const found = (await Promise.all(databases.map(search))).flat();
  const correlationId = spellings.find((spelling) => found.some(({ id }) => id === spelling));
  if (correlationId === undefined) return undefined;
  const subjects = new Set(found.filter(({ id }) => id === correlationId).map(({ subject }) => subject));
  return { correlationId, subjects: [...subjects].slice(0, maxSubjects) };
};

interface Found {
  readonly id: string;
  readonly subject: string;
}

const searchLog = (database: ServiceDatabase, spellings: readonly string[]): Promise<readonly Found[]> => {
  const startMs = parseUuidTime(spellings[0] ?? '');
  // Later positions have later times, apart from long transactions, so a binary search on the primary key finds where the flow began.
  return database.query<Found>({
    text: `with recursive log as (select min(position) as first, max(position) as last from eventing.event_log),
           bisection (low, high) as (
             select first, last from log where $3::float8 is not null
             union all
             select case when is_early then middle + 1 else low end, case when is_early then high else middle end
             from bisection, lateral (select (low + high) / 2 as middle) half, lateral (
               select appended_at < to_timestamp($3 / 1000) as is_early from eventing.event_log
               where position >= middle order by position limit 1) probe
             where low < high),
           ranges (low, high) as (
             select last - ${searched.newest}, last from log
             union all
             select max(low) - ${searched.beforeStart}, least(max(low) + ${searched.afterStart}, (select last from log) - ${searched.newest})
             from bisection)
           select id, subject from ranges, lateral (
             select metadata ->> 'correlationid' as id, subject, position, service from eventing.event_log
             where position > low and position <= high order by position offset 0) event
           where service = $1 and id = any($2) group by id, subject order by min(position) limit ${maxSubjects}`,
    values: [database.service, spellings, startMs],
  });
};

/** The milliseconds since 1970 with which a UUID of version 7 begins. Null for any other id. */
const parseUuidTime = (id: string): number | null => {
  const [, high, low] = /^([\da-f]{8})-([\da-f]{4})-7[\da-f]{3}-[\da-f]{4}-[\da-f]{12}$/.exec(id) ?? [];
  return high === undefined ? null : Number.parseInt(`${high}${low}`, 16);
};
