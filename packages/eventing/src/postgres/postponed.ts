import type { Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import type { Message, Postponement } from '../core/ports.js';
import { storable } from './inbox.js';
import { after, base64Of, envelopeOf, postponedOf } from './stored-messages.js';

export interface PostponedMessage {
  readonly message: Message;
  readonly event: Pick<CloudEvent, 'id' | 'type' | 'subject'>;
  readonly postponement: Postponement;
  /** Present when it waits for a retry. */
  readonly error?: string;
}

const mostStoredBytes = 4 * 1024 * 1024;

/** Adds messages of a bus to eventing.jobs, in their order and with their failures so far. After a rejection, some may be stored. */
export const storePostponed = async (database: Queryable, consumer: string, all: readonly PostponedMessage[]): Promise<void> => {
  let rows: object[] = [];
  let bytes = 0;
  for (const [index, one] of all.entries()) {
    rows.push(rowOf(one));
    bytes += one.message.body.length;
    if (bytes < mostStoredBytes && index < all.length - 1) continue;
    // A microsecond for each row keeps their order.
    await database.query({
      text: `insert into eventing.jobs (consumer, due, rounds, first_failed_at, postponed, error, event_id, type, subject, body, envelope)
             select $1::text, ${after('ms')} + place * interval '1 microsecond', rounds, to_timestamp(failed / 1000), postponed, error,
               id, type, subject, decode(body, 'base64'), envelope
             from rows from (json_to_recordset($2::text::json)
                 as (ms float8, rounds integer, failed float8, postponed text, error text, id text, type text, subject text, body text, envelope text))
               with ordinality job (ms, rounds, failed, postponed, error, id, type, subject, body, envelope, place)`,
      values: [consumer, JSON.stringify(rows)],
    });
    [rows, bytes] = [[], 0];
  }
};

const rowOf = ({ message, event, postponement, error }: PostponedMessage): object => {
  const { failedDeliveries, firstFailedAt, envelope } = message;
  // RabbitMQ's receiver gives every message a `firstFailedAt`.
  const hasFailed = failedDeliveries > 0 || envelope?.properties.headers?.['x-ordermill-first-failed-at'] !== undefined;
  return {
    ms: postponement.ms,
    rounds: failedDeliveries,
    failed: hasFailed || error !== undefined ? firstFailedAt?.getTime() : undefined,
    postponed: postponedOf(postponement),
    error: error && storable(error.slice(0, 2_000)),
    id: storable(event.id),
    type: storable(event.type),
    subject: storable(event.subject),
    body: base64Of(message.body),
    envelope: envelopeOf(message),
  };
};
