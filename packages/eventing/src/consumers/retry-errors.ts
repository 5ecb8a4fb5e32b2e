// The last error of an event that waits for a retry on RabbitMQ. An error can quote personal data, so it is kept in eventing.letter_errors, where
// erasure and retention find it, and not in eventing.retries.
import type { Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { extensionsOf } from '../core/extensions.js';
import { arrayIn, arrayOf, storable, uuidOf } from '../postgres/sql.js';
import { errorTextOf } from '../queue/stored-messages.js';

/** The key of a row in eventing.retries, without its consumer. */
interface RetryKey {
  readonly source: string;
  readonly id: string;
}

/** `erase` finds an error by the subject and the extensions of its event. */
export interface RetryError {
  readonly error: string;
  readonly subject: string;
  readonly extensions: object;
}

export const buildRetryError = (event: CloudEvent, error: string): RetryError => ({
  error: errorTextOf(error),
  subject: event.subject,
  extensions: extensionsOf(event),
});

/** The id in eventing.letter_errors that belongs to a row of eventing.retries. */
export const retryErrorId = (consumer: string, { source, id }: RetryKey): string =>
  uuidOf(JSON.stringify([consumer, source, id]));

/**
 * Stores errors that happened `ageMs` ago. The column `redriven_at` gets the time of the failure, so that the row expires.
 *
 * A slow write can arrive after its event was erased, and must not bring personal data back. So it skips an event that has an inbox record or has
 * become a dead letter. `erase` adds an inbox record for the service's own events, and the shop erases only events that are handled or discarded.
 */
export const storeRetryErrors = async (
  database: Queryable,
  consumer: string,
  errors: readonly (RetryKey & RetryError & { readonly ageMs: number })[],
): Promise<void> => {
  if (errors.length === 0) return;
  const rows = errors.map((error) => ({ ...error, errorId: retryErrorId(consumer, error) }));
  await database.query({
    text: `insert into eventing.letter_errors as known (id, consumer, subject, extensions, error, redriven_at)
           select "errorId", $1::text, subject, extensions, error, now() - "ageMs" * interval '1 ms'
           from json_to_recordset($2::text::json) as failure (
             "errorId" uuid, source text, id text, subject text, extensions jsonb, error text, "ageMs" float8)
           where exists (select from eventing.retries
                         where source = failure.source and id = failure.id and service = $1::text and kind <> 'dead letter' offset 0)
             and not exists (select from eventing.inbox where source = failure.source and id = failure.id and service = $1::text offset 0)
           order by "errorId"
           on conflict (id) do update set error = excluded.error, redriven_at = excluded.redriven_at
           where known.redriven_at <= excluded.redriven_at`,
    values: [consumer, JSON.stringify(rows, (_name, value: unknown) => (typeof value === 'string' ? storable(value) : value))],
  });
};

export const deleteRetryErrors = async (database: Queryable, consumer: string, keys: readonly RetryKey[]): Promise<void> => {
  if (keys.length === 0) return;
  await database.query({
    text: `delete from eventing.letter_errors where id = any (${arrayIn('$1', 'uuid')})`,
    values: [arrayOf(keys.map((key) => retryErrorId(consumer, key)))],
  });
};
