import { randomBytes } from 'node:crypto';
import { databaseOfUrl } from '@ordermill/eventing/internal';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { createLogger, type Environment } from '../../src/index.js';
import { openDatabase, readExposure } from '../../src/internal.js';

for (const layout of ['shared', 'separate'])
  describe(`A ${layout} database of a host that grants new tables to its anonymous role`, () => {
    let url: string;
    let anon: string;

    const run = async (text: string, values: readonly unknown[] = []) => {
      const client = new pg.Client(url);
      await client.connect();
      try {
        return await client.query(text, [...values]);
      } finally {
        await client.end();
      }
    };
    const exposure = (...allowed: string[]) =>
      readExposure({ query: async ({ text, values }) => (await run(text, values)).rows as never[] }, allowed);
    const start = (env: Environment = {}): Promise<string> =>
      openDatabase(
        { name: 'order', projections: [], migrations: [] },
        {
          databaseUrl: url,
          databaseName: databaseOfUrl(url),
          env: { DATABASE_LAYOUT: layout, ...env },
          log: createLogger('silent'),
          stopping: new AbortController().signal,
        },
      ).then((database) => database.close().then(() => 'started'), String);

    beforeEach(async () => {
      url = await createEmptyDatabase();
      anon = `Anon ${randomBytes(4).toString('hex')}`;
      await run(`create role "${anon}"; create schema storage; create table storage.migrations ()`);
    });

    for (const scope of ['in schema public', ''])
      it(`is refused at a first start, until the shop has the private schema that the error describes ${scope}`, async () => {
        await run(`alter default privileges ${scope} grant all on tables to "${anon}"; create table payments ()`);
        const refusal = await start();
        expect(refusal).to.contain(`DATABASE_ALLOWED_ROLES=${anon}`);
        expect((await run(`select from pg_namespace where nspname = 'eventing'`)).rows).to.deep.equal([]);
        await run(/create schema.*/.exec(refusal)?.[0] ?? '');
        expect(await start()).to.equal('started');
        expect(await exposure()).to.equal(undefined);
      });

    it('does not count that every role may read the origin of a database', async () => {
      await run('create table ordermill_origin (); grant select on ordermill_origin to public');
      expect(await exposure()).to.equal(undefined);
      await run(`grant update on ordermill_origin to "${anon}"`);
      expect((await exposure())?.roles).to.deep.equal([anon]);
    });

    it('names a grant on a column, or on any table of the schema eventing', async () => {
      expect(await start()).to.equal('started');
      await run(`create table orders (id text, name text); grant usage on schema eventing to "${anon}"`);
      expect(await exposure()).to.equal(undefined);
      for (const granted of ['(name) on orders', 'on eventing.answers', '(data) on eventing.event_log']) {
        await run(`grant select ${granted} to "${anon}"`);
        const found = await exposure();
        expect(found?.roles, granted).to.deep.equal([anon]);
        await run(found?.revokes ?? '');
        expect(await exposure()).to.equal(undefined);
      }
    });

    it('keeps starting once it has a shop, and names the grants until they are revoked or allowed', async () => {
      await run(`alter default privileges in schema public grant select on tables to "${anon}", public`);
      expect(await start({ DATABASE_ALLOWED_ROLES: anon })).to.contain('DATABASE_ALLOWED_ROLES=public');
      expect(await start({ DATABASE_ALLOWED_ROLES: `public, ${anon}` })).to.equal('started');
      expect(await start()).to.equal('started');
      await run('create table orders (); create table of_the_host (); create table if not exists migrations ()');
      expect(await exposure(anon, 'public')).to.equal(undefined);
      const found = await exposure();
      expect(found?.roles).to.have.members([anon, 'public']);
      await run(found?.revokes ?? '');
      expect(await exposure()).to.equal(undefined);
      const readable = `select tablename from pg_tables where schemaname = 'public' and has_table_privilege($1, format('%I.%I', schemaname, tablename), 'select')`;
      const ofHost = layout === 'shared' ? ['of_the_host', 'migrations'] : ['of_the_host'];
      expect((await run(readable, [anon])).rows).to.have.deep.members(ofHost.map((tablename) => ({ tablename })));
    });
  });
