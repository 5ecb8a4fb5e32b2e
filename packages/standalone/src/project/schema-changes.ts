import { randomBytes } from 'node:crypto';
import { gatewaySchema } from '@ordermill/gateway';
import { createLogger, type TypeOrmService } from '@ordermill/service-kit';
import { cleanEnvironment, openDatabase, sharesDatabase } from '@ordermill/service-kit/internal';
import pg from 'pg';
import type { Module } from '../own-services.js';
import { chooseModules } from '../services.js';
import { acquireServer, nameTestDatabase } from '../temporary-databases.js';

/** The statements of a migration. Both lists are empty if the service's migrations match its entities. */
export interface SchemaChanges {
  readonly up: readonly string[];
  readonly down: readonly string[];
}

/** Runs the migrations of an added service on a fresh database, and lets TypeORM compare the result with the service's entities. */
export const findSchemaChanges = (service: TypeOrmService): Promise<SchemaChanges> => findChangesInProject(service, []);

/** With DATABASE_LAYOUT=shared, all other services migrate the database first, so that a table that two of them use is refused. */
export const findChangesInProject = async (service: TypeOrmService, project: readonly Module[]): Promise<SchemaChanges> => {
  const env = cleanEnvironment(process.env);
  const databaseName = nameTestDatabase(randomBytes(6).toString('hex'), service.name, env);
  const neighbours = sharesDatabase(env) ? [gatewaySchema, ...chooseModules({}, project, 'generateMigration')] : [];
  const server = await acquireServer();
  try {
    const stopping = new AbortController().signal;
    const options = { env, databaseUrl: server.url, databaseName, log: createLogger('warn'), stopping };
    for (const neighbour of neighbours.filter(({ name }) => name !== service.name)) {
      const migrated = await openDatabase(neighbour, options);
      await migrated.close();
    }
    const database = await openDatabase(service, options);
    try {
      const { dataSource } = database;
      const { upQueries, downQueries } = await dataSource.driver.createSchemaBuilder().log();
      const write = (query: Query): string => writePortably(query, dataSource);
      return addEnumValuesFirst({ up: upQueries.map(write), down: downQueries.map(write).toReversed() });
    } finally {
      await database.close();
    }
  } finally {
    await server.release([databaseName]);
  }
};

/**
 * PostgreSQL refuses a new enum value in the transaction that added it, so the values are committed first, in a way that can be repeated.
 * Reverting keeps them, because TypeORM's statements for that fail if a column has a default.
 */
const addEnumValuesFirst = ({ up, down }: SchemaChanges): SchemaChanges => {
  const types = up.flatMap((statement) => addsEnumValue.exec(statement)?.[1] ?? []);
  if (types.length === 0) return { up, down };
  const values = up
    .filter((statement) => addsEnumValue.test(statement))
    .map((each) => each.replace(addsEnumValue, '$& IF NOT EXISTS'));
  const removesValues = (statement: string): boolean =>
    types.some((type) => statement.includes(`${type}_old"`) || statement === `DROP TYPE ${type}"`);
  return {
    up: [...values, 'COMMIT AND CHAIN', ...up.filter((statement) => !addsEnumValue.test(statement))],
    down: down.filter((statement) => !removesValues(statement)),
  };
};

/** Captures the name of the type without its closing quote. */
const addsEnumValue = /^ALTER TYPE (".+?)" ADD VALUE/;

type DataSource = Awaited<ReturnType<typeof openDatabase>>['dataSource'];
type EntityMetadata = DataSource['entityMetadatas'][number];

interface Query {
  readonly query: string;
  /** TypeORM passes them only for its notes on views and generated columns, and they are all text. */
  readonly parameters?: unknown;
}

/**
 * TypeORM writes the temporary database's schema before indexes and enum types, and puts the names of both into its notes. In production,
 * the shop may have another schema, so the statement keeps that name only where the entities have it.
 */
const writePortably = ({ query, parameters }: Query, { driver, entityMetadatas }: DataSource): string => {
  const isNamed = entityMetadatas.some(({ schema }) => schema === driver.schema);
  const ownSql = entityMetadatas.flatMap((entity) => listOwnSql(entity, driver)).join(' ');
  const values = Array.isArray(parameters) ? parameters.map(String) : [];

  const unqualify = (found: string, schema: string, name: string): string =>
    schema === driver.schema && !isNamed && !ownSql.includes(found) ? name : found;
  const writeValue = (value: string): string => {
    if (value === driver.database) return 'current_database()';
    return value === driver.schema && !isNamed ? 'current_schema()' : pg.escapeLiteral(value);
  };
  // The first alternative skips string literals.
  return query.replaceAll(/'[^']*'|"([^"]+)"\.("[^"]+")|\$(\d+)/g, (found, schema?: string, name?: string, number?: string) => {
    if (schema !== undefined && name !== undefined) return unqualify(found, schema, name);
    const value = values[Number(number) - 1];
    return value === undefined ? found : writeValue(value);
  });
};

/** The SQL that the author of an entity has written. */
const listOwnSql = ({ expression, checks, exclusions, indices, columns }: EntityMetadata, driver: DataSource['driver']) => [
  typeof expression === 'string' ? expression : '',
  ...[...checks, ...exclusions].map((constraint) => constraint.expression),
  ...indices.map(({ where }) => where),
  ...columns.flatMap((column) => [column.asExpression, driver.normalizeDefault(column)]),
];
