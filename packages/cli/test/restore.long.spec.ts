import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { type PrivatePostgres, programOrSkip, repository, startPostgres, temporaryDirectory, until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';

const script = join(repository, 'docs/guides/operating/restore-in-place.sh');

const addHostObjects = `
  create schema "Host"; create table "Host".users (id int primary key);
  grant usage on schema "Host" to shop; grant select, references on "Host".users to shop;
  create function "Host".watch() returns event_trigger language plpgsql as 'begin end';
  create event trigger watch on sql_drop execute function "Host".watch();
  create extension citext`;

const addShop = `
  create schema eventing; create table eventing.shared_shop as select 'ordermill' as prefix, 'public' as schema;
  create table orders (id serial primary key, description citext, customer int references "Host".users);
  insert into orders (description) values ('kettle')`;

describe("The guide's script restore-in-place.sh", () => {
  let directory: string;
  let bin: string;
  let server: PrivatePostgres | undefined;
  let databases = 0;
  let hostUrl: string;
  let shopUrl: string;

  const run = async (program: string, args: readonly string[], DATABASE_URL = ''): Promise<string> => {
    const env = { PATH: `${bin}:${process.env['PATH']}`, DATABASE_URL };
    return (await promisify(execFile)(program, args, { cwd: directory, env })).stdout.trim();
  };
  const sql = (url: string, text: string): Promise<string> => run('psql', ['--no-psqlrc', '-Atc', text, url]);
  const backUp = (file: string) => run('pg_dump', ['--format=custom', `--file=${file}`, hostUrl]);

  /** The whole database as text, without the random key that pg_dump adds. */
  const readState = async (): Promise<string> => (await run('pg_dump', [hostUrl])).replaceAll(/^\\(un)?restrict .*$/gm, '');

  const restore = async (url: string): Promise<void> => {
    await backUp('present.dump');
    await run('sh', [script, 'shop.dump', 'present.dump'], url);
  };

  /** Also expects that nothing changes. */
  const expectRefusal = async (url: string, ...reasons: string[]): Promise<void> => {
    await sql(shopUrl, `update orders set description = 'toaster'`);
    const state = await readState();
    const failure = await restore(url).then(() => 'it succeeded', String);
    for (const reason of [...reasons, 'Nothing was changed']) expect(failure).to.contain(reason);
    expect(await readState()).to.equal(state);
  };

  before(async function () {
    bin = dirname(programOrSkip(this, 'initdb'));
    directory = await temporaryDirectory('ordermill-restore-');
    server = await startPostgres(join(directory, 'server'), { bin });
    await sql(server.url, `create role shop login password 'secret'; create role anon; create role reports`);
  });
  beforeEach(async () => {
    const { url, port } = server as PrivatePostgres;
    databases += 1;
    await sql(url, `create database plan${databases} owner shop`);
    hostUrl = new URL(`plan${databases}`, url).href;
    shopUrl = `postgres://shop:secret@127.0.0.1:${port}/plan${databases}`;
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

    await restore(shopUrl);
    const facts = {
      'the rows are back': `(select description = 'kettle' from orders)`,
      'a dropped view is back': `to_regclass('dropped_since') is not null`,
      'a newer table is gone': `to_regclass('newer') is null`,
      'a newer privilege stays': `has_table_privilege('reports', 'orders', 'select')`,
      'a revoked privilege stays revoked': `not has_table_privilege('anon', 'visits', 'select')`,
      'a dropped function is not opened to everybody': `not has_function_privilege('anon', 'secret()', 'execute')`,
      'only the present table is secured': `array(select relname::text from pg_class where relforcerowsecurity) = array['odd. "name"']`,
      'row-level security is active': `row_security_active('"odd. ""name"""')`,
      'the policy stays': `array(select polname from pg_policy) = '{on a.b}'`,
      'the publication stays': `array(select tablename from pg_publication_tables) = '{orders}'`,
    };
    for (const [fact, condition] of Object.entries(facts)) expect(await sql(shopUrl, `select ${condition}`), fact).to.equal('t');

    await run('sh', [script, 'present.dump', 'present.dump'], shopUrl);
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
    const owners = `select string_agg(tablename || ':' || tableowner, ' ' order by tablename) from pg_tables where schemaname in ('public', 'eventing')`;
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
    // A restore has an empty search_path, so it does not find the table in this function.
    await sql(
      shopUrl,
      `create function count_orders() returns bigint language plpgsql as 'begin return (select count(*) from orders); end';
       create table totals (total int check (total <= count_orders())); insert into totals values (1)`,
    );
    await expectRefusal(shopUrl, 'totals', 'no undo');
  });

  it('refuses the backup of a shop in another schema', async () => {
    await backUp('shop.dump');
    await sql(shopUrl, `update eventing.shared_shop set schema = prefix`);
    await expectRefusal(shopUrl, 'not the backup of a shop in the schema ordermill');
  });

  it("ignores what other sessions create and drop outside the shop's schemas meanwhile", async () => {
    await sql(hostUrl, 'create table "Host".old (); create table "Host".gate (); grant select on "Host".gate to shop');
    // Loading a row into this table waits for the gate.
    await sql(
      shopUrl,
      `create function pass() returns boolean language plpgsql as 'begin perform from "Host".gate; return true; end';
       create table waiting (id int check (pass())); insert into waiting values (1)`,
    );
    await backUp('shop.dump');
    const other = new pg.Client(hostUrl);
    await other.connect();
    try {
      await other.query('create temp table scratch (note text)');
      await other.query('begin; lock "Host".gate');
      const interfere = async (): Promise<void> => {
        await until(async () => (await sql(hostUrl, 'select count(*) from pg_locks where not granted')) === '1');
        await other.query('drop table scratch, "Host".old; create table "Host".new (); commit');
      };
      const [output] = await Promise.all([run('sh', [script, 'shop.dump', 'shop.dump'], shopUrl), interfere()]);
      expect(output).to.contain('The backup is restored');
    } finally {
      await other.end();
    }
  });
});
