import { Database, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { databaseOfUrl, translateError } from '@ordermill/eventing/internal';
import { createLogger, type Environment, ExplainedError, explainFailure, readEnvironment } from '@ordermill/http-kit';
import { SystemClock, Warnings } from '@ordermill/kernel';
import type { Logger } from 'pino';
import * as typeorm from 'typeorm';
import { shopDatabaseSettings } from '../config/databases.js';
import { isTypeOrmService, type TypeOrmService } from '../typeorm/definition.js';
import { withConnection } from './check-shop.js';
import { checkDistinctNames } from './create-service.js';
import { isSharedDatabase } from './database-layout.js';
import { retryWhileUnavailable } from './database.js';
import type { ServiceModule, ServiceReader } from './module.js';
import { type Resolve, ServiceContainer, type Token, type Wiring } from './wiring.js';

export interface ReadServicesOptions {
  /** Each with the URL of its database, which may be a standby. The role needs only the right to read. */
  readonly services: readonly { readonly module: ServiceModule | TypeOrmService; readonly database: string }[];
  /** Only DATABASE_POOL_SIZE is read. Default `process.env`. */
  readonly env?: Environment;
  /** Default: warnings and errors as JSON lines on stderr. */
  readonly log?: Logger;
}

export interface ReadServices {
  /** Returns `ReadOrders`, `ReadPayments` or `ReadVouchers`. Throws for any other use case or port. The module is matched by its name. */
  readonly get: <Instance>(module: { readonly name: string }, token: Token<Instance>) => Instance;
  /** Closes all connections. */
  stop(): Promise<void>;
}

const notMigrated =
  'the shop has not migrated it far enough for this version of the module. Start or update the shop first. If it is up to date, check that ' +
  "the URL names its database, and that the role's search_path begins with the schema of its tables";

interface OpenReader {
  readonly useCase: Token<unknown>;
  readonly database: Database;
  readonly get: Resolve;
}

/**
 * Reads the data of a running shop in another program. It takes no part in the shop: it migrates, registers, publishes and consumes nothing, and
 * it applies none of the bindings of an extension. Waits for databases that cannot be reached yet, and rejects if the shop has not migrated them.
 *
 * @example
 * const reader = await readServices({ services: [{ module: orderModule, database: 'postgres://reader@localhost/shop' }] });
 * const { data: orders } = await reader.get(orderModule, ReadOrders).forCustomer('ada').list();
 */
export const readServices = async (options: ReadServicesOptions): Promise<ReadServices> => {
  const { services, env = process.env, log = createLogger('warn') } = options;
  checkDistinctNames(services.map(({ module }) => module));
  const readers = new Map<string, OpenReader>();
  let stopped: Promise<unknown> | undefined;
  const stop = async (): Promise<void> => {
    stopped ??= Promise.all([...readers.values()].map(({ database }) => database.close()));
    await stopped;
  };
  try {
    for (const { module, database: url } of services) {
      if (isTypeOrmService(module) || !module.reader) continue;
      const ownLog = log.child({ service: module.name });
      const database = await openMigratedDatabase(module, url, env, ownLog);
      readers.set(module.name, wireReader(module, module.reader, database, ownLog));
    }
  } catch (error) {
    await stop();
    throw error;
  }
  const get: ReadServices['get'] = ({ name }, token) => {
    if (!services.some(({ module }) => module.name === name))
      throw new RangeError(`there is no service "${name}". Add it to the services of readServices`);
    const reader = readers.get(name);
    if (reader?.useCase === token) return reader.get(token);
    throw new ExplainedError(
      `readServices offers ${reader ? `only ${reader.useCase.name}` : 'nothing'} of the service ${name}, because it takes no part in ` +
        "the shop and must change nothing. To make a change, call the shop's HTTP API",
    );
  };
  return { get, stop };
};

const wireReader = ({ name, catalog }: ServiceModule, reader: ServiceReader, database: Database, log: Logger): OpenReader => {
  const wire = (wiring: Wiring): void => {
    wiring.value(Database, database);
    wiring.value(PostgresUnitOfWork, new PostgresUnitOfWork(database, catalog));
    wiring.value(Warnings, log);
    reader.wire(wiring);
  };
  const container = new ServiceContainer(name);
  container.wire(wire, new SystemClock());
  return { useCase: reader.useCase, database, get: container.get };
};

const openMigratedDatabase = async (module: ServiceModule, url: string, env: Environment, log: Logger): Promise<Database> => {
  const { DATABASE_POOL_SIZE: poolSize } = readEnvironment(env, shopDatabaseSettings);
  const open = async (): Promise<Database> => {
    const isShared = await withConnection(url, isSharedDatabase).catch((error: unknown) => {
      throw translateError(error);
    });
    const database = await Database.open({
      url,
      name: databaseOfUrl(url),
      service: module.name,
      isShared,
      entities: module.projections.map(({ view }) => view),
      migrations: module.migrations,
      typeorm,
      ...(poolSize !== undefined && { poolSize }),
      // After a failover, the old primary may keep answering reads with old data. Only a new connection reaches the new primary.
      maxLifetimeSeconds: 30,
      onError: (err) => log.warn({ err }, 'a connection to the database was lost'),
    });
    try {
      if (await database.hasPendingMigrations()) throw new Error(notMigrated);
      return database;
    } catch (error) {
      await database.close();
      throw error;
    }
  };
  try {
    return await retryWhileUnavailable(open, { log, stopping: new AbortController().signal });
  } catch (cause) {
    throw new ExplainedError(`readServices cannot read the database of the service ${module.name}: ${explainFailure(cause)}`, {
      cause,
    });
  }
};
