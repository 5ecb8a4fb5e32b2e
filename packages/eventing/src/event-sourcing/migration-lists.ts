// TypeORM lists the migrations that it has run in a table. In a shared database, each service has a list of its own, because in one list,
// TypeORM would skip a migration whose name another service has used, and `revert` would meet the migrations of other services.
import pg from 'pg';
import type { MigrationInterface } from 'typeorm';
import { codeOf } from '../core/database-client.js';
import type { MigrationLock } from './migration-lock.js';
import { type Migrator, runMigrations } from './migration-runner.js';
import { commonMigrations, type Migration, Owners1764000000024 } from './migrations.js';

/** What migrating needs of a `Database`. */
export interface MigratedDatabase extends Migrator {
  readonly service: string;
  readonly isShared: boolean;
  query<Row extends object>(statement: { readonly text: string; readonly values?: readonly unknown[] }): Promise<Row[]>;
}

interface MigrationList {
  readonly table: string;
  readonly migrations: readonly Migration[];
}

const missingTable = '42P01';

/** In a shared database, the list for the tables that the services have in common. */
const commonList: MigrationList = { table: 'ordermill_migrations', migrations: [...commonMigrations, Owners1764000000024] };

/** The list that a service's data source manages. */
export const listOf = (service: string, isShared: boolean, own: readonly Migration[]): MigrationList =>
  isShared
    ? { table: `${commonList.table}_${service}`, migrations: own }
    : { table: 'migrations', migrations: [...commonMigrations, ...own] };

/** Runs the migrations of `commonList`. They need a data source of their own, because a data source has only one list. */
export const migrateCommonTables = async ({ typeorm, dataSource: { options } }: Migrator, lock: MigrationLock): Promise<void> => {
  const { table, migrations } = commonList;
  const common = new typeorm.DataSource({ ...options, entities: [], migrations: [...migrations], migrationsTableName: table });
  await common.initialize();
  try {
    await runMigrations({ typeorm, dataSource: common }, lock);
  } finally {
    await common.destroy();
  }
};

/** Whether a migration has yet to run. TypeORM's own check creates a missing list, which must not happen without the migration lock. */
export const hasUnlistedMigrations = async (database: MigratedDatabase): Promise<boolean> => {
  const { options, migrations } = database.dataSource;
  if (!(await areListed(database, options.migrationsTableName ?? 'migrations', migrations))) return true;
  if (!database.isShared) return false;
  const common = commonList.migrations.map((Each) => new Each());
  return !(await areListed(database, commonList.table, common));
};

const areListed = async (
  database: MigratedDatabase,
  table: string,
  migrations: readonly MigrationInterface[],
): Promise<boolean> => {
  try {
    const rows = await database.query<{ name: string }>({ text: `select name from ${pg.escapeIdentifier(table)}` });
    const listed = new Set(rows.map(({ name }) => name));
    // Each name counts once, so that a copied migration with the same name reaches TypeORM, which refuses it.
    return migrations.every((migration) => listed.delete(migration.name ?? migration.constructor.name));
  } catch (error) {
    if (codeOf(error) === missingTable) return false;
    throw error;
  }
};
