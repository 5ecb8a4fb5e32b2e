// A retry can wait in three places. Each has a query with the same columns, so that the list, the journey and the warning read them alike.
import type { RetryResponse } from '@ordermill/contracts/library';
import { retryErrorId } from '@ordermill/eventing/internal';
import { withoutAccess } from '../database/errors.js';
import type { ServiceDatabase } from '../database/service-database.js';
import type { Dated } from '../database/tables.js';

export type Retry = Dated<RetryResponse, 'firstFailedAt' | 'due'>;

export interface RetryStore {
  /**
   * SQL: the retries of the consumer `$1`. `indexed_due` is the due time that the store's index has. The smallest `row_age` belongs to the row that
   * was written last, which stands in for the time of the last failure, because the queues in PostgreSQL do not store that time.
   */
  readonly rows: string;
  /** The columns of `rows` in the order of that index. Together they are unique. */
  readonly order: readonly string[];
}

/**
 * A row can outlive its retry: a purged message never returns, and releases up to 0.8.0 did not delete the row. So the events that the consumer has
 * handled are left out, and so are those that an operator has given up since. The audit log names the consumer in `letter_id`: as `CONSUMER.UUID`
 * for a discard, and as `SERVICE:CONSUMER` for an accepted loss. `offset 0` makes PostgreSQL look up each one, also without statistics.
 */
const onRabbitMq = (handledMessages: string): RetryStore => ({
  rows: `select source, id as event_id, event_type as type, null::text as subject, null::text as error, deliveries, first_failed_at,
           due_at as due, latest_due_at as indexed_due, age(xmin) as row_age, false as is_running
         from eventing.retries retry
         where service = $1 and kind <> 'dead letter'
           and not exists (select from ${handledMessages} where source = retry.source and id = retry.id and service = $1 offset 0)
           and not exists (select from eventing.operations
                           where event_id = retry.id and action in ('discard', 'accept-loss') and at > retry.sent_at
                             and $1 in (regexp_replace(letter_id, '[.][^.]+$', ''), split_part(letter_id, ':', 2)) offset 0)`,
  order: ['indexed_due', 'source', 'event_id'],
});

/** A job that was postponed has no error. */
const inJobs: RetryStore = {
  rows: `select null::text as source, event_id, type, subject, error, rounds as deliveries, first_failed_at,
           due, due as indexed_due, age(xmin) as row_age, claim is not null as is_running, id
         from eventing.jobs
         where consumer = $1 and key is null and error is not null and due < 'infinity'`,
  order: ['indexed_due', 'id'],
};

/** Only the first event of an ordered subject is retried. Once it is a dead letter, the subject is never due. */
const inOrderedSubjects: RetryStore = {
  rows: `select null::text as source, event_id, type, subject, error, rounds as deliveries, first_failed_at,
           due, due as indexed_due, age(held.xmin) as row_age, claim is not null as is_running, id
         from eventing.held_subjects held, lateral (
           select event_id, type from eventing.held_events where subject_id = held.id and position = held.head offset 0) first_event
         where consumer = $1 and error is not null and due < 'infinity'`,
  order: ['indexed_due', 'id'],
};

export const storesOf = async (database: ServiceDatabase): Promise<readonly RetryStore[]> => [
  onRabbitMq(await database.handledMessages()),
  inJobs,
  inOrderedSubjects,
];

/** SQL: the columns of a store that `readRetries` needs. */
export const retryColumns = `$1::text as consumer, source, event_id as "eventId", type, subject, deliveries,
  coalesce(first_failed_at, due) as "firstFailedAt", due, error`;

/**
 * Runs a statement that selects `retryColumns` and perhaps more, and adds the errors of retries on RabbitMQ, which have a table of their own.
 * Rejects if the console's role may not read the store, because no rows would look like good news.
 */
export const readRetries = async <More extends object = object>(
  database: ServiceDatabase,
  statement: { readonly text: string; readonly values: readonly unknown[] },
): Promise<readonly (Retry & More)[]> => {
  const rows = await database.query<Retry & More & { readonly source: string | null }>(statement);
  const errorIds = rows.map(({ consumer, source, eventId }) =>
    source === null ? null : retryErrorId(consumer, { source, id: eventId }),
  );
  const errors = errorIds.some((id) => id !== null) ? await readErrors(database, errorIds) : [];
  return rows.map(({ source: _source, ...retry }, index) => ({ ...(retry as Retry & More), ...errors[index] }));
};

/** One row for each id, with nulls where no error is stored. */
const readErrors = (
  database: ServiceDatabase,
  errorIds: readonly (string | null)[],
): Promise<readonly Pick<Retry, 'subject' | 'error'>[]> =>
  database
    .query<Pick<Retry, 'subject' | 'error'>>({
      text: `select subject, error from unnest($1::uuid[]) with ordinality as wanted (id, number)
             left join lateral (select subject, error from eventing.letter_errors where id = wanted.id offset 0) stored on true
             order by number`,
      values: [errorIds],
    })
    .catch(withoutAccess);
