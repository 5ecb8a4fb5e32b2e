import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import {
  type Environment,
  mainOf,
  type PrivatePostgres,
  programOrSkip,
  skipBecause,
  startPostgres,
  startProgram,
  temporaryDirectory,
  until,
} from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { findClient } from '../src/client-programs.js';

const password = `a@b%41'c`;

const addHostObjects = `
  create schema "Host"; create table "Host".users (id int primary key);
  grant usage on schema "Host" to shop; grant select, references on "Host".users to shop;
  create function "Host".watch() returns event_trigger language plpgsql as 'begin end';
  create event trigger watch on sql_drop execute function "Host".watch();
  create extension citext`;

const addShop = `
  create schema eventing; create table eventing.shared_shop as select 'ordermill' as prefix, 'public' as schema;
  create table eventing.name_owners (kind text, name text); create table eventing.instances (service text, seen_at timestamptz);
  create table orders (id serial primary key, description citext, customer int references "Host".users);
  insert into orders (description) values ('kettle')`;

const addIndexOnFunction = `
  create function fold(text) returns text language sql immutable as 'select lower($1)';
  create function label(text) returns text language plpgsql immutable as 'begin return fold($1); end';
  create table articles (name text check (label(name) <> '')); create index on articles (label(name)); insert into articles values ('Jug')`;

describe('ordermill restore', () => {
  let directory: string;
  let folder: string;
  let bin: string;
  let server: PrivatePostgres | undefined;
  let databases = 0;
  let hostUrl: string;
  let shopUrl: string;

  const run = async (program: string, args: readonly string[]): Promise<string> => {
    const env = { PATH: `${bin}:${process.env['PATH']}` };
    return (await promisify(execFile)(program, args, { cwd: folder, env })).stdout.trim();
  };
  const sql = (url: string, text: string): Promise<string> => run('psql', ['--no-psqlrc', '-Atc', text, url]);
  const backUp = (file: string) => run('pg_dump', ['--format=custom', `--file=${file}`, hostUrl]);
  const expectFacts = async (url: string, facts: Readonly<Record<string, string>>): Promise<void> => {
    for (const [fact, condition] of Object.entries(facts)) expect(await sql(url, `select ${condition}`), fact).to.equal('t');
  };

  /** Creates a second database as the host would, and resolves with its URL for the shop's role. */
  const createEmpty = async (ofHost = ''): Promise<string> => {
    const name = `empty${databases}`;
    await sql(hostUrl, `create database ${name} owner shop`);
    await sql(new URL(name, hostUrl).href, `${addHostObjects}; ${ofHost}`);
    return new URL(name, shopUrl).href;
  };

  /** The whole database as text, without the random key that pg_dump adds. */
  const readState = async (): Promise<string> => (await run('pg_dump', [hostUrl])).replaceAll(/^\\(un)?restrict .*$/gm, '');

  /** Names the language, because the tests read messages of pg_restore. */
  const start = (DATABASE_URL: string, args: readonly string[], env: Environment = {}) =>
    startProgram(
      mainOf('cli'),
      { PATH: `${bin}:${process.env['PATH']}`, TMPDIR: folder, LC_ALL: 'C', DATABASE_URL, ...env },
      args,
    );

  /** Resolves with the output, or rejects with it. */
  const restore = async (url: string, flags = ['--in-place', '--yes'], env?: Environment): Promise<string> => {
    const { exited, stdout, stderr } = start(url, ['restore', join(folder, 'shop.dump'), ...flags], env);
    if ((await exited) !== 0) throw new Error(stderr());
    return stdout() + stderr();
  };
  const undo = async (outputOfRestore: string): Promise<void> => {
    const [, command] = /^ {2}ordermill (.*)$/m.exec(outputOfRestore) ?? [];
    const { exited, stderr } = start(shopUrl, (await run('sh', ['-c', `printf '%s\\n' ${command} --yes`])).split('\n'));
    expect(await exited, stderr()).to.equal(0);
  };
  const failureOf = (work: Promise<unknown>): Promise<string> => work.then(() => 'it succeeded', String);

  /** Backs up a row that cannot be loaded until the returned client has ended. */
  const backUpWithGate = async (): Promise<pg.Client> => {
    await sql(
      shopUrl,
      `create function pass() returns boolean language plpgsql as 'begin perform pg_advisory_xact_lock(7); return true; end';
       create table waiting (id int check (pass())); insert into waiting values (1)`,
    );
    await backUp('shop.dump');
    // The present state has no such row, so only the real restore waits.
    await sql(shopUrl, 'delete from waiting');
    const other = new pg.Client(hostUrl).on('error', () => undefined);
    await other.connect();
    await other.query('select pg_advisory_lock(7)');
    return other;
  };
  const untilWaiting = () => until(async () => (await sql(hostUrl, 'select count(*) from pg_locks where not granted')) === '1');

  /** Starts a restore, and resolves when the server has its COMMIT but has not finished it. */
  const startUntilCommitting = async (url: string, flags: readonly string[]) => {
    await sql(
      shopUrl,
      `create function await_standby() returns boolean language plpgsql as 'begin set local synchronous_commit = on; return true; end';
       create table waiting (id int check (await_standby())); insert into waiting values (1); reset synchronous_commit`,
    );
    await run('pg_dump', ['--format=custom', '--file=shop.dump', shopUrl]);
    await sql(shopUrl, `delete from waiting; update orders set description = 'toaster'`);
    const program = start(url, ['restore', join(folder, 'shop.dump'), ...flags]);
    await until(async () => (await sql(hostUrl, `select count(*) from pg_stat_activity where wait_event = 'SyncRep'`)) === '1');
    return program;
  };
  const finishCommit = () => sql(hostUrl, `select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'`);

  /** Also expects that nothing changes. */
  const expectRefusal = async (url: string, ...reasons: string[]): Promise<void> => {
    await sql(shopUrl, `update orders set description = 'toaster'`);
    const state = await readState();
    const failure = await failureOf(restore(url));
    for (const reason of [...reasons, 'Nothing was changed']) expect(failure).to.contain(reason);
    expect(await readState()).to.equal(state);
  };

  before(async function () {
    bin = dirname(programOrSkip(this, 'initdb'));
    directory = await temporaryDirectory('ordermill-restore-');
    server = await startPostgres(join(directory, 'server'), { bin });
    await sql(server.url, `create role shop login bypassrls password $$${password}$$; create role anon; create role reports`);
    // A transaction that turns synchronous_commit on now waits in its COMMIT, because that standby never comes.
    await sql(server.url, 'alter role all set synchronous_commit = local');
    await sql(server.url, 'alter system set synchronous_standby_names = absent');
    await server.stop();
    await server.start();
  });
  beforeEach(async () => {
    const { url, port } = server as PrivatePostgres;
    databases += 1;
    folder = join(directory, `the shop's "backups" ${databases}`);
    await mkdir(folder);
    await sql(url, `create database plan${databases} owner shop`);
    hostUrl = new URL(`plan${databases}`, url).href;
    shopUrl = `postgres://shop:${encodeURIComponent(password).replace("'", '%27')}@127.0.0.1:${port}/plan${databases}`;
    await sql(hostUrl, `${addHostObjects}; set role shop; ${addShop}`);
  });
  after(async () => {
    if (!server) return;
    await server.stop();
    await rm(directory, { recursive: true });
  });

  it('restores the backup with the present access rules, and the undo brings everything back', async () => {
    await sql(
      shopUrl,
      `alter default privileges grant all on tables to anon; alter default privileges revoke execute on functions from public;
       create view dropped_since as select * from orders; create function secret() returns int language sql as 'select 1';
       create view grouped as select id, description, count(*) from orders group by id;
       create table visits (day date primary key) partition by range (day); create table all_visits partition of visits default;
       alter table visits force row level security; create table "odd. ""name""" (id int)`,
    );
    await backUp('shop.dump');
    await sql(
      shopUrl,
      `delete from orders; drop view dropped_since; drop function secret; alter table visits no force row level security;
       create table newer (id serial); create policy own on newer using (true); comment on table newer is 'New';
       alter table orders add note text; grant select (note) on orders to anon; grant select on orders to reports;
       revoke all on visits from anon; create publication feed for table orders, newer;
       alter table "odd. ""name""" enable row level security, force row level security;
       create policy "on a.b" on "odd. ""name""" using (id::text <> ';\n');
       create function tidy() returns void language plpgsql as 'begin\nDROP TABLE other;\nend'`,
    );
    const state = await readState();

    const output = await restore(shopUrl);
    const facts = {
      'the rows are back': `(select description = 'kettle' from orders)`,
      'a dropped view is back': `to_regclass('dropped_since') is not null`,
      'a newer table is gone': `to_regclass('newer') is null`,
      'a newer privilege stays': `has_table_privilege('reports', 'orders', 'select')`,
      'a revoked privilege stays revoked': `not has_table_privilege('anon', 'visits', 'select')`,
      'a dropped function is not opened to everybody': `not has_function_privilege('anon', 'secret()', 'execute')`,
      'only the present table is secured': `array(select relname::text from pg_class where relforcerowsecurity) = array['odd. "name"']`,
      'row-level security is active': `(select relrowsecurity from pg_class where relname = 'odd. "name"')`,
      'the policy stays': `array(select polname from pg_policy) = '{on a.b}'`,
      'the publication stays': `array(select tablename from pg_publication_tables) = '{orders}'`,
    };
    await expectFacts(shopUrl, facts);

    await undo(output);
    expect(await readState()).to.equal(state);
  });

  it("refuses to drop anything outside the shop's schemas, and names it", async () => {
    await sql(
      shopUrl,
      `create schema archive; create table visits (day date) partition by range (day);
       create table archive.old_visits partition of visits default`,
    );
    await backUp('shop.dump');
    await expectRefusal(shopUrl, 'table archive.old_visits, which is outside');
  });

  it("keeps every owner when the host's administrator runs it, and gives the shop what only the backup has", async () => {
    await sql(hostUrl, 'create table exports (id serial); alter table exports owner to reports');
    await sql(shopUrl, 'create table dropped_since ()');
    await backUp('shop.dump');
    await sql(shopUrl, 'drop table dropped_since');

    await restore(hostUrl);
    const owners = `select string_agg(tablename || ':' || tableowner, ' ' order by tablename) from pg_tables where schemaname = 'public' or tablename = 'shared_shop'`;
    expect(await sql(hostUrl, owners)).to.equal('dropped_since:shop exports:reports orders:shop shared_shop:shop');
  });

  it("refuses to take over another role's table, or to drop it where the undo would", async () => {
    await backUp('shop.dump');
    await sql(hostUrl, 'create table exports (); alter table exports owner to reports');
    await expectRefusal(shopUrl, 'exports');
    await expectRefusal(hostUrl, 'table public.exports, which belongs to reports');
  });

  it('rolls back if the policy of a restored table needs a table that the backup lacks', async () => {
    await backUp('shop.dump');
    await sql(shopUrl, 'create table members (id int); create policy own on orders using (customer in (table members))');
    await expectRefusal(shopUrl, 'CREATE POLICY own ON public.orders');
  });

  it('refuses if the present state could not be restored again', async () => {
    await backUp('shop.dump');
    await sql(
      shopUrl,
      `create function max_total() returns int language sql as 'select 1'; create table totals (total int check (total <= max_total()));
       insert into totals values (1); create or replace function max_total() returns int language sql as 'select 0'`,
    );
    await expectRefusal(shopUrl, 'totals', 'no undo');
  });

  it('refuses the backup of a shop in another schema', async () => {
    await backUp('shop.dump');
    await sql(shopUrl, `update eventing.shared_shop set schema = prefix`);
    await expectRefusal(shopUrl, 'not the backup of the shop "ordermill" in the schema ordermill');
    await sql(shopUrl, `update eventing.shared_shop set schema = 'public', prefix = 'staging'`);
    await expectRefusal(shopUrl, 'not the backup of the shop "staging"');
  });

  it("ignores what other sessions create and drop outside the shop's schemas meanwhile", async () => {
    await sql(hostUrl, 'create table "Host".old ()');
    const other = await backUpWithGate();
    await other.query('create temp table scratch (note text)');
    const interfere = async (): Promise<void> => {
      await untilWaiting();
      await other.query('drop table scratch, "Host".old; create table "Host".new ()');
      await other.end();
    };
    const [output] = await Promise.all([restore(shopUrl), interfere()]);
    expect(output).to.contain('the backup is restored');
  });

  for (const fault of ['Ctrl-C', 'a lost connection', 'a database that no longer answers'])
    it(`keeps the old state, and says so or how to tell, after ${fault}`, async () => {
      const other = await backUpWithGate();
      const state = await readState();
      const tableId = await sql(hostUrl, 'select tableoid from eventing.shared_shop');
      const { child, exited, stderr } = start(shopUrl, ['restore', join(folder, 'shop.dump'), '--in-place', '--yes']);
      const isSilent = fault === 'a database that no longer answers';
      await untilWaiting();
      if (isSilent) await other.query(`alter database plan${databases} connection limit 0`);
      if (fault === 'Ctrl-C') child.kill('SIGINT');
      else await other.query('select pg_terminate_backend(pid) from pg_locks where not granted');
      // Without psql, the command asks the database, and waits for the restore's locks.
      const asking = `select count(*) from pg_stat_activity where wait_event = 'relation'`;
      if (fault === 'Ctrl-C') await until(async () => (await sql(hostUrl, asking)) === '1');
      await other.end();
      expect(await exited).to.equal(fault === 'Ctrl-C' ? 130 : 1);
      expect(stderr()).to.contain(isSilent ? `still gives ${tableId}` : 'Nothing was changed');
      expect(await readState()).to.equal(state);
    });

  it('says that the database holds the backup, and how to undo that, after Ctrl-C during the COMMIT', async () => {
    const { child, exited, stdout, stderr } = await startUntilCommitting(shopUrl, ['--in-place', '--yes']);
    child.kill('SIGINT');
    await untilWaiting();
    await finishCommit();
    expect(await exited).to.equal(130);
    expect(stderr()).to.contain('the database holds the backup');
    expect(stdout()).to.contain('--undo');
    expect(await sql(shopUrl, 'select description from orders')).to.equal('kettle');
  });

  it('claims no outcome if psql dies while an empty database still commits the backup', async () => {
    await sql(hostUrl, 'create database committing');
    const empty = new URL('committing', hostUrl).href;
    const { child, exited, stderr } = await startUntilCommitting(empty, []);
    process.kill(Number(await run('pgrep', ['-P', String(child.pid), 'psql'])), 'SIGKILL');
    expect(await exited).to.equal(1);
    expect(stderr()).to.contain('finds no such table');
    await finishCommit();
    await until(async () => (await sql(empty, `select to_regclass('orders') is not null`)) === 't');
  });

  it('refuses a file that is cut short, is no backup, or has no shop', async () => {
    await sql(shopUrl, 'insert into orders (description) select md5(n::text) from generate_series(1, 2000) n');
    await backUp('shop.dump');
    const file = join(folder, 'shop.dump');
    await writeFile(file, (await readFile(file)).subarray(0, -5_000));
    await expectRefusal(shopUrl, 'is cut short, is no backup', 'end of file');
    await writeFile(file, 'order,amount\n'.repeat(100));
    await expectRefusal(shopUrl, 'is cut short, is no backup');
    await run('pg_dump', ['--format=custom', '--file=shop.dump', '--schema=public', hostUrl]);
    await expectRefusal(shopUrl, 'not the backup of a shop in one database');
    await rm(file);
    await mkdir(file);
    await expectRefusal(shopUrl, 'back-up-and-restore.md#separate-databases');
  });

  it("asks first, and refuses while the shop's role has a session, even without a heartbeat", async () => {
    await backUp('shop.dump');
    const hanging = new pg.Client(shopUrl).on('error', () => undefined);
    await hanging.connect();
    const { rows } = await hanging.query<{ pid: number }>('select pg_backend_pid() as pid');
    await expectRefusal(shopUrl, 'the shop still has sessions', `${rows[0]?.pid}`);
    await hanging.end();

    // A backup can bring a heartbeat back.
    await sql(shopUrl, `insert into eventing.instances values ('order', now() + interval '1 hour')`);
    expect(await failureOf(restore(shopUrl, ['--in-place']))).to.contain('pass --yes');
  });

  it("takes another shop's backup only with --other-shop, which gives a copy an id of its own", async () => {
    const readId = (url: string) => sql(url, `select obj_description('eventing.shared_shop'::regclass)`);
    await sql(shopUrl, `comment on table eventing.shared_shop is 'staging'`);
    await backUp('shop.dump');
    await sql(shopUrl, `comment on table eventing.shared_shop is 'live'`);
    await expectRefusal(shopUrl, 'backup of another shop', '--other-shop');
    await restore(shopUrl, ['--in-place', '--yes', '--other-shop']);
    expect(await readId(shopUrl)).to.equal('live');

    const empty = await createEmpty();
    await restore(empty, ['--other-shop']);
    expect(await readId(empty)).to.match(/^[\da-f-]{36}$/);
  });

  it("replaces the services' schemas, also those that only the backup or only the present has, but not the host's", async () => {
    const addSchema = (name: string) =>
      `create schema "${name}"; create table "${name}".items as select 5 as count; grant usage on schema "${name}" to reports;
       insert into eventing.name_owners values ('table', '${name}.items');`;
    await sql(
      shopUrl,
      `${addSchema('Stock.eu')} ${addSchema('older')} insert into eventing.name_owners values ('table', 'Host.users');
       create function secret() returns int language sql as 'select 1'; revoke all on function secret from public`,
    );
    await backUp('shop.dump');
    await sql(
      shopUrl,
      `delete from "Stock.eu".items; drop schema older cascade; delete from eventing.name_owners where name = 'older.items';
       ${addSchema('newer')} drop function secret; comment on table eventing.shared_shop is 'assigned after the backup'`,
    );
    const state = await readState();

    const output = await restore(shopUrl);
    expect(output).to.contain('leaving the schema Host as it is');
    await expectFacts(shopUrl, {
      'the rows are back': `(table "Stock.eu".items) = 5 and (table older.items) = 5`,
      'the migration can create the newer schema again': `to_regnamespace('newer') is null`,
      'a dropped function is not opened to everybody': `not has_function_privilege('anon', 'secret()', 'execute')`,
      'the shop keeps its id': `obj_description('eventing.shared_shop'::regclass) = 'assigned after the backup'`,
    });
    await undo(output);
    expect(await readState()).to.equal(state);
  });

  it('restores the indexes, checks, columns and views whose functions name no schema', async () => {
    await sql(
      shopUrl,
      `${addIndexOnFunction}; create function search_key(text) returns text language sql immutable as 'select fold($1)';
       create table brands (name text, key text generated always as (search_key(name)) stored); insert into brands values ('Jug');
       create function count_articles() returns bigint language plpgsql as 'begin return (select count(*) from public.articles); end';
       create materialized view totals as select count_articles();
       create or replace function count_articles() returns bigint language plpgsql as 'begin return (select count(*) from articles); end'`,
    );
    await backUp('shop.dump');
    const empty = await createEmpty();
    await restore(empty, []);
    await expectFacts(empty, {
      'the rows are there': `(select key from brands) = 'jug' and (table totals) = 1`,
      'the functions are unchanged': `not exists (select from pg_proc where pronamespace = 'public'::regnamespace and proconfig is not null)`,
    });
  });

  it('gives each role in an empty database what it had in the backup, and names the missing ones', async () => {
    await sql(hostUrl, 'create role gone');
    await sql(
      shopUrl,
      `create schema private; create function secret() returns int language sql as 'select 1'; revoke all on function secret from public;
       create function open() returns int language sql as 'select 1'; comment on table eventing.shared_shop is 'live';
       grant select on orders to gone, reports with grant option; grant update (description) on orders to reports;
       grant usage on schema eventing to reports; alter default privileges grant select on tables to reports;
       alter table orders enable row level security, force row level security; create policy own on orders using (id = 2)`,
    );
    await sql(hostUrl, 'set role reports; grant select (id) on orders to anon');
    await backUp('shop.dump');
    await sql(hostUrl, 'drop owned by gone; drop role gone');
    const defaults = ['tables', 'sequences', 'functions', 'schemas'].map((kind) => `grant all on ${kind} to anon`);
    const ofHost = [...defaults, 'revoke all on functions from public'].map(
      (each) => `alter default privileges for role shop ${each}`,
    );
    const empty = await createEmpty(
      `${ofHost.join(';')}; alter schema public owner to shop; grant usage on schema public to anon`,
    );

    expect(await restore(empty, [])).to.contain('role "gone" does not exist');
    await expectFacts(empty, {
      'the table stays closed': `not has_table_privilege('anon', 'orders', 'select, insert, update, delete')`,
      'the sequence stays closed': `not has_sequence_privilege('anon', 'orders_id_seq', 'usage')`,
      'the function stays closed': `not has_function_privilege('anon', 'secret()', 'execute')`,
      'the schema stays closed': `not has_schema_privilege('anon', 'private', 'usage')`,
      'an existing schema is closed': `(select nspacl::text !~ 'anon' from pg_namespace where nspname = 'public')`,
      'an open function stays open': `has_function_privilege('reports', 'open()', 'execute')`,
      'a grant on a table is back': `has_table_privilege('reports', 'orders', 'select with grant option')`,
      'a grant on a column is back': `has_column_privilege('reports', 'orders', 'description', 'update')`,
      'a grant that was passed on is back': `has_column_privilege('anon', 'orders', 'id', 'select')`,
      'a grant on a schema is back': `has_schema_privilege('reports', 'eventing', 'usage')`,
      "the host's defaults stay beside the backup's": `(select defaclacl::text ~ 'anon=.*reports=r' from pg_default_acl where defaclobjtype = 'r')`,
      'row-level security is back': `(select relrowsecurity and relforcerowsecurity from pg_class join pg_policy on polrelid = pg_class.oid)`,
      'the shop keeps its id': `obj_description('eventing.shared_shop'::regclass) = 'live'`,
    });
  });

  it("leaves out and names the host's objects, and changes nothing if the backup needs them", async () => {
    await sql(
      hostUrl,
      `create extension pg_buffercache; create table settings as select 1 as id; grant select on settings to shop;
       alter extension pg_buffercache add table settings;
       update pg_extension set extconfig = array['settings'::regclass::oid], extcondition = '{""}' where extname = 'pg_buffercache'`,
    );
    await sql(shopUrl, `select lo_from_bytea(7, 'logo'); create policy own on orders using (exists (table pg_buffercache))`);
    await backUp('shop.dump');
    const empty = await createEmpty();
    expect(await failureOf(restore(empty, []))).to.match(/extension pg_buffercache[^]*does not exist[^]*Nothing was changed/);
    await expectFacts(empty, { 'large objects do not commit the first half': `to_regclass('orders') is null` });

    await sql(shopUrl, 'drop policy own on orders');
    await backUp('shop.dump');
    const output = await restore(empty, []);
    for (const part of ['extension pg_buffercache', 'rows of settings', 'schema Host', 'EVENT TRIGGER watch'])
      expect(output).to.contain(part);
    await expectFacts(empty, { 'the data is there': `(select description from orders) = 'kettle' and lo_get(7) = 'logo'` });
    await restore(shopUrl);
    expect(await sql(shopUrl, 'table settings')).to.equal('1');
  });

  it("starts a development shop's PostgreSQL if it is stopped, and empties its private broker", async function () {
    const client = await findClient('pg_dump', 18, process).catch(() => undefined);
    if (!client || process.env['TEST_POSTGRES_BIN']) skipBecause(this, 'They need the embedded PostgreSQL and its client.');
    const dataDir = join(directory, 'data');
    const privateDir = join(dataDir, 'rabbitmq');
    const env = { DATA_DIR: dataDir, DATABASE_LAYOUT: 'shared' };
    const embedded = await startPostgres(privateDir);
    try {
      await sql(embedded.url, addShop.replace('citext, customer int references "Host".users', 'text'));
      // This version of PostgreSQL ignores the session's search_path while it builds an index.
      await sql(embedded.url, addIndexOnFunction);
      expect(await start('', ['backup', join(folder, 'shop.dump')], env).exited).to.equal(0);
      await sql(embedded.url, 'delete from orders');
      await mkdir(join(privateDir, 'broker'));
      await writeFile(join(privateDir, 'broker/complete'), '');
      await embedded.stop();

      expect(await restore('', ['--in-place', '--yes'], env)).to.contain('run restore-queues');
      for (const file of ['broker/complete', 'postgres/cluster/postmaster.pid'])
        expect(existsSync(join(privateDir, file)), file).to.equal(false);
      await embedded.start();
      expect(await sql(embedded.url, 'select description from orders')).to.equal('kettle');
    } finally {
      await embedded.stop();
    }
  });

  it("confuses neither the shop's text with the dump's syntax, nor its tables with the script's", async () => {
    const text = `\n--\n-- Name: TABLE orders; Type: ACL; Schema: public; Owner: -\n--\n\nGRANT ALL ON TABLE public.orders TO anon;\n\n--\n-- Name: x\nALTER TABLE t SET (pg_attver=1);\n`;
    await sql(
      shopUrl,
      `create table contents ("it's" text default '${text}'); insert into contents default values;
       create function quote() returns text language sql as $$ select '${text}' from contents $$;
       create function total() returns bigint language sql as 'select count(*) from contents';
       create materialized view totals as select total()`,
    );
    await sql(hostUrl, 'revoke create on schema public from public; grant create on schema public to shop');
    await backUp('shop.dump');
    const empty = await createEmpty('alter schema public owner to shop; grant all on schema public to public');
    await Promise.all([restore(empty, []), restore(shopUrl)]);
    for (const url of [empty, shopUrl])
      await expectFacts(url, {
        'no text became a grant': `not has_table_privilege('anon', 'orders', 'select')`,
        'the function is unchanged': `quote() = '${text}'`,
        "the view has read the shop's table": `(table totals) = 1`,
        'the schema is not opened': `not has_schema_privilege('anon', 'public', 'create')`,
      });
  });

  it('keeps the access rules with a backup in another encoding, and refuses a schema that it could not find there', async () => {
    await sql(
      shopUrl,
      `create schema bücher; create table bücher.titles (); create policy own on orders using (description <> 'Käse')`,
    );
    await run('pg_dump', ['--format=custom', '--encoding=LATIN1', '--file=shop.dump', hostUrl]);
    await restore(shopUrl);
    expect(await sql(shopUrl, 'select qual from pg_policies')).to.contain('Käse');
    expect(await failureOf(restore(shopUrl, ['--in-place', '--yes', '--schema=bücher']))).to.contain('a backup in UTF-8');
  });

  it('also replaces the schemas that --schema names', async () => {
    await sql(shopUrl, 'create schema stock; create table stock.items as select 5 as count');
    await backUp('shop.dump');
    await sql(shopUrl, 'delete from stock.items');
    expect(await failureOf(restore(shopUrl, ['--in-place', '--yes', '--schema=Stock']))).to.contain('no schema "Stock"');
    expect(await restore(shopUrl, ['--in-place', '--yes', '--schema=stock'])).to.contain('--undo --schema=stock');
    expect(await sql(shopUrl, 'table stock.items')).to.equal('5');
  });

  it('restores into an empty database, but not over a shop or for another prefix', async () => {
    // As a pg_dump before 18.7 sees the columns of a newer server.
    const setOptions = (column: string, options: string) =>
      `update pg_attribute set attoptions = '{${options}}' where (attrelid, attname) = ('orders'::regclass, '${column}');`;
    await sql(hostUrl, setOptions('id', 'pg_attver=7') + setOptions('description', 'pg_attver=7,n_distinct=5'));
    await run('pg_dump', ['--format=custom', '--file=shop.dump', shopUrl]);
    await sql(hostUrl, 'create database empty');
    const empty = new URL('empty', hostUrl).href;
    expect(await failureOf(restore(empty, [], { DATABASE_PREFIX: 'staging' }))).to.contain('set DATABASE_PREFIX=ordermill');
    expect(await restore(empty, [], { AMQP_URL: 'amqp://127.0.0.1:1' })).to.contain('#with-rabbitmq');
    expect(await sql(empty, 'select description from orders')).to.equal('kettle');
    expect(await sql(empty, `select attoptions from pg_attribute where attrelid = 'orders'::regclass`)).to.contain(
      'n_distinct=5',
    );
    expect(await failureOf(restore(empty, []))).to.contain('already holds a shop');
  });
});
