import { randomUUID } from 'node:crypto';
import { identityOf } from '../core/codec.js';
import type { Queryable } from '../core/database-client.js';
import { DeadLetterStore, type Envelope, type Failure, type Message } from '../core/ports.js';
import { storable } from './inbox.js';
import { base64Of, envelopeOf } from './stored-messages.js';

/** What the table eventing.dead_letters keeps of a failure. `insertLetters` reads a list of these as JSON. */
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
    envelope: envelopeOf({ envelope }),
  };
};

/** SQL: the fields of `letterOf`. */
export const letterFields =
  'letter_id uuid, type text, subject text, event_id text, reason text, error text, stack text, tries integer, failed float8, envelope text';

/** SQL: stores the rows of a query that has `consumer`, `body` and `letterFields`. */
export const insertLetters = (rows: string): string => `
  insert into eventing.dead_letters (service, body, tries, first_failed_at, type, subject, event_id, reason, error, stack, letter_id, envelope)
  select consumer, body, tries, to_timestamp(failed / 1000), type, subject, event_id, reason, error, stack, letter_id, envelope
  from (${rows}) letter on conflict (letter_id) do nothing`;

export const storeDeadLetter = async (
  database: Queryable,
  consumer: string,
  message: Parameters<typeof letterOf>[0],
  failure: Failure,
): Promise<void> => {
  await database.query({
    text: insertLetters(
      `select $1::text as consumer, decode($2::text, 'base64') as body, * from json_to_record($3::text::json) as known (${letterFields})`,
    ),
    values: [consumer, base64Of(message.body), JSON.stringify(letterOf(message, failure))],
  });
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
