// A redrive deletes the dead letter, so the console keeps its error for the journey. Redrives and journeys also work for a role that
// has no right to use that table.
import { errorTextOf, extensionsOf, withRootCause } from '@ordermill/eventing/internal';
import type { AuditRow } from '../database/audit-log.js';
import { withoutAccess } from '../database/errors.js';
import type { ServiceDatabase } from '../database/service-database.js';
import type { DeadLetter } from './dead-letters.js';

/** Stores the errors of letters that are about to be redriven. `entryIds` are the ids of their entries in the audit log, in the same order. */
export const keepErrors = async (
  database: ServiceDatabase,
  letters: readonly DeadLetter[],
  entryIds: readonly string[],
): Promise<void> => {
  const rows = letters.flatMap((letter, index) => {
    const { service, eventId, subject, body } = letter;
    if (eventId === null) return []; // a journey finds errors by event id
    const texts = { subject: subject && storable(subject), error: errorTextOf(withRootCause(letter)) };
    return [{ id: entryIds[index], consumer: service, extensions: extensionsIn(body), ...texts }];
  });
  if (rows.length === 0) return;
  const text = `insert into eventing.letter_errors (id, consumer, subject, extensions, error)
                select id, consumer, subject, extensions, error
                from jsonb_to_recordset($1::jsonb) as row (id uuid, consumer text, subject text, extensions jsonb, error text)`;
  await database.query({ text, values: [JSON.stringify(rows)] }).catch(withoutAccess);
};

/** Adds the stored errors to the entries of redrives. */
export const withErrors = async (database: ServiceDatabase, entries: readonly AuditRow[]): Promise<readonly AuditRow[]> => {
  if (entries.length === 0) return entries;
  const text = 'select id, error from eventing.letter_errors where id = any($1)';
  const rows = await database
    .query<{ id: string; error: string }>({ text, values: [entries.map(({ id }) => id)] })
    .catch(withoutAccess);
  return entries.map((entry) => ({ ...entry, ...rows.find(({ id }) => id === entry.id) }));
};

/** The event's extension attributes are stored with the error, so that `erase` can find the rows of a tenant. */
const extensionsIn = (body: Uint8Array): object => {
  try {
    return extensionsOf(Object(JSON.parse(Buffer.from(body).toString())) as object);
  } catch {
    return {}; // not JSON
  }
};

/** PostgreSQL rejects NUL and half of a surrogate pair. Line breaks stay. */
const storable = (text: string): string => text.replaceAll(/[\0\p{Cs}]/gu, '\uFFFD');
