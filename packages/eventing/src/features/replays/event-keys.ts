// To find lost events, the console compares what a service has published with what its consumers have handled. This file reads
// the published events without their data, and replays single events.
import type { Queryable } from '../../core/database-client.js';
import { type Checkpoint, checkpointAt, isIn, type LogMark, readMark } from '../../outbox/log-mark.js';
import { beforeNew } from '../../outbox/log-scan.js';
import { readStoredRelay } from '../../outbox/relay-checkpoint.js';
import { arrayIn, statementOf, storable } from '../../postgres/sql.js';
import { expressionOf } from './replay-log.js';

/** Times are in milliseconds since 1970. */
export interface EventKey {
  readonly position: string;
  readonly source: string;
  readonly id: string;
  readonly type: string;
  readonly subject: string;
  readonly time: number;
  readonly appendedAt: number;
}

const keyColumns = `position::text as position, metadata ->> 'source' as source, id, type, subject,
  round(date_part('epoch', time) * 1000) as time, date_part('epoch', appended_at) * 1000 as "appendedAt"`;

const pageSize = 5_000;

/**
 * Finds a checkpoint before every row that was appended at or after `time`. `+ 0` makes PostgreSQL use the index on `appended_at`, instead of walking
 * the primary key to find the minimum.
 */
export const findCheckpointBefore = async (database: Queryable, time: Date): Promise<Checkpoint> => {
  const mark = await readMark(database);
  const [row] = await database.query<{ newest: string }>({
    text: `select least(min(position + 0) - 1, $2::text::bigint)::text as newest from eventing.event_log
           where appended_at >= $1::text::timestamptz`,
    values: [time.toISOString(), mark.newest],
  });
  return checkpointAt({ ...mark, newest: row?.newest ?? '0' });
};

interface KeyQuery {
  readonly service: string;
  readonly patterns: readonly string[];
  readonly after: Checkpoint;
  /** Where the read ends. Default: the relay's checkpoint. */
  readonly upTo?: LogMark;
  /** Ends the read early, at this position. */
  readonly lastPosition?: string | undefined;
}

/**
 * The mark of the events that the bus has confirmed, or undefined if it certainly adds no rows to `known`. Comparing snapshots would not tell,
 * because an idle relay renews its mark too.
 */
export const readNewPublishedMark = async (
  database: Queryable,
  service: string,
  known: LogMark,
): Promise<LogMark | undefined> => {
  const mark = (await readStoredRelay(database, service)).checkpoint.last;
  if (mark.newest !== known.newest) return mark;
  // The highest position is unchanged, but a row with a lower position may have committed since.
  const beforeLateRows = await findPositionBeforeNew(database, service, known);
  return beforeLateRows === known.newest ? undefined : mark;
};

/**
 * Reads one page of published events. Pass `reached` as `after` to continue. If `reached` has `next`, the read is incomplete.
 *
 * A read covers a window between two marks, each of which stands for the rows that were committed at one moment (see log-mark.ts): the rows
 * that are in the mark `next` but not in the mark `last`. `next` is `upTo`, or else as far as the relay has published. The window is read in
 * the order of positions, and ends at `next.newest`. One page covers the positions after `position`, up to and including `pageEnd`.
 */
export const readPublishedKeys = async (
  database: Queryable,
  query: KeyQuery,
): Promise<{ readonly events: readonly EventKey[]; readonly reached: Checkpoint }> => {
  const { service, patterns, after, upTo, lastPosition } = query;
  // An incomplete read continues, unless the caller now asks for a window with another end.
  const isUnderWay = after.next !== undefined && (!upTo || isSameMark(after.next, upTo));
  const start = isUnderWay ? after : await beginRead(database, query);
  const { last, next, position } = start;
  if (!next) return { events: [], reached: start };
  const endsEarly = lastPosition !== undefined && BigInt(lastPosition) < BigInt(next.newest);
  if (endsEarly && BigInt(lastPosition) <= BigInt(position)) return { events: [], reached: start };
  const [page] = await database.query<{ edge: string }>({
    text: `select least($2::text::bigint, $3::text::bigint, (
             select position from eventing.event_log where position > $1::text::bigint and position <= $3::text::bigint
             order by position offset ${pageSize - 1} limit 1)
           )::text as edge`,
    values: [position, next.newest, lastPosition ?? next.newest],
  });
  const pageEnd = page?.edge ?? next.newest;
  const statement = statementOf(
    (parameter) => `
      select ${keyColumns} from eventing.event_log
      where position > ${parameter(position)}::text::bigint and position <= ${parameter(pageEnd)}::text::bigint
        and coalesce(service = ${parameter(service)}::text and not internal and '.' || type ~ ${parameter(expressionOf(patterns))}::text
          and ${isIn(next, parameter)} and not ${isIn(last, parameter)}, false)
      order by event_log.position`,
  );
  const events = await database.query<EventKey>(statement);
  return { events, reached: pageEnd === next.newest ? checkpointAt(next) : { last, next, position: pageEnd } };
};

const findPositionBeforeNew = async (database: Queryable, service: string, mark: LogMark): Promise<string | undefined> =>
  beforeNew(database, { service, mark, next: await readMark(database), shouldContinue: () => true });

const isSameMark = (one: LogMark, other: LogMark): boolean => one.snapshot === other.snapshot && one.newest === other.newest;

/** Opens a new window, with `position` before its first row. The result has no `next` if there is nothing to read. */
const beginRead = async (database: Queryable, { service, after: { last }, upTo }: KeyQuery): Promise<Checkpoint> => {
  const next = upTo ?? (await readStoredRelay(database, service)).checkpoint.last;
  if (isSameMark(next, last)) return checkpointAt(last);
  const position = await findPositionBeforeNew(database, service, last);
  return position === undefined ? checkpointAt(last) : { last, next, position };
};

/** The events that still exist at these positions, in the order of the log. */
export const readEventKeys = (database: Queryable, service: string, positions: readonly string[]): Promise<readonly EventKey[]> =>
  database.query<EventKey>({
    text: `select ${keyColumns} from eventing.event_log
           where position = any (${arrayIn('$2', 'bigint')}) and service = $1::text and not internal order by event_log.position`,
    values: [service, `{${positions.join()}}`],
  });

/** What an inbox or a retry knows of an event. */
type IdAndTime = Pick<EventKey, 'id' | 'time'>;

/** SQL: the row is the service $1's event with this id and time. An id alone could also belong to an earlier event. */
const isEvent = (id: string, time: string): string =>
  `coalesce(id = ${id} and service = $1::text and not internal and abs(date_part('epoch', time) * 1000 - ${time}) < 2, false)`;

/** Event ids have no index, so searches keep to the events within this time of the one that they look for. */
const nearMs = 60_000;

/** Scans the log from a position until it finds the event, or gives up at a row that is more than `nearMs` newer than the event. */
export const findEventAhead = async (
  database: Queryable,
  service: string,
  position: string,
  { id, time }: IdAndTime,
): Promise<EventKey | undefined> => {
  const isWanted = isEvent('$3::text', '$4::text::float8');
  const [event] = await database.query<EventKey>({
    text: `select ${keyColumns} from (
             select * from (select * from eventing.event_log where position > $2::text::bigint order by position offset 0) ahead
             where ${isWanted} or time > (select to_timestamp(($4::text::float8 + ${nearMs}) / 1000)) limit 1) event_log
           where ${isWanted}`,
    values: [service, position, id, `${time}`],
  });
  return event;
};

/** False for an event of a long transaction, or of a publisher whose clock is wrong. */
export const isFindableByTime = ({ time, appendedAt }: EventKey): boolean => Math.abs(time - appendedAt) < nearMs;

/** Looks for events anywhere in the log, through the index of the time at which they were appended. Events of the same minute share a search. */
export const findEventsByTime = (
  database: Queryable,
  service: string,
  events: readonly IdAndTime[],
): Promise<readonly EventKey[]> =>
  database.query<EventKey>({
    text: `select ${keyColumns} from (
             select min(time) as first, max(time) as last, jsonb_object_agg(id, time) as times
             from json_to_recordset($2::text::json) as wanted (id text, time float8) group by floor(time / ${nearMs})) minutes,
           lateral (
             select * from eventing.event_log
             where appended_at between to_timestamp((first - ${nearMs}) / 1000) and to_timestamp((last + ${nearMs}) / 1000)
               and ${isEvent('id', '(times ->> id)::float8')} offset 0) event_log`,
    values: [service, JSON.stringify(events.map(({ id, time }) => ({ id, time })))],
  });

interface ReplayTarget {
  readonly service: string;
  readonly to: string;
  readonly inboxMs: number;
  readonly actor: string;
}

/**
 * Stores replays that send exactly these events. A replay sends all events of its types within a range of positions, so a new
 * replay begins wherever another event of those types lies in between. Replays to one consumer run in the order of `created_at`,
 * so each gets a later time than the one before.
 */
export const storeReplaysOf = async (database: Queryable, events: readonly EventKey[], target: ReplayTarget): Promise<void> => {
  const { service, to, inboxMs, actor } = target;
  // For each chosen event, `run` counts the gaps so far. Two neighbours in `chosen` have a gap if another event of those types lies between
  // them. So events with the same `run` have no gap, and form one replay.
  await database.query({
    text: `with chosen as (
             select position, type, time, lag(position, 1, position) over (order by position) as previous
             from eventing.event_log where position = any (${arrayIn('$2', 'bigint')})),
           numbered as (
             select *, count(*) filter (where exists (
                 select from eventing.event_log other
                 where other.position > chosen.previous and other.position < chosen.position
                   and coalesce(service = $1::text and not internal and other.type = any (array(select distinct type from chosen)), false)
                 order by other.position offset 0)) over (order by position) as run
             from chosen)
           insert into eventing.replays (service, consumer, types, since, oldest, total, position, last, inbox_ms, actor, created_at)
           select $1::text, $3::text, array_agg(distinct type), date_trunc('second', min(time)), min(time), count(*), min(position) - 1,
             max(position), $4::text::float8, $5::text, now() + run * interval '1 microsecond'
           from numbered group by run`,
    values: [service, `{${events.map(({ position }) => position).join()}}`, to, `${inboxMs}`, storable(actor)],
  });
};
