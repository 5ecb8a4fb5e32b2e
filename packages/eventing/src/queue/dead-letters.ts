import { randomUUID } from 'node:crypto';
import { identityOf } from '../core/codec.js';
import type { Queryable } from '../core/database-client.js';
import { DeadLetterStore, type Envelope, type Failure, type Message } from '../core/ports.js';
import { arrayIn, storable } from '../postgres/sql.js';
import { base64Of } from './stored-messages.js';

/** What the table eventing.dead_letters keeps of a failure. `storeDeadLetter` and `JobStore.deadLetter` pass it as JSON. */
export const letterOf = (message: Pick<Message, 'body' | 'envelope' | 'earlier' | 'firstFailedAt'>, failure: Failure) => {
  const { body, envelope, earlier, firstFailedAt = new Date() } = message;
  const { reason, error, stack, tries, event, letterId = randomUUID() } = failure;
  const { type, subject, eventId } = event ? { ...event, eventId: event.id } : identityOf(body);
  const textOf = (text: string | null): string | null => text && storable(text);
  return {
    letter_id: letterId,
    type: textOf(type),
    subject: textOf(subject),
    event_id: textOf(eventId),
    reason,
    error: textOf(error),
    stack: textOf(stack),
    tries: (earlier?.tries ?? 0) + tries,
    failed: (earlier?.firstFailedAt ?? firstFailedAt).getTime(),
    // The table has no column for the source, which a discard needs for the inbox record.
    envelope: JSON.stringify({ envelope, source: event?.source }),
  };
};

export const storeDeadLetter = async (
  database: Queryable,
  consumer: string,
  message: Parameters<typeof letterOf>[0],
  failure: Failure,
): Promise<void> => {
  await database.query({
    text: `insert into eventing.dead_letters (service, body, tries, first_failed_at,
             type, subject, event_id, reason, error, stack, letter_id, envelope)
           select $1::text, decode($2::text, 'base64'), tries, to_timestamp(failed / 1000),
             type, subject, event_id, reason, error, stack, letter_id, envelope
           from json_to_record($3::text::json) as letter (letter_id uuid, type text, subject text, event_id text,
             reason text, error text, stack text, tries integer, failed float8, envelope text)
           on conflict (letter_id) do nothing`,
    values: [consumer, base64Of(message.body), JSON.stringify(letterOf(message, failure))],
  });
};

/**
 * Moves dead letters of a consumer into eventing.jobs, in their order and in one statement. Resolves with their number. A letter that another
 * caller has moved or deleted is left out. `edited` replaces the body.
 */
export const moveLettersToJobs = async (
  database: Queryable,
  consumer: string,
  letterIds: readonly string[],
  edited?: Uint8Array,
): Promise<number> => {
  const { eventId = null, type = null, subject = null } = edited ? identityOf(edited) : {};
  // The column `envelope` holds a JSON object as text. A letter has `{"envelope":…}` there, with the exchange, routing key and properties
  // of its message. The job needs `{"envelope":…,"earlier":…}`, which adds the earlier failures.
  // Earlier releases left the column null, so the object is built for their letters.
  const letterJson = `coalesce(envelope, case when type is not null then json_build_object('envelope', json_build_object(
    'exchange', '', 'routingKey', type, 'properties', json_strip_nulls(json_build_object('messageId', event_id, 'type', type))))::text end)`;
  const earlierJson = `json_build_object('tries', tries, 'firstFailedAt', floor(extract(epoch from first_failed_at) * 1000), 'letterId', letter_id)`;
  // The key is appended as text, because PostgreSQL's JSON functions refuse an envelope that contains NUL. So the closing brace becomes
  // a comma: `{"envelope":…}` turns into `{"envelope":…,`, and null or `{}` into `{`.
  const unclosedLetterJson = `coalesce(left(nullif(${letterJson}, '{}'), -1) || ',', '{')`;
  const rows = await database.query<{ id: string }>({
    text: `with moved as (
             delete from eventing.dead_letters where service = $1::text and letter_id = any (${arrayIn('$2', 'uuid')}) returning *)
           insert into eventing.jobs (consumer, due, event_id, type, subject, body, envelope)
           select service, now() + row_number() over (order by id) * interval '1 microsecond',
             coalesce($4::text, event_id, ''), coalesce($5::text, type, ''), coalesce($6::text, subject, ''),
             coalesce(decode($3::text, 'base64'), body),
             ${unclosedLetterJson} || '"earlier":' || ${earlierJson}::text || '}'
           from moved returning id::text as id`,
    values: [
      consumer,
      `{${letterIds.join()}}`,
      edited ? base64Of(edited) : null,
      ...[eventId, type, subject].map((text) => text && storable(text)),
    ],
  });
  // `getJob` finds a job by its source. A letter has no column for it, so it is copied from the record of the job's failure.
  if (rows.length > 0)
    await database.query({
      text: `update eventing.jobs
             set source = (select source from eventing.job_results where event_id = jobs.event_id and consumer = jobs.consumer and state = 'failed' limit 1)
             where id = any (array(select id from eventing.jobs where id = any (${arrayIn('$1', 'uuid')}) and source is null for update skip locked))`,
      values: [`{${rows.map(({ id }) => id).join()}}`],
    });
  return rows.length;
};

/** Stores dead letters of the in-process bus in the database of the service that could not handle them. */
export class PostgresDeadLetterStore extends DeadLetterStore {
  constructor(private readonly databaseOf: (service: string) => Queryable) {
    super();
  }

  override park(service: string, body: Uint8Array, failure: Failure, firstFailedAt: Date, envelope?: Envelope): Promise<void> {
    return storeDeadLetter(this.databaseOf(service), service, { body, firstFailedAt, envelope }, failure);
  }
}
