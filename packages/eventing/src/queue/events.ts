import { createHash } from 'node:crypto';
import { inChunks } from '../core/collections.js';
import type { Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import type { Message, Postponement } from '../core/ports.js';
import { after, sourceIfTracked, storable } from '../postgres/sql.js';
import { base64Of, envelopeOf, errorTextOf, readMessage, stateOf } from './stored-messages.js';
import { type QueueTable, usualClaimMs } from './table.js';

/** The events of a consumer without `ordered`. Events and timers have an index each, so that a search for one kind never scans a backlog of the other. */
export const eventsTable: QueueTable = {
  kind: 'events',
  name: 'eventing.jobs',
  functions: 'events',
  claimMs: usualClaimMs,
  afterLastFailure: 'dead-letter',
  toMessage: readMessage,
  moveTimes: (earlier) => `update eventing.jobs set ${earlier('due', 'first_failed_at')} where key is null`,
};

export interface PostponedMessage {
  readonly message: Message;
  readonly event: Pick<CloudEvent, 'id' | 'type' | 'subject'> & { readonly source?: string };
  readonly postponement: Postponement;
  /** Present when it waits for a retry. */
  readonly error?: string;
}

/** Adds messages of a bus to eventing.jobs, in their order and with their failures so far. After a rejection, some may be stored. */
export const storePostponed = async (database: Queryable, consumer: string, all: readonly PostponedMessage[]): Promise<void> => {
  for (const chunk of inChunks(all, ({ message }) => message.body.length)) {
    // A microsecond for each row keeps their order.
    await database.query({
      text: `insert into eventing.jobs (consumer, due, rounds, first_failed_at, postponed, error, event_id, type, subject, body, envelope, source)
             select $1::text, ${after('ms')} + place * interval '1 microsecond', rounds, to_timestamp(failed / 1000), postponed, error,
               id, type, subject, decode(body, 'base64'), envelope, ${sourceIfTracked('$1::text', 'source')}
             from rows from (json_to_recordset($2::text::json)
                 as (ms float8, rounds integer, failed float8, postponed text, error text, id text, type text, subject text, body text, envelope text,
                   source text))
               with ordinality job (ms, rounds, failed, postponed, error, id, type, subject, body, envelope, source, place)`,
      values: [consumer, JSON.stringify(chunk.map(rowOf))],
    });
  }
};

/**
 * After a restart, the relay can publish an event again whose retry is already stored. This leaves out such events, because the
 * stored row has their count of attempts.
 */
export const withoutStoredCopies = async (
  database: Queryable,
  consumer: string,
  all: readonly PostponedMessage[],
): Promise<readonly PostponedMessage[]> => {
  const ids = all.flatMap(({ message, event }) => (message.redelivered ? storable(event.id) : []));
  if (ids.length === 0) return all;
  const rows = await database.query<{ hash: string }>({
    text: `select encode(sha256(body), 'hex') as hash from eventing.jobs
           where consumer = $1::text and key is null and event_id in (select json_array_elements_text($2::text::json))`,
    values: [consumer, JSON.stringify(ids)],
  });
  const stored = new Set(rows.map(({ hash }) => hash));
  return all.filter(
    ({ message }) => !message.redelivered || !stored.has(createHash('sha256').update(message.body).digest('hex')),
  );
};

const rowOf = ({ message, event, postponement, error }: PostponedMessage): object => {
  const { failedDeliveries, firstFailedAt, envelope } = message;
  // `firstFailedAt` alone proves no failure, because RabbitMQ's receiver gives every message one.
  const hasFailed = failedDeliveries > 0 || envelope?.properties.headers?.['x-ordermill-first-failed-at'] !== undefined;
  return {
    ms: postponement.ms,
    rounds: failedDeliveries,
    failed: hasFailed || error !== undefined ? firstFailedAt?.getTime() : undefined,
    postponed: stateOf({ postponed: postponement.postponed, attempts: message.attempts }),
    error: error && errorTextOf(error),
    id: storable(event.id),
    source: event.source && storable(event.source),
    type: storable(event.type),
    subject: storable(event.subject),
    body: base64Of(message.body),
    envelope: envelopeOf(message),
  };
};
