import type { Migration } from '@ordermill/eventing/event-sourcing';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { createLogger, defineTypeOrmService } from '@ordermill/service-kit';
import { openDatabase } from '@ordermill/service-kit/internal';
import { expect } from 'chai';
import pg from 'pg';
import { EntitySchema, type EntitySchemaOptions, type QueryRunner } from 'typeorm';
import { findSchemaChanges } from '../../src/project/schema-changes.js';

type Options = Partial<EntitySchemaOptions<Record<string, unknown>>>;

const id = { type: 'text', primary: true } as const;

const serviceOf = (options: Options, ...migrations: Migration[]) => {
  const entity = new EntitySchema({ name: 'Item', tableName: 'items', columns: { id }, ...options });
  return defineTypeOrmService({ name: 'stock', entities: [entity], migrations, adapters: () => undefined });
};

const migrationOf = (number: number, statements: readonly string[]): Migration =>
  class {
    readonly name = `Change177000000000${number}`;
    up = (runner: QueryRunner) => runner.query(statements.join(';'));
    down = (runner: QueryRunner) => runner.query('select');
  };

describe('A generated migration', () => {
  it('runs in a shop that has a schema of its own, and leaves nothing to generate there', async () => {
    const shout = { type: 'text', asExpression: 'upper(id)', generatedType: 'STORED' } as const;
    const first: Options = { columns: { id, shout, size: { type: 'enum', enum: ['s'] } }, indices: [{ columns: ['size'] }] };
    const second: Options = { columns: { id, shout, size: { type: 'enum', enum: ['s', 'm'] } } };
    const create = migrationOf(1, (await findSchemaChanges(serviceOf(first))).up);
    const { up, down } = await findSchemaChanges(serviceOf(second, create));
    expect([...up, ...down].join())
      .to.include('DROP INDEX')
      .and.not.include('public');

    const url = await createEmptyDatabase();
    const client = new pg.Client(url);
    await client.connect();
    await client.query('create schema shop; drop schema public');
    await client.end();
    const database = await openDatabase(serviceOf(second, create, migrationOf(2, up)), {
      databaseUrl: `${url}?options=-csearch_path%3Dshop`,
      env: { DATABASE_LAYOUT: 'shared', DATABASE_PREFIX: 'generated' },
      log: createLogger('silent'),
      stopping: new AbortController().signal,
    });
    try {
      expect((await database.dataSource.driver.createSchemaBuilder().log()).upQueries).to.deep.equal([]);
    } finally {
      await database.close();
    }
  });

  it('keeps a schema that the entity names', async () => {
    const columns = { id, size: { type: 'enum' as const, enum: ['s'] } };
    const { up } = await findSchemaChanges(
      serviceOf({ schema: 'depot', columns, checks: [{ expression: '"public"."is_valid"(id)' }] }),
    );
    expect(up.join()).to.include('TYPE "depot"."items_size_enum"').and.include('"public"."is_valid"(id)');
  });
});
