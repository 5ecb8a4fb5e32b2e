// What the shop's services and added services have in common.
import type { RequestListener } from 'node:http';
import type { Subscribers } from '@ordermill/eventing';
import type { Database, EventBus } from '@ordermill/eventing/event-sourcing';
import { withDeadline } from '@ordermill/eventing/internal';
import {
  addPoolMetrics,
  type AppMiddleware,
  type Authenticate,
  authenticateByToken,
  createApp,
  type Environment,
  readEnvironment,
  type Readiness,
} from '@ordermill/http-kit';
import { DomainError } from '@ordermill/kernel';
import type { Logger } from 'pino';
import { authSettings, createAuthenticator } from '../auth/settings.js';
import { trustGateway } from '../http/client.js';
import { preventDnsRebindingBehindGateway } from '../http/dns-rebinding.js';
import type { Resolve } from './wiring.js';

export interface ServiceOptions {
  readonly env: Environment;
  /** The URL of the PostgreSQL server. The service has its own database on it, or with DATABASE_LAYOUT=shared uses the one that it names. */
  readonly databaseUrl: string;
  /** Created when missing; default `PREFIX_NAME`. */
  readonly databaseName?: string;
  /** The names of all services that start together with this one. Default: only this one. */
  readonly servicesInProcess?: readonly string[];
  /** Whether it runs in another application. Without a broker, it then leaves publishing to a shop that runs beside it. */
  readonly isEmbedded?: boolean;
  /** Default: by the token in `Authorization`, as AUTH_MODE says. */
  readonly authenticate?: Authenticate;
  /** The bus of the shop's own services. */
  readonly bus: EventBus;
  /** For an added service, which has its own connection: the URLs of RabbitMQ. Without them, it receives the events of this process. */
  readonly broker?: readonly string[] | undefined;
  /** With `broker`: the queues that an added service declares before it publishes. */
  readonly subscribers?: Subscribers | undefined;
  readonly log: Logger;
  /** The service is not ready while its oldest unpublished event is older, default 10. */
  readonly longestLagSeconds?: number;
  /** For the demo: the milliseconds before each delayed retry in one of the shop's own services, also of timers. It overrides the settings. */
  readonly retryDelays?: readonly number[];
  /** For the demo: milliseconds that one of the shop's own services adds to the time of its `Clock`. Timers keep their delays. */
  readonly offsetMs?: () => number;
  /** Aborted when the process is asked to stop: ends the start, and the service is no longer ready. */
  readonly stopping: AbortSignal;
}

/** A running service. Call `attach`, then `start`. To stop it, call `drain`, close the bus, and call `close`. */
export interface Service {
  readonly name: string;
  readonly database: Database;
  /** Returns the service's instance of a use case or port. */
  readonly get: Resolve;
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
  /**
   * For `startTestShop`: moves the time of all services that run without a broker. With `untilIdle`, it moves on until no retry is waiting. Only
   * the shop's own services have it.
   */
  readonly advance?: (ms: number, options: { readonly untilIdle: boolean }) => Promise<void>;
}

export const authenticationOf = ({ authenticate, env }: Pick<ServiceOptions, 'authenticate' | 'env'>): Authenticate =>
  authenticate ? withTimeout(authenticate) : authenticateByToken(createAuthenticator(readEnvironment(env, authSettings)));

const authenticateTimeoutMs = 30_000;

/** A host's function may ask another system. If it hangs, the request gets 503 instead of staying open. */
const withTimeout =
  (authenticate: Authenticate): Authenticate =>
  (ctx) =>
    withDeadline(Promise.resolve(authenticate(ctx)), authenticateTimeoutMs, () => {
      throw new DomainError(
        'unavailable',
        'service_unavailable',
        'The sign-in could not be checked in time. Try again in a moment.',
      );
    });

/** The parts that are the same in both kinds of service. `listener` serves the routes, with health checks and metrics. */
export const createCommonParts = (
  database: Database,
  routes: readonly AppMiddleware[],
  { ready, links, description }: { readonly ready: () => Promise<Readiness> } & Record<'links' | 'description', AppMiddleware>,
  { authenticate, env, log }: Pick<ServiceOptions, 'authenticate' | 'env' | 'log'>,
): Pick<Service, 'name' | 'database' | 'listener' | 'routes' | 'ready' | 'close'> => {
  const { service } = database;
  const removeMetrics = addPoolMetrics(service, database.pool);
  const guards = authenticate || routes.length === 0 ? [] : preventDnsRebindingBehindGateway(env);
  const listener = createApp({ service, log, ready, middleware: [trustGateway(env), links, description, ...guards, ...routes] });
  const close = (): Promise<void> => {
    removeMetrics();
    return database.close();
  };
  return { name: service, database, listener, routes, ready, close };
};
