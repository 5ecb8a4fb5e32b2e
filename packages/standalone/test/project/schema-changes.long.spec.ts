import type { Migration } from '@ordermill/eventing/event-sourcing';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { createLogger, defineTypeOrmService } from '@ordermill/service-kit';
import { openDatabase } from '@ordermill/service-kit/internal';
import { expect } from 'chai';
import pg from 'pg';
import { Check, Column, Entity, EntitySchema, type EntitySchemaOptions, Index, PrimaryColumn, type QueryRunner } from 'typeorm';
import { planMigrations } from '../../src/project/generate-migration.js';
import { findSchemaChanges } from '../../src/project/schema-changes.js';

type Options = Partial<EntitySchemaOptions<Record<string, unknown>>> | (new () => object);

const id = { type: 'text', primary: true } as const;

const serviceOf = (options: Options, ...migrations: Migration[]) => {
  const entity =
    typeof options === 'function' ? options : new EntitySchema({ name: 'Item', tableName: 'items', columns: { id }, ...options });
  return defineTypeOrmService({ name: 'stock', entities: [entity], migrations, adapters: () => undefined });
};

const migrationOf = (number: number, statements: readonly string[]): Migration =>
  class {
    readonly name = `Change177000000000${number}`;
    up = (runner: QueryRunner) => runner.query(statements.join(';'));
    down = (runner: QueryRunner) => runner.query('select');
  };

/** A class, because only the decorator of an index has the option `concurrent`. Two of its columns share one enum type. */
const defineItem = (sizes: string[], usual: string): new () => object => {
  class Item {
    declare id: string;
  }
  Entity('items')(Item);
  PrimaryColumn('text')(Item.prototype, 'id');
  for (const name of ['size', 'box']) Column('enum', { enumName: 'size', enum: sizes, default: usual })(Item.prototype, name);
  return Item;
};

const runAll = async (runner: QueryRunner, statements: readonly string[]): Promise<void> => {
  for (const statement of statements) await runner.query(statement);
};

/** The classes that `db:generate` would write. */
const generate = async (options: Options, time: number, earlier: readonly Migration[]): Promise<Migration[]> =>
  planMigrations('Change', time, await findSchemaChanges(serviceOf(options, ...earlier))).map(
    ({ name, transaction, up, down }) =>
      class {
        readonly name = name;
        readonly transaction = transaction;
        up = (runner: QueryRunner) => runAll(runner, up);
        down = (runner: QueryRunner) => runAll(runner, down);
      },
  );

describe('A generated migration', () => {
  it('can use a new enum value and a concurrent index, be reverted and run again', async () => {
    const first = defineItem(['s'], 's');
    const second = defineItem(['s', 'm'], 'm');
    Check("size <> 'm' or id <> ''")(second);
    Index('medium', ['id'], { where: "size = 'm'", unique: true, concurrent: true })(second);
    const create = await generate(first, 1770000000000, []);
    const change = await generate(second, 1770000000010, create);
    const database = await openDatabase(serviceOf(second, ...create, ...change), {
      databaseUrl: await createEmptyDatabase(),
      env: { DATABASE_LAYOUT: 'shared', DATABASE_PREFIX: 'generated' },
      log: createLogger('silent'),
      stopping: new AbortController().signal,
    });
    const addItem = (name: string) =>
      database.query({
        text: "insert into items (id) values ($1) returning size, to_regclass('medium')::text as index",
        values: [name],
      });
    try {
      expect(await addItem('first')).to.deep.equal([{ size: 'm', index: 'medium' }]);
      await database.revert();
      await database.revert();
      expect(await addItem('second')).to.deep.equal([{ size: 's', index: null }]);
      await database.migrate();
      expect((await database.dataSource.driver.createSchemaBuilder().log()).upQueries).to.deep.equal([]);
    } finally {
      await database.close();
    }
  });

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
