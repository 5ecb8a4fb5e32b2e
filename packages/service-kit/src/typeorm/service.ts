import { setTimeout as sleep } from 'node:timers/promises';
import Router from '@koa/router';
import { catalog } from '@ordermill/contracts';
import { createEventing, Eventing, type EventSchemas, matchesTopic } from '@ordermill/eventing';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { hosts, isDatabaseOutage, unreachable, withDeadline } from '@ordermill/eventing/internal';
import {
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
import { descriptionRoutes } from '../http/description.js';
import { checkKeys, checkNotAsync } from '../service/checks.js';
import { retryWhileUnavailable } from '../service/database.js';
import { checkReadiness, linkRoutes } from '../service/health.js';
import { MovableClock } from '../service/kernel-ports.js';
import { describePrecedence } from '../service/precedence.js';
import { checkRoutes } from '../service/routers.js';
import { authenticationOf, createCommonParts, type Service, type ServiceOptions } from '../service/service-parts.js';
import { defaultTimeoutMs } from '../service/timeouts.js';
import { readListenUrl, warnAboutBackground } from '../service/wakeups.js';
import type { ServiceContainer, Wiring } from '../service/wiring.js';
import { type AddedAdapters, connectionLimitsOf, type TypeOrmService } from './definition.js';
import { checkTables, prepareConsumers, warnAboutUndeclaredTypes } from './mistakes.js';
import { PersonalDataRequests, recordCoverage } from './personal-data.js';
import { AmbientUnitOfWork, TypeOrmUnitOfWork } from './unit-of-work.js';

export interface TypeOrmServiceOptions extends Omit<ServiceOptions, 'bus'> {
  /** Of the shop's bus in this process. */
  readonly namespace?: string | undefined;
}

/** Handlers that still run after this time are aborted, and their events are delivered again. The whole stop has 6 to 8 seconds. */
const stopTimeoutMs = 2_000;
const attachPollMs = 250;

/** Creates an added service on its open database. */
export const assembleTypeOrmService = async (
  module: TypeOrmService,
  database: Database,
  container: ServiceContainer,
  options: TypeOrmServiceOptions,
): Promise<Service> => {
  const { name, definition } = module;
  const { env, log, stopping, broker, subscribers } = options;
  const settings = readEnvironment(env, module.settings);
  const { INBOX_RETENTION_DAYS } = readEnvironment(env, retentionSettings);
  const isApprover = readEnvironment(env, approvalSettings).ORDER_APPROVALS.includes(name);
  await retryWhileUnavailable(() => checkTables(name, database), options);

  const checkType = warnAboutUndeclaredTypes(name, definition.events, log);
  const unitOfWork = new AmbientUnitOfWork(database.dataSource, (tx, events) => {
    for (const event of events) checkType(event.type);
    return eventing.publish(tx, events);
  });
  const eventing: Eventing<EntityManager, EventSchemas> = createEventing<EntityManager, EventSchemas>({
    ...definition.eventingOptions,
    timeoutMs: definition.eventingOptions?.timeoutMs ?? defaultTimeoutMs,
    service: name,
    namespace: options.namespace,
    database: unitOfWork.client,
    listen: readListenUrl(database, env),
    ...(broker ? { broker, subscribers } : { broker: 'memory' }),
    events: { ...catalog, ...definition.events },
    maxTransactions: connectionLimitsOf(definition, env).maxTransactions,
    retention: { inboxMs: Math.round(INBOX_RETENTION_DAYS * dayMs) },
    onError: (err, context) => warnAboutBackground(log, err, 'a handler or background task failed', context),
  });
  let begin: (() => void) | undefined;
  let patterns: readonly string[] = [];
  let movedTime = { offsetMs: 0 };
  hosts.set(eventing, {
    precedence: describePrecedence(name, broker !== undefined, options),
    onClock: (clock) => {
      movedTime = clock;
    },
    onConsumers: (consumers) => {
      prepareConsumers(name, consumers, isApprover);
      patterns = consumers.flatMap((consumer) => consumer.patterns);
    },
    deferStart: (start) => {
      begin = start;
    },
  });

  const wire = (wiring: Wiring): void => {
    wiring.value(TypeOrmUnitOfWork, unitOfWork);
    wiring.value<unknown>(Eventing, eventing);
    checkNotAsync(`${name}: the result of wire()`, definition.wire?.(wiring, settings));
  };
  container.wire(wire, new MovableClock(() => movedTime.offsetMs));
  await unlessStopping(container.start(), stopping);
  const { get } = container;
  const returned = definition.adapters(get, eventing) ?? {};
  // An arrow function without braces returns the result of `on`.
  const isResultOfOn = 'on' in returned && !('routes' in returned);
  const adapters: AddedAdapters = isResultOfOn ? {} : returned;
  checkKeys(`${name}: the result of adapters()`, adapters, ['router', 'openRouter', 'personalData']);
  const { personalData, ...routers } = adapters;
  checkRoutes(name, `/api/${name}`, routers);
  const routes: AppMiddleware[] = [];
  if (routers.openRouter) routes.push(withOutages(routers.openRouter).routes());
  if (routers.router) routes.push(authenticatedRoutes(withOutages(routers.router), authenticationOf(options)));

  if (personalData && (typeof personalData.export !== 'function' || typeof personalData.erase !== 'function'))
    throw new ExplainedError(`${name}: personalData needs the functions export(user) and erase(user)`);
  const hasTables = (definition.migrations ?? []).length > 0 || (definition.entities ?? []).length > 0;
  const withoutAdapter = hasTables ? 'missing' : 'no tables';
  await retryWhileUnavailable(() => recordCoverage(database, personalData ? 'answers' : withoutAdapter), options);
  const requests = personalData && new PersonalDataRequests(database, unitOfWork, personalData);

  const ready = (): Promise<Readiness> => {
    // Both checks share one reading of the status.
    let reading: ReturnType<typeof eventing.status> | undefined;
    const readStatus = (): ReturnType<typeof eventing.status> => (reading ??= eventing.status());
    return checkReadiness(database, options, {
      isAttached: async () => (await readStatus()).attached,
      readLagSeconds: async () => (await readStatus()).lagSeconds,
      readProblems: async () => (await readStatus()).problems,
    });
  };
  const links = linkRoutes(name, database, options, () => eventing.status());
  const handles = (type: string): boolean => patterns.some((pattern) => matchesTopic(pattern, type));
  const description = descriptionRoutes({
    service: name,
    routers: [routers],
    storesResponses: false,
    events: definition.events,
    handles,
  });

  return {
    ...createCommonParts(database, routes, { ready, links, description }, options),
    get,
    attach: () => unlessStopping(attach(eventing, options), stopping),
    start: () => {
      begin?.();
      requests?.start((err) => log.warn({ err }, 'the requests for personal data cannot be read, retrying'));
    },
    drain: async () => {
      await Promise.all([
        eventing.stop({ timeoutMs: stopTimeoutMs }),
        requests && withDeadline(requests.drain(), stopTimeoutMs, () => undefined),
      ]);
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

/** Answers 503 instead of 500 while the database cannot be reached, so that clients try again. */
const withOutages = (router: Router<PrincipalState>): Router<PrincipalState> =>
  new Router<PrincipalState>()
    .use(async (_ctx, next) => {
      try {
        await next();
      } catch (error) {
        throw !(error instanceof DomainError) && isDatabaseOutage(error) ? unreachable(error) : error;
      }
    })
    .use(router.routes());
