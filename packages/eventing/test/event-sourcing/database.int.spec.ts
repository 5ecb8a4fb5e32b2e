import { randomUUID } from 'node:crypto';
import { accountCatalog as catalog, testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import sinon from 'sinon';
import type { MigrationInterface, QueryRunner } from 'typeorm';
import { Database, PostgresUnitOfWork, Relay } from '../../src/event-sourcing/index.js';
import { statementsAfter } from '../../src/postgres/schema.js';
import { RecordingBus } from '../support/recording-bus.js';

/** Ends the connection that holds the migration lock. */
class CutTheLock1764999999999 implements MigrationInterface {
  readonly name = 'CutTheLock1764999999999';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`select pg_terminate_backend(pid) from pg_locks
      where locktype = 'advisory' and database = (select oid from pg_database where datname = current_database())`);
    await runner.query('select pg_sleep(0.1)');
  }

  down(): Promise<void> {
    return Promise.resolve();
  }
}

describe('Database', () => {
  it('keeps the tables of the library when all migrations of the service are reverted', async () => {
    const name = `test_${randomUUID().replaceAll('-', '')}`;
    const database = await Database.open({ url: testServerUrl(), name, entities: [], migrations: [] });
    await database.migrate();
    for (let left = database.dataSource.migrations.length; left > 0; left -= 1) await database.revert();
    expect(await database.query({ text: 'select from eventing.operations' })).to.deep.equal([]);
    await database.close();
  });

  it('gets its answers through a wrapper of pg that passes on only the text and the values', async () => {
    const name = `test_${randomUUID().replaceAll('-', '')}`;
    const database = await Database.open({ url: testServerUrl(), name, entities: [], migrations: [], poolSize: 1 });
    const client = await database.pool.connect();
    const send = client.query.bind(client);
    Object.assign(client, { query: ({ text, values }: pg.QueryConfig) => send(text, values) }).release();
    expect(await database.query({ text: 'select $1::integer as n', values: [7] })).to.deep.equal([{ n: 7 }]);
    expect(await database.query({ text: 'table missing' }).catch((error: unknown) => error)).to.include({ code: '42P01' });
    await database.close();
  });

  it('refuses a new migration that has the name of one that has run', async () => {
    class Notes1765000000000 implements MigrationInterface {
      up = (): Promise<void> => Promise.resolve();
      down = this.up;
    }
    class Copy extends Notes1765000000000 {
      readonly name = Notes1765000000000.name;
    }
    const options = { url: testServerUrl(), name: `test_${randomUUID().replaceAll('-', '')}`, entities: [] };
    const first = await Database.open({ ...options, migrations: [Notes1765000000000] });
    await first.migrate();
    await first.close();
    const second = await Database.open({ ...options, migrations: [Notes1765000000000, Copy] });
    const failure: unknown = await second.migrate().catch((error: unknown) => error);
    await second.close();
    expect(String(failure)).to.include('Duplicate migrations: Notes1765000000000');
  });

  it('answers a prepared statement after a migration has changed the type of its result', async () => {
    const name = `test_${randomUUID().replaceAll('-', '')}`;
    const database = await Database.open({ url: testServerUrl(), name, entities: [], migrations: [], poolSize: 1 });
    const read = () => database.query({ name: 'read-notes', text: 'select note from notes where note <> $1', values: [''] });
    await database.query({ text: `create table notes as select 'fragile'::text as note` });
    await read();
    await database.query({ text: 'alter table notes alter column note type varchar(100)' });
    const answers = [await read(), await read()];
    await database.close();
    expect(answers).to.deep.equal([[{ note: 'fragile' }], [{ note: 'fragile' }]]);
  });

  it('reports an outage when a migration gets no connection', async () => {
    const database = await Database.open({ url: testServerUrl(), name: 'postgres', entities: [], migrations: [] });
    const connect = sinon.stub(database.pool, 'connect').rejects(Object.assign(new Error('reset'), { code: 'ECONNRESET' }));
    const failure: unknown = await database.migrate().catch((error: unknown) => error);
    connect.restore();
    await database.close();
    expect(failure).to.include({ code: 'store_unavailable' });
  });

  it('keeps its connection after a failed statement, also if the server speaks German', async () => {
    const database = await Database.open({ url: testServerUrl(), name: 'postgres', entities: [], migrations: [], poolSize: 1 });
    const backend = () => database.query({ text: 'select pg_backend_pid() as pid' });
    const before = await backend();
    // PostgreSQL translates the severity of an error too, but the tests' server has only English.
    const emit = sinon.stub(pg.Connection.prototype, 'emit').callsFake(function (this: pg.Connection, name, message: unknown) {
      if (message instanceof pg.DatabaseError) message.severity = 'FEHLER';
      return emit.wrappedMethod.call(this, name, message);
    });
    const failure: unknown = await database.query({ text: 'select 1 / 0' }).catch((error: unknown) => error);
    emit.restore();
    expect(failure).to.have.nested.property('cause.severity', 'FEHLER');
    expect(await backend()).to.deep.equal(before);
    await database.close();
  });

  it('replaces a connection to a server that accepts no changes, as after a failover', async () => {
    const database = await Database.open({ url: testServerUrl(), name: 'postgres', entities: [], migrations: [], poolSize: 1 });
    const backend = () => database.query({ text: 'select pg_backend_pid() as pid' });
    const before = await backend();
    await database.query({ text: 'set default_transaction_read_only = on' });
    const failure: unknown = await database.query({ text: 'create table never_created ()' }).catch((error: unknown) => error);
    expect(failure).to.include({ code: 'store_unavailable' });
    expect(await backend()).not.to.deep.equal(before);
    await database.close();
  });

  it('keeps its settings when the URL has others, and its types when the application has changed those of pg', async () => {
    const url = new URL(testServerUrl());
    url.searchParams.set('options', '-c search_path=shop');
    pg.types.setTypeParser(pg.types.builtins.NUMERIC, parseFloat);
    const database = await Database.open({ url: url.href, name: 'postgres', entities: [], migrations: [] });
    const text = `select 207.00 as amount, current_setting('search_path') as path, current_setting('lock_timeout') as timeout`;
    const rows = await database.query({ text });
    pg.types.setTypeParser(pg.types.builtins.NUMERIC, String);
    await database.close();
    expect(rows).to.deep.equal([{ amount: '207.00', path: 'shop', timeout: '2s' }]);
  });

  it('rejects with `store_unavailable` when the connection is lost during a migration, and can migrate again', async () => {
    const name = `test_${randomUUID().replaceAll('-', '')}`;
    const database = await Database.open({ url: testServerUrl(), name, entities: [], migrations: [CutTheLock1764999999999] });
    const failure: unknown = await database.migrate().catch((error: unknown) => error);
    expect(failure).to.include({ code: 'store_unavailable' });
    await database.migrate();
    expect(await database.hasPendingMigrations()).to.equal(false);
    await database.close();
  });

  it('shares a database with services that use createEventing, but not with another event-sourced service', async () => {
    const name = `test_${randomUUID().replaceAll('-', '')}`;
    const open = (service: string) => Database.open({ url: testServerUrl(), name, service, entities: [], migrations: [] });
    const [order, payment] = [await open('order'), await open('payment')];
    for (const text of statementsAfter(0)) await order.query({ text });
    await order.migrate();
    await order.migrate();
    const [row] = await order.query<{ service: string }>({
      text: `insert into eventing.timers (key, id, due, type, subject, metadata) values ('a', gen_random_uuid(), now(), 't', 's', '{}')
             returning service`,
    });
    const refusal: unknown = await payment.migrate().catch((error: unknown) => error);
    await Promise.all([order.close(), payment.close()]);
    expect(row).to.deep.equal({ service: 'order' });
    expect(refusal).to.be.an('error').with.property('message').that.contains("'order'");
  });
});

/** The tables of the first release. */
const oldest = [
  'create schema eventing',
  `create table eventing.event_log (
     position bigint generated always as identity primary key, transaction_id xid8 not null default pg_current_xact_id(),
     stream text not null, version integer not null, id uuid not null, type text not null, schema_version integer not null,
     subject text not null, time timestamptz not null, data jsonb not null, metadata jsonb not null, internal boolean not null,
     constraint event_log_stream_version unique (stream, version))`,
  'create index event_log_transaction on eventing.event_log (transaction_id, position)',
  `create table eventing.relay_checkpoint (
     only_row boolean primary key default true check (only_row), transaction_id xid8 not null, position bigint not null)`,
  `insert into eventing.relay_checkpoint (transaction_id, position) values ('0', 0)`,
  `create table eventing.inbox (source text not null, id text not null, handled_at timestamptz not null default now(),
     constraint inbox_message primary key (source, id))`,
  `create table eventing.timers (key text primary key, id uuid not null, due timestamptz not null, type text not null, subject text not null,
     metadata jsonb not null, claimed_until timestamptz, rounds integer not null default 0, error text)`,
  `create table eventing.dead_letters (id bigint generated always as identity primary key, service text not null, body bytea not null,
     reason text not null, error text not null, stack text not null, tries integer not null, parked_at timestamptz not null default now())`,
  'create table migrations (id serial primary key, timestamp bigint not null, name varchar not null)',
  `insert into migrations (timestamp, name) values (1764000000000, 'EventLog1764000000000')`,
];

/** With the changes of later releases. */
const newest = [
  ...oldest,
  'create table eventing.tries (body_hash text primary key, tries integer not null, last_at timestamptz not null default now())',
  'create index inbox_handled_at on eventing.inbox using brin (handled_at) with (autosummarize = on)',
  `alter table eventing.event_log alter column id type text, add column appended_at timestamptz not null default now()`,
  'alter table eventing.inbox add column event_time timestamptz, add column tries integer',
  'create index event_log_appended_at on eventing.event_log using brin (appended_at) with (autosummarize = on)',
  'create index timers_subject on eventing.timers (subject)',
];

const append = `insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
  select 'account-' || subject, 1, gen_random_uuid()`;

for (const [release, statements] of Object.entries({ 'the first release': oldest, 'version 0.1': newest }))
  describe(`A database of ${release}`, () => {
    let database: Database;
    beforeEach(async () => {
      const name = `test_${randomUUID().replaceAll('-', '')}`;
      const options = { url: testServerUrl(), name, service: 'account', entities: [], migrations: [] };
      database = await Database.open(options);
      const client = new pg.Client({ connectionString: database.url });
      await client.connect();
      for (const text of statements) await client.query(text);
      const write = (...subjects: string[]) =>
        client.query(
          `${append}, 'account.credited', 1, subject, now(), '{}', '{"source": "/account"}', false from unnest($1::text[]) subject`,
          [subjects],
        );
      await write('published');
      await write('published too', 'next');
      await client.query(`update eventing.relay_checkpoint set transaction_id = log.transaction_id, position = log.position
        from eventing.event_log log where subject = 'published too'`);
      await write('last');
      await client.query(
        `insert into eventing.timers (key, id, due, type, subject, metadata) values ('a', gen_random_uuid(), now(), 't', 's', '{}')`,
      );
      await client.query(`insert into eventing.inbox (source, id) values ('/order', 'known')`);
      await client.end();
    });
    afterEach(() => database.close());

    it('is upgraded: publishing continues at its checkpoint, and the inbox is kept', async () => {
      expect(await database.hasPendingMigrations()).to.equal(true);
      await database.migrate();
      await database.migrate();
      expect(await database.hasPendingMigrations()).to.equal(false);
      const bus = new RecordingBus();
      const relay = new Relay({ log: new PostgresUnitOfWork(database, catalog), bus });
      relay.start();
      await bus.count(2);
      await relay.drain();
      expect(bus.published.map(({ subject }) => subject)).to.deep.equal(['next', 'last']);
      const services = await database.query({
        text: `select timers.service as timer, inbox.service as handled, (select count(*)::int from migrations) as migrations
               from eventing.timers, eventing.inbox`,
      });
      expect(services).to.deep.equal([{ timer: 'account', handled: 'account', migrations: 5 }]);
    });
  });
