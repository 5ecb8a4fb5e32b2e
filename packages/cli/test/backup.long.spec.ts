import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chown, mkdir, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import {
  type Environment,
  mainOf,
  programOrSkip,
  skipBecause,
  startPgbouncer,
  startPostgres,
  startProgram,
  temporaryDirectory,
  until,
} from '@ordermill/testbed';
import { expect } from 'chai';

/** Some hosts put a schema and an event trigger of their own into each database. */
const addHostObjects = `
  create schema "Host"; create table "Host".secrets ();
  create function "Host".watch() returns event_trigger language plpgsql as 'begin end';
  create event trigger watch on sql_drop execute function "Host".watch()`;

const addShop = `
  create schema eventing; create table eventing.shared_shop as select 'ordermill' as prefix, 'public' as schema;
  create table eventing.name_owners (kind text, name text);
  create table orders as select 'kettle' as description`;

describe('ordermill backup with DATABASE_LAYOUT=shared', () => {
  const stops: (() => Promise<void>)[] = [];
  let directory: string;
  let bin: string;
  let hostUrl: string;
  let ownerUrl: string;
  let folder: string;
  let serverVersion: number;

  const run = async (program: string, ...args: string[]): Promise<string> =>
    (await promisify(execFile)(join(bin, program), args)).stdout.trim();
  const sql = (url: string, database: string, text: string): Promise<string> =>
    run('psql', '--no-psqlrc', '-Atc', text, new URL(database, url).href);

  const backUp = async (env: Environment = {}, ...flags: string[]) => {
    const settings = { PATH: bin, DATABASE_LAYOUT: 'shared', DATABASE_URL: ownerUrl, ...env };
    const { exited, stdout, stderr } = startProgram(mainOf('cli'), settings, ['backup', join(folder, 'shop.dump'), ...flags]);
    return { code: await exited, output: stdout() + stderr(), files: await readdir(folder) };
  };

  const expectRefusal = async (env: Environment, reason: string | RegExp): Promise<void> => {
    const { code, output, files } = await backUp(env);
    expect({ code, files }, output).to.deep.equal({ code: 1, files: [] });
    expect(output).to.match(new RegExp(reason));
  };

  /** Returns a PATH whose pg_dump has this version, and fails after it has printed its arguments. */
  const fakePgDump = async (version: number, name = 'pg_dump'): Promise<string> => {
    const path = join(directory, `client-${version}`);
    await mkdir(path);
    const script = `#!/bin/sh\nif [ "$1" = --version ]; then echo "pg_dump (PostgreSQL) ${version}.1"; else echo "$@"; exit 3; fi`;
    await writeFile(join(path, name), script, { mode: 0o755 });
    return path;
  };

  before(async function () {
    programOrSkip(this, 'pgbouncer');
    bin = dirname(programOrSkip(this, 'initdb'));
    directory = await temporaryDirectory('ordermill-backup-');
    stops.push(() => rm(directory, { recursive: true }));
    const { url, port, stop } = await startPostgres(join(directory, 'server'), { bin });
    stops.push(stop);
    hostUrl = url;
    serverVersion = Number.parseInt(await sql(url, 'postgres', 'show server_version'), 10);
    ownerUrl = `postgres://shop:secret@127.0.0.1:${port}/live`;
    await sql(url, 'postgres', `create role shop login password 'secret'`);
    for (const database of ['live', 'restored']) {
      await sql(url, 'postgres', `create database ${database} owner shop`);
      await sql(url, database, addHostObjects);
    }
    await sql(ownerUrl, 'live', addShop);
    folder = join(directory, 'backups');
  });
  beforeEach(() => mkdir(folder));
  afterEach(() => rm(folder, { recursive: true }));
  after(async () => {
    for (const stop of stops.toReversed()) await stop();
  });

  it("writes a private dump as the database's owner, which can be restored beside the objects of a host", async () => {
    const { code, output, files } = await backUp();
    expect({ code, files }, output).to.deep.equal({ code: 0, files: ['shop.dump'] });
    expect(output).to.contain('leaving out the schema "Host"');
    const file = join(folder, 'shop.dump');
    expect((await stat(file)).mode.toString(8)).to.match(/600$/);
    expect((await backUp()).output).to.contain('already exists');

    const env = { PATH: bin, DATABASE_URL: new URL('restored', ownerUrl).href };
    const restoring = startProgram(mainOf('cli'), env, ['restore', file]);
    expect(await restoring.exited, restoring.stderr()).to.equal(0);
    expect(await sql(ownerUrl, 'restored', 'select description from orders, eventing.shared_shop')).to.equal('kettle');
  });

  describe('on a server with a self-signed certificate', () => {
    let certificate: string;
    let key: string;

    before(async () => {
      const data = await sql(hostUrl, 'postgres', 'show data_directory');
      [certificate, key] = [join(data, 'server.crt'), join(data, 'server.key')];
      const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost'.split(' ');
      await promisify(execFile)('openssl', [...request, '-keyout', key, '-out', certificate]);
      const { uid, gid } = await stat(data);
      await chown(key, uid, gid);
      await sql(hostUrl, 'postgres', 'alter system set ssl = on');
      await sql(hostUrl, 'postgres', 'select pg_reload_conf()');
      await until(async () => (await sql(hostUrl, 'postgres', 'show ssl')) === 'on');
    });

    /** The certificate is not for the URL's 127.0.0.1. */
    const accepted = {
      'the check is off': () => 'sslmode=no-verify&pgbouncer=true&statement_timeout=9000&options=-c+work_mem%3D8MB',
      'only the CA is checked': () => `uselibpqcompat=true&sslmode=require&sslrootcert=${certificate}`,
      'the name fits': () => 'ssl=1&host=localhost',
    };
    for (const [when, parameters] of Object.entries(accepted))
      it(`accepts the shop's URL if ${when}`, async () => {
        const { code, output } = await backUp({ DATABASE_URL: `${ownerUrl}?${parameters()}`, NODE_EXTRA_CA_CERTS: certificate });
        expect(code, output).to.equal(0);
      });

    // With separate databases, only PostgreSQL's program connects.
    it('checks the certificate with sslmode=require, as the shop does', async () => {
      // The messages come from that program, which would translate them.
      const env = { LC_ALL: 'C', DATABASE_LAYOUT: '', DATABASE_URL: `${hostUrl}?sslmode=require` };
      await expectRefusal(env, 'certificate verify failed');
      await expectRefusal({ ...env, NODE_EXTRA_CA_CERTS: certificate }, 'does not match host name');
    });
  });

  it("fails instead of leaving out a schema that has a service's table", async () => {
    await sql(ownerUrl, 'live', `insert into eventing.name_owners values ('table', 'Host.secrets')`);
    try {
      await expectRefusal({}, 'permission denied');
    } finally {
      await sql(ownerUrl, 'live', 'delete from eventing.name_owners');
    }
  });

  it('names the role that forced row-level security needs, and has all rows with that role', async () => {
    await sql(ownerUrl, 'live', 'alter table orders enable row level security, force row level security');
    try {
      const { code, output, files } = await backUp();
      expect({ code, files }, output).to.deep.equal({ code: 1, files: [] });
      expect(output).to.contain('hides rows of orders from shop');
      await sql(hostUrl, 'live', /create role .*/.exec(output)?.[0].replace('…', 'secret') ?? '');
      expect(await backUp({ DATABASE_URL: ownerUrl.replace('shop:', 'backup:') })).to.include({ code: 0 });
      expect(await run('pg_restore', '--file=-', join(folder, 'shop.dump'))).to.contain('kettle');
    } finally {
      await sql(ownerUrl, 'live', 'alter table orders disable row level security');
    }
  });

  it('says what to do about the file of an interrupted backup', async () => {
    await writeFile(join(folder, 'shop.dump.partial'), '');
    expect((await backUp()).output).to.contain('If none is running, delete that file');
  });

  it('refuses a pooler, unless it is told that the session is its own', async () => {
    const pooler = await startPgbouncer(ownerUrl, 'session');
    stops.push(pooler.stop);
    await expectRefusal({ DATABASE_URL: pooler.url }, 'through a pooler');
    expect(await backUp({ DATABASE_URL: pooler.url }, '--direct')).to.deep.include({ code: 0, files: ['shop.dump'] });
  });

  it('names DATABASE_LAYOUT when it is wrong', async () => {
    await expectRefusal({ DATABASE_URL: new URL('postgres', ownerUrl).href }, 'DATABASE_LAYOUT is shared.*no such shop');
    await expectRefusal({ DATABASE_LAYOUT: '' }, 'pg_basebackup failed.*DATABASE_LAYOUT=shared');
  });

  it('never runs a pg_basebackup that is older than the server', async () => {
    const env = { DATABASE_LAYOUT: '', PATH: await fakePgDump(9, 'pg_basebackup') };
    const hasClient = existsSync(`/usr/lib/postgresql/${serverVersion}/bin/pg_basebackup`);
    await expectRefusal(
      env,
      hasClient ? 'pg_basebackup failed \\(1\\)' : `pg_basebackup 9 is older.*postgresql-client-${serverVersion}`,
    );
  });

  it("finds Debian's pg_dump of the server's version if the PATH has a newer one", async function () {
    if (!existsSync(`/usr/lib/postgresql/${serverVersion}/bin/pg_dump`))
      skipBecause(this, "They need Debian's package postgresql.");
    const { code, output, files } = await backUp({ PATH: await fakePgDump(99) });
    expect({ code, files }, output).to.deep.equal({ code: 0, files: ['shop.dump'] });
    expect(output).not.to.contain('warning');
  });

  it('passes no password in the arguments, and leaves no file after a failure', async () => {
    await expectRefusal({ PATH: await fakePgDump(serverVersion) }, /--dbname=postgres:\/\/shop@[^]*pg_dump failed \(3\)/);
  });
});
