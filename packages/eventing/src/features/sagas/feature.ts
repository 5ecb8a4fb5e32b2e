import type { OnError } from '../../core/errors.js';
import type { Expiry } from '../../outbox/retention.js';
import { literalOf } from '../../postgres/sql.js';
import type { Feature } from '../../runtime/parts.js';

const earlyEventsMs = 86_400_000;

/** Registers the stored times of sagas for `advance`, and their rows for retention. */
export const sagasFeature =
  (inboxMs: number, onError: OnError): Feature =>
  ({ log }) => ({
    moveTimes: (earlier) => `update eventing.sagas set ${earlier('since', 'deadline')} where started_at is not null`,
    expiries: expiriesOfSagas(log.service, inboxMs, onError),
  });

/**
 * Expires ended sagas, and early events whose saga never started. Both are kept while the subject has a dead letter in the
 * database, because a redrive needs them. An ended saga is also kept while one of its early events waits for a retry. Deleting an
 * early event is reported, because the start event may still be waiting elsewhere.
 */
export const expiriesOfSagas = (service: string, inboxMs: number, onError?: OnError): readonly Expiry[] => {
  const isOf = (consumer: string): string => `split_part(${consumer}, '.', 1) = ${literalOf(service)}`;
  // Dead letters have no index by subject. In this form, a statement reads them once.
  const canExpire = `${isOf('consumer')} and (consumer, subject) not in (
    select letter.service, letter.subject from eventing.dead_letters letter where ${isOf('letter.service')} and letter.subject is not null)`;
  const hasOffers = `exists (
    select from eventing.jobs where key is not null and jobs.subject = sagas.subject and jobs.consumer = sagas.consumer offset 0)`;
  const isOfSaga = 'sagas.consumer = saga_events.consumer and sagas.subject = saga_events.subject';
  const onDeleted = (rows: readonly string[]): void => {
    for (const row of rows) {
      const [consumer = '', subject, type, id] = JSON.parse(row) as readonly string[];
      const message = `${type} ${id} was deleted: it waited 24 hours for the start of the saga ${consumer} of "${subject}". If that start is still being retried or is a dead letter, publish this event again.`;
      onError?.(new Error(message), { part: 'retention', consumer });
    }
  };
  return [
    {
      table: 'eventing.sagas',
      column: 'ended_at',
      ms: inboxMs,
      indexed: 'ended_at is not null',
      condition: `${canExpire} and not (has_events and ${hasOffers})`,
      // The foreign key deletes the saga's early events only while triggers are enabled, and a later saga with the same subject
      // must not get them.
      returning: ['consumer', 'subject'],
      record: `delete from eventing.saga_events where ctid = any (array(
                 select early.ctid from deleted, lateral (
                   select ctid from eventing.saga_events where consumer = deleted.consumer and subject = deleted.subject offset 0) early))`,
    },
    {
      table: 'eventing.saga_events',
      column: 'stored_at',
      ms: earlyEventsMs,
      condition: `${canExpire} and (select started_at is null from eventing.sagas where ${isOfSaga})`,
      report: { row: 'json_build_array(consumer, subject, type, event_id)::text', onDeleted },
    },
    {
      table: 'eventing.sagas',
      column: 'since',
      ms: earlyEventsMs,
      indexed: 'started_at is null',
      // Deleting the row would also delete its early events, without a report.
      condition: `${canExpire} and not exists (select from eventing.saga_events where ${isOfSaga} offset 0)`,
    },
  ];
};
