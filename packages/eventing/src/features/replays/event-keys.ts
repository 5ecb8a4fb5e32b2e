// For the console's account of events: reads what a service has published without the events' data, and replays single events.
import type { Queryable } from '../../core/database-client.js';
import { type Checkpoint, checkpointAt, isIn, readMark } from '../../outbox/log-mark.js';
import { beforeNew } from '../../outbox/log-scan.js';
import { readStoredRelay } from '../../outbox/relay-checkpoint.js';
import { statementOf, storable } from '../../postgres/sql.js';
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

/** Finds a checkpoint before every row that was appended at or after `time`. `+ 0` keeps PostgreSQL on the index of the time. */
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
}

/** Follows the relay through the log, and never passes it. More events follow if `reached` has `next`. */
export const readPublishedKeys = async (
  database: Queryable,
  query: KeyQuery,
): Promise<{ readonly events: readonly EventKey[]; readonly reached: Checkpoint }> => {
  const { service, patterns, after } = query;
  const { last, next, position } = after.next ? after : await aimAtRelay(database, query);
  if (!next) return { events: [], reached: after };
  const [page] = await database.query<{ edge: string }>({
    text: `select least($2::text::bigint, (
             select position from eventing.event_log where position > $1::text::bigint order by position offset ${pageSize - 1} limit 1)
           )::text as edge`,
    values: [position, next.newest],
  });
  const edge = page?.edge ?? next.newest;
  const statement = statementOf(
    (parameter) => `
      select ${keyColumns} from eventing.event_log
      where position > ${parameter(position)}::text::bigint and position <= ${parameter(edge)}::text::bigint
        and coalesce(service = ${parameter(service)}::text and not internal and '.' || type ~ ${parameter(expressionOf(patterns))}::text
          and ${isIn(next, parameter)} and not ${isIn(last, parameter)}, false)
      order by event_log.position`,
  );
  const events = await database.query<EventKey>(statement);
  return { events, reached: edge === next.newest ? checkpointAt(next) : { last, next, position: edge } };
};

/** Begins a read up to the relay's checkpoint. Resolves with `after` if the relay has not moved. */
const aimAtRelay = async (database: Queryable, { service, after }: KeyQuery): Promise<Checkpoint> => {
  const { last } = after;
  const next = (await readStoredRelay(database, service)).checkpoint.last;
  if (next.snapshot === last.snapshot && next.newest === last.newest) return after;
  const position = await beforeNew(database, { service, mark: last, next: await readMark(database), goesOn: () => true });
  return position === undefined ? after : { last, next, position };
};

/** The events that still exist at these positions, in the order of the log. */
export const readEventKeys = (database: Queryable, service: string, positions: readonly string[]): Promise<readonly EventKey[]> =>
  database.query<EventKey>({
    text: `select ${keyColumns} from eventing.event_log
           where position = any ($2::text::bigint[]) and service = $1::text and not internal order by event_log.position`,
    values: [service, `{${positions.join()}}`],
  });

interface ReplayTarget {
  readonly service: string;
  readonly to: string;
  readonly inboxMs: number;
  readonly actor: string;
}

/**
 * Stores replays that send exactly these events: one for each run that no other event of their types interrupts. Replays to one consumer run in
 * the order of `created_at`, so each gets a later time than the one before.
 */
export const storeReplaysOf = async (database: Queryable, events: readonly EventKey[], target: ReplayTarget): Promise<void> => {
  const { service, to, inboxMs, actor } = target;
  await database.query({
    text: `with chosen as (
             select position, type, time, lag(position, 1, position) over (order by position) as previous
             from eventing.event_log where position = any ($2::text::bigint[])),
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
