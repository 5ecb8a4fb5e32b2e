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

/** SQL: the positions of refused events and of those that wait for them. `service` is SQL. */
export const refusedPositions = (service: string): string =>
  `select position from eventing.refused_events where service = ${service}::text`;

/** The refused events of a service, oldest first. */
export const listRefusedEvents = async (database: Queryable, service: string, limit = 100): Promise<readonly StoredRefusal[]> => {
  const ofSubject = `${refusedPositions('$1')} and subject = held.subject order by position`;
  const rows = await database.query<Named & Record<'attempts' | 'refused' | 'due' | 'waiting', number | string>>({
    text: `select log.id, log.type, log.subject, error, attempts, (extract(epoch from refused_at) * 1000)::float8 as refused,
             (extract(epoch from due) * 1000)::float8 as due,
             (select count(*)::integer from (${ofSubject} offset 1 limit 5000) later) as waiting
           from (select * from eventing.refused_subjects where service = $1::text and attempts > 0
                 order by refused_at, subject limit $2::integer) held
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
 * Gives up a refused event, so that later events of its subject leave. It stays in the log like a published one. Resolves with false when no
 * such event is held.
 */
export const discardRefusedEvent = async (database: Queryable, service: string, eventId: string): Promise<boolean> => {
  const rows = await database.query({
    text: `with discarded as (
             delete from eventing.refused_events held
             where service = $1::text and (select id from eventing.event_log where position = held.position) = $2::text
             returning subject)
           update eventing.refused_subjects set due = now(), attempts = 0
           where service = $1::text and subject in (select subject from discarded) returning 1 as freed`,
    values: [service, eventId],
  });
  return rows.length > 0;
};

export const describeRefusal = (service: string, { id, type, subject, error }: Named): string =>
  `The event ${id} (${type}, subject ${JSON.stringify(subject)}) was refused: ${error.replace(/\.$/, '')}. ` +
  'It is tried again, and later events of its subject wait. Remove the cause, or run: ' +
  // Events of other producers can have any id.
  `npx @ordermill/eventing discard --service ${service} --id ${/^\w[\w.:-]*$/.test(id) ? id : 'ID'}`;
