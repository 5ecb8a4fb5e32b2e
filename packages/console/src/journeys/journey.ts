import type { JourneyEvent } from '@ordermill/contracts/library';
import { groupBy, matchesTopic } from '@ordermill/eventing/internal';
import { causalOrder, DomainError } from '@ordermill/kernel';
import type { Application, Sources } from '../application.js';
import { type FiredTimer, readFiredTimers, readTimersOf, type Timer } from '../consumers/timers.js';
import type { AuditRow } from '../database/audit-log.js';
import type { KnownConsumer, ServiceDatabase } from '../database/service-database.js';
import { noAnswerFrom } from '../database/services.js';
import { isOfService } from '../database/tables.js';
import { type DeadLetters, type DeadLetterSummary, readLetters, serviceOf, summaryOf } from '../dead-letters/dead-letters.js';
import { withErrors } from '../dead-letters/letter-errors.js';
import { findRetries } from '../retries/list.js';
import type { Retry } from '../retries/stores.js';
import { findFlow, type Flow, readEvents, type StoredEvent } from './flows.js';

type Delivery = Omit<JourneyEvent['deliveries'][number], 'handledAt'> & { readonly handledAt: Date | null };

interface Handled {
  readonly consumer: string;
  readonly source: string;
  readonly id: string;
  readonly handledAt: Date;
  readonly latencyMs: number | null;
  readonly tries: number | null;
}

/** What one service knows about a subject, or a flow. */
interface Part {
  readonly consumers: readonly KnownConsumer[];
  readonly events: readonly StoredEvent[];
  readonly timers: readonly Timer[];
  readonly fired: readonly FiredTimer[];
  readonly deadLetters: readonly DeadLetterSummary[];
  /** False when the broker cannot be read. */
  readonly hasAllLetters: boolean;
}

/**
 * The journey of a subject as it is written. If there is none: of the subject that it stands for, or of the flow that has it as its correlation
 * id. Throws `order_not_found`.
 */
export const findJourney = async (given: string, sources: Sources, application: Application): ReturnType<typeof readJourney> => {
  let failure: unknown;
  const read = (flow: Flow): Promise<Awaited<ReturnType<typeof readJourney>> | undefined> =>
    readJourney(flow, sources, application).catch((error: unknown) => {
      if (!(error instanceof DomainError)) throw error;
      failure = error;
      return undefined;
    });
  const asWritten = await read({ subjects: [given] });
  if (asWritten) return asWritten;
  const clean = given.trim().replaceAll(/[\p{Pd}\u2212]/gu, '-');
  const subject = (await application.subjectOf(clean)) ?? (/^[\da-f-]{36}$/i.test(clean) ? clean.toLowerCase() : clean);
  const ofSubject = subject === given ? undefined : await read({ subjects: [subject] });
  if (ofSubject) return ofSubject;
  const flow = await findFlow(sources.databases, [subject, given]);
  const ofFlow = flow && (await read(flow));
  if (ofFlow) return ofFlow;
  throw failure;
};

/** Collects events from the logs of all services, and finds out who has handled each. */
const readJourney = async (flow: Flow, { databases, letterStores, inboxMs }: Sources, application: Application) => {
  const read = await Promise.allSettled(databases.map((database) => readPart(flow, database, letterStores)));
  const parts = new Map<string, Part>();
  read.forEach((outcome, index) => {
    if (outcome.status === 'fulfilled') parts.set(databases[index]?.service ?? '', outcome.value);
    else if (!(outcome.reason instanceof DomainError)) throw outcome.reason;
  });
  const unavailable = databases.flatMap(({ service }) => (parts.has(service) ? [] : [service]));
  const all = [...parts.values()];
  const events = causalOrder(uniqueEvents(parts));
  const timers = all.flatMap((part) => part.timers).toSorted((a, b) => a.due.getTime() - b.due.getTime());
  const fired = all.flatMap((part) => part.fired).toSorted((a, b) => a.firedAt.getTime() - b.firedAt.getTime());
  const ids = new Set<string | null>(events.map(({ id }) => id));
  const letters = all
    .flatMap((part) => part.deadLetters)
    .filter(({ eventId }) => flow.correlationId === undefined || ids.has(eventId))
    .toSorted((a, b) => b.failedAt.getTime() - a.failedAt.getTime());
  if (events.length + timers.length + fired.length + letters.length === 0) throw notFound(unavailable);

  const reachable = databases.filter(({ service }) => parts.has(service));
  const handled = (await Promise.all(reachable.map((each) => readHandled(each, events)))).flat();
  const running = (await Promise.all(reachable.map((each) => readRunning(each, events)))).flat();
  const eventIds = events.map(({ id }) => id);
  const audit = (await Promise.all(reachable.map(async (each) => withErrors(each, await each.auditOf(eventIds))))).flat();
  const deliveryOf = (event: StoredEvent, service: string): Delivery => {
    const none = { service, handledAt: null, latencyMs: null, tries: null, deadLetterId: null };
    const found = handled.find(({ consumer, source, id }) => consumer === service && source === event.source && id === event.id);
    if (found?.tries === 0) return { ...none, status: 'discarded' };
    if (found) {
      const { handledAt, latencyMs, tries } = found;
      return { ...none, status: 'handled', handledAt, latencyMs, tries };
    }
    const part = parts.get(serviceOf(service));
    const letter = part?.deadLetters.find((each) => each.service === service && each.eventId === event.id);
    if (letter) return { ...none, status: 'dead', tries: letter.tries, deadLetterId: letter.id };
    if (running.some(({ consumer, id }) => consumer === service && id === event.id))
      return { ...none, status: 'waiting', running: true };
    if (!part?.hasAllLetters) return { ...none, status: 'unknown' };
    if (isDiscarded(event.id, service, audit)) return { ...none, status: 'discarded' };
    const isForgotten = !application.remembersAll(service) && Date.parse(event.time) < Date.now() - inboxMs;
    return { ...none, status: isForgotten ? 'forgotten' : 'waiting' };
  };
  const recipientsOf = (event: StoredEvent): readonly string[] => {
    if (application.isInternal(event)) return [];
    const names = new Set([
      ...application.recipientsOf(event.type),
      ...all.flatMap(({ consumers }) => boundTo(event.type, consumers)),
      ...handled.filter(({ source, id }) => source === event.source && id === event.id).map(({ consumer }) => consumer),
      ...letters.filter(({ eventId }) => eventId === event.id).map(({ service }) => service),
    ]);
    return databases.flatMap(({ service }) => [...names].filter((name) => serviceOf(name) === service));
  };

  const journeyEvents = events.map((event) => ({
    ...event,
    internal: application.isInternal(event),
    deliveries: recipientsOf(event).map((service) => deliveryOf(event, service)),
  }));

  return {
    orderId: events[0]?.subject ?? flow.subjects[0],
    correlationId: flow.correlationId,
    order: application.orderIn(events),
    events: journeyEvents,
    timers,
    firedTimers: fired,
    retries: await readRetriesOf(journeyEvents, reachable),
    deadLetters: letters,
    operations: audit.toSorted((a: AuditRow, b: AuditRow) => a.at.getTime() - b.at.getTime()),
    unavailable,
  };
};

/** A delivery is `unknown` while RabbitMQ cannot be read, but the database may still know its retry. */
const readRetriesOf = async (
  events: readonly { readonly id: string; readonly deliveries: readonly Delivery[] }[],
  databases: readonly ServiceDatabase[],
): Promise<readonly Retry[]> => {
  const open = events.flatMap(({ id, deliveries }) =>
    deliveries
      .filter(({ status }) => status === 'waiting' || status === 'unknown')
      .map(({ service }) => ({ consumer: service, id })),
  );
  const retries: Retry[] = [];
  for (const [consumer, deliveries] of groupBy(open, (delivery) => delivery.consumer)) {
    const database = databases.find(({ service }) => service === serviceOf(consumer));
    const eventIds = deliveries.map(({ id }) => id);
    if (database) retries.push(...(await findRetries(database, consumer, eventIds)));
  }
  return retries;
};

const readPart = async (flow: Flow, database: ServiceDatabase, letterStores: readonly DeadLetters[]): Promise<Part> => {
  const [consumers, events, timers, fired, letters] = await Promise.all([
    database.consumers(),
    readEvents(database, flow),
    readTimersOf(database, flow.subjects),
    readFiredTimers(database, flow.subjects),
    readLettersOf(letterStores, database, flow),
  ]);
  return { consumers, events, timers, fired, ...letters };
};

const readLettersOf = async (stores: readonly DeadLetters[], database: ServiceDatabase, { subjects }: Flow) => {
  const found: DeadLetterSummary[] = [];
  let failures = 0;
  // After a failure, only the first store is asked: a broker that is down takes seconds each time.
  for (const consumer of await database.consumerNames())
    await readLetters(failures === 0 ? stores : stores.slice(0, 1), consumer, (letter) => {
      if (letter.subject !== null && subjects.includes(letter.subject)) found.push(summaryOf(letter));
    }).catch(() => (failures += 1));
  return { deadLetters: found.slice(-100), hasAllLetters: failures === 0 };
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
 * The events that an instance has claimed from a queue in PostgreSQL. No index finds every job by its event, so it looks where claimed jobs are: among
 * the oldest of each consumer, and among those that have their group's turn.
 */
const readRunning = async (
  database: ServiceDatabase,
  events: readonly Pick<StoredEvent, 'source' | 'id' | 'subject'>[],
): Promise<readonly Pick<Handled, 'consumer' | 'id'>[]> => {
  const columns = await database.columnsOf('eventing.jobs');
  if (!columns.includes('turn')) return [];
  return database.query({
    text: `select consumer, event_id as id from eventing.consumers, lateral (
             (select event_id, claimed_until from eventing.jobs where consumer = consumers.consumer and key is null order by due, id limit 1000)
             union all
             (select event_id, claimed_until from eventing.jobs where consumer = consumers.consumer and turn is not null limit 1000)
             union all
             select event_id, due from eventing.held_subjects join eventing.held_events on subject_id = id and position = head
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

/** A service can store events of other services too. Keeps the copy of the service that published the event. */
const uniqueEvents = (parts: ReadonlyMap<string, Part>): readonly StoredEvent[] => {
  const found = new Map<string, StoredEvent>();
  for (const [service, { events }] of parts)
    for (const event of events) {
      const key = `${event.source}\n${event.id}`;
      if (!found.has(key) || event.source === `/${service}`) found.set(key, event);
    }
  return [...found.values()];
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
    return letterId === '' || letterId.slice(0, letterId.lastIndexOf('.')) === consumer;
  };
  const last = audit.findLast((entry) => entry.eventId === eventId && concernsConsumer(entry));
  return last?.action === 'discard' || last?.action === 'accept-loss';
};

const notFound = (unavailable: readonly string[]): DomainError =>
  unavailable.length > 0
    ? noAnswerFrom(unavailable)
    : new DomainError(
        'not-found',
        'order_not_found',
        'No service has an event with this subject, or a recent one with this correlation id.',
      );
