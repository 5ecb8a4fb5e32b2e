import { readdir, readFile, writeFile } from 'node:fs/promises';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import type { Statement } from '../../src/index.js';
import { migrateSchema } from '../../src/postgres/migrate.js';
import { schemaVersions } from '../../src/postgres/schema.js';
import { publish, type Shop, withServices } from '../features/jobs/support.js';
import { countOf, Services, writeEffect } from '../support/services.js';
import { describeSchema } from './schema-file.js';

const packageFolder = new URL('../../../', import.meta.url);

const failureOf = (promise: Promise<unknown>): Promise<string> => promise.then(() => 'no failure', String);

const keepTimer = (shop: Shop, tx: pg.PoolClient, text: string) =>
  shop.schedule(tx, { key: 'digest', inMs: 0, ifExists: 'keep', type: 'thing.made', subject: 'a', data: { text } });

describe('The schema', () => {
  it(
    'is what schema.sql shows',
    withServices(async ({ database }) => {
      const file = new URL('schema.sql', packageFolder);
      const described = await database.transaction(describeSchema);
      if (process.env['UPDATE_SCHEMA'] === 'true') await writeFile(file, described);
      expect(await readFile(file, 'utf8'), 'regenerate schema.sql with the command at its top').to.equal(described);
    }),
  );

  it(
    'runs jobs beside extensions, operators, functions and casts that compete with those of PostgreSQL',
    withServices(async (services) => {
      await services.pool.query(`
        create extension intarray; create extension hstore; create extension citext; create extension ltree;
        create cast (uuid as text) with inout as implicit;
        create function cardinality(uuid[]) returns integer language sql as 'select 1 / 0';
        create function contains(text[], text[]) returns boolean language sql as 'select 1 / 0 = 0';
        create operator @> (leftarg = text[], rightarg = text[], function = contains)`);
      const shop = services.open();
      shop.consumer('work', { group: { by: 'tenant', concurrency: 1 }, trackJobs: true }).on('thing.made', writeEffect);
      const signup = shop.saga('signup', { steps: ['waiting'] }).start('user.joined', (_, begin) => begin('waiting'));
      await shop.start();
      expect(await signup.get('nobody')).to.equal(undefined);
      await publish(services, shop, ['a1']);
      await services.database.transaction((tx) =>
        shop.schedule(tx, { consumer: 'work', key: 'b', inMs: 0, type: 'thing.made', subject: 'b', data: { text: 'b1' } }),
      );
      expect(await services.effects(2)).to.have.members(['a1', 'b1']);
    }),
  );

  it(
    'sets the search path of every function that is not only a step of other functions',
    withServices(async ({ pool }) => {
      const { rows: steps } = await pool.query<{ name: string; isCalled: boolean }>(`
        select proname as name, exists (select from pg_proc caller where caller.prosrc like '%eventing.' || step.proname || '(%') as "isCalled"
        from pg_proc step where pronamespace = 'eventing'::regnamespace and coalesce(proconfig::text, '') not like '%search_path=pg_catalog, pg_temp%'`);
      const sources = new URL('src/', packageFolder);
      const paths = (await readdir(sources, { recursive: true })).filter((path) => /(?<!embedded)\.ts$/.test(path));
      const code = (await Promise.all(paths.map((path) => readFile(new URL(path, sources), 'utf8')))).join('\n');
      expect(steps.filter(({ name, isCalled }) => !isCalled || code.includes(`eventing.${name}(`))).to.deep.equal([]);
    }),
  );

  it(
    'gets its functions and triggers back, unless it may not be migrated or is newer',
    withServices(async (services) => {
      const dropFunctions = 'drop function eventing.add_to_inbox, eventing.claim_events, eventing.on_timer_request cascade';
      await services.pool.query(dropFunctions);
      expect(await failureOf(services.open({ migrate: false }).prepare())).to.match(
        /lacks function eventing\.add_to_inbox, .*trigger on_timer_request, function eventing\.claim_events\. .*eventing migrate$/,
      );
      await services.open().prepare();
      await services.open({ migrate: false }).prepare();

      await services.pool.query(`${dropFunctions}; insert into eventing.schema_versions values (${schemaVersions.length + 1})`);
      expect(await failureOf(services.open().prepare())).to.include('it lacks function eventing.add_to_inbox');
    }),
  );
});

describe('Without triggers', () => {
  const switches = ['set local session_replication_role = replica', 'alter table eventing.timer_requests disable trigger all'];
  for (const turnOff of switches) {
    it(
      `a timer with ifExists: 'keep' is set once after "${turnOff}"`,
      withServices(async (services) => {
        const shop = services.open().on('thing.made', writeEffect);
        await services.database.transaction(async (tx) => {
          await tx.query(turnOff);
          await keepTimer(shop, tx, 'first');
          await keepTimer(shop, tx, 'second');
        });
        expect(await countOf(services, 'timer_requests')).to.equal(0);
        expect(await countOf(services, `timers where data ->> 'text' = 'first'`)).to.equal(1);
      }),
    );
  }

  it(
    'the positions of the log go on growing when its sequence is behind',
    withServices(async (services) => {
      const shop = services.open();
      await services.publish(shop, ['a1', 'a2']);
      await services.pool.query('alter table eventing.event_log disable trigger all, alter column position restart');
      await shop.prepare();
      await services.publish(shop, ['a3']);
      expect(await countOf(services, 'event_log where position = 3')).to.equal(1);
    }),
  );

  it(
    'a request that version 7 has left behind becomes a timer in the migration',
    withServices(async (services) => {
      await services.pool
        .query(`drop table eventing.bindings, eventing.publishers, eventing.erased_events, eventing.consumer_accounts, eventing.retries;
        delete from eventing.schema_versions where version > 7; set local session_replication_role = replica;
        insert into eventing.timer_requests (key, service, id, due, type, subject, data, metadata)
        values ('digest', 'shop', gen_random_uuid(), now(), 'thing.made', 'a', '{"text":"late"}', '{}')`);
      await services.open().on('thing.made', writeEffect).start();
      expect(await services.effects(1)).to.deep.equal(['late']);
      expect(await countOf(services, 'timer_requests')).to.equal(0);
    }),
  );
});

describe('The migration', () => {
  let services: Services;
  const pools: pg.Pool[] = [];
  beforeEach(async function () {
    services = await Services.create(this, 'on PostgreSQL', { isMigrated: false });
  });
  afterEach(async () => {
    await services.close();
    await Promise.all(pools.splice(0).map((pool) => pool.end()));
  });

  const openAs = (role: string) => {
    const pool = new pg.Pool({ connectionString: services.url, options: `-c role=${role}` });
    pools.push(pool);
    const database = fromPg(pool);
    return { database, shop: services.open({ database }) };
  };

  it('takes few round trips', async () => {
    let roundTrips = 0;
    await services.database.transaction((tx) =>
      migrateSchema(<Row extends object>(statement: Statement) => {
        roundTrips += 1;
        return services.database.queryIn<Row>(tx, statement);
      }),
    );
    expect(roundTrips).to.be.below(10);
    expect(await countOf(services, 'schema_versions')).to.equal(schemaVersions.length);
  });

  it('of an administrator leaves everything to the owner of the schema', async () => {
    const owner = services.namespace;
    await services.pool.query(`create role ${owner}; create schema eventing authorization ${owner}`);
    await services.open().prepare();
    const { rows } = await services.pool.query(`
      select relowner::regrole::text as owner from pg_class where relnamespace = 'eventing'::regnamespace
      union select proowner::regrole::text from pg_proc where pronamespace = 'eventing'::regnamespace
      union select typowner::regrole::text from pg_type where typnamespace = 'eventing'::regnamespace`);
    expect(rows).to.deep.equal([{ owner }]);
  });

  it('of an administrator keeps publishing working if a third role owns the tables', async () => {
    const owner = services.namespace;
    const service = `${owner}_service`;
    await services.pool.query(`create role ${owner}; create role ${service};
      create schema eventing authorization ${service}`);
    const { shop, database } = openAs(service);
    await shop.prepare();
    await services.pool.query(`alter schema eventing owner to ${owner}; grant usage on schema eventing to ${service};
      drop function eventing.repair_positions, eventing.on_timer_request cascade`);
    await services.open().prepare();
    await database.transaction(async (tx) => {
      await tx.query(`select eventing.repair_positions()`);
      await keepTimer(shop, tx, 'first');
    });
    expect(await countOf(services, 'timers')).to.equal(1);
  });

  it('of a role that cannot act as the owner of the schema gives the owner all privileges', async () => {
    const owner = services.namespace;
    const admin = `${owner}_admin`;
    await services.pool.query(`create role ${owner}; create role ${admin};
      create schema eventing authorization ${owner}; grant all on schema eventing to ${admin}`);
    await openAs(admin).shop.prepare();
    const { shop, database } = openAs(owner);
    await database.transaction((tx) => keepTimer(shop, tx, 'first'));
    expect(await countOf(services, 'timers')).to.equal(1);

    await services.pool.query('drop function eventing.claim_events');
    expect(await failureOf(shop.prepare())).to.include('As the role that ran the earlier migrations');
  });
});
