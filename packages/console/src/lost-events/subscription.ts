// Decides which events of a publisher a consumer must have received. The instances of both record since when they publish or subscribe, and on
// which transport (see runtime/routes.ts in @ordermill/eventing).
import { type EventKey, matchesTopic } from '@ordermill/eventing/internal';
import type { ServiceDatabase } from '../database/service-database.js';

/** All times are in milliseconds since 1970, by the clock of this process. */
interface Route {
  readonly transport: 'rabbitmq' | 'postgres' | 'process';
  readonly since: number;
}

export interface Subscription {
  readonly database: ServiceDatabase;
  readonly consumer: string;
  readonly transport: Route['transport'];
  readonly bindings: readonly (Route & { readonly pattern: string })[];
  /** Every retry delay that the consumer has had, because the queue of an earlier delay can still hold messages. */
  readonly delays: readonly number[];
  readonly inboxMs: number;
  /** When an instance last started, by the clock of its database, and whether an instance from that time still runs. */
  readonly lastStart: { readonly at: number; readonly isRunning: boolean };
  /** The inbox may have forgotten the events up to this time. */
  readonly forgottenUntil: number;
  /** How far the clock of its database is ahead of this process. */
  readonly clockOffsetMs: number;
  /** False if the console's role lacks the privilege. */
  readonly canReadRetries: boolean;
}

export interface Publisher extends Route {
  readonly database: ServiceDatabase;
  /** How far the clock of its database is ahead of this process. */
  readonly clockOffsetMs: number;
  /** The consumers that have their queue in its database. */
  readonly neighbours: readonly string[];
}

interface RouteRow {
  readonly transport: Route['transport'];
  readonly since: Date;
  readonly now: Date;
}

interface BindingRow extends RouteRow {
  readonly pattern: string;
  readonly delays: readonly number[];
  readonly inboxMs: number;
  readonly startedAt: Date;
  readonly isRunning: boolean;
  readonly forgotten: Date;
  readonly canReadRetries: boolean;
}

/** Undefined for a consumer that cannot be judged, because it has its own message format or has not run on this release. */
export const readSubscription = async (
  database: ServiceDatabase,
  consumer: string,
  namespace: string,
): Promise<Subscription | undefined> => {
  const askedAt = Date.now();
  const rows = await database.query<BindingRow>({
    text: `select pattern, transport, since, bindings.delays, inbox_ms as "inboxMs", started_at as "startedAt", now(),
             greatest(now() - least(inbox_ms, 1e12) * interval '1 ms',
               (select until from eventing.deleted_events where service = 'inbox:' || $1)) as forgotten,
             exists (select from eventing.instances where instances.consumers ? $1 and seen_at > now() - interval '30 seconds'
                       and instances.started_at > consumers.started_at - interval '10 seconds') as "isRunning",
             has_table_privilege('eventing.retries', 'select') as "canReadRetries"
           from eventing.bindings join eventing.consumers using (consumer)
           where consumer = $1 and bindings.namespace = $2 and transport <> 'custom' and inbox_ms is not null`,
    values: [consumer, namespace],
  });
  const [first] = rows;
  if (!first) return undefined;
  const offsetMs = estimateClockOffset(first.now, askedAt);
  return {
    database,
    consumer,
    transport: first.transport,
    bindings: rows.map(({ pattern, transport, since }) => ({ pattern, transport, since: since.getTime() - offsetMs })),
    delays: [...new Set(rows.flatMap(({ delays }) => delays))],
    inboxMs: first.inboxMs,
    lastStart: { at: first.startedAt.getTime(), isRunning: first.isRunning },
    forgottenUntil: first.forgotten.getTime(),
    clockOffsetMs: offsetMs,
    canReadRetries: first.canReadRetries,
  };
};

/** Undefined for a publisher that cannot be judged, for the same reasons as a consumer. */
export const readPublisher = async (database: ServiceDatabase, namespace: string): Promise<Publisher | undefined> => {
  const askedAt = Date.now();
  const [row] = await database.query<RouteRow & Pick<Publisher, 'neighbours'>>({
    text: `select transport, since, now(), array(select consumer from eventing.queues) as neighbours
           from eventing.publishers where service = $1 and namespace = $2 and transport <> 'custom'`,
    values: [database.service, namespace],
  });
  if (!row) return undefined;
  const clockOffsetMs = estimateClockOffset(row.now, askedAt);
  const { transport, neighbours } = row;
  return { database, transport, neighbours, clockOffsetMs, since: row.since.getTime() - clockOffsetMs };
};

/** The server read its clock at some time during the query. So the offset is 0 unless its time lies before the query's start or after its end. */
const estimateClockOffset = (serverTime: Date, askedAt: number): number => {
  const time = serverTime.getTime();
  return time < askedAt ? time - askedAt : Math.max(0, time - Date.now());
};

/** Without RabbitMQ, events stay within one database or one process. `isOneProcess` says that all services run in the console's process. */
export const reaches = (publisher: Publisher, subscription: Subscription, isOneProcess: boolean): boolean => {
  if (subscription.bindings.some(({ transport }) => transport !== publisher.transport)) return false;
  if (publisher.transport === 'postgres') return publisher.neighbours.includes(subscription.consumer);
  if (publisher.transport === 'process') return isOneProcess || publisher.database === subscription.database;
  return true;
};

/** Whether the inbox would still have the event's record, if the event had been handled. */
export const isRemembered = (event: EventKey, { forgottenUntil }: Subscription): boolean => event.time > forgottenUntil;

export const isExpected = (event: EventKey, publisher: Publisher, subscription: Subscription): boolean => {
  const appendedAt = event.appendedAt - publisher.clockOffsetMs;
  if (appendedAt < publisher.since || !isRemembered(event, subscription)) return false;
  return subscription.bindings.some(({ pattern, since }) => appendedAt >= since && matchesTopic(pattern, event.type));
};

/** No earlier event is expected. The time is by the clock of the publisher's database. */
export const findBeginning = (publisher: Publisher, { bindings, forgottenUntil }: Subscription): Date => {
  const boundSince = Math.min(...bindings.map(({ since }) => since));
  return new Date(Math.max(boundSince, publisher.since, forgottenUntil) + publisher.clockOffsetMs);
};
