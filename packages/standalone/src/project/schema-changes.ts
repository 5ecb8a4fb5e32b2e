import { randomBytes } from 'node:crypto';
import { createLogger, openDatabase, type TypeOrmService } from '@ordermill/service-kit';
import pg from 'pg';
import { acquireServer } from '../temporary-databases.js';

/** The statements of a migration. Both lists are empty if the service's migrations match its entities. */
export interface SchemaChanges {
  readonly up: readonly string[];
  readonly down: readonly string[];
}

/** Runs the migrations of an added service on a fresh database, and lets TypeORM compare the result with the service's entities. */
export const findSchemaChanges = async (service: TypeOrmService): Promise<SchemaChanges> => {
  const databaseName = `test_${randomBytes(6).toString('hex')}_${service.name}`;
  const server = await acquireServer();
  try {
    const options = { databaseUrl: server.url, databaseName, log: createLogger('warn'), stopping: new AbortController().signal };
    const database = await openDatabase(service, options);
    try {
      const { upQueries, downQueries } = await database.dataSource.driver.createSchemaBuilder().log();
      return { up: upQueries.map(withValues), down: downQueries.map(withValues).toReversed() };
    } finally {
      await database.close();
    }
  } finally {
    await server.release([databaseName]);
  }
};

/** TypeORM passes parameters only for its notes on views and generated columns, and they are all text. */
const withValues = ({ query, parameters }: { readonly query: string; readonly parameters?: unknown }): string => {
  if (!Array.isArray(parameters) || parameters.length === 0) return query;
  return query.replaceAll(/\$(\d+)/g, (_match, number: string) => pg.escapeLiteral(String(parameters[Number(number) - 1])));
};
