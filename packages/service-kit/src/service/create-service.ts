import { type Database, InProcessEventBus } from '@ordermill/eventing/event-sourcing';
import { NameConflict, withDeadline } from '@ordermill/eventing/internal';
import { checkEnvironment, ExplainedError } from '@ordermill/http-kit';
import { readHandlerPolicy } from '../config/handler-retries.js';
import { retentionSettings } from '../config/settings.js';
import { withShopQueues } from '../config/subscribers.js';
import { connectionLimitsOf, isTypeOrmService, type TypeOrmService } from '../typeorm/definition.js';
import { assembleTypeOrmService, type TypeOrmServiceOptions } from '../typeorm/service.js';
import { type DatabaseSchema, openDatabase } from './database.js';
import type { ServiceModule } from './module.js';
import type { Service, ServiceOptions } from './service-parts.js';
import { assembleService } from './service.js';
import { ServiceContainer } from './wiring.js';

/** Creates a service with a migrated database. Waits for a database that cannot be reached yet. */
export const createService = async <Settings>(
  module: ServiceModule<Settings> | TypeOrmService,
  options: ServiceOptions,
): Promise<Service> => {
  if (!isTypeOrmService(module))
    return withDatabase(module, options, (database, container) => assembleService(module, database, container, options));
  if (!options.broker && !(options.bus instanceof InProcessEventBus))
    throw new ExplainedError(`${module.name} would receive no events from RabbitMQ. Pass its URLs as the option broker`);
  const namespace = options.bus instanceof InProcessEventBus ? options.bus.namespace : undefined;
  return createTypeOrmService(module, { ...options, namespace });
};

/** Like `createService`, for a process that has no bus of the shop. */
export const createTypeOrmService = (module: TypeOrmService, options: TypeOrmServiceOptions): Promise<Service> => {
  const { poolSize } = connectionLimitsOf(module.definition, options.env);
  const ordinary = { entities: module.definition.entities ?? [], poolSize };
  return withDatabase({ ...module, ordinary }, options, (database, container) => {
    const subscribers = withShopQueues(module.name, options.env, options.subscribers);
    return assembleTypeOrmService(module, database, container, { ...options, subscribers });
  });
};

const deactivationMs = 1_000;

/** Gives a service its database and its container. Closes both also if it cannot be assembled, so that a mistake in the wiring does not keep the process alive. */
const withDatabase = async (
  module: DatabaseSchema & Pick<ServiceModule, 'settings'>,
  options: TypeOrmServiceOptions,
  assemble: (database: Database, container: ServiceContainer) => Promise<Service>,
): Promise<Service> => {
  checkEnvironment(options.env, [retentionSettings, module.settings]);
  // Throws for invalid settings before the database is created or migrated.
  readHandlerPolicy(module.name, options.env);
  const database = await openDatabase(module, options);
  const container = new ServiceContainer(module.name);
  const deactivate = (): Promise<void> =>
    withDeadline(container.stop(), deactivationMs, () => {
      throw new Error(`It took longer than ${deactivationMs} ms`);
    }).catch((err: unknown) => options.log.warn({ err }, 'a @preDestroy method or a deactivation handler failed'));
  try {
    const service = await assemble(database, container);
    return { ...service, close: () => deactivate().then(() => service.close()) };
  } catch (error) {
    await deactivate();
    await database.close();
    throw error instanceof NameConflict ? new ExplainedError(error.message, { cause: error }) : error;
  }
};

/** Throws if two services have the same name, because they would share a queue and each get half of its events. */
export const checkDistinctNames = (modules: readonly { readonly name: string }[]): void => {
  const names = modules.map(({ name }) => name);
  const repeated = names.find((name, index) => names.indexOf(name) !== index);
  if (repeated !== undefined)
    throw new ExplainedError(
      `The service "${repeated}" is listed twice. To combine two extensions, pass the result of one extendService to the other`,
    );
};
