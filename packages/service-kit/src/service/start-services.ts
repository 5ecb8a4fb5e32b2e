import { catalog } from '@ordermill/contracts';
import type { Subscribers } from '@ordermill/eventing';
import { parseBrokerUrls } from '@ordermill/eventing/internal';
import {
  type AppMiddleware,
  type Authenticate,
  checkEnvironment,
  createLogger,
  drainInOrder,
  type Environment,
  hostedRoutes,
  readEnvironment,
} from '@ordermill/http-kit';
import type { Middleware } from 'koa';
import type { Logger } from 'pino';
import { shopDatabaseSettings } from '../config/databases.js';
import { approvalSettings } from '../config/service-names.js';
import { idempotencySettings, retentionSettings } from '../config/settings.js';
import { requiredShopSettings } from '../config/shop.js';
import { subscribersOf } from '../config/subscribers.js';
import { isTypeOrmService, type TypeOrmService } from '../typeorm/definition.js';
import { inProcessBus, rabbitMqBus } from './bus.js';
import { checkDistinctNames, createService } from './create-service.js';
import type { ServiceModule } from './module.js';
import type { Service } from './service-parts.js';
import { VirtualHostGuard } from './virtual-host.js';
import type { Token } from './wiring.js';

export interface StartServicesOptions {
  /**
   * Each with the URL of its database. The database must exist; the service migrates it. With DATABASE_LAYOUT=shared in `env`, give all
   * services the same URL.
   */
  readonly services: readonly { readonly module: ServiceModule | TypeOrmService; readonly database: string }[];
  readonly authenticate: Authenticate;
  /** URLs of RabbitMQ, with commas between them. Without it, events stay in this process. They survive a crash too. */
  readonly broker?: string;
  /** With a broker: queues of other services, which keep events from the start. Default: the webhook service, if WEBHOOK_URL is set. */
  readonly subscribers?: Subscribers;
  /** Environment variables that configure the services, default `process.env`. */
  readonly env?: Environment;
  /** Default: warnings and errors as JSON lines on stderr. */
  readonly log?: Logger;
}

export interface EmbeddedServices {
  /** Answers the routes of the services in a Koa application, and passes on all other requests. The second type lets it follow any router. */
  readonly middleware: AppMiddleware & Middleware;
  /** Returns a service's instance of a use case or port. The module is matched by its name, so an extended service is found by its base. */
  readonly get: <Instance>(module: { readonly name: string }, token: Token<Instance>) => Instance;
  /** Finishes the messages in progress and closes all connections, within 8 s. Stop accepting requests first. */
  stop(): Promise<void>;
}

/**
 * Runs services in another Koa application. Waits for databases that cannot be reached yet. Beside a running shop, this is one more replica,
 * which needs the shop's broker, settings and extensions. To only read that shop's data, use `readServices`.
 *
 * @example
 * const shop = await startServices({
 *   services: [{ module: orderModule, database: 'postgres://localhost/shop' }],
 *   authenticate: ({ state }) => (state.user ? { userId: String(state.user), roles: [] } : undefined),
 * });
 * app.use(shop.middleware);
 */
export const startServices = async (options: StartServicesOptions): Promise<EmbeddedServices> => {
  const { authenticate, broker, env = process.env, log = createLogger('warn') } = options;
  const modules = options.services.map(({ module }) => module);
  checkDistinctNames(modules);
  const coreSettings = modules.every(isTypeOrmService) ? [] : [idempotencySettings];
  checkEnvironment(env, [
    ...coreSettings,
    shopDatabaseSettings,
    requiredShopSettings(modules),
    retentionSettings,
    approvalSettings,
    ...modules.map(({ settings }) => settings),
  ]);
  const stopping = new AbortController();
  const services: Service[] = [];
  const findService = (name: string): Service => {
    const service = services.find((candidate) => candidate.name === name);
    if (!service) throw new RangeError(`there is no service "${name}". Add it to the services of startServices`);
    return service;
  };
  const urls = broker ? parseBrokerUrls(broker) : undefined;
  // A list of subscribers replaces the webhook's queue, but an approving service must never miss an order.
  const defaults = subscribersOf(options.subscribers ? { ...env, WEBHOOK_URL: undefined } : env);
  const subscribers = { ...defaults, ...options.subscribers };
  const guard = urls && new VirtualHostGuard(urls, { env, log, databaseUrl: options.services[0]?.database });
  const bus = urls
    ? rabbitMqBus('host', catalog, urls, log, subscribers, guard)
    : inProcessBus((name) => findService(name).database, log);
  const stop = async (): Promise<void> => {
    stopping.abort();
    await drainInOrder(
      [
        ['services', () => Promise.all(services.map((service) => service.drain()))],
        ['bus', () => bus.close()],
        ['databases', () => Promise.all(services.map((service) => service.close()))],
      ],
      8_000,
      log,
    );
  };
  try {
    for (const { module, database } of options.services) {
      const databaseName = decodeURIComponent(new URL(database).pathname.slice(1));
      const common = { bus, env, authenticate, log: log.child({ service: module.name }), stopping: stopping.signal };
      const own = { databaseUrl: database, databaseName, isEmbedded: true, servicesInProcess: modules.map(({ name }) => name) };
      services.push(await createService(module, { ...common, ...own, broker: urls, subscribers }));
    }
    await guard?.verify(stopping.signal, { waitForBroker: options.services.some(({ module }) => isTypeOrmService(module)) });
    await Promise.all(services.map((service) => service.attach()));
  } catch (error) {
    await stop();
    throw error;
  }
  const { ORDER_APPROVALS } = readEnvironment(env, approvalSettings);
  // The host may run such a service with `createEventing`, so this is no error.
  const absent = urls ? [] : ORDER_APPROVALS.filter((name) => !services.some((service) => service.name === name));
  if (absent.length > 0)
    log.warn({ absent }, 'ORDER_APPROVALS names services that are not in services, so orders may wait forever');
  for (const service of services) service.start();
  const routes = services.flatMap((service) => service.routes);
  return {
    middleware: hostedRoutes(log, routes) as EmbeddedServices['middleware'],
    get: (module, token) => findService(module.name).get(token),
    stop,
  };
};
