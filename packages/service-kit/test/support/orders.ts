import { randomUUID } from 'node:crypto';
import type { Database } from '@ordermill/eventing/event-sourcing';

export const basics = { userId: 'ann', amount: '20.00', currency: 'EUR' };

/** Writes an event into the log of the order service, whose relay publishes it. */
export const appendOrderEvent = async (database: Database, type: string, data: object = basics, subject = randomUUID()) => {
  await database.query({
    text: `insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal, service)
           values ($1, 1, $1, $2, 1, $3, now(), $4, $5, false, $6)`,
    values: [randomUUID(), type, subject, data, { source: '/order', actor: 'test', correlationid: subject }, database.service],
  });
  return subject;
};
