// Notices when a publisher's database was replaced, or restored from an old backup. An event that a consumer has handled is a "witness" that the
// publisher's log once had it. If a log that is never deleted lacks its witnesses, the log has lost events.
import type { ServiceDatabase } from '../database/service-database.js';
import { isOwner, wasHandled } from '../database/tables.js';
import type { Witnesses } from './missing-events.js';
import type { MissingEventsStore } from './missing-events-store.js';

export interface PermanentLog {
  readonly database: ServiceDatabase;
  /** When its service last started, in milliseconds since 1970. */
  readonly startedAt: number;
}

/**
 * Undefined if the log cannot be checked. A team may have replaced an event-sourced service with one that uses the library, which deletes old
 * events. And in the shared layout, the log and the inboxes are restored together, so they never disagree.
 */
export const readPermanentLog = async (database: ServiceDatabase): Promise<PermanentLog | undefined> => {
  const [row] = await database.query<{ startedAt: Date }>({
    text: `select started_at as "startedAt" from eventing.consumers where consumer = $1 and ${isOwner('$1')}`,
    values: [database.service],
  });
  return row && { database, startedAt: row.startedAt.getTime() };
};

export const listMissing = (witnesses: Witnesses | undefined): readonly string[] =>
  Object.entries(witnesses?.positions ?? {}).flatMap(([id, position]) => (position === null ? [id] : []));

/**
 * Looks in the log for the newest event that the consumer has handled. That alone would miss a restore, because the consumer soon handles new
 * events, which the log has. So this also looks for the witnesses of the previous check, and for the last event from before the publisher's start.
 */
export const checkWitnesses = async (
  consumer: MissingEventsStore,
  log: PermanentLog,
  previous?: Witnesses,
): Promise<Witnesses> => {
  const { startedAt } = log;
  // Searching for an event that is not there is slow, and pointless until the service starts on another database.
  if (listMissing(previous).length > 0 && previous?.startedAt === startedAt) return previous;
  const acceptedAt = previous?.acceptedAt ?? 0;
  const newest = await readNewestHandled(consumer, log, acceptedAt);
  const positions: Record<string, string | null> = {};
  for (const id of new Set([...Object.keys(previous?.positions ?? {}), ...newest])) {
    const position = await findInLog(log, id, previous?.positions[id] ?? null);
    if (position === null || newest.includes(id)) positions[id] = position;
  }
  return { positions, startedAt, acceptedAt };
};

// An event-sourced service gives each event an id that is a UUID of version 7, which begins with its time.
// So the inbox's primary key finds the newest one.
const firstIdAt = (time: number): string => {
  const digits = time.toString(16).padStart(12, '0');
  return `${digits.slice(0, 8)}-${digits.slice(8)}-7000-8000-000000000000`;
};
const timeOfId = (id: string): Date => new Date(Number.parseInt(id.replace('-', '').slice(0, 12), 16));

const readNewestHandled = async (
  { database, consumer }: MissingEventsStore,
  log: PermanentLog,
  since: number,
): Promise<readonly string[]> => {
  // The inner limit ends the search for a consumer that shares its inbox and has handled nothing from this publisher.
  const rows = await database.query<{ id: string }>({
    text: `select id from unnest($4::text[]) as bound, lateral (
             select id from (select id, service from ${await database.handledMessages()}
                             where source = $2 and id >= $3 and id < bound and ${wasHandled} order by id desc limit 200) newest
             where service = $1 and id ~ '^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f-]{21}$' order by id desc limit 1) witness`,
    values: [consumer, `/${log.database.service}`, firstIdAt(since), [firstIdAt(log.startedAt), firstIdAt(Date.now())]],
  });
  return rows.map(({ id }) => id);
};

/**
 * Event ids have no index, so this tries the known position, then the end of the log, and only then the days around the event. The last
 * search is for events of the first release, whose `appended_at` is the time of their migration.
 */
const findInLog = async ({ database }: PermanentLog, id: string, knownPosition: string | null): Promise<string | null> => {
  // `position + 0` keeps PostgreSQL from answering `min` by walking through the whole primary key.
  const [row] = await database.query<{ position: string | null }>({
    text: `select coalesce(
             (select position from eventing.event_log where position = $2 and id = $1),
             (select position from (select position, id from eventing.event_log order by position desc limit 50000) tail where id = $1 limit 1),
             (select min(position + 0) from eventing.event_log
              where id = $1 and appended_at between $3::timestamptz - interval '1 day' and $3::timestamptz + interval '1 day'),
             (select min(position + 0) from eventing.event_log where id = $1 and $3 < (select min(applied_at) from eventing.schema_versions))
           )::text as position`,
    values: [id, knownPosition, timeOfId(id)],
  });
  return row?.position ?? null;
};
