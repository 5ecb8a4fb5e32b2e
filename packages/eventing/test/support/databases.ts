import { createEmptyDatabase, testServerUrl } from '@ordermill/testbed/eventing';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { migrateDatabase } from '../../src/postgres/migrate.js';

let template: Promise<string> | undefined;

const createTemplate = async (): Promise<string> => {
  const url = await createEmptyDatabase();
  const pool = new pg.Pool({ connectionString: url });
  await migrateDatabase(fromPg(pool));
  await pool.end();
  return new URL(url).pathname.slice(1);
};

/** Creates a database on the server for tests. A migrated one is a copy of a template, which is much cheaper than the migrations. */
export const createDatabase = async (name: string, { isMigrated }: { readonly isMigrated: boolean }): Promise<void> => {
  if (isMigrated) template ??= createTemplate();
  const source = isMigrated ? await template : 'template1';
  const server = new pg.Client(testServerUrl());
  await server.connect();
  // From version 15 on, PostgreSQL writes every copied page to its WAL unless it is told to copy the files.
  const { rowCount } = await server.query(`select where current_setting('server_version_num')::integer >= 150000`);
  if (rowCount === 1) await server.query(`create database ${name} template ${source} strategy file_copy`);
  else await server.query(`create database ${name} template ${source}`);
  await server.end();
};
