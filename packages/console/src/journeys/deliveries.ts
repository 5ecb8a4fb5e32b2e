// Which consumers should get an event, and what has become of it at each of them.
import type { JourneyEvent } from '@ordermill/contracts/library';
import { matchesTopic } from '@ordermill/eventing/internal';
import type { Application } from '../application.js';
import type { AuditRow } from '../database/audit-log.js';
import type { KnownConsumer, ServiceDatabase } from '../database/service-database.js';
import { isOfService } from '../database/tables.js';
import { consumerOf, type DeadLetterSummary, serviceOf } from '../dead-letters/dead-letters.js';
import type { StoredEvent } from './flows.js';

export type Delivery = Omit<JourneyEvent['deliveries'][number], 'handledAt'> & { readonly handledAt: Date | null };

interface Handled {
  readonly consumer: string;
  readonly source: string;
  readonly id: string;
  readonly handledAt: Date;
  readonly latencyMs: number | null;
  readonly tries: number | null;
}

/** What the databases and the broker know about the events of a journey. */
export interface Evidence {
  /** All services of the console, in the order in which deliveries are listed. */
  readonly services: readonly string[];
  /** The services whose database and dead letters could both be read. */
  readonly fullyReadServices: readonly string[];
  readonly consumers: readonly KnownConsumer[];
  readonly handled: readonly Handled[];
  readonly running: readonly Pick<Handled, 'consumer' | 'id'>[];
  readonly lost: readonly Pick<Handled, 'consumer' | 'id'>[];
  readonly deadLetters: readonly DeadLetterSummary[];
  readonly audit: readonly AuditRow[];
  /** Services delete the record of a handled event after this time. */
  readonly inboxMs: number;
}

export const listDeliveries = (event: StoredEvent, evidence: Evidence, application: Application): readonly Delivery[] =>
  listRecipients(event, evidence, application).map((consumer) => describeDelivery(event, consumer, evidence, application));

/** Subscriptions change, so a consumer also counts if it has handled the event or has a dead letter of it. */
const listRecipients = (event: StoredEvent, evidence: Evidence, application: Application): readonly string[] => {
  if (application.isInternal(event)) return [];
  const { services, consumers, handled, deadLetters } = evidence;
  const names = new Set([
    ...application.recipientsOf(event.type),
    ...boundTo(event.type, consumers),
    ...handled.filter(({ source, id }) => source === event.source && id === event.id).map(({ consumer }) => consumer),
    ...deadLetters
      .filter(({ eventId }) => eventId === event.id)
      .toSorted((a, b) => b.failedAt.getTime() - a.failedAt.getTime())
      .map(({ service }) => service),
  ]);
  return services.flatMap((service) => [...names].filter((name) => serviceOf(name) === service));
};

const describeDelivery = (event: StoredEvent, consumer: string, evidence: Evidence, application: Application): Delivery => {
  const blank = { service: consumer, handledAt: null, latencyMs: null, tries: null, deadLetterId: null };

  const record = evidence.handled.find(
    (each) => each.consumer === consumer && each.source === event.source && each.id === event.id,
  );
  // An event that was erased or discarded gets a record with no attempts, so that the consumer skips it if it arrives again.
  const isSkipped = record?.tries === 0;
  if (record && !isSkipped)
    return { ...blank, status: 'handled', handledAt: record.handledAt, latencyMs: record.latencyMs, tries: record.tries };

  const letter = evidence.deadLetters.find(({ service, eventId }) => service === consumer && eventId === event.id);
  if (letter) return { ...blank, status: 'dead', tries: letter.tries, deadLetterId: letter.id };
  if (isSkipped) return { ...blank, status: 'discarded' };

  const isRunning = evidence.running.some((each) => each.consumer === consumer && each.id === event.id);
  if (isRunning) return { ...blank, status: 'waiting', running: true };

  if (!evidence.fullyReadServices.includes(serviceOf(consumer))) return { ...blank, status: 'unknown' };
  if (isDiscarded(event.id, consumer, evidence.audit)) return { ...blank, status: 'discarded' };
  const isLost = evidence.lost.some((each) => each.consumer === consumer && each.id === event.id);
  if (isLost) return { ...blank, status: 'waiting', lost: true };
  const isForgotten = !application.remembersAll(consumer) && Date.parse(event.time) < Date.now() - evidence.inboxMs;
  return { ...blank, status: isForgotten ? 'forgotten' : 'waiting' };
};

/** The consumers that are bound to a type on the exchange of the namespace. */
export const boundTo = (type: string, consumers: readonly KnownConsumer[]): readonly string[] =>
  consumers
    .filter(({ exchange, patterns }) => exchange === null && patterns.some((pattern) => matchesTopic(pattern, type)))
    .map(({ consumer }) => consumer);

/** Whether an operator has discarded the dead letter of this consumer, accepted its loss, or discarded the event when RabbitMQ refused it. */
export const isDiscarded = (eventId: string, consumer: string, audit: readonly AuditRow[]): boolean => {
  const concernsConsumer = ({ letterId, target }: AuditRow): boolean => {
    if (target !== undefined) return target === consumer;
    // An entry without a letter is about a refused event, whose loss concerns all consumers.
    return letterId === '' || consumerOf({ id: letterId }) === consumer;
  };
  const last = audit.findLast((entry) => entry.eventId === eventId && concernsConsumer(entry));
  return last?.action === 'discard' || last?.action === 'accept-loss';
};

export const readHandled = async (
  database: ServiceDatabase,
  events: readonly Pick<StoredEvent, 'source' | 'id'>[],
): Promise<Handled[]> =>
  database.query({
    text: `select service as consumer, source, id, handled_at as "handledAt", tries,
             case when isfinite(event_time)
               then greatest(0, round(date_part('epoch', handled_at - event_time) * 1000)) end as "latencyMs"
           from ${await database.handledMessages()}
           where (source, id) in (select * from unnest($1::text[], $2::text[])) and ${isOfService('$3')}`,
    values: [events.map(({ source }) => source), events.map(({ id }) => id), database.service],
  });

/**
 * Finds the events that an instance has claimed from a queue in PostgreSQL. Jobs have no index by event id, so this searches only where claimed
 * jobs can be: among the oldest jobs of each consumer, the jobs that a lane lists as running, and the first events of held subjects.
 */
export const readRunning = (
  database: ServiceDatabase,
  events: readonly Pick<StoredEvent, 'source' | 'id' | 'subject'>[],
): Promise<readonly Pick<Handled, 'consumer' | 'id'>[]> => {
  // The lanes with priority 10 hold timers.
  const isRunningInLane = `id = any (array(select unnest(running) from eventing.group_lanes where consumer = consumers.consumer and priority < 10)::uuid[])`;
  return database.query({
    text: `select consumer, event_id as id from eventing.consumers, lateral (
             (select event_id, claimed_until from eventing.jobs where consumer = consumers.consumer and key is null order by due, id limit 1000)
             union all
             (select event_id, claimed_until from eventing.jobs where ${isRunningInLane} and claimed_until > now() limit 1000)
             union all
             select event_id, due as claimed_until from eventing.held_subjects join eventing.held_events on subject_id = id and position = head
             where consumer = consumers.consumer and (source, subject) in (select * from unnest($3::text[], $4::text[])) and claim is not null) job
           where service = $1 and event_id = any($2) and claimed_until > now()`,
    values: [
      database.service,
      events.map(({ id }) => id),
      events.map(({ source }) => source),
      events.map(({ subject }) => subject),
    ],
  });
};
