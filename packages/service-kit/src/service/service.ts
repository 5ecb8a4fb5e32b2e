import type { RequestListener } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  byType,
  type Database,
  decodeEnvelope,
  defaultRetryPolicy,
  type EventBus,
  IdempotentResponses,
  PostgresUnitOfWork,
} from '@ordermill/eventing/event-sourcing';
import { Runtime, type RuntimeOptions } from '@ordermill/eventing/internal';
import {
  addPoolMetrics,
  apiRoutes,
  type AppMiddleware,
  type Authenticate,
  authenticateByToken,
  createApp,
  type Environment,
  readEnvironment,
  type Readiness,
  runChecks,
  unlessStopping,
} from '@ordermill/http-kit';
import type { Logger } from 'pino';
import { Rebuilder } from '../views/rebuilder.js';
import { topologyOf } from './bus.js';
import { openDatabase, retryWhileUnavailable } from './database.js';
import { type ServiceAdapters, type ServiceModule, wireService } from './module.js';
import { authSettings, createAuthenticator } from '../auth/settings.js';
import { dayMs, idempotencySettings, retentionSettings } from '../config/settings.js';
import { preventDnsRebindingBehindGateway } from '../http/dns-rebinding.js';

export interface ServiceOptions {
  readonly env: Environment;
  /** The URL of the PostgreSQL server. The service has its own database on it. */
  readonly databaseUrl: string;
  /** Created when missing; default `ordermill_NAME`. */
  readonly databaseName?: string;
  /** Default: by the token in `Authorization`, as AUTH_MODE says. */
  readonly authenticate?: Authenticate;
  readonly bus: EventBus;
  readonly log: Logger;
  /** The service is not ready while its oldest unpublished event is older, default 10. */
  readonly longestLagSeconds?: number;
  /** Aborted when the process is asked to stop: ends the start, and the service is no longer ready. */
  readonly stopping: AbortSignal;
}

/** A running service. Call `attach`, then `start`. To stop it, call `drain`, close the bus, and call `close`. */
export interface Service {
  readonly name: string;
  readonly database: Database;
  readonly listener: RequestListener;
  /** Only the API routes, for the Koa application of a host. */
  readonly routes: readonly AppMiddleware[];
  ready(): Promise<Readiness>;
  /** Starts to receive messages. */
  attach(): Promise<void>;
  /** Starts timers and publishing. Call it when all services of the process are attached. */
  start(): void;
  /** Finishes messages, timers and confirms in progress. */
  drain(): Promise<void>;
  close(): Promise<void>;
}

// Events without a confirm are published again after the next start.
const longestConfirmMs = 2_000;

/** Creates a service with a migrated database. Waits for a database that cannot be reached yet. */
export const createService = async <Settings>(module: ServiceModule<Settings>, options: ServiceOptions): Promise<Service> => {
  const { name, catalog, projections } = module;
  const { env, bus, log, stopping, longestLagSeconds = 10 } = options;
  const { INBOX_RETENTION_DAYS } = readEnvironment(env, retentionSettings);
  const { IDEMPOTENCY_SECRET } = readEnvironment(env, idempotencySettings);
  const authenticate = options.authenticate ?? authenticateByToken(createAuthenticator(readEnvironment(env, authSettings)));
  const database = await openDatabase(module, options);
  const unitOfWork = new PostgresUnitOfWork(database, catalog);
  const adapters = module.adapters(wireService(module, readEnvironment(env, module.settings), unitOfWork, bus));
  const warn = (text: string) => (err: unknown) => log.warn({ err }, text);

  const runtime = new Runtime(runtimeOptions(module, adapters, unitOfWork, INBOX_RETENTION_DAYS * dayMs, options));
  const rebuilder = new Rebuilder({ database, catalog, projections, onError: warn('a rebuild was interrupted and continues') });
  await retryWhileUnavailable(() => runtime.register(), options);
  await retryWhileUnavailable(() => registerStreams(database, module), options);

  const ready = (): Promise<Readiness> => {
    if (stopping.aborted) return Promise.resolve({ ok: false, checks: { service: 'draining' } });
    return runChecks({
      database: () => database.query({ text: 'select 1' }).then(() => 'ok'),
      migrations: async () => ((await database.hasPendingMigrations()) ? 'pending' : 'ok'),
      consumer: () => Promise.resolve(runtime.attached ? 'ok' : 'not attached'),
      relay: async () => {
        const { lagSeconds } = await runtime.relay.status();
        return lagSeconds < longestLagSeconds ? 'ok' : `${Math.round(lagSeconds)} s behind`;
      },
    });
  };

  const responses = new IdempotentResponses(unitOfWork);
  const secret = IDEMPOTENCY_SECRET ?? (await retryWhileUnavailable(() => responses.generatedSecret(), options));
  const routes = [
    ...(adapters.openRouter ? [adapters.openRouter.routes()] : []),
    apiRoutes(adapters.router, { authenticate, responses, secret }),
  ];
  const removeMetrics = addPoolMetrics(name, database.pool);

  return {
    name,
    database,
    listener: createApp({
      service: name,
      log,
      ready,
      middleware: [...(options.authenticate ? [] : preventDnsRebindingBehindGateway(env)), ...routes],
    }),
    routes,
    ready,
    attach: () => unlessStopping(runtime.attach(), stopping),
    start: () => {
      runtime.start();
      rebuilder.start();
      adapters.background?.start(warn('a background task failed, retrying'));
    },
    drain: async () => {
      const background = Promise.race([adapters.background?.drain(), sleep(longestConfirmMs, undefined, { ref: false })]);
      await Promise.all([runtime.drain(), rebuilder.drain(), background]);
    },
    close: () => {
      removeMetrics();
      return database.close();
    },
  };
};

const warnings = {
  relay: 'the relay failed, retrying',
  consumer: 'a consumer failed, retrying',
  timers: 'the timers cannot be read, retrying',
  retention: 'old rows cannot be deleted, retrying',
  samples: 'the activity of the service cannot be stored, retrying',
};

const runtimeOptions = (
  { name, catalog }: Pick<ServiceModule, 'name' | 'catalog'>,
  { handlers, archive, timers, slowTimers }: ServiceAdapters,
  unitOfWork: PostgresUnitOfWork,
  inboxMs: number,
  { bus, log }: ServiceOptions,
): RuntimeOptions => {
  const { namespace, services, formerServices } = topologyOf(catalog);
  // An earlier version may have left events in the queue that this version does not handle.
  const ignored = formerServices?.[name] ?? [];
  const handle = byType({ ...Object.fromEntries(ignored.map((type) => [type, () => Promise.resolve()])), ...handlers });
  const store = archive ? { inbox: archive, decode: decodeEnvelope } : { inbox: unitOfWork };
  const policy = defaultRetryPolicy;
  return {
    log: unitOfWork,
    namespace,
    bus,
    policy,
    consumers: [{ name, patterns: services[name] ?? [], policy, catalog, handle, ...store }],
    ...(Object.keys(timers).length > 0 && {
      timers: {
        inbox: unitOfWork,
        begin: (timer) => unitOfWork.completeTimer(timer),
        handle: byType(timers),
        ...(slowTimers && { isSlow: (type: string) => slowTimers.includes(type) }),
      },
    }),
    inboxMs,
    expiries: [
      { table: 'eventing.answers', column: 'answered_at', ms: dayMs },
      { table: 'eventing.lag_samples', column: 'at', ms: 2 * dayMs },
    ],
    longestConfirmMs,
    presence: { transport: 'own' },
    onError: (err, part) => log.warn({ err }, warnings[part]),
    onTimerFailure: ({ error }, { key, failedDeliveries }) => log.error({ key, failedDeliveries, error }, 'a timer failed'),
    onFailure: (outcome, event) => {
      const { reason, tries, error } = outcome.failure;
      const { id, type, subject, correlationid } = event ?? {};
      const fields = { eventId: id, type, subject, correlationId: correlationid, reason, tries, error };
      if (outcome.type === 'retry')
        log.warn({ ...fields, delayMs: outcome.delay.ms }, 'a message failed and will be tried again');
      else log.error(fields, 'a message failed and is a dead letter now');
    },
  };
};

/** Stores which streams the service has. The operations API reads this list to show journeys and to request rebuilds. */
const registerStreams = async (
  database: Database,
  { projections, otherStreams = [] }: Pick<ServiceModule, 'projections' | 'otherStreams'>,
): Promise<void> => {
  const streams = [
    ...projections.map(({ category, view }) => {
      return { category, projection: view.options.name, view: database.dataSource.getMetadata(view).tablePath };
    }),
    ...otherStreams.map((category) => ({ category, projection: null, view: null })),
  ];
  await database.query({
    text: `with known as (select * from jsonb_to_recordset($1::jsonb) as row (category text, projection text, view text)),
                gone as (delete from eventing.streams where category not in (select category from known))
           insert into eventing.streams (category, projection, view) select category, projection, view from known
           on conflict (category) do update set projection = excluded.projection, view = excluded.view`,
    values: [JSON.stringify(streams)],
  });
};
