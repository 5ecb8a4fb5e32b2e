import { randomUUID } from 'node:crypto';
import pg from 'pg';
import { type Catalog, Database, type Migration, PostgresUnitOfWork, type Projection } from '@ordermill/eventing/event-sourcing';

interface Schema {
  readonly catalog: Catalog;
  readonly projections: readonly Pick<Projection, 'view'>[];
  readonly migrations: readonly Migration[];
}

/** URL of the PostgreSQL server for tests, from TEST_DATABASE_URL; throws when it is unset. */
export const testServerUrl = (): string => {
  const url = process.env['TEST_DATABASE_URL'];
  if (!url) throw new Error('TEST_DATABASE_URL must be the URL of a PostgreSQL server; npm test starts one');
  return url;
};

const newName = (): string => `test_${randomUUID().replaceAll('-', '')}`;

/** Creates a database on the server for tests, and resolves with its URL. */
export const createEmptyDatabase = async (): Promise<string> => {
  const name = newName();
  const server = new pg.Client(testServerUrl());
  await server.connect();
  await server.query(`create database ${name}`);
  await server.end();
  return Object.assign(new URL(testServerUrl()), { pathname: name }).href;
};

/** Template databases by the names of their migrations. Copying a template is faster than running the migrations. */
const templates = new Map<string, Promise<string>>();

const migratedTemplate = async (migrations: readonly Migration[]): Promise<string> => {
  const name = newName();
  const database = await Database.open({ url: testServerUrl(), name, service: 'test', entities: [], migrations });
  await database.migrate();
  await database.close();
  return name;
};

const copyTemplate = async (migrations: readonly Migration[]): Promise<string> => {
  const key = migrations.map((migration) => migration.name).join();
  const template = templates.get(key) ?? migratedTemplate(migrations);
  templates.set(key, template);
  const name = newName();
  const server = new pg.Client(testServerUrl());
  await server.connect();
  await server.query(`create database ${name} template ${await template}`);
  await server.end();
  return name;
};

/** Opens a new migrated database for a test or, with `existing`, connects to that database as another replica. */
export const openTestDatabase = async ({ catalog, projections, migrations }: Schema, existing?: string) => {
  const entities = projections.map(({ view }) => view);
  const name = existing ?? (await copyTemplate(migrations));
  const database = await Database.open({ url: testServerUrl(), name, service: 'test', entities, migrations });
  return { name, database, unitOfWork: new PostgresUnitOfWork(database, catalog) };
};
