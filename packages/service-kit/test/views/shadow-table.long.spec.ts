import { rm } from 'node:fs/promises';
import { type PrivatePostgres, startPostgres, temporaryDirectory } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import type { EntityMetadata } from 'typeorm';
import { RebuildConnection } from '../../src/views/rebuild-connection.js';
import { ShadowTable } from '../../src/views/shadow-table.js';
import { failureOf } from '../support/host.js';

/** Like many hosts, this one grants each new table to an anonymous role. */
const createTable = `
  drop owned by shop, team cascade;
  create schema app authorization shop; grant usage on schema app to public; grant create on schema app to team;
  create schema other authorization shop;
  grant create on database postgres to shop;
  set role shop;
  alter default privileges grant all on tables to anon;
  create table accounts (id text primary key, gone int, name text not null unique, balance int check (balance >= 0));
  alter table accounts drop column gone`;

const columns = ['id', 'name', 'balance'].map((databaseName) => ({ databaseName }));

/** Written without the code under test, and with the names that a user sees. */
const describeTable = `
  select concat_ws(' ', relname, relowner::regrole, coalesce(relacl, acldefault('r', relowner)), relrowsecurity, relforcerowsecurity,
                   relreplident, relpersistence, reloptions, obj_description(oid, 'pg_class'), obj_description(reltype, 'pg_type'),
                   (select reloptions from pg_class toast where toast.oid = t.reltoastrelid)) as line
  from pg_class t where relnamespace = 'app'::regnamespace
  union all select concat_ws(' ', attrelid::regclass, attname, attacl, attstattarget, col_description(attrelid, attnum),
                             array(select option from unnest(attoptions) option where option not like 'pg_attver=%'))
  from pg_attribute join pg_class on oid = attrelid where relnamespace = 'app'::regnamespace and attnum > 0 and not attisdropped
  union all select concat_ws(' ', indexrelid::regclass, indisclustered, indisreplident) from pg_index where indrelid = 'accounts'::regclass
  union all select concat_ws(' ', conname, obj_description(oid, 'pg_constraint')) from pg_constraint where conrelid = 'accounts'::regclass
  union all select concat_ws(' ', pg_get_statisticsobjdef(oid), stxowner::regrole, stxstattarget) from pg_statistic_ext
  union all select published::text from pg_publication_tables published
  order by 1`;

describe('The table that replaces a view', () => {
  let directory: string;
  let server: PrivatePostgres;
  let host: pg.Client;
  let version: number;

  before(async () => {
    directory = await temporaryDirectory('ordermill-shadow-');
    server = await startPostgres(directory);
    host = new pg.Client(server.url);
    await host.connect();
    await host.query('alter system set wal_level = logical');
    await host.end();
    await server.stop();
    await server.start();
    host = new pg.Client({ connectionString: server.url, options: '-c search_path=app' });
    await host.connect();
    await host.query(`create role anon; create role team; create role shop login password 'secret' in role team`);
    await host.query('alter role shop set search_path = app');
    await host.query('create schema eventing; create table eventing.rebuilds (projection text)');
    await host.query('grant usage on schema eventing to public; grant select on eventing.rebuilds to public');
    version = (await host.query<{ n: number }>(`select current_setting('server_version_num')::int / 10000 as n`)).rows[0]?.n ?? 0;
  });
  beforeEach(() => host.query(createTable));
  afterEach(async () => {
    await host.query('reset role; drop publication if exists feed; drop extension if exists citext cascade');
    await host.query('select pg_drop_replication_slot(slot_name) from pg_replication_slots');
  });
  after(async () => {
    await host.end();
    await server.stop();
    await rm(directory, { recursive: true });
  });

  const readTable = async () => (await host.query<{ line: string }>(describeTable)).rows.map(({ line }) => line);

  const withShadow = (work: (shadow: ShadowTable, client: RebuildConnection) => Promise<unknown>): Promise<void> => {
    const client = new RebuildConnection(`postgres://shop:secret@127.0.0.1:${server.port}/postgres`);
    const shadow = new ShadowTable(client, { tableName: 'accounts', columns } as EntityMetadata, ['former']);
    return client.whileLocked(new AbortController().signal, async () => void (await work(shadow, client)));
  };
  const begin = () => withShadow((shadow, client) => client.transaction(() => shadow.create()));
  const swap = () =>
    withShadow((shadow, client) =>
      client.transaction(async () => {
        await shadow.lockLive();
        await shadow.replaceLive();
      }),
    );

  const kept = {
    'row-level security': 'alter table accounts enable row level security, force row level security',
    'revoked privileges': 'revoke all on accounts from anon; revoke truncate on accounts from shop',
    'privileges on columns, and grant options': 'grant select (name), delete on accounts to team with grant option',
    'its owner': 'alter table accounts owner to team',
    'a publication': 'create publication feed for table accounts; alter table accounts replica identity full',
    'a publication of all tables': 'reset role; create publication feed for all tables',
    'the roles of its indexes': 'alter table accounts replica identity using index accounts_name_key, cluster on accounts_pkey',
    'a deferrable constraint': 'alter table accounts add constraint later unique (balance) deferrable',
    'storage options': 'alter table accounts set unlogged, set (fillfactor = 70, toast.autovacuum_enabled = off)',
    comments: `comment on table accounts is 'it''s'; comment on column accounts.name is 'b'; comment on type accounts is 'c';
               comment on index accounts_pkey is 'd'; comment on constraint accounts_pkey on accounts is 'e'`,
    'settings for statistics': `
      alter table accounts alter name set statistics 7, alter name set (n_distinct = -0.5);
      create index by_name on accounts (id, lower(name)); alter index by_name alter 2 set statistics 8`,
    'extended statistics': `
      create statistics other.pairs (ndistinct) on name, balance from accounts; alter statistics other.pairs set statistics 9`,
  };
  for (const [what, statements] of Object.entries(kept))
    it(`keeps ${what}`, async () => {
      await host.query(statements);
      const before = await readTable();
      await begin();
      await swap();
      expect(await readTable()).to.deep.equal(before);
    });

  it("keeps a publication's columns and row filter", async function () {
    if (version < 15) this.skip();
    await host.query(`create publication feed for table accounts (id, balance) where (id <> 'a')`);
    const before = await readTable();
    await begin();
    await swap();
    expect(await readTable()).to.deep.equal(before);
  });

  const refused = {
    'policy nobody': 'create policy nobody on accounts using (false)',
    'rule kept': 'create rule kept as on delete to accounts do instead nothing',
    'constraint cards_id_fkey on table cards': 'create table cards (id text references accounts)',
    'function name_of(accounts)': `create function name_of(accounts) returns text language sql as 'select $1.name'`,
    'table child': 'create table child () inherits (accounts)',
    'link to table parent': 'create table parent (); alter table accounts inherit parent',
    'link to extension citext': 'reset role; create extension citext schema public; alter extension citext add table accounts',
    'relkind of table accounts': 'drop table accounts; create table accounts (id text primary key) partition by hash (id)',
    'security label of table accounts': `reset role; insert into pg_seclabel values ('accounts'::regclass, 'pg_class'::regclass, 0, 'a', 'b')`,
    'privileges granted by team':
      'grant select on accounts to team with grant option; set role team; grant select on accounts to public',
    'publication feed (must be owner': 'reset role; create publication feed for table accounts',
  };
  for (const [name, statements] of Object.entries(refused))
    it(`is not begun if it would lose "${name}"`, async () => {
      await host.query(statements);
      expect(await failureOf(begin))
        .to.include('would lose')
        .and.include(name);
    });

  const addRows = `insert into accounts (id, name) values ('a', 'Ada'), ('b', 'Bob')`;

  const columnsWithValues = {
    'a value in one row': `add "own, ""note""" text; update accounts set "own, ""note""" = '' where id = 'b'`,
    'a value other than its default': `add own json default '{}'; update accounts set own = '[]' where id = 'b'`,
    'a null in place of its default': `add own boolean default true; update accounts set own = null where id = 'b'`,
    'the time at which a row was added': 'add own timestamptz default now()',
    'a record with an empty field': `add own pair; update accounts set own.first = 'x'`,
  };
  for (const [what, statements] of Object.entries(columnsWithValues))
    it(`is not begun if a column that the view does not know has ${what}`, async () => {
      await host.query(
        `${addRows}; create type pair as (first text, second text); alter table accounts add empty text, ${statements}`,
      );
      expect(await failureOf(begin)).to.match(/would lose: (own|"own, ""note""")\. Move/);
    });

  it('accepts columns that are empty or generated, have only their default, or are former ones of the view', async () => {
    await host.query(`
      create domain region as text not null default 'north';
      alter table accounts add region region, add sorted text default ('a' collate "POSIX"), add empty json, add unfilled int, add shout text generated always as (upper(name)) stored,
        add fee numeric(5, 2) not null default 0, add former text;
      ${addRows}; update accounts set former = name; alter table accounts alter unfilled set default 1`);
    await begin();
    await host.query(`insert into accounts_rebuild (id, name) values ('a', 'Ada')`);
    await swap();
    const { rows } = await host.query('select shout, fee, former from accounts');
    expect(rows).to.deep.equal([{ shout: 'ADA', fee: '0.00', former: null }]);
  });

  it('is not swapped in if an empty column has got a value meanwhile', async () => {
    await host.query(`${addRows}; alter table accounts add own text`);
    await begin();
    await host.query(`update accounts set own = 'call first' where id = 'a'`);
    expect(await failureOf(swap)).to.include('would lose: own.');
    expect((await host.query('select from accounts where own is not null')).rows).to.have.length(1);
  });

  it('is neither begun nor swapped in if the subscribers of a publication would miss its rows', async () => {
    await host.query('reset role');
    await host.query(`select pg_create_logical_replication_slot('warehouse', 'pgoutput')`);
    await begin();
    await host.query('create publication feed for all tables');
    for (const step of [begin, swap]) expect(await failureOf(step)).to.match(/publication feed, whose .* slot warehouse/);
  });

  it('cannot be read by others while it is filled, even after a grant on all tables', async () => {
    await begin();
    await host.query(`insert into accounts_rebuild values ('a', 'Ada', 1)`);
    const readAsAnon = async () => {
      await host.query('set role anon');
      return (await host.query<object>('select name from accounts_rebuild')).rows;
    };
    expect(await failureOf(readAsAnon)).to.include('permission denied');
    await host.query('set role shop; grant select on all tables in schema app to anon');
    expect(await readAsAnon()).to.deep.equal([]);
  });

  it('gets the access rules that the view has at the swap', async () => {
    await host.query('create publication feed for table accounts');
    const change = `revoke all on accounts from anon; grant select on accounts to team; alter table accounts enable row level security;
                    alter publication feed drop table accounts`;
    await host.query(`begin; ${change}`);
    const expected = await readTable();
    await host.query('rollback');
    await begin();
    await host.query(change);
    await swap();
    expect(await readTable()).to.deep.equal(expected);
  });

  it('lets no revoke slip into the swap, which would forget it', async () => {
    await begin();
    await withShadow((shadow, client) =>
      client.transaction(async () => {
        await shadow.lockLive();
        const revoke = () => host.query(`set local lock_timeout = '10ms'; revoke all on accounts from anon`);
        expect(await failureOf(revoke)).to.include('lock timeout');
      }),
    );
  });

  it('is not swapped in if the view has got a policy meanwhile', async () => {
    await begin();
    await host.query('create policy nobody on accounts using (false)');
    expect(await failureOf(swap)).to.include('would lose: policy nobody');
  });

  it('is not continued if 0.8.0 has created it', async () => {
    await host.query('create table accounts_rebuild (like accounts including all)');
    await withShadow(async (shadow) => expect(await shadow.fits()).to.equal(false));
  });
});
