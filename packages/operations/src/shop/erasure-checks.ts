import {
  boundTo,
  type DeadLetter,
  findRetries,
  isDiscarded,
  readHandled,
  readLetters,
  readQueues,
  readRefusedEvents,
  type ServiceDatabase,
  type Sources,
} from '@ordermill/console/internal';
import { archiveService } from '@ordermill/contracts/internal';
import { groupBy, matchesTopic } from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import { streamsIn } from './erasure-sql.js';
import { recipientsOf } from './shop.js';

// Each check throws `erasure_blocked` while something has personal data that the erasure cannot reach, or could write it again.

export const expectFinished = (openOrderIds: readonly string[]): void => {
  if (openOrderIds.length > 0)
    throw blocked(
      `These orders are not finished, or their payments are open: ${listOf(openOrderIds)}. Deliver or cancel each, close its returns, and settle its invoice, refunds and disputes.`,
    );
};

export const expectNoRebuild = async (databases: readonly ServiceDatabase[]): Promise<void> => {
  const running = [...new Set((await Promise.all(databases.map((database) => database.runningRebuilds()))).flat())];
  if (running.length > 0) throw blocked(`Views are being rebuilt: ${listOf(running)}. Try again when this has ended.`);
};

/**
 * The webhook's queue collects events before the service first starts, and erasure cannot reach them there. With separate databases, the missing
 * database of that service already blocks the erasure.
 */
export const expectWebhookHasStarted = async (databases: readonly ServiceDatabase[]): Promise<void> => {
  const webhook = databases.find(({ service }) => service === 'webhook');
  if (webhook && (await webhook.isShared()) && (await webhook.consumers()).length === 0)
    throw blocked('The webhook service has never started, so its queue may hold events about the user. Start it first.');
};

export const expectNoDeadLetters = async (
  userId: string,
  orderIds: readonly string[],
  { databases, letterStores }: Sources,
): Promise<void> => {
  const found: string[] = [];
  const [orders, user] = [new Set<string | null>(orderIds), `"userId":${JSON.stringify(userId)}`];
  const visit = ({ id, subject, body, headers = {} }: DeadLetter): void => {
    if (orders.has(subject) || Buffer.from(body).includes(user) || headers['userId'] === userId) found.push(id);
  };
  const consumers = (await Promise.all(databases.map((database) => database.consumerNames()))).flat();
  await Promise.all(consumers.map((consumer) => readLetters(letterStores, consumer, visit)));
  if (found.length > 0) throw blocked(`Redrive or discard these dead letters first: ${listOf(found)}.`);
};

export const expectNoRefusedEvents = async (
  orderIds: readonly string[],
  databases: readonly ServiceDatabase[],
): Promise<void> => {
  const orders = new Set(orderIds);
  const refused = (await Promise.all(databases.map((database) => readRefusedEvents(database)))).flat();
  const found = refused.filter(({ subject }) => orders.has(subject)).map(({ service, eventId }) => `${eventId} of ${service}`);
  if (found.length > 0) throw blocked(`RabbitMQ refuses these events. Fix the cause first: ${listOf(found)}.`);
};

// After a write, a service keeps the stream in memory for up to a minute. It could write the old data again.
const restMs = 120_000;

/** Expects that every published event of these orders was handled some time ago by all services that receive it. */
export const expectAllHandled = async (
  orderIds: readonly string[],
  { databases, broker, inboxMs }: Sources,
  withPersonalData: readonly ServiceDatabase[] = [],
): Promise<void> => {
  const read = databases.map(async (database) =>
    database.query<{ id: string; source: string; type: string; subject: string; at: Date }>({
      text: `select id, metadata ->> 'source' as source, type, subject, appended_at as at from eventing.event_log
             where (stream = any($1) or (stream is null and subject = any($2))) and not internal
               and appended_at > now() - $3 * interval '1 ms'`,
      values: [await streamsIn(database, orderIds), orderIds, inboxMs],
    }),
  );
  // Each service of a shared database finds the events without a stream, because its erasure reaches all of them.
  const events = [...new Map((await Promise.all(read)).flat().map((event) => [`${event.source} ${event.id}`, event])).values()];
  const actions = await Promise.all(databases.map((database) => database.auditOf(events.map(({ id }) => id))));
  const audit = groupBy(actions.flat(), ({ eventId }) => eventId);
  const unhandled: Unhandled[] = [];
  for (const database of databases) {
    // Another consumer, such as that of webhooks, may be newer than an event. So it counts if it was bound in time, or if its queues are not empty.
    const filled = (await readQueues(broker, [database])).filter(({ role, ready }) => role !== 'dead letters' && ready > 0);
    const behind = (await database.consumers()).filter(({ consumer }) => filled.some(({ service }) => service === consumer));
    const bindings = withPersonalData.includes(database) ? await readRunningBindings(database) : [];
    const expecting = (type: string, at: Date): readonly string[] => {
      const bound = bindings.filter(({ pattern, since }) => since <= at && matchesTopic(pattern, type));
      return [archiveService, ...recipientsOf(type), ...boundTo(type, behind), ...bound.map(({ consumer }) => consumer)];
    };
    const handled = (await readHandled(database, events)).filter(({ handledAt }) => handledAt.getTime() < Date.now() - restMs);
    const atRest = new Set([...handled, ...(await readHeld(database, orderIds))].map(({ consumer, id }) => `${consumer} ${id}`));
    for (const consumer of await database.consumerNames()) {
      const waiting = events
        .filter(({ type, at }) => expecting(type, at).includes(consumer))
        .filter(({ id }) => !atRest.has(`${consumer} ${id}`) && !isDiscarded(id, consumer, audit.get(id) ?? []));
      if (waiting.length > 0) unhandled.push({ database, consumer, events: waiting });
    }
  }
  // A retry comes first, because it can take far longer than two minutes.
  for (const each of unhandled) await expectNoRetries(each);
  const [first] = unhandled;
  if (first)
    throw blocked(
      `The consumer "${first.consumer}" has not handled these events, or only just now: ${listEvents(first.events)}. Try again in two minutes. If its handler was added after the events were published, replay them to that consumer.`,
    );
};

/** A queue does not count the events that a running instance has taken, although their handlers can still store personal data. */
const readRunningBindings = (database: ServiceDatabase): Promise<{ consumer: string; pattern: string; since: Date }[]> =>
  database.query({
    text: `select consumer, pattern, since from eventing.bindings where transport <> 'custom'
           and exists (select from eventing.instances where consumers ? consumer and seen_at > now() - interval '2 minutes')`,
  });

interface Unhandled {
  readonly database: ServiceDatabase;
  readonly consumer: string;
  readonly events: readonly { readonly id: string; readonly type: string; readonly subject: string }[];
}

const expectNoRetries = async ({ database, consumer, events }: Unhandled): Promise<void> => {
  const eventIds = events.map(({ id }) => id);
  const retries = await findRetries(database, consumer, eventIds);
  if (retries.length === 0) return;
  const failed = events.filter(({ id }) => retries.some(({ eventId }) => eventId === id));
  const lastDue = new Date(Math.max(...retries.map(({ due }) => due.getTime())));
  const time = `${lastDue.toISOString().slice(0, 19).replace('T', ' ')} UTC`;
  throw blocked(
    `The consumer "${consumer}" failed on these events, and waits to retry them: ${listEvents(failed)}. The last retry is due at ${time}. Try again two minutes after they are handled. The list of retries has their errors.`,
  );
};

const listEvents = (events: Unhandled['events']): string => listOf(events.map(({ type, subject }) => `${type} of ${subject}`));

/** The erasure reaches these events: they are in the database. */
const readHeld = (database: ServiceDatabase, orderIds: readonly string[]): Promise<{ consumer: string; id: string }[]> =>
  database.query({
    text: 'select consumer, event_id as id from eventing.held_subjects join eventing.held_events on subject_id = id where subject = any($1)',
    values: [orderIds],
  });

export const expectNoNewEvents = async (orderIds: readonly string[], databases: readonly ServiceDatabase[]): Promise<void> => {
  const read = databases.map(async (database) =>
    database.query<{ subject: string }>({
      text: `select distinct subject from eventing.event_log
             where (stream = any($1) or (stream is null and subject = any($2))) and appended_at > now() - $3 * interval '1 ms'`,
      values: [await streamsIn(database, orderIds), orderIds, restMs],
    }),
  );
  const changed = (await Promise.all(read)).flat().map(({ subject }) => subject);
  if (changed.length > 0)
    throw blocked(`These orders have just changed: ${listOf([...new Set(changed)])}. Try again in two minutes.`);
};

export const blocked = (detail: string): DomainError => new DomainError('conflict', 'erasure_blocked', detail);

/** The first five, and how many there are. */
export const listOf = (items: readonly string[]): string =>
  items.length > 5 ? `${items.slice(0, 5).join(', ')} and ${items.length - 5} more` : items.join(', ');
