import { setTimeout as sleep } from 'node:timers/promises';
import Router from '@koa/router';
import { catalog } from '@ordermill/contracts';
import { createEventing, type Eventing, type EventSchemas, matchesTopic } from '@ordermill/eventing';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { type HostedConsumer, hosts, isConnectionError, unreachable } from '@ordermill/eventing/internal';
import { fromTypeOrm } from '@ordermill/eventing/typeorm';
import {
  addPoolMetrics,
  type AppMiddleware,
  authenticatedRoutes,
  ExplainedError,
  type PrincipalState,
  readEnvironment,
  type Readiness,
  unlessStopping,
} from '@ordermill/http-kit';
import { DomainError } from '@ordermill/kernel';
import type { EntityManager } from 'typeorm';
import { approvalSettings } from '../config/service-names.js';
import { dayMs, retentionSettings } from '../config/settings.js';
import { approvalQueue } from '../config/subscribers.js';
import { checkKeys } from '../service/check-keys.js';
import { retryWhileUnavailable } from '../service/database.js';
import { checkRoutes, type Routers } from '../service/routers.js';
import { authenticationOf, checkReadiness, createListener, type Service, type ServiceOptions } from '../service/service-parts.js';
import { createContainer } from '../service/wiring.js';
import { maxTransactionsOf, type ShopEventing, type TypeOrmService } from './definition.js';
import { AmbientUnitOfWork, TypeOrmUnitOfWork } from './unit-of-work.js';

export type TypeOrmServiceOptions = Omit<ServiceOptions, 'bus'>;

const shopEvents: EventSchemas = Object.fromEntries(Object.values(catalog).map(({ type, data }) => [type, data]));

/** Handlers that still run after this time are aborted, and their events are delivered again. The whole stop has 6 to 8 seconds. */
const stopTimeoutMs = 2_000;
const attachPollMs = 250;

/** Creates an added service on its open database. */
export const assembleTypeOrmService = async (
  module: TypeOrmService,
  database: Database,
  options: TypeOrmServiceOptions,
): Promise<Service> => {
  const { name, definition } = module;
  const { env, log, stopping, broker, subscribers } = options;
  const settings = readEnvironment(env, module.settings);
  const { INBOX_RETENTION_DAYS } = readEnvironment(env, retentionSettings);
  const isApprover = readEnvironment(env, approvalSettings).ORDER_APPROVALS.includes(name);
  await retryWhileUnavailable(() => checkTables(name, database), options);

  const client = fromTypeOrm(database.dataSource);
  const eventing = createEventing({
    ...definition.eventingOptions,
    service: name,
    database: client,
    ...(broker && { broker, subscribers }),
    events: { ...shopEvents, ...definition.events },
    maxTransactions: maxTransactionsOf(definition),
    retention: { inboxMs: Math.round(INBOX_RETENTION_DAYS * dayMs) },
    onError: (err, context) => log.warn({ err, ...context }, 'a handler or background task failed'),
  });
  let begin: (() => void) | undefined;
  hosts.set(eventing, {
    onConsumers: (consumers) => prepareConsumers(name, consumers, isApprover),
    deferStart: (start) => {
      begin = start;
    },
  });

  const unitOfWork = new AmbientUnitOfWork(database.dataSource.manager, client, eventing);
  const get = createContainer((wiring) => {
    wiring.value(TypeOrmUnitOfWork, unitOfWork);
    definition.wire?.(wiring, settings);
  });
  const returned = definition.adapters(get, eventing as ShopEventing<EventSchemas>) ?? {};
  // An arrow function without braces returns the result of `on`.
  const isResultOfOn = 'on' in returned && !('routes' in returned);
  const routers: Routers = isResultOfOn ? {} : returned;
  checkKeys(`${name}: the result of adapters()`, routers, ['router', 'openRouter']);
  checkRoutes(name, `/api/${name}`, routers);
  const routes: AppMiddleware[] = [];
  if (routers.openRouter) routes.push(withOutages(routers.openRouter).routes());
  if (routers.router) routes.push(authenticatedRoutes(withOutages(routers.router), authenticationOf(options)));

  const ready = (): Promise<Readiness> => {
    // Both checks share one reading of the status.
    let reading: ReturnType<typeof eventing.status> | undefined;
    const readStatus = (): ReturnType<typeof eventing.status> => (reading ??= eventing.status());
    return checkReadiness(database, options, {
      isAttached: async () => (await readStatus()).attached,
      readLagSeconds: async () => (await readStatus()).lagSeconds,
    });
  };
  const removeMetrics = addPoolMetrics(name, database.pool);

  return {
    name,
    database,
    get,
    listener: createListener(name, routes, ready, options),
    routes,
    ready,
    attach: () => unlessStopping(attach(eventing, options), stopping),
    start: () => begin?.(),
    drain: () => eventing.stop({ timeoutMs: stopTimeoutMs }),
    close: () => {
      removeMetrics();
      return database.close();
    },
  };
};

/** Resolves when the service's queues are bound. `eventing.start` alone stops waiting for a missing broker after 10 seconds. */
const attach = async (eventing: Eventing<EntityManager, EventSchemas>, options: TypeOrmServiceOptions): Promise<void> => {
  let status = await retryWhileUnavailable(() => eventing.start(), options);
  while (!(status.attached && status.ready)) {
    await sleep(attachPollMs, undefined, { signal: options.stopping });
    status = await eventing.status();
  }
};

/** Throws for an entity whose table no migration has created. */
const checkTables = async (service: string, database: Database): Promise<void> => {
  for (const { name, schema, tableName } of database.dataSource.entityMetadatas) {
    const [table] = await database.query<{ exists: boolean }>({
      text: `select to_regclass(concat_ws('.', quote_ident($1), quote_ident($2))) is not null as exists`,
      values: [schema ?? null, tableName],
    });
    if (!table?.exists)
      throw new ExplainedError(
        `${service}: the table "${tableName}" of the entity ${name} does not exist. Add a migration that creates it`,
      );
  }
};

/** Throws for a handler that no event would ever reach, and for an approving service that cannot take its queue. */
const prepareConsumers = (service: string, consumers: readonly HostedConsumer[], isApprover: boolean): void => {
  const orders = consumers.find(({ name }) => name === `${service}.${approvalQueue.consumer}`);
  // The order service binds all events of orders to this queue, whether or not they have handlers.
  orders?.ignore(approvalQueue.pattern);
  const takesOrders = orders?.patterns.some((pattern) => matchesTopic(pattern, 'order.created'));
  if (isApprover && !(takesOrders && orders?.options.ordered))
    throw new ExplainedError(
      `${service} is listed in ORDER_APPROVALS, so it needs eventing.consumer('orders', { ordered: true }).on('order.created', …)`,
    );
  for (const { name, patterns, options } of consumers) {
    if (options.exchange !== undefined || options.decode) continue;
    const misspelt = patterns.find(isUnknownShopEvent);
    if (misspelt !== undefined)
      throw new ExplainedError(`${name} has a handler for "${misspelt}", but the shop has no such event. Correct the type`);
  }
};

const isUnknownShopEvent = (pattern: string): boolean => {
  const types = Object.keys(catalog);
  const isOfShop = types.some((type) => type.split('.')[0] === pattern.split('.')[0]);
  return isOfShop && pattern.includes('.') && !types.some((type) => matchesTopic(pattern, type));
};

/** Answers 503 instead of 500 while the database cannot be reached, so that clients try again. */
const withOutages = (router: Router<PrincipalState>): Router<PrincipalState> =>
  new Router<PrincipalState>()
    .use(async (_ctx, next) => {
      try {
        await next();
      } catch (error) {
        throw !(error instanceof DomainError) && isConnectionError(error) ? unreachable(error) : error;
      }
    })
    .use(router.routes());
