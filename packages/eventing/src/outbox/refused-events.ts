import { adviseCommand } from '../core/advice.js';
import type { Queryable } from '../core/database-client.js';

/** The first unpublished event of a subject that the broker has refused. */
export interface StoredRefusal {
  readonly id: string;
  readonly type: string;
  readonly subject: string;
  readonly error: string;
  readonly attempts: number;
  readonly refusedAt: Date;
  readonly nextAttemptAt: Date;
  /** Later events of the subject, counted up to 5,000. */
  readonly waiting: number;
}

type Named = Pick<StoredRefusal, 'id' | 'type' | 'subject' | 'error'>;

/** SQL: the positions of refused events and of those that wait for them, in the order of an index. `service` is SQL. */
export const refusedPositions = (service: string): string =>
  `select position from eventing.refused_events where service = ${service}::text order by subject, position`;

/** The refused events of a service, oldest first. Of more than 5,000 subjects, it looks at those that are tried next. */
export const listRefusedEvents = async (database: Queryable, service: string, limit = 100): Promise<readonly StoredRefusal[]> => {
  const ofSubject = `select position from eventing.refused_events where service = $1::text and subject = held.subject order by subject, position`;
  const rows = await database.query<Named & Record<'attempts' | 'refused' | 'due' | 'waiting', number | string>>({
    text: `select log.id, log.type, log.subject, error, attempts, (extract(epoch from refused_at) * 1000)::float8 as refused,
             (extract(epoch from due) * 1000)::float8 as due,
             (select count(*)::integer from (${ofSubject} offset 1 limit 5000) later) as waiting
           from (select * from (select * from eventing.refused_subjects where service = $1::text order by due limit 5000) soonest
                 where attempts > 0 order by refused_at, subject limit $2::integer) held
           cross join lateral (select * from eventing.event_log where position = (${ofSubject} limit 1) offset 0) log
           order by refused_at, log.position`,
    values: [service, limit],
  });
  return rows.map(({ attempts, refused, due, waiting, ...event }) => ({
    ...event,
    attempts: Number(attempts),
    refusedAt: new Date(Number(refused)),
    nextAttemptAt: new Date(Number(due)),
    waiting: Number(waiting),
  }));
};

/**
 * Drops a refused event, so that later events of its subject can be published. It stays in the log like a published event. Resolves
 * with false if there is no such refused event.
 */
export const discardRefusedEvent = async (database: Queryable, service: string, eventId: string): Promise<boolean> => {
  let isDiscarded = false;
  // Event ids are not indexed, so scan in batches.
  for (let after: string | null = '0'; after !== null;) {
    const rows: readonly { freed: number | string; edge: string | null }[] = await database.query({
      text: `with next as (select position, service from eventing.refused_events where position > $3::text::bigint order by position limit 5000),
             discarded as (
               delete from eventing.refused_events where position = any (array(
                 select position from next
                 where service = $1::text and (select id from eventing.event_log where position = next.position) = $2::text))
               returning subject),
             freed as (
               update eventing.refused_subjects set due = now(), attempts = 0
               where service = $1::text and subject = any (array(select subject from discarded)) returning 1)
             select (select count(*)::integer from freed) as freed, case when count(*) = 5000 then max(position)::text end as edge from next`,
      values: [service, eventId, after],
    });
    isDiscarded ||= Number(rows[0]?.freed) > 0;
    after = rows[0]?.edge ?? null;
  }
  return isDiscarded;
};

export const explainRefusal = ({ id, type, subject, error }: Named): string =>
  `The event ${id} (${type}, subject ${JSON.stringify(subject)}) was refused: ${error.replace(/\.$/, '')}. ` +
  'It is tried again, and later events of its subject wait. Remove the cause: if a queue is full, start its consumer or raise its limit.';

/** As `explainRefusal`, and also offers the command that discards the event. */
export const describeRefusal = (service: string, event: Named): string => {
  // Events of other producers can have any id.
  const id = /^\w[\w.:-]*$/.test(event.id) ? event.id : 'ID';
  return `${explainRefusal(event)} To lose the event instead, run: ${adviseCommand(`discard --service ${service} --id ${id}`)}`;
};
