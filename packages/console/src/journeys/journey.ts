import { uuidRegex } from '@ordermill/contracts/library';
import { groupBy } from '@ordermill/eventing/internal';
import { causalOrder, DomainError } from '@ordermill/kernel';
import type { Application, Sources } from '../application.js';
import { type FiredTimer, readFiredTimers, readTimersOf, type Timer } from '../consumers/timers.js';
import type { KnownConsumer, ServiceDatabase } from '../database/service-database.js';
import { noAnswerFrom } from '../database/services.js';
import { type DeadLetters, type DeadLetterSummary, readLetters, serviceOf, summaryOf } from '../dead-letters/dead-letters.js';
import { withErrors } from '../dead-letters/letter-errors.js';
import { readLostAmong } from '../lost-events/findings.js';
import type { LossChecker } from '../lost-events/loss-checker.js';
import { findRetries } from '../retries/list.js';
import type { Retry } from '../retries/stores.js';
import { type Delivery, type Evidence, listDeliveries, readHandled, readRunning } from './deliveries.js';
import { findFlow, type Flow, readEvents, type StoredEvent } from './flows.js';

interface JourneySources extends Sources {
  readonly checker: LossChecker;
}

/** What one service knows about a subject, or a flow. */
interface Part {
  readonly database: ServiceDatabase;
  readonly consumers: readonly KnownConsumer[];
  readonly events: readonly StoredEvent[];
  readonly timers: readonly Timer[];
  readonly fired: readonly FiredTimer[];
  readonly deadLetters: readonly DeadLetterSummary[];
  /** False when the broker cannot be read. */
  readonly hasAllLetters: boolean;
}

/** Finds everything that happened to the subject or the flow that an operator has named. Throws `order_not_found`. */
export const findJourney = async (
  given: string,
  sources: JourneySources,
  application: Application,
): ReturnType<typeof readJourney> => {
  let lastFailure: unknown;
  for await (const flow of interpretName(given, sources, application)) {
    try {
      return await readJourney(flow, sources, application);
    } catch (error) {
      if (!(error instanceof DomainError)) throw error;
      lastFailure = error;
    }
  }
  throw lastFailure;
};

/** Yields the possible meanings of a name one by one, because the later ones are expensive to look up. */
async function* interpretName(given: string, { databases }: Sources, application: Application): AsyncGenerator<Flow> {
  yield { subjects: [given] };

  // The name may be a short one, such as an order number, or may have been copied with spaces, dashes or a UUID in capitals.
  const clean = given.trim().replaceAll(/[\p{Pd}\u2212]/gu, '-');
  const isUuid = uuidRegex.test(clean.toLowerCase());
  const subject = (await application.subjectOf(clean)) ?? (isUuid ? clean.toLowerCase() : clean);
  if (subject !== given) yield { subjects: [subject] };

  const withThisCorrelationId = await findFlow(databases, [subject, given]);
  if (withThisCorrelationId) yield withThisCorrelationId;
}

/** Collects events from the logs of all services, and finds out who has handled each. */
const readJourney = async (flow: Flow, sources: JourneySources, application: Application) => {
  const parts = await readParts(flow, sources);
  const reachable = parts.map(({ database }) => database);
  const complete = new Set(parts.filter(({ hasAllLetters }) => hasAllLetters).map(({ database }) => database));
  const unavailable = sources.databases.filter((database) => !complete.has(database)).map(({ service }) => service);

  const events = causalOrder(uniqueEvents(parts));
  const timers = parts.flatMap((part) => part.timers).toSorted((a, b) => a.due.getTime() - b.due.getTime());
  const firedTimers = parts.flatMap((part) => part.fired).toSorted((a, b) => a.firedAt.getTime() - b.firedAt.getTime());
  // Dead letters were found by subject, and a subject can also have events of other flows.
  const eventIds = new Set<string | null>(events.map(({ id }) => id));
  const deadLetters = parts
    .flatMap((part) => part.deadLetters)
    .filter(({ eventId }) => flow.correlationId === undefined || eventIds.has(eventId))
    .toSorted((a, b) => b.failedAt.getTime() - a.failedAt.getTime());
  if (events.length + timers.length + firedTimers.length + deadLetters.length === 0) throw notFound(unavailable);

  const evidence = await readEvidence(events, parts, sources);
  const journeyEvents = events.map((event) => ({
    ...event,
    internal: application.isInternal(event),
    deliveries: listDeliveries(event, evidence, application),
  }));
  return {
    orderId: events[0]?.subject ?? flow.subjects[0],
    correlationId: flow.correlationId,
    order: application.orderIn(events),
    events: journeyEvents,
    timers,
    firedTimers,
    retries: await readRetriesOf(journeyEvents, reachable),
    deadLetters,
    operations: evidence.audit.toSorted((a, b) => a.at.getTime() - b.at.getTime()),
    unavailable,
  };
};

const readEvidence = async (
  events: readonly StoredEvent[],
  parts: readonly Part[],
  { databases, inboxMs, checker }: JourneySources,
): Promise<Evidence> => {
  const readFromAll = async <Row>(read: (database: ServiceDatabase) => Promise<readonly Row[]>): Promise<readonly Row[]> =>
    (await Promise.all(parts.map(({ database }) => read(database)))).flat();
  const eventIds = events.map(({ id }) => id);
  return {
    services: databases.map(({ service }) => service),
    fullyReadServices: parts.filter(({ hasAllLetters }) => hasAllLetters).map(({ database }) => database.service),
    consumers: parts.flatMap(({ consumers }) => consumers),
    deadLetters: parts.flatMap(({ deadLetters }) => deadLetters),
    handled: await readFromAll((database) => readHandled(database, events)),
    running: await readFromAll((database) => readRunning(database, events)),
    lost: await readFromAll((database) => readLostAmong(checker, database, events)),
    audit: await readFromAll(async (database) => withErrors(database, await database.auditOf(eventIds))),
    inboxMs,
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

/** Leaves out the services whose databases cannot be read. */
const readParts = async (flow: Flow, { databases, letterStores }: Sources): Promise<readonly Part[]> => {
  const parts: Part[] = [];
  for (const outcome of await Promise.allSettled(databases.map((database) => readPart(flow, database, letterStores)))) {
    if (outcome.status === 'fulfilled') parts.push(outcome.value);
    else if (!(outcome.reason instanceof DomainError)) throw outcome.reason;
  }
  return parts;
};

const readPart = async (flow: Flow, database: ServiceDatabase, letterStores: readonly DeadLetters[]): Promise<Part> => {
  const [consumers, events, timers, fired, letters] = await Promise.all([
    database.consumers(),
    readEvents(database, flow),
    readTimersOf(database, flow.subjects),
    readFiredTimers(database, flow.subjects),
    readLettersOf(letterStores, database, flow),
  ]);
  return { database, consumers, events, timers, fired, ...letters };
};

const readLettersOf = async (stores: readonly DeadLetters[], database: ServiceDatabase, { subjects }: Flow) => {
  const found: DeadLetterSummary[] = [];
  let hasAllLetters = true;
  for (const consumer of await database.consumerNames()) {
    // A broker that is down takes seconds to fail each time, so after one failure only the first store, the table, is read.
    const storesToRead: readonly DeadLetters[] = hasAllLetters ? stores : stores.slice(0, 1);
    try {
      await readLetters(storesToRead, consumer, (letter) => {
        if (letter.subject !== null && subjects.includes(letter.subject)) found.push(summaryOf(letter));
      });
    } catch {
      hasAllLetters = false;
    }
  }
  return { deadLetters: found.slice(-100), hasAllLetters };
};

/** A service can store events of other services too. Keeps the copy of the service that published the event. */
const uniqueEvents = (parts: readonly Part[]): readonly StoredEvent[] => {
  const found = new Map<string, StoredEvent>();
  for (const { database, events } of parts)
    for (const event of events) {
      const key = `${event.source}\n${event.id}`;
      if (!found.has(key) || event.source === `/${database.service}`) found.set(key, event);
    }
  return [...found.values()];
};

const notFound = (unavailable: readonly string[]): DomainError =>
  unavailable.length > 0
    ? noAnswerFrom(unavailable)
    : new DomainError(
        'not-found',
        'order_not_found',
        'No service has an event with this subject, or a recent one with this correlation id.',
      );
