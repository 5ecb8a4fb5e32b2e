import type { ConsumerResponse } from '@ordermill/contracts/library';
import {
  countHeld,
  discardRefusedEvent,
  listHeldSubjects,
  listRefusedEvents,
  withoutRootCause,
} from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import type { ServiceDatabase } from '../database/service-database.js';
import { type DeadLetter, uuidOf } from '../dead-letters/dead-letters.js';

// Events wait in a database in two ways: behind a failed event of an ordered consumer, and behind an event that RabbitMQ refuses.

export const readConsumers = async (database: ServiceDatabase): Promise<readonly ConsumerResponse[]> => {
  const pauses = await database.pauses();
  return Promise.all(
    (await database.consumers()).map(async ({ consumer, patterns, exchange, delays, ordered }) => {
      const { subjects: heldSubjects, events: heldEvents } = await countHeld(database, consumer);
      const pause = pauses.find((each) => each.consumer === consumer);
      const { service } = database;
      const known = {
        service,
        consumer,
        patterns: [...patterns],
        exchange,
        delays: [...delays],
        ordered,
        heldSubjects,
        heldEvents,
      };
      return { ...known, ...(pause && { paused: true }), ...(pause?.until && { pausedUntil: pause.until.toISOString() }) };
    }),
  );
};

type HeldSubject = Omit<Awaited<ReturnType<typeof listHeldSubjects>>[number], 'letterId'> & {
  readonly consumer: string;
  readonly deadLetterId: string | null;
};

/** At most `limit` for each consumer. */
export const readHeldSubjects = async (database: ServiceDatabase, limit: number): Promise<readonly HeldSubject[]> => {
  const found: HeldSubject[] = [];
  for (const { consumer } of await database.consumers())
    for (const { letterId, ...held } of await listHeldSubjects(database, consumer, limit))
      found.push({ consumer, ...held, deadLetterId: letterId === null ? null : `${consumer}.${letterId}` });
  return found;
};

/** The event that holds a subject, as its dead letter. The database has it also after the dead-letter queue was purged. */
export const findHeldLetter = async (
  database: ServiceDatabase,
  consumer: string,
  id: string,
): Promise<DeadLetter | undefined> => {
  const [row] = await database.query<Omit<DeadLetter, 'id' | 'service' | 'reason' | 'stack' | 'failedAt'>>({
    text: `select body, type, subject, event_id as "eventId", error, rounds as tries, coalesce(first_failed_at, now()) as "firstFailedAt"
           from eventing.held_subjects join eventing.held_events on subject_id = id and position = head
           where consumer = $1 and letter_id = $2 and error is not null`,
    values: [consumer, uuidOf({ id })],
  });
  if (!row) return undefined;
  const error = withoutRootCause(row.error);
  return { ...row, id, service: consumer, reason: 'unknown', error, stack: '', failedAt: row.firstFailedAt };
};

/** The UUIDs of those letters whose events hold back a subject of an ordered consumer. */
export const findHoldingLetters = async (
  database: ServiceDatabase,
  consumer: string,
  letters: readonly DeadLetter[],
): Promise<readonly string[]> => {
  const rows = await database.query<{ id: string }>({
    text: 'select letter_id as id from eventing.held_subjects where consumer = $1 and letter_id = any($2) and error is not null',
    values: [consumer, letters.map(uuidOf)],
  });
  return rows.map(({ id }) => id);
};

type RefusedEvent = Omit<Awaited<ReturnType<typeof listRefusedEvents>>[number], 'id' | 'nextAttemptAt'> & {
  readonly service: string;
  readonly eventId: string;
};

export const readRefusedEvents = async (database: ServiceDatabase, limit = 1_000_000): Promise<readonly RefusedEvent[]> => {
  const { service } = database;
  const events = await listRefusedEvents(database, service, limit);
  return events.map(({ id, nextAttemptAt: _next, ...event }) => ({ service, eventId: id, ...event }));
};

/** Stores the action in the audit log before it happens. Throws `refused_event_not_found`. */
export const discardRefused = async (database: ServiceDatabase, eventId: string, actor: string): Promise<void> => {
  const { service } = database;
  const event = (await readRefusedEvents(database)).find((each) => each.eventId === eventId);
  const notFound = new DomainError('not-found', 'refused_event_not_found', `${service} has no refused event with this id.`);
  if (!event) throw notFound;
  // A refused event has no dead letter. audit-log.ts explains this `letterId`.
  await database.record([{ actor, action: 'discard', letterId: `${service}.`, eventId, eventType: event.type }]);
  const isDiscarded = await discardRefusedEvent(database, service, eventId);
  if (!isDiscarded) throw notFound;
};
