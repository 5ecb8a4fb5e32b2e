import type { catalog } from '@ordermill/contracts';
import type { Eventing, EventingOptions, EventSchemas, HandlingOptions } from '@ordermill/eventing';
import type { Migration } from '@ordermill/eventing/event-sourcing';
import { type Environment, ExplainedError, readEnvironment } from '@ordermill/http-kit';
import type { EntityManager } from 'typeorm';
import { z } from 'zod';
import { shopDatabaseSettings } from '../config/databases.js';
import { findNameFault } from '../config/service-names.js';
import { webhookQueue } from '../config/subscribers.js';
import { checkKeys, checkMigrations } from '../service/checks.js';
import type { DatabaseSchema, Entity } from '../service/database.js';
import type { NoEvents } from '../service/extend-service.js';
import type { Routers } from '../service/routers.js';
import type { Resolve, Wiring } from '../service/wiring.js';
import type { PersonalDataAdapter } from './personal-data.js';

/** The schemas of the shop's events, by type. */
export type ShopEvents = { readonly [Type in keyof typeof catalog]: (typeof catalog)[Type]['data'] };

/** The `eventing` of an added service. It knows the data of the shop's events, and of the service's own `events`. */
export type ShopEventing<Events extends EventSchemas = NoEvents> = Eventing<
  EntityManager,
  Omit<ShopEvents, keyof Events> & Events
>;

export interface AddedAdapters extends Routers {
  /** Without it, each export and erasure says that it has not reached the service's tables. */
  readonly personalData?: PersonalDataAdapter | undefined;
}

/** A service of your own, with ordinary TypeORM entities. */
export interface TypeOrmServiceDefinition<Settings = unknown, Events extends EventSchemas = NoEvents> {
  /**
   * Names the path `/api/NAME`, the queues `ordermill.NAME…`, the event source `/NAME` and, with separate databases, the database
   * `PREFIX_NAME`. It has up to 30 lower-case letters, digits and hyphens. PREFIX is DATABASE_PREFIX, by default `ordermill`.
   */
  readonly name: string;
  /** A missing table or column stops the start. */
  readonly entities?: readonly Entity[];
  /**
   * TypeORM migrations. They run at the start, and with `--migrate`. One replica at a time runs them, while the others wait for
   * the migration lock. To index a large table without blocking its writers, use `CREATE INDEX CONCURRENTLY` in a migration with
   * `transaction = false`.
   */
  readonly migrations?: readonly Migration[];
  /** An object schema over the names of environment variables. */
  readonly settings?: z.ZodType<Settings>;
  /**
   * Schemas of the events that the service publishes or handles, by type. The shop's events are known already. The schemas
   * validate the data, and type it in handlers. A value can also be the result of `defineEvent`, with its version and upcasters.
   * A type that is not listed is published with a warning in the log, unless it is the service's approval or rejection.
   */
  readonly events?: Events;
  /**
   * Options of `createEventing`. By default, `timeoutMs` is 60,000 and `maxTransactions` is 8, and the pool has four more
   * connections. At most `maxTransactions` handlers hold a transaction at once, whatever their `concurrency` is.
   * DATABASE_POOL_SIZE lowers that default, down to 1, but the pool always has at least three more connections.
   *
   * After a timeout, `ordermill status` names the service for 150 seconds, or until the same instance has handled the retry. When
   * the service stops, handlers have two seconds to finish before they are aborted and their events are delivered again.
   */
  readonly eventingOptions?: HandlingOptions & Pick<EventingOptions<EntityManager, Events>, 'maxTransactions' | 'extensions'>;
  /** Binds the classes of the service. Clock, IdGenerator, TypeOrmUnitOfWork and Eventing are bound already. */
  wire?(wiring: Wiring, settings: Settings): void;
  /**
   * Registers handlers, and returns the routes and `personalData` if there are any. Call `get` here and not inside a handler, so that a missing binding
   * stops the start.
   */
  adapters(get: Resolve, eventing: ShopEventing<Events>): AddedAdapters | void;
}

/** What `defineTypeOrmService` returns. `runService`, `startServices` and `runStandalone` take it. */
export interface TypeOrmService extends DatabaseSchema {
  readonly kind: 'typeorm';
  readonly settings: z.ZodType;
  readonly definition: TypeOrmServiceDefinition<unknown, EventSchemas>;
}

const defaultMaxTransactions = 8;
/** The webhook service posts outside of transactions, and needs them only to record the result. */
const webhookMaxTransactions = 4;
/** Two for the library's own statements, and two for requests while all handlers are busy. */
const spareConnections = 4;
/** With DATABASE_POOL_SIZE, requests may be left with one. */
const minSpareConnections = 3;

/** Fits a service into DATABASE_POOL_SIZE. The pool exceeds that size only if the service's handlers would otherwise block its other work. */
export const connectionLimitsOf = (
  { name, eventingOptions }: Pick<TypeOrmServiceDefinition, 'name' | 'eventingOptions'>,
  env: Environment,
): { readonly maxTransactions: number; readonly poolSize: number } => {
  const { DATABASE_POOL_SIZE: size } = readEnvironment(env, shopDatabaseSettings);
  const fitting = Math.max(1, (size ?? Infinity) - minSpareConnections);
  const wanted = name === webhookQueue.service ? webhookMaxTransactions : defaultMaxTransactions;
  const maxTransactions = eventingOptions?.maxTransactions ?? Math.min(wanted, fitting);
  if (size === undefined) return { maxTransactions, poolSize: maxTransactions + spareConnections };
  return { maxTransactions, poolSize: Math.max(size, maxTransactions + minSpareConnections) };
};

/**
 * Defines a service that runs beside the shop's services, with its own tables, queues and routes.
 *
 * @example
 * const sales = defineTypeOrmService({
 *   name: 'sales',
 *   entities: [Sale],
 *   migrations: [CreateSales1770000000000],
 *   adapters: (_get, eventing) => {
 *     eventing.on('order.delivered', ({ subject, data }, tx) => tx.insert(Sale, { orderId: subject, amount: data.amount }));
 *   },
 * });
 */
export const defineTypeOrmService = <Settings, Events extends EventSchemas = NoEvents>(
  definition: TypeOrmServiceDefinition<Settings, Events>,
): TypeOrmService => {
  const { name, entities = [], migrations = [], settings = z.object({}), eventingOptions = {} } = definition;
  const fault = findNameFault(name);
  if (fault !== undefined) throw new ExplainedError(`defineTypeOrmService: ${fault}`);
  const place = `defineTypeOrmService(${name})`;
  checkKeys(place, definition, ['name', 'entities', 'migrations', 'settings', 'events', 'eventingOptions', 'wire', 'adapters']);
  const optionNames = ['concurrency', 'retry', 'timeoutMs', 'prefetch', 'rateLimit', 'maxTransactions', 'extensions'];
  checkKeys(`${place}: eventingOptions`, eventingOptions, optionNames);
  checkMigrations(place, migrations);
  if (typeof definition.adapters !== 'function')
    throw new ExplainedError(`${place} needs the function adapters(get, eventing), which registers handlers or returns routes`);
  return {
    kind: 'typeorm',
    name,
    settings,
    projections: [],
    migrations,
    ordinary: { entities, poolSize: connectionLimitsOf(definition, {}).poolSize },
    definition: definition as unknown as TypeOrmService['definition'],
  };
};

export const isTypeOrmService = (module: object): module is TypeOrmService => 'kind' in module && module.kind === 'typeorm';
