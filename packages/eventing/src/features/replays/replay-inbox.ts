import { dayMs } from '../../core/checks.js';
import type { Queryable } from '../../core/database-client.js';
import { InvalidOption } from '../../core/validation.js';

// A replay is safe as long as the consumer's inbox still has the records of the events that it has handled. So retention notes the time of the
// newest event whose record it deletes, in the row `inbox:CONSUMER` of eventing.deleted_events. The name of a service has no colon.
// Releases before schema version 6 made no such note. The migration gives each of their consumers a row `earlier inbox:CONSUMER`.

/** What the inbox of a consumer may have forgotten. */
export interface InboxMemory {
  /** The time of the newest event whose record may be deleted, in milliseconds since 1970. Null when none was deleted. */
  readonly deletedUntil: number | null;
  /** Present when records may have been deleted without a note. Then events older than this count as forgotten too. */
  readonly retentionMs?: number;
}

/**
 * The result includes `retentionMs` unless the notes are `complete`. They are not if the consumer has another database, or may still run on an
 * earlier release.
 */
export const readInboxMemory = async (database: Queryable, consumer: string, retentionMs: number): Promise<InboxMemory> => {
  const [row] = await database.query<{ until: string | null; complete: boolean }>({
    text: `select round(extract(epoch from greatest(noted.until, earlier.until)) * 1000)::text as until,
             noted.until is not null or (
               earlier.until is null
               and (exists (select from eventing.consumers where consumer = $1::text)
                 or exists (select from eventing.queues where consumer = $1::text))) as complete
           from (select) one
           left join eventing.deleted_events noted on noted.service = 'inbox:' || $1::text
           left join eventing.deleted_events earlier on earlier.service = 'earlier inbox:' || $1::text`,
    values: [consumer],
  });
  return { deletedUntil: row?.until ? Number(row.until) : null, ...(!row?.complete && { retentionMs }) };
};

/** Throws InvalidValue when the consumer's inbox may have forgotten an event of this time. */
export const checkRemembered = (consumer: string, { deletedUntil, retentionMs }: InboxMemory, time: number): void => {
  if (retentionMs !== undefined && time < Date.now() - retentionMs)
    throw new InvalidOption(
      'since',
      `the inbox of ${consumer} forgets events after ${Number((retentionMs / dayMs).toPrecision(3))} days, so older ones could take effect twice. ` +
        'Choose a later time. If the consumer is new, or duplicates do no harm, use force',
    );
  if (deletedUntil !== null && time <= deletedUntil)
    throw new InvalidOption(
      'since',
      `the inbox of ${consumer} has forgotten events up to ${new Date(deletedUntil).toISOString()}, so they could take effect twice. ` +
        'Choose a later time. If duplicates do no harm, use force',
    );
};
