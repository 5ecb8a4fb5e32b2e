import { systemOperations, uuidRegex } from '@ordermill/contracts/library';
import { invalidField } from '@ordermill/kernel';
import type { Application } from '../application.js';
import { readTimers, readTimerTotals, timerName } from '../consumers/timers.js';
import { type AuditRow, readAudit } from '../database/audit-log.js';
import { cancelRebuild, projectionNotFound, readProjections, requestRebuild } from '../database/projections.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { databasesOf, listFrom, noAnswerFrom, readAll } from '../database/services.js';
import { pageOf, parseCursor } from '../http/paging.js';
import type { RouteContext, Routes } from '../http/route-context.js';
import type { Broker } from '../queues/broker.js';
import { listQueues, readQueues } from '../queues/queues.js';
import { Activity } from './activity.js';

interface System {
  readonly broker: Broker | undefined;
  readonly application: Application;
  readonly namespace: string;
  readonly readOnly: boolean;
}

export const systemRoutes = (
  { databases, mount }: RouteContext,
  { broker, application, namespace, readOnly }: System,
): Routes => {
  const activities = new Map(databases.map((database) => [database, new Activity(database)]));
  const countWaiting = async (database: ServiceDatabase): Promise<number | null> => {
    const queues = (await readQueues(broker, [database]).catch(() => [])).filter(({ role }) => role === 'events');
    return queues.length === 0 ? null : queues.reduce((sum, { ready }) => sum + ready, 0);
  };
  return mount(systemOperations, {
    getConsole: () => Promise.resolve({ services: databases.map(({ service }) => service), namespace, readOnly }),
    listQueues: ({ query }) => listQueues(broker, databasesOf(databases, query.service)),
    listRelays: ({ query }) => listFrom(databases, query, async (database) => [await database.observeRelay()]),
    listActivity: async ({ query }) => {
      const { results, unavailable } = await readAll(databasesOf(databases, query.service), async (database) => {
        const [relay, waiting, activity] = await Promise.all([
          database.relay(),
          countWaiting(database),
          activities.get(database)?.read(query.minutes),
        ]);
        const { pending, lagSeconds } = relay;
        return { service: database.service, now: { pending, lagSeconds, waiting }, ...activity };
      });
      return { data: results, unavailable };
    },
    listTimers: async ({ query: { service, limit, cursor, failing } }) => {
      const after = parseCursor(cursor);
      const { results, unavailable } = await readAll(databasesOf(databases, service), async (database) => ({
        timers: await readTimers(database, limit + 1, after, failing),
        totals: await readTimerTotals(database),
      }));
      const timers = results
        .flatMap((result) => result.timers)
        .map((timer) => ({ ...timer, ...(application.protectsTimers(timer.service) && { protected: true }) }))
        .toSorted((a, b) => a.due.getTime() - b.due.getTime() || (timerName(a) < timerName(b) ? -1 : 1));
      const page = pageOf(timers, limit, (timer) => ({ time: timer.due, key: timerName(timer) }));
      return { ...page, totals: results.map(({ totals }) => totals), unavailable };
    },
    listAudit: async ({ query: { service, limit, cursor } }) => {
      const after = parseCursor(cursor, uuidRegex);
      const { results, unavailable } = await readAll(databasesOf(databases, service), async (database) => [
        ...(await readAudit(database, limit + 1, after)),
        ...((await application.actionsOf?.(database, limit + 1, after)) ?? []),
      ]);
      const entries = results.flat().toSorted((a, b) => b.at.getTime() - a.at.getTime() || (a.id < b.id ? 1 : -1));
      const page = pageOf(entries, limit, ({ at, id }) => ({ time: at, key: id }));
      const reachable = databases.filter((database) => !unavailable.includes(database.service));
      return { ...page, data: await addSubjects(page.data, reachable, application), unavailable };
    },
    listProjections: ({ query }) => listFrom(databases, query, readProjections),
    rebuildProjection: async ({ params, query, user }) => {
      const database = await findProjectionOwner(databasesOf(databases, query.service), params.name);
      return requestRebuild(database, params.name, user.userId);
    },
    cancelRebuild: async ({ params, query, user }) => {
      const database = await findProjectionOwner(databasesOf(databases, query.service), params.name);
      return cancelRebuild(database, params.name, user.userId);
    },
  });
};

/** The table has no column for the subject of an event. An entry stays without one while the database that knows it is down. */
const addSubjects = async (entries: readonly AuditRow[], databases: readonly ServiceDatabase[], application: Application) => {
  const eventIds = entries.flatMap(({ eventId }) => eventId ?? []);
  const { results } = await readAll(databases, async (database) => (await application.subjectsOf?.(database, eventIds)) ?? []);
  const events = results.flat();
  return entries.map((entry) => ({ subject: events.find(({ id }) => id === entry.eventId)?.subject, ...entry }));
};

/** Finds the database of the one service that has a projection with this name. */
const findProjectionOwner = async (databases: readonly ServiceDatabase[], projection: string): Promise<ServiceDatabase> => {
  const { results, unavailable } = await readAll(databases, async (database) => ({
    database,
    all: await readProjections(database),
  }));
  const owners = results.filter(({ all }) => all.some(({ name }) => name === projection)).map(({ database }) => database);
  const [owner, ...others] = owners;
  if (others.length > 0) throw invalidField('service', `must be one of ${owners.map(({ service }) => service).join(', ')}`);
  if (owner) return owner;
  if (unavailable.length === 0) throw projectionNotFound();
  throw noAnswerFrom(unavailable);
};
