// Runs TypeORM's migrations so that each takes effect once, although the migration lock can be lost at any moment.
import pg from 'pg';
import type { DataSource, Migration, MigrationExecutor, QueryFailedError, QueryRunner } from 'typeorm';
import { sqlStateOf } from '../core/database-client.js';
import { explainCutMigration } from '../postgres/schema-errors.js';
import { unreachable } from './database-errors.js';
import type { MigrationLock } from './migration-lock.js';

/** What is used of TypeORM at run time. Several copies of TypeORM may be installed, and their classes do not work together. */
export interface TypeOrm {
  readonly DataSource: typeof DataSource;
  readonly MigrationExecutor: typeof MigrationExecutor;
  readonly QueryFailedError: typeof QueryFailedError;
}

/** A data source, and the copy of TypeORM that created it. */
export interface Migrator {
  readonly typeorm: TypeOrm;
  readonly dataSource: DataSource;
}

const uniqueViolation = '23505';
/** How PostgreSQL names an index on the column `name`. */
const indexOfNames = /_name_idx\d*$/;

/** How a service migrates without starting. */
export const migrateOption = 'the service with --migrate';

/** Runs each missing migration. `watch` may observe the runner, and returns a function that stops doing so. */
export const runMigrations = (
  migrator: Migrator,
  lock: MigrationLock,
  watch?: (runner: QueryRunner, client: pg.PoolClient) => () => void,
): Promise<void> =>
  withExecutor(migrator, lock, async (executor, runner) => {
    const stopWatching = watch?.(runner, (await runner.connect()) as pg.PoolClient);
    await executor.executePendingMigrations().finally(stopWatching);
  });

export const undoLastMigration = (migrator: Migrator, lock: MigrationLock): Promise<void> =>
  withExecutor(migrator, lock, (executor) => executor.undoLastMigration());

const withExecutor = async (
  { typeorm, dataSource }: Migrator,
  lock: MigrationLock,
  work: (executor: MigrationExecutor, runner: QueryRunner) => Promise<void>,
): Promise<void> => {
  const runner = dataSource.createQueryRunner();
  const query = runner.query.bind(runner);
  runner.query = (...[text, ...rest]: Parameters<QueryRunner['query']>) => query(lock.mark(text), ...rest) as Promise<never>;
  const GuardedExecutor = guardExecutor(typeorm, lock);
  const executor = new GuardedExecutor(dataSource, runner);
  try {
    await work(executor, runner);
  } catch (error) {
    // TypeORM releases a runner whose connection has failed.
    throw runner.isReleased && executor.latest ? explainCutMigration(executor.latest, migrateOption, error) : error;
  } finally {
    await runner.release();
  }
};

const guardExecutor = (typeorm: TypeOrm, lock: MigrationLock) =>
  class extends typeorm.MigrationExecutor {
    override transaction: MigrationExecutor['transaction'] = 'each';
    /** The name of the migration that began last. */
    latest: string | undefined;

    /** TypeORM ignores `transaction = false` when it reverts, so DROP INDEX CONCURRENTLY could never run. */
    override async undoLastMigration(): Promise<void> {
      const [last] = await this.getExecutedMigrations();
      const migration = this.getMigrations().find(({ name }) => name === last?.name);
      if (migration?.instance?.transaction === false) this.transaction = 'none';
      await super.undoLastMigration();
    }

    protected override getMigrations(): Migration[] {
      const migrations = super.getMigrations();
      for (const migration of migrations) {
        const { instance, name } = migration;
        if (!instance) continue;
        migration.instance = {
          transaction: instance.transaction ?? true,
          up: (runner) => this.begin(name).then(() => instance.up(runner)),
          down: (runner) => this.begin(name).then(() => instance.down(runner)),
        };
      }
      return migrations;
    }

    /**
     * Adds a unique index to the migrations table, so that a second run of a migration cannot commit, whichever release runs it. The index leaves out
     * the existing rows, because they may already have a duplicate. A role that may not add it migrates without it.
     */
    protected override async createMigrationsTableIfNotExist(runner: QueryRunner): Promise<void> {
      await super.createMigrationsTableIfNotExist(runner);
      const table = pg.escapeIdentifier(this.dataSource.options.migrationsTableName ?? 'migrations');
      const [unguarded] = (await runner.query(
        `select (select coalesce(max(id), 0)::text from ${table}) as last from pg_class
       where oid = $1::regclass and pg_has_role(relowner, 'usage') and has_schema_privilege(relnamespace, 'create')
         and not exists (select from pg_index where indrelid = pg_class.oid and indisunique and not indisprimary)`,
        [table],
      )) as { last: string }[];
      if (unguarded) await runner.query(`create unique index on ${table} (name) where id > ${unguarded.last}`);
    }

    protected override async insertExecutedMigration(runner: QueryRunner, migration: Migration): Promise<void> {
      await super.insertExecutedMigration(runner, migration).catch((error: unknown) => {
        // The primary key is violated if the table's sequence is behind, and then no other process has run the migration.
        const { constraint = '' } = error as { constraint?: string };
        if (sqlStateOf(error) !== uniqueViolation || !indexOfNames.test(constraint)) throw error;
        throw unreachable(
          new Error(`a connection with the migration lock was lost, and another process ran ${migration.name} first`),
        );
      });
    }

    private async begin(name: string): Promise<void> {
      await lock.confirm();
      this.latest = name;
    }
  };
