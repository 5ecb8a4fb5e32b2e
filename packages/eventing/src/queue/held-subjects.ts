import type { Queryable } from '../core/database-client.js';
import type { Problem } from '../core/ports.js';
import { InvalidValue } from '../core/validation.js';
import { isHandledLive } from '../postgres/instances.js';
import { firstRows } from '../postgres/sql.js';

/** A subject of an ordered consumer whose first event has failed. */
export interface HeldSubject {
  readonly source: string;
  readonly subject: string;
  /** The failed event and those that wait for it. */
  readonly events: number;
  readonly eventId: string;
  readonly type: string;
  readonly error: string;
  readonly firstFailedAt: Date;
  /** Null while a dead letter holds the subject. */
  readonly nextAttemptAt: Date | null;
  readonly letterId: string | null;
}

export interface HeldCounts {
  readonly subjects: number;
  readonly events: number;
  /** Subjects that a dead letter holds. */
  readonly parked: number;
}

type Row = Record<'source' | 'subject' | 'events' | 'event' | 'type' | 'error' | 'failed', string> &
  Record<'next' | 'letter', string | null>;

/** The maximum number of a consumer's held subjects that a count or a list reads. */
const maxSubjects = 5_000;

/** SQL: held subjects of the consumer $1, in the order of an index: those that a dead letter holds come first. */
const someHeld = `(select * from eventing.held_subjects where consumer = $1::text and error is not null
                   order by letter_id limit ${maxSubjects}) held_subjects`;

/** Subjects that a dead letter holds come first, then the oldest. Looks at 5,000 subjects. */
export const listHeldSubjects = async (database: Queryable, consumer: string, limit: number): Promise<readonly HeldSubject[]> => {
  const rows = await database.query<Row>({
    text: `select source, subject, (tail - head + 1)::text as events, event_id as event, type, error, letter_id::text as letter,
             (extract(epoch from first_failed_at) * 1000)::text as failed,
             case when letter_id is null then (extract(epoch from due) * 1000)::text end as next
           from (select * from ${someHeld}
                 order by letter_id is null, first_failed_at limit $2::integer) held
           cross join lateral (
             select event_id, type from eventing.held_events where subject_id = held.id and position = head offset 0) event
           order by letter_id is null, first_failed_at`,
    values: [consumer, limit],
  });
  return rows.map(({ events, event: eventId, letter: letterId, failed, next, ...texts }) => ({
    ...texts,
    events: Number(events),
    eventId,
    letterId,
    firstFailedAt: new Date(Number(failed)),
    nextAttemptAt: next === null ? null : new Date(Number(next)),
  }));
};

/** Counts up to 5,000 subjects. */
export const countHeld = async (database: Queryable, consumer: string): Promise<HeldCounts> => {
  const [row] = await database.query<Record<keyof HeldCounts, string>>({
    text: `select count(*)::text as subjects, coalesce(sum(tail - head + 1), 0)::text as events, count(letter_id)::text as parked
           from ${someHeld}`,
    values: [consumer],
  });
  return { subjects: Number(row?.subjects), events: Number(row?.events), parked: Number(row?.parked) };
};

/**
 * Refuses to turn `ordered` off while events wait in the tables of ordered consumers, because later events would overtake them.
 *
 * During a rolling update, the queue stays ordered and is never empty. So with `joinsOthers`, waiting events are allowed if
 * another instance runs the consumer and none of them has failed.
 */
export const checkNoneHeld = async (database: Queryable, consumer: string, joinsOthers: boolean): Promise<void> => {
  const text = `select 1 as found from eventing.held_subjects where consumer = $1::text
                  and not (${joinsOthers} and error is null and ${isHandledLive('$1::text')}) limit 1`;
  if ((await database.query({ text, values: [consumer] })).length > 0)
    throw new InvalidValue(`ordered: ${consumer} still holds events. Keep ordered: true until they are handled or discarded.`);
};

export const readHeldProblems = async (database: Queryable, consumer: string): Promise<readonly Problem[]> => {
  const [first] = await listHeldSubjects(database, consumer, 1);
  if (!first) return [];
  const { subjects } = await countHeld(database, consumer);
  const { subject, type, eventId, error, nextAttemptAt } = first;
  const others = subjects > 1 ? ` and ${subjects === maxSubjects ? 'at least ' : ''}${subjects - 1} more` : '';
  const next = nextAttemptAt ? `It will be retried at ${nextAttemptAt.toISOString()}.` : 'Redrive or discard its dead letter.';
  const message = `${consumer} holds the subject ${subject}${others}, because ${type} ${eventId} failed (${error}). ${next}`;
  return [{ code: 'held_subjects', message }];
};

const eventsAtOnce = 2_000;

/**
 * A duplicate of a handled event can wait behind a dead letter until its inbox record has expired, and would then take effect
 * again. So before retention deletes the records older than `cutoff`, this sets the time of waiting events' records to
 * `cutoff`, which keeps them. It stops early if `signal` aborts.
 */
export const keepRecordsOfHeld = async (
  database: Queryable,
  service: string,
  cutoff: string,
  signal: AbortSignal,
): Promise<void> => {
  type Cursor = Record<'subject' | 'position', string>;
  let after: Cursor | undefined = { subject: '00000000-0000-0000-0000-000000000000', position: '0' };
  while (after && !signal.aborted) {
    const edges: readonly Cursor[] = await database.query<Cursor>({
      text: `with event as (
               ${firstRows(
                 `select subject_id, position, event_id from eventing.held_events
               where (subject_id, position) > ($3::text::uuid, $4::text::bigint) order by subject_id, position`,
                 eventsAtOnce,
               )}),
             kept as (
               insert into eventing.inbox as known (source, id, service, handled_at)
               select distinct held.source, event_id, consumer, $2::text::timestamptz
               from event cross join lateral (select * from eventing.held_subjects where id = subject_id offset 0) held
               where starts_with(consumer, $1::text || '.') and (error is not null or head > 1) and $2::text::timestamptz > (
                 select handled_at from eventing.inbox where source = held.source and id = event_id and service = consumer)
               order by held.source, event_id, consumer
               on conflict (source, id, service) do update set handled_at = greatest(known.handled_at, excluded.handled_at))
             select subject_id::text as subject, position::text as position
             from (select * from event order by subject_id, position offset ${eventsAtOnce - 1}) edge`,
      values: [service, cutoff, after.subject, after.position],
    });
    [after] = edges;
  }
};
