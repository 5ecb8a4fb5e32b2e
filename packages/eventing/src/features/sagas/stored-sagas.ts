import { wholeNumber } from '../../core/checks.js';
import { serviceOf } from '../../core/consumer-names.js';
import { type Queryable, queryJson } from '../../core/database-client.js';
import { newId } from '../../core/event.js';
import { InvalidValue } from '../../core/validation.js';
import { shorten } from '../../core/shorten.js';
import { isoTextOf, storable } from '../../postgres/sql.js';
import { bodyOfTimer, envelopeOfTimer } from '../../queue/timers.js';
import { keyPrefixOf, notStarted, timerTypes } from './names.js';
import type { SagaListOptions } from './saga.js';
import { isSaga } from './saga-rows.js';

// For operators, and for `get` and `list`. Nothing here locks a saga or needs its service. `consumer` is `SERVICE.NAME`, and times are ISO 8601.

export interface SagaCount {
  readonly service: string;
  readonly consumer: string;
  /** A step of the saga, `done`, `failed`, or `not started` for subjects that only have early events. */
  readonly step: string;
  /** Counted up to 10,000. */
  readonly count: number;
  /** When the first of them reached the step. */
  readonly oldest: string;
}

export interface StoredSaga {
  readonly consumer: string;
  readonly subject: string;
  readonly step: string;
  /** When it reached the step. */
  readonly since: string;
  readonly startedAt: string | null;
  readonly deadline: string | null;
  /** Why the saga failed. */
  readonly reason: string | null;
  /** Only with `withState`. */
  readonly state?: object;
}

export interface SagaFilter extends SagaListOptions {
  readonly consumer: string;
  /** Default: all but `not started`. */
  readonly step?: string | undefined;
  /** Leaves out `done` and `failed`. */
  readonly onlyRunning?: boolean | undefined;
  readonly withState?: boolean | undefined;
}

export interface SagaDetails extends StoredSaga {
  readonly state: object;
  readonly correlationId: string | null;
  readonly extensions: Readonly<Record<string, unknown>>;
  /** The last 50 changes of step, oldest first, with the event or timer that made each. */
  readonly history: readonly { readonly step: string; readonly at: string; readonly type: string; readonly eventId: string }[];
  /** The types that a failure would publish, in that order. */
  readonly undo: readonly string[];
  /**
   * Early events in the order of their arrival, at most 1,000. `hasFailed`: its handler has thrown, and it waits for a retry or is a dead letter.
   */
  readonly waiting: readonly {
    readonly eventId: string;
    readonly type: string;
    readonly storedAt: string;
    readonly hasFailed: boolean;
  }[];
  /** Events that no handler has taken: second starts, and events at or after the end. */
  readonly ignored: number;
  /** Whether an operator has asked to fail the saga, and the service has not done so yet. */
  readonly isFailRequested: boolean;
}

const limits = { counted: 10_000, page: 1_000, pageBytes: 8 * 1024 * 1024, reason: 2_000 };

/** SQL: the condition of the partial index by step. A query must repeat it, or PostgreSQL cannot use that index. */
const byStep = `step <> ''`;

/** SQL: the distinct values of a column, with one index lookup per value. `condition` fixes the index's earlier columns. */
const distinct = (column: string, condition = 'true'): string => `
  with recursive found (value) as (
    select min(${column}) from eventing.sagas where ${condition}
    union all
    select (select min(${column}) from eventing.sagas where ${condition} and ${column} > value) from found where value is not null)
  select value from found where value is not null`;

/** SQL: the fields of StoredSaga, for `json_build_object`. */
const fields = `'consumer', consumer, 'subject', subject, 'step', step, 'since', ${isoTextOf('since')},
  'startedAt', ${isoTextOf('started_at')}, 'deadline', ${isoTextOf('deadline')}, 'reason', reason`;

const read = <Row>(database: Queryable, text: string, values: readonly (string | number | null)[]): Promise<Row[]> =>
  queryJson(database, { text, values });

/** Counts sagas by consumer and step, for one service or for all. */
export const countSagas = (database: Queryable, service?: string): Promise<readonly SagaCount[]> =>
  read(
    database,
    `select json_build_object('service', split_part(name, '.', 1), 'consumer', name, 'step', present, 'count', count,
       'oldest', ${isoTextOf('oldest')})::text as json
     from (${distinct('consumer')}) consumers (name), lateral (${distinct('step', `consumer = name and ${byStep}`)}) steps (present), lateral (
       select count(*) as count, min(since) as oldest from (
         select since from eventing.sagas where consumer = name and step = present and ${byStep}
         order by since limit ${limits.counted}) first) counted
     where coalesce(split_part(name, '.', 1) = $1::text, true) order by name, present limit ${limits.counted}`,
    [service ?? null],
  );

/**
 * Lists sagas, beginning with those that have been in their step the longest. Only `nextCursor: null` marks the last page, because
 * a page can be short. Rejects with InvalidValue for an invalid filter.
 */
export const listSagas = async (
  database: Queryable,
  filter: SagaFilter,
): Promise<{ readonly data: readonly StoredSaga[]; readonly nextCursor: string | null }> => {
  const { consumer, step, onlyRunning = false, olderThanMs, limit = 100, cursor, withState = false } = filter;
  wholeNumber(1, limits.page)('limit', limit);
  if (olderThanMs !== undefined && !(typeof olderThanMs === 'number' && olderThanMs >= 0 && olderThanMs <= 1e14))
    throw new InvalidValue('olderThanMs: must be a number of milliseconds, 0 or more');
  const rows = await read<StoredSaga & { readonly found: number }>(
    database,
    `select json_build_object(${fields}, 'found', found ${withState ? `, 'state', state` : ''})::text as json from (
       select *, count(*) over () as found, row_number() over first as place,
         sum(${withState ? 'octet_length(state::text)' : '0'}) over (first rows between unbounded preceding and 1 preceding) as bytes
       from (
         select saga.* from (${distinct('step', `consumer = $1::text and ${byStep}`)}) steps (present), lateral (
           select * from eventing.sagas where consumer = $1::text and step = present and ${byStep}
             and (since, subject) > ($4::text::timestamptz, $5::text)
             and since <= coalesce(now() - $3::text::float8 * interval '1 millisecond', 'infinity')
           order by since, subject limit $6::integer + 1) saga
         where coalesce(present = $2::text, present <> '${notStarted}') ${onlyRunning ? `and present not in ('done', 'failed')` : ''}
         order by since, subject limit $6::integer + 1) page
       window first as (order by since, subject)) sized
     where place <= $6::integer and coalesce(bytes, 0) < ${limits.pageBytes} order by place`,
    [
      consumer,
      step === undefined ? null : storable(step),
      olderThanMs === undefined ? null : `${olderThanMs}`,
      ...parseCursor(cursor),
      limit,
    ],
  );
  const last = rows.at(-1);
  return {
    data: rows.map(({ found: _found, ...saga }) => saga),
    nextCursor: last && last.found > rows.length ? Buffer.from(`${last.since}${last.subject}`).toString('base64url') : null,
  };
};

/** A cursor is the 24 characters of an ISO time followed by a subject, in base64url. */
const parseCursor = (cursor: unknown): readonly [since: string, subject: string] => {
  if (cursor === undefined || cursor === null) return ['-infinity', ''];
  const text = typeof cursor === 'string' ? Buffer.from(cursor, 'base64url').toString() : '';
  const since = text.slice(0, 24);
  if (!/^[1-9]/.test(since) || new Date(since).toJSON() !== since)
    throw new InvalidValue('cursor: must be the nextCursor of an earlier page');
  return [since, storable(text.slice(24))];
};

/** Resolves with undefined unless the saga has started. */
export const findSaga = async (database: Queryable, consumer: string, subject: string): Promise<StoredSaga | undefined> => {
  const text = `select json_build_object(${fields}, 'state', state)::text as json from eventing.sagas where ${isSaga} and started_at is not null`;
  return (await read<StoredSaga>(database, text, [consumer, storable(subject)]))[0];
};

/** SQL: whether the timer that offers a row of eventing.saga_events is waiting or running, and has neither failed nor been postponed. */
export const isBeingOffered = (service: string, keyPrefix: string): string => `exists (
  select from eventing.jobs where key = ${keyPrefix}::text || saga_events.id::text and service = ${service}::text and error is null and postponed is null)`;

/** Also finds a subject that only has early events. */
export const readSaga = async (database: Queryable, consumer: string, subject: string): Promise<SagaDetails | undefined> => {
  const [saga] = await read<SagaDetails>(
    database,
    `select json_build_object(${fields}, 'state', state, 'history', history, 'ignored', ignored,
       'correlationId', metadata -> 'correlationid', 'extensions', metadata - 'correlationid',
       'undo', array(select event ->> 'type' from jsonb_array_elements(undo) with ordinality undone (event, place) order by place desc),
       'waiting', array(
         select json_build_object('eventId', event_id, 'type', type, 'storedAt', ${isoTextOf('stored_at')},
           'hasFailed', is_offered and not ${isBeingOffered('$3', '$4')})
         from eventing.saga_events where ${isSaga} order by position limit ${limits.page}),
       'isFailRequested', exists (select from eventing.jobs where key = $5::text || $2::text and service = $3::text))::text as json
     from eventing.sagas where ${isSaga}`,
    [consumer, storable(subject), serviceOf(consumer), keyPrefixOf(consumer, 'offer'), keyPrefixOf(consumer, 'fail')],
  );
  return saga;
};

/** A reason as it is stored. */
export const reasonOf = (text: string): string => storable(shorten(text, limits.reason));

/**
 * Sets a timer with which the service fails a saga, as `fail(reason)` does, as soon as it runs. The timer has the extensions of the saga. It does
 * nothing if the saga has ended by then. Resolves with false when no such saga runs. A second request changes nothing.
 */
export const requestSagaFailure = async (
  database: Queryable,
  consumer: string,
  subject: string,
  reason: string,
): Promise<boolean> => {
  const text = `select metadata::text as json from eventing.sagas where ${isSaga} and started_at is not null and ended_at is null`;
  const [metadata] = await read<object>(database, text, [consumer, storable(subject)]);
  if (!metadata) return false;
  const key = keyPrefixOf(consumer, 'fail') + subject;
  const id = newId();
  const type = timerTypes.fail;
  const data = JSON.stringify({ reason: reasonOf(reason) });
  await database.query({
    text: `insert into eventing.jobs (consumer, subject, service, key, id, event_id, type, body, envelope)
           values ($1::text, $2::text, $3::text, $4::text, $5::text::uuid, $5::text, $6::text, convert_to($7::text, 'UTF8'), $8::text)
           on conflict do nothing`,
    values: [
      consumer,
      subject,
      serviceOf(consumer),
      key,
      id,
      type,
      bodyOfTimer({ key, id, type, subject, due: new Date(), data, metadata }),
      envelopeOfTimer(type),
    ],
  });
  return true;
};

/**
 * For the removal of a consumer. Deletes its sagas, but refuses without `force` while some have not ended. Resolves with whether it
 * has deleted any.
 */
export const removeSagas = async (database: Queryable, consumer: string, force = false): Promise<boolean> => {
  const [row] = await database.query<Record<'deleted' | 'open', number | string>>({
    text: `with deleted as (delete from eventing.sagas where consumer = $1::text returning ended_at),
           early as (delete from eventing.saga_events where consumer = $1::text)
           select count(*)::integer as deleted, (count(*) - count(ended_at))::integer as open from deleted`,
    values: [consumer],
  });
  if (!force && Number(row?.open) > 0)
    throw new Error(
      `Sagas of ${consumer} are running, or waiting to start: ${row?.open}. Let them end, or fail them in the console. With --force, they are deleted and nothing is undone.`,
    );
  return Number(row?.deleted) > 0;
};
