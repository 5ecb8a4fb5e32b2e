import { randomBytes } from 'node:crypto';
import { createEmptyDatabase, testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { pino } from 'pino';
import type { Environment } from '../../src/index.js';
import { checkShop, claimShop, databaseNameOf, openDatabase } from '../../src/internal.js';
import { failureOf } from '../support/host.js';

const stopping = new AbortController().signal;
const urlOf = (database: string): string => new URL(`/${database}`, testServerUrl()).href;

const run = async (text: string, url = testServerUrl()): Promise<void> => {
  const client = new pg.Client(url);
  await client.connect();
  try {
    await client.query(text);
  } finally {
    await client.end();
  }
};

describe('Two shops on one PostgreSQL server', () => {
  let live: string;
  let staging: string;
  let name: string;
  let warnings: string[];
  const log = pino({ level: 'warn' }, { write: (line) => void warnings.push(line) });

  before(async () => {
    live = testServerUrl();
    staging = await createEmptyDatabase();
  });
  beforeEach(() => {
    name = `s${randomBytes(6).toString('hex')}`;
    warnings = [];
  });
  afterEach(() => run(`drop database if exists ordermill_${name} with (force)`));

  /** Resolves with the URL of the service's database. */
  const start = async (databaseUrl: string, env: Environment = {}): Promise<string> => {
    const database = await openDatabase({ name, projections: [], migrations: [] }, { databaseUrl, env, log, stopping });
    await database.close();
    return database.url;
  };

  it('refuses the second shop, and both ways out of its message work', async () => {
    const own = await start(live);
    expect(await failureOf(() => start(staging))).to.match(/second shop, set DATABASE_PREFIX.*DATABASE_PREFIX=ordermill$/);
    expect(await start(staging, { DATABASE_PREFIX: 'staging' })).to.equal(urlOf(`staging_${name}`));
    await start(live);
    await start(own);
    expect(warnings).to.deep.equal([]);

    expect(await start(staging, { DATABASE_PREFIX: 'ordermill' })).to.equal(own);
    await run(/update ordermill_origin.*'/.exec(warnings.join())?.[0] ?? '', own);
    await start(staging);
    expect(warnings).to.have.length(1);
  });

  it('gives a database that was created by hand to one of two shops that start together', async () => {
    await run(`create database ordermill_${name}`);
    const outcomes = await Promise.allSettled([live, live, staging, staging].map((url) => start(url)));
    const results = outcomes.map((outcome) => (outcome.status === 'fulfilled' ? 'ok' : (outcome.reason as Error).name));
    expect(results.join()).to.be.oneOf(['ok,ok,OtherShop,OtherShop', 'OtherShop,OtherShop,ok,ok']);
  });

  it('only warns about a database of an earlier release', async () => {
    await run('drop table ordermill_origin', await start(live));
    await start(staging);
    expect(warnings).to.deep.equal([]);
    await start(live);
    expect(warnings.join()).to.include('For a second shop');
  });

  it("lets the console check once the order service's database exists", async () => {
    const options = { databaseUrl: staging, env: { DATABASE_PREFIX: name }, log, stopping };
    expect(await checkShop(options)).to.equal(false);
    await claimShop({ ...options, databaseUrl: live });
    expect(await checkShop(options)).to.equal(true);
    expect(warnings.join()).to.include('For a second shop');
  });

  it('lets a role read the origin that another role has recorded, such as that of a migration job', async () => {
    await run(`create role ${name} login password 'secret'`);
    const options = { databaseUrl: live, env: { DATABASE_PREFIX: name }, log, stopping };
    await claimShop(options);
    const databaseUrl = Object.assign(new URL(live), { username: name, password: 'secret' }).href;
    await claimShop({ ...options, databaseUrl });
    expect(await checkShop({ ...options, databaseUrl })).to.equal(true);
  });

  it('ends the warning also in a database whose tables are all replicated', async () => {
    const own = await start(live);
    await run('create publication everything for all tables', own);
    await run(`update ordermill_origin set url_database = 'moved'`, own);
  });

  it('gives a user without CREATEDB the statements for all missing databases', async () => {
    await run(`create role "Shop ${name}" login password 'secret'`);
    await run(`create database ${name}_order`);
    const url = Object.assign(new URL(live), { username: `Shop ${name}`, password: 'secret' }).href;
    const env = { DATABASE_PREFIX: name, EXTRA_SERVICES: 'gift-cards', WEBHOOK_URL: 'http://localhost' };
    const statements = (await failureOf(() => start(url, env))).split('\n  ').slice(1);
    expect(statements).to.include.members(
      [`"${name}_event-store"`, `"${name}_gift-cards"`, `${name}_gateway`, `${name}_webhook`].map(
        (database) => `create database ${database} owner "Shop ${name}";`,
      ),
    );
    expect(statements.join()).not.to.include('_order ');
    expect(await failureOf(() => start(url, env))).not.to.include('DATABASE_LAYOUT');
    expect(await failureOf(() => start(url, { DATABASE_PREFIX: `${name}new` }))).to.match(/Set DATABASE_LAYOUT=shared.*CREATEDB/);
    await run(statements.at(-1) ?? '');
    await start(url, env);
  });

  it('accepts only a prefix that PostgreSQL and a URL keep as it is', () => {
    expect(databaseNameOf('s'.repeat(30), { DATABASE_PREFIX: 'p'.repeat(32) })).to.have.length(63);
    for (const DATABASE_PREFIX of ['p'.repeat(33), 'Live', 'a/b', 'a b', 'é', '-a'])
      expect(() => databaseNameOf('order', { DATABASE_PREFIX })).to.throw('DATABASE_PREFIX: must be');
  });
});
