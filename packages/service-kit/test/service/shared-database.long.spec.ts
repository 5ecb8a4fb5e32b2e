import { randomBytes, randomUUID } from 'node:crypto';
import Router from '@koa/router';
import { Database, EventSourcedRepository, type Migration, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { databaseOfUrl } from '@ordermill/eventing/internal';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { programOrSkip, startPgbouncer } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { pino } from 'pino';
import { EntitySchema, type QueryRunner } from 'typeorm';
import {
  type DatabaseSchema,
  defineTypeOrmService,
  type Environment,
  extendService,
  type PrincipalState,
  readServices,
  type ServiceModule,
  type TypeOrmService,
} from '../../src/index.js';
import { checkShop, openDatabase } from '../../src/internal.js';
import { bareService, failureOf, startHost, stopHosts } from '../support/host.js';

const stopping = new AbortController().signal;

const migrationOf = (up: string | (() => Promise<unknown>), down = 'select'): Migration =>
  class {
    readonly name = 'Change1770000000000';
    up = (runner: QueryRunner) => (typeof up === 'string' ? runner.query(up) : up());
    down = (runner: QueryRunner) => runner.query(down);
  };

const schemaOf = (name: string, ...migrations: Migration[]): DatabaseSchema => ({ name, projections: [], migrations });

describe('A shop in one database', () => {
  let url: string;
  let prefix: string;
  let shared: Environment;
  let warnings: string[];
  const log = pino({ level: 'warn' }, { write: (line) => void warnings.push(line) });

  beforeEach(async () => {
    url = await createEmptyDatabase();
    prefix = `s${randomBytes(6).toString('hex')}`;
    shared = { DATABASE_LAYOUT: 'shared', DATABASE_PREFIX: prefix };
    warnings = [];
  });
  afterEach(stopHosts);

  const run = async (text: string, at = url): Promise<unknown[]> => {
    const client = new pg.Client(at);
    await client.connect();
    try {
      return (await client.query<object>(text)).rows;
    } finally {
      await client.end();
    }
  };
  const open = (schema: DatabaseSchema, env = shared, databaseUrl = url) =>
    openDatabase(schema, { databaseUrl, env, log, stopping });
  const start = async (schema = schemaOf('order'), env = shared, databaseUrl = url) => {
    const database = await open(schema, env, databaseUrl);
    await database.close();
    return database.url;
  };
  const check = (env: Environment) => checkShop({ databaseUrl: url, env, log });
  const host = (modules: readonly (ServiceModule | TypeOrmService)[], env = shared) =>
    startHost([], { services: modules.map((module) => ({ module, database: url })), env });
  const withSearchPath = (path: string) => `${url}?options=-c%20search_path%3D${path}`;

  it('gets a random id at the first start of a release that assigns one, and keeps it', async () => {
    const startAndReadId = async () => {
      await start();
      return run(`select obj_description('eventing.shared_shop'::regclass) as id`);
    };
    const first = await startAndReadId();
    expect(await startAndReadId()).to.deep.equal(first);
    await run('comment on table eventing.shared_shop is null');
    const second = await startAndReadId();
    expect(second).not.to.deep.equal(first);
    expect(JSON.stringify(second)).to.match(/"[\da-f-]{36}"/);
  });

  describe('with a wrong setting', () => {
    it('is not started with separate databases, and none is created', async () => {
      await start();
      const separate = { DATABASE_PREFIX: prefix };
      for (const attempt of [
        () => start(undefined, separate),
        () => check(separate),
        () => host([bareService('order')], separate),
      ])
        expect(await failureOf(attempt)).to.include('Set DATABASE_LAYOUT=shared');
      expect(await run(`select from pg_database where starts_with(datname, '${prefix}')`)).to.deep.equal([]);
    });

    it('is not started beside a shop with separate databases, until it has a prefix of its own', async () => {
      const own = await start(undefined, { DATABASE_PREFIX: prefix });
      for (const attempt of [start, () => check(shared)])
        expect(await failureOf(attempt)).to.include('Set DATABASE_LAYOUT=separate');
      const second = { ...shared, DATABASE_PREFIX: `${prefix}b` };
      expect(await failureOf(() => start(undefined, second, own))).to.include('belongs to one service');

      await start(undefined, second);
      expect(await start(undefined, { DATABASE_PREFIX: prefix })).to.equal(own);
    });

    it('refuses another prefix, also of a shop that starts at the same time', async () => {
      expect(await check(shared)).to.equal(false);
      const prefixes = ['a', 'a', 'b', 'b'].map((letter) => prefix + letter);
      const outcomes = await Promise.allSettled(
        prefixes.map((DATABASE_PREFIX) => start(undefined, { ...shared, DATABASE_PREFIX })),
      );
      const results = outcomes.map((outcome) => (outcome.status === 'fulfilled' ? 'ok' : (outcome.reason as Error).name));
      expect(results.join()).to.be.oneOf(['ok,ok,OtherShop,OtherShop', 'OtherShop,OtherShop,ok,ok']);
      expect(await failureOf(() => check(shared))).to.include('a second shop needs a database of its own');
    });

    it('needs no prefix beside a shared shop in another database', async () => {
      const other = await createEmptyDatabase();
      expect([await start(), await start(undefined, shared, other)]).to.deep.equal([url, other]);
      expect(await check(shared)).to.equal(true);
    });

    it('is not opened as the database of one service, nor the other way round', async () => {
      const migrate = async (at: string, isShared: boolean) => {
        const name = new URL(at).pathname.slice(1);
        const database = await Database.open({ url: at, name, service: 'order', isShared, entities: [], migrations: [] });
        try {
          await database.migrate();
        } finally {
          await database.close();
        }
      };
      const other = await createEmptyDatabase();
      await migrate(url, true);
      await migrate(other, false);
      expect(await failureOf(() => migrate(url, false))).to.include('this one is shared');
      expect(await failureOf(() => migrate(other, true))).to.include('cannot be shared');
    });
  });

  describe('and the search_path', () => {
    it('keeps its tables in the first schema, and does not start anew in another one', async () => {
      await run('create schema shop');
      const orders = schemaOf('order', migrationOf('create table orders (id text)'));
      await start(orders, shared, withSearchPath('shop,public'));
      expect(await failureOf(() => start(orders))).to.include('set search_path = "shop"');
      const reader = { ...bareService('order'), reader: { useCase: Database, wire: () => undefined } };
      expect(await failureOf(() => readServices({ services: [{ module: reader, database: url }] }))).to.include(
        'set search_path = "shop"',
      );
      expect(await run(`select from pg_tables where schemaname = 'public'`)).to.deep.equal([]);
    });

    it('says where the tables are if 0.8.0 has recorded another schema, and creates no second set', async () => {
      await run('create schema shop');
      await start(undefined, shared, withSearchPath('shop'));
      await run(`update eventing.shared_shop set schema = 'public'`);
      for (const at of [url, withSearchPath('shop')])
        expect(await failureOf(() => start(undefined, shared, at))).to.match(
          /tables in "shop".*tools\/releases\/0\.8\.0\/upgrading\.md#a-shop-that-080-left-half-started/,
        );
      expect(await run(`select from pg_tables where schemaname = 'public'`)).to.deep.equal([]);
    });

    it('starts beside the remains of an earlier shop in another schema', async () => {
      await run('create schema old; create table old.ordermill_migrations ()');
      expect([await start(), await start()]).to.deep.equal([url, url]);
    });

    it('uses one schema behind a pooler whose server connections have different paths', async function () {
      programOrSkip(this, 'pgbouncer');
      const pooler = await startPgbouncer(url, 'transaction', 'server_round_robin = 1');
      try {
        await run(
          `create schema "My Shop"; alter database ${databaseOfUrl(url)} set search_path = "My Shop", public`,
          pooler.url,
        );
        // The pooler now gets new connections beside the old one, and takes turns.
        await Promise.all([1, 2, 3].map(() => run('select pg_sleep(0.2)', pooler.url)));
        const stock = defineTypeOrmService({
          name: 'stock',
          migrations: [migrationOf('create table stock (id text)')],
          adapters: () => undefined,
        });
        await start(schemaOf('order', migrationOf('create table orders (id text)')), shared, pooler.url);
        const database = await open(stock, shared, pooler.url);
        try {
          for (let turn = 0; turn < 8; turn += 1) await database.dataSource.query('select from stock');
        } finally {
          await database.close();
        }
        for (let turn = 0; turn < 4; turn += 1) await checkShop({ databaseUrl: pooler.url, env: shared, log });
        expect(await run(`select from pg_tables where schemaname = 'public'`)).to.deep.equal([]);
      } finally {
        await pooler.stop();
      }
    });

    it("creates nothing beside a team's own table of the same name, so that a schema of its own still works", async () => {
      await run('create table sessions (id text)');
      expect(await failureOf(start)).to.match(/"public" already has tables .*: sessions.*create schema shop/);
      expect(await failureOf(() => start(undefined, shared, withSearchPath('shop')))).to.include('create schema shop');
      await run('create schema shop');
      await start(schemaOf('gateway', migrationOf('create table sessions (id text)')), shared, withSearchPath('shop'));
    });

    it('lets an application embed the services whose tables it does not have itself', async () => {
      await run('create table payments (id text)');
      expect(await failureOf(() => host([bareService('order'), bareService('payment')]))).to.include('needs: payments.');
      expect(await run(`select from pg_namespace where nspname = 'eventing'`)).to.deep.equal([]);
      await host([bareService('order')]);
    });
  });

  describe('with a name that two services use', () => {
    const Note = new EntitySchema({ name: 'Note', tableName: 'notes', columns: { id: { type: 'text', primary: true } } });
    const createNotes = migrationOf('create table notes (id text primary key)', 'drop table notes');
    const added = (name: string, definition: { entities?: EntitySchema[]; migrations?: Migration[] }) =>
      defineTypeOrmService({ name, adapters: () => undefined, ...definition });
    const uses = {
      'an entity': { entities: [Note] },
      'a migration': { migrations: [createNotes] },
      'a migration with if not exists': {
        migrations: [migrationOf(`create table if not exists notes (id text); insert into notes values ('x')`)],
      },
    };

    for (const [use, definition] of Object.entries(uses))
      it(`stops every start, if ${use} has the table of another service`, async () => {
        await start(schemaOf('mail', createNotes));
        for (const attempt of ['first', 'second'])
          expect(await failureOf(() => start(added('stock', definition))), attempt).to.match(
            /mail and stock .* the table "notes"/,
          );
        expect(await run('select from notes')).to.deep.equal([]);
      });

    it('tells the tables of other schemas apart, and does not let an index be skipped', async () => {
      await run('create schema depot; create table depot.notes (id text)');
      await start(
        schemaOf(
          'mail',
          migrationOf('create table notes (id text); create index by_id on notes (id); create table depot.items ()'),
        ),
      );
      await start(schemaOf('gifts', migrationOf('create table if not exists "depot"."notes" (id text)')));
      const conflicts = {
        'table "items"': 'create table if not exists depot.items ()',
        'index "by_id"': 'create table shelves (id text); create unique index if not exists by_id on shelves (id)',
      };
      for (const [name, statement] of Object.entries(conflicts))
        expect(await failureOf(() => start(schemaOf('stock', migrationOf(statement))))).to.include(`both use the ${name}`);
    });

    it('lets another service have the name of a table that was dropped', async () => {
      const mail = await open(schemaOf('mail', createNotes));
      await mail.revert();
      await mail.close();
      await start(added('stock', { entities: [Note], migrations: [createNotes] }));
    });

    for (const category of ['gifts', 'gifts-wrapped'])
      it(`stops the start, if extensions have the categories gifts and ${category}`, async () => {
        const extend = (name: 'order' | 'payment', own: string) =>
          extendService(bareService(name), {
            adapters: (get) => {
              const gifts = new EventSourcedRepository(get(PostgresUnitOfWork), { category: own, initial: 0, evolve: () => 0 });
              return { handlers: { 'order.sent': ({ subject }) => gifts.read(subject) } };
            },
          });
        const failure = await failureOf(() => host([extend('order', 'gifts'), extend('payment', category)]));
        expect(failure).to.match(/order and payment .* the stream category "gifts"/);
      });
  });

  describe('with migrations', () => {
    it('runs migrations with the same name once for each service, and reverts them separately', async () => {
      const [mail, stock] = ['mail', 'stock'].map((name) =>
        schemaOf(name, migrationOf(`create table ${name} ()`, `drop table ${name}`)),
      );
      const database = await open(mail as DatabaseSchema);
      await start(stock);
      await database.revert();
      await database.revert();
      expect(await database.hasPendingMigrations()).to.equal(true);
      await database.close();
      const tables = await run(`select tablename from pg_tables where tablename in ('mail', 'stock', 'name_owners') order by 1`);
      expect(tables).to.deep.equal([{ tablename: 'name_owners' }, { tablename: 'stock' }]);
    });

    it('notices a missing migration of the common tables', async () => {
      const database = await open(schemaOf('order'));
      expect(await database.hasPendingMigrations()).to.equal(false);
      await run(`delete from ordermill_migrations where name = 'RebuildOrigin1764000000023'`);
      expect(await database.hasPendingMigrations()).to.equal(true);
      await database.close();
    });

    it('starts twelve services together without a warning', async () => {
      const onWarning = ({ message }: Error) => void warnings.push(message);
      process.on('warning', onWarning);
      await Promise.all(
        Array.from({ length: 12 }, (_, index) => start(schemaOf(`s${index}`, migrationOf(`create table t${index} ()`)))),
      );
      process.off('warning', onWarning);
      expect(warnings).to.deep.equal([]);
    });

    it("restarts a service during another service's migration", async () => {
      await start();
      await start(
        schemaOf(
          'stock',
          migrationOf(() => start()),
        ),
      );
    });
  });

  it('accepts one Idempotency-Key for requests to two services', async () => {
    const counting = (name: 'order' | 'payment') => {
      const router = new Router<PrincipalState>().post(`/api/${name}s/count`, (ctx) => {
        ctx.body = { id: randomUUID() };
      });
      return bareService(name, { router });
    };
    const { request } = await host([counting('order'), counting('payment')]);
    const post = (path: string) => request(path, { method: 'POST', headers: { user: 'ada', 'Idempotency-Key': 'one' } });
    const first = [await post('/api/orders/count'), await post('/api/payments/count')];
    expect(first.map(({ status }) => status)).to.deep.equal([200, 200]);
    expect([await post('/api/orders/count'), await post('/api/payments/count')]).to.deep.equal(first);
  });
});
