import { type Queryable, queryJson } from '../../core/database-client.js';
import { isUuid } from '../../core/event.js';
import { after, isoTextOf, isUnclaimed, type Parameter, statementOf, storable } from '../../postgres/sql.js';

// A row of eventing.replays asks a service to send a part of its log to one consumer: the events after `position`, up to `last`.
// Any instance of the service can claim it, and continues at `position`. So a replay outlasts the process that has asked for it.

/** What a replay will send. Times are ISO 8601. */
export interface ReplayPlan {
  /** The service whose events are sent. */
  readonly service: string;
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly to: string;
  /** Types or patterns. */
  readonly types: readonly string[];
  readonly since: string;
  readonly total: number;
  /** The time of the oldest event. */
  readonly oldest: string | null;
  /** Retention has deleted events of the service from `since` up to this time. */
  readonly deletedUntil: string | null;
  /** The events after `position`, up to and including `last`, are still to be sent. Both are positions in the log, in decimal. */
  readonly position: string;
  readonly last: string;
  /** If it is unknown which inbox records the consumer has deleted, events older than this are not sent. Null with `force`. */
  readonly inboxMs: number | null;
}

export interface Replay extends Omit<ReplayPlan, 'inboxMs'> {
  readonly id: string;
  /** `waiting` means that no instance has claimed the replay. */
  readonly status: 'waiting' | 'running' | 'done' | 'cancelled' | 'failed';
  readonly sent: number;
  /** Why the replay failed, or why it is not making progress. */
  readonly error: string | null;
  readonly actor: string;
  readonly createdAt: string;
  readonly finishedAt: string | null;
}

/** Changes take effect only while the replay has this `claim`. */
export interface ClaimedReplay extends Replay, ReplayPlan {
  readonly claim: string;
  /** The last instance that had it may have crashed. */
  readonly isResumed: boolean;
}

const fields = `'id', id, 'service', service, 'to', consumer, 'types', types, 'since', ${isoTextOf('since')}, 'total', total,
  'oldest', ${isoTextOf('oldest')}, 'deletedUntil', ${isoTextOf('deleted_until')}, 'position', position::text, 'last', last::text,
  'status', coalesce(outcome, case when claim is not null and claimed_until > now() then 'running' else 'waiting' end),
  'sent', sent, 'error', error, 'actor', actor, 'createdAt', ${isoTextOf('created_at')}, 'finishedAt', ${isoTextOf('finished_at')}`;
const asJson = `json_build_object(${fields})::text as replay`;

const read = <Row = Replay>(database: Queryable, build: (parameter: Parameter) => string): Promise<readonly Row[]> =>
  queryJson(database, statementOf(build));

/** SQL. TypeORM returns the rows of an update in the usual form only through a SELECT. */
const rowsOf = (update: string): string => `with changed as (${update}) select * from changed`;

/** SQL: up to which time retention has deleted events of a service, if that is `since` or later. */
const deletedUntilOf = (service: string, since: string): string =>
  `(select until from eventing.deleted_events deleted where deleted.service = ${service} and until >= ${since})`;

export const storeReplay = async (database: Queryable, plan: ReplayPlan, actor: string): Promise<Replay> => {
  const [replay] = await read(
    database,
    (parameter) => `
      insert into eventing.replays (service, consumer, types, since, total, oldest, deleted_until, position, last, inbox_ms, actor)
      select *, ${parameter(storable(actor))}::text from json_to_record(${parameter(JSON.stringify(plan))}::text::json) as plan (
        service text, "to" text, types text[], since timestamptz, total bigint, oldest timestamptz, "deletedUntil" timestamptz,
        position bigint, last bigint, "inboxMs" float8)
      returning ${asJson}`,
  );
  return replay as Replay;
};

/** `id` can be any text. */
export const findReplay = async (database: Queryable, id: string): Promise<Replay | undefined> =>
  (await read(database, (parameter) => `select ${asJson} from eventing.replays where ${hasId(id, parameter)}`))[0];

/** The replays of one service or of all: first those that have not ended, then the newest. */
export const listReplays = (database: Queryable, service: string | undefined, limit: number): Promise<readonly Replay[]> =>
  read(
    database,
    (parameter) => `select ${asJson} from eventing.replays ${service ? `where service = ${parameter(service)}::text` : ''}
                    order by outcome is not null, created_at desc, id limit ${parameter(limit)}::integer`,
  );

/** SQL: the changes that cancel a replay. */
const asCancelled = `outcome = 'cancelled', finished_at = now(), claim = null, error = null`;

/** Resolves with undefined when there is no such replay, or it has ended. The consumer still handles the events that were sent. */
export const cancelReplay = async (database: Queryable, id: string): Promise<Replay | undefined> => {
  const [replay] = await read(database, (parameter) =>
    rowsOf(`update eventing.replays set ${asCancelled}
                    where ${hasId(id, parameter)} and outcome is null returning ${asJson}`),
  );
  return replay;
};

const hasId = (id: string, parameter: Parameter): string => (isUuid(id) ? `id = ${parameter(id)}::text::uuid` : 'false');

/**
 * SQL: the first unfinished replay of each consumer. A consumer's replays run one after another, which keeps the order of its
 * subjects. The query jumps from consumer to consumer in the index, because resending scattered events can store thousands of
 * replays.
 */
const nextReplays = (service: string): string =>
  `with recursive first_open as (
     (select consumer, id, claim, claimed_until from eventing.replays
      where service = ${service}::text and outcome is null order by consumer, created_at, id limit 1)
     union all
     select later.* from first_open, lateral (
       select consumer, id, claim, claimed_until from eventing.replays
       where service = ${service}::text and outcome is null and consumer > first_open.consumer
       order by consumer, created_at, id limit 1) later)
   select id, claim as earlier, coalesce(claimed_until, now()) as due from first_open`;

/** SQL: when a replay of the service can be claimed. */
export const firstDueReplay = (service: string): string => `select min(due) from (${nextReplays(service)}) next`;

export const claimReplays = (database: Queryable, service: string, ms: number): Promise<readonly ClaimedReplay[]> =>
  read<ClaimedReplay>(database, (parameter) =>
    rowsOf(`
      update eventing.replays set claim = gen_random_uuid(), claimed_until = ${after(parameter(`${ms}`))}
      from (${nextReplays(parameter(service))}) next (next_id, earlier, due) where id = next_id and outcome is null and ${isUnclaimed}
      returning json_build_object(${fields}, 'claim', claim, 'inboxMs', inbox_ms, 'isResumed', earlier is not null)::text as replay`),
  );

export interface ReplayChange extends Pick<Replay, 'position' | 'sent' | 'error'> {
  /** The replay cannot be claimed for this long. */
  readonly ms: number;
  /** Gives up the claim. */
  readonly end?: 'done' | 'failed' | 'released';
}

/** Resolves with false when the replay was cancelled, or another instance has it. */
export const changeReplay = async (
  database: Queryable,
  { id, claim }: ClaimedReplay,
  { position, sent, error, ms, end }: ReplayChange,
): Promise<boolean> => {
  const statement = statementOf((parameter) => {
    const count = `${parameter(`${sent}`)}::text::bigint`;
    const changes = [
      `position = greatest(position, ${parameter(position)}::text::bigint), sent = greatest(sent, ${count}), total = greatest(total, ${count})`,
      `error = ${error === null ? 'null' : `${parameter(storable(error))}::text`}, claimed_until = ${after(parameter(`${ms}`))}`,
    ];
    if (end) changes.push('claim = null');
    if (end && end !== 'released') changes.push(`outcome = '${end}', finished_at = now()`);
    // If fewer events were sent than planned, retention may have deleted some during the replay, so `deleted_until` is read again.
    if (end === 'done')
      changes.push(
        `deleted_until = case when ${count} < total then ${deletedUntilOf('replays.service', 'since')} else deleted_until end`,
      );
    return rowsOf(`update eventing.replays set ${changes.join(', ')}
            where id = ${parameter(id)}::text::uuid and claim = ${parameter(claim)}::text::uuid returning 1 as one`);
  });
  return (await database.query(statement)).length > 0;
};

/** For the removal of a consumer. */
export const cancelReplaysTo = async (database: Queryable, consumer: string): Promise<void> => {
  await database.query({
    text: `update eventing.replays set ${asCancelled} where consumer = $1::text and outcome is null`,
    values: [consumer],
  });
};
