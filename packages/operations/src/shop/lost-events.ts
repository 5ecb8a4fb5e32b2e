// RabbitMQ loses events if a queue is purged or its binding is deleted, and afterwards every link works again. So this checks the result: the
// events of an order that still waits must be in the inboxes of the shop's services, unless something explains why they are late.
import {
  boundTo,
  readHandled,
  readQueues,
  readRefusedEvents,
  type ServiceDatabase,
  type Sources,
} from '@ordermill/console/internal';
import { catalog, orderNumberOf, type SystemProblem } from '@ordermill/contracts';
import { withDeadline } from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import { listWaitingOrders } from '@ordermill/order-core/operations';

/** Covers the longest default retry delay and the timeout of a handler. */
const grace = '3 minutes';
const maxLagSeconds = 60;
/** The order service must not be blamed for the silent database of another service. */
const timeoutMs = 10_000;

interface PublishedEvent {
  readonly source: string;
  readonly id: string;
  readonly type: string;
  readonly orderId: string;
  /** A replay from this time includes the event. */
  readonly since: Date;
}

/** One problem for each service that lacks events of another. Skips what it cannot read, because other problems report servers that are down. */
export const lostEventProblems = async (orders: ServiceDatabase, sources: Sources): Promise<readonly SystemProblem[]> => {
  const orderIds = await listWaitingOrders(orders, { maxAgeMs: sources.inboxMs, limit: 500 });
  if (orderIds.length === 0) return [];
  const partners = sources.databases.filter(({ service }) => service === 'payment' || service === 'voucher');
  const checks = partners.flatMap((partner) => [
    checkDelivery(orders, partner, orderIds, sources),
    checkDelivery(partner, orders, orderIds, sources),
  ]);
  const found = await Promise.all(checks.map((check) => withDeadline(check.catch(skipOutage), timeoutMs, () => [])));
  return found.flat();
};

const skipOutage = (error: unknown): readonly SystemProblem[] => {
  if (error instanceof DomainError && error.kind === 'unavailable') return [];
  throw error;
};

const checkDelivery = async (
  publisher: ServiceDatabase,
  recipient: ServiceDatabase,
  orderIds: readonly string[],
  { broker, inboxMs }: Sources,
): Promise<readonly SystemProblem[]> => {
  const published = await readPublished(publisher, orderIds, inboxMs);
  if (published.length === 0) return [];
  const consumers = await recipient.consumers();
  const isExpected = (type: string): boolean => boundTo(type, consumers).includes(recipient.service);
  const expected = published.filter(({ type }) => isExpected(type));
  const late = await keepUnhandled(recipient, expected);
  if (late.length === 0 || !(await hasPublishedAll(publisher)) || !(await hasCaughtUp(recipient, broker))) return [];
  // The recipient may have caught up since the first look.
  const lost = await keepUnhandled(recipient, late);
  // The replay has all types, because a cancellation or a refund may have been lost at the same time.
  const types = Object.keys(catalog).filter((type) => type.startsWith(`${publisher.service}.`) && isExpected(type));
  return describeLoss({ publisher: publisher.service, recipient: recipient.service, types }, lost);
};

/** Oldest first. The age comes from the database's clock, because `time` can be simulated. */
const readPublished = async (
  publisher: ServiceDatabase,
  orderIds: readonly string[],
  inboxMs: number,
): Promise<readonly PublishedEvent[]> =>
  publisher.query({
    text: `select metadata ->> 'source' as source, id, type, subject as "orderId", least(time, appended_at) as since
           from eventing.event_log
           where stream = any($1) and not internal and now() - appended_at between $2::interval and $3 * interval '1 ms'
           order by since`,
    values: [await publisher.streamsOf(orderIds), grace, inboxMs],
  });

const keepUnhandled = async (
  recipient: ServiceDatabase,
  events: readonly PublishedEvent[],
): Promise<readonly PublishedEvent[]> => {
  const handled = new Set((await readHandled(recipient, events)).map(({ consumer, id }) => `${consumer} ${id}`));
  return events.filter(({ id }) => !handled.has(`${recipient.service} ${id}`));
};

const hasPublishedAll = async (publisher: ServiceDatabase): Promise<boolean> => {
  if ((await publisher.relay()).lagSeconds > maxLagSeconds || (await readRefusedEvents(publisher, 1)).length > 0) return false;
  const recentDelays = await publisher.query({
    text: 'select 1 from eventing.samples where consumer = $1 and at > now() - $2::interval and lag_seconds > $3',
    values: [publisher.service, grace, maxLagSeconds],
  });
  return recentDelays.length === 0;
};

/** Empty queues are not enough, because they leave out the events that an instance has prefetched after a start, a backlog or a retry. */
const hasCaughtUp = async (recipient: ServiceDatabase, broker: Sources['broker']): Promise<boolean> => {
  // A service that has replaced the shop's own need not use this inbox.
  if (!(await recipient.instances()).some(({ transport }) => transport === 'own')) return false;
  const queues = await readQueues(broker, [recipient]);
  if (queues.some(({ ready, paused }) => ready > 0 || paused)) return false;
  const recentDelays = await recipient.query({
    text: `select 1
           where exists (select from eventing.consumers where consumer = $1 and started_at > now() - $2::interval)
              or exists (select from eventing.samples
                         where consumer = $1 and at > now() - $2::interval and (waiting is distinct from 0 or failed > 0))
              or exists (select from eventing.inbox
                         where service = $1 and handled_at > now() - interval '1 minute' and event_time < handled_at - interval '1 minute')`,
    values: [recipient.service, grace],
  });
  return recentDelays.length === 0;
};

interface Replay {
  readonly publisher: string;
  readonly recipient: string;
  readonly types: readonly string[];
}

const describeLoss = ({ publisher, recipient, types }: Replay, lost: readonly PublishedEvent[]): readonly SystemProblem[] => {
  const [oldest] = lost;
  if (!oldest) return [];
  const typeFlags = types.map((type) => `--type ${type}`).join(' ');
  const further = lost.length > 1 ? ` and ${lost.length - 1} more` : '';
  const message =
    `It never handled the event ${oldest.type} of order #${orderNumberOf(oldest.orderId)}${further}, although its queues are empty. ` +
    'A queue may have been purged or unbound. Handled events are skipped, so it is safe to run: ' +
    `ordermill republish --service ${publisher} --to ${recipient} ${typeFlags} --since ${oldest.since.toISOString()}`;
  return [{ service: recipient, code: 'events_lost', severity: 'error', message }];
};
