import { freePort } from '@ordermill/testbed';
import { expect } from 'chai';
import { EventEmitter, once } from 'node:events';
import { mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import pg from 'pg';
import { findPrograms, startEmbeddedPostgres } from '../../src/embedded-postgres.js';
import { findServerUser } from '../../src/embedded-postgres/server-user.js';
import { startServer } from '../../src/embedded-postgres/server.js';
import { inTemporaryDirectory, inUsedDirectory, isRunning, Owner, postmasterPid, query, rejection } from './support.js';

describe('Embedded PostgreSQL', () => {
  it('keeps its data and password after a restart', () =>
    inTemporaryDirectory(async (dataDir) => {
      const first = await startEmbeddedPostgres({ dataDir });
      await query(first.url, `CREATE TABLE kept AS SELECT 'a row' AS value`);
      await first.stop();
      const second = await startEmbeddedPostgres({ dataDir });
      expect(await query(second.url, 'SELECT value FROM kept')).to.deep.equal(['a row']);
      expect(new URL(second.url).password).to.equal(new URL(first.url).password);
      await second.stop();
    }));

  it('writes changes to the disk before it confirms them', () =>
    inUsedDirectory(async (dataDir) => {
      const { url, stop } = await startEmbeddedPostgres({ dataDir });
      const names = ['fsync', 'full_page_writes', 'synchronous_commit', 'data_checksums'];
      const settings = names.map((name) => query(url, `SELECT current_setting('${name}') AS value`));
      expect((await Promise.all(settings)).flat()).to.deep.equal(['on', 'on', 'on', 'on']);
      await stop();
    }));

  it('rejects and reports a wrong password; only its user can read the right one', () =>
    inUsedDirectory(async (dataDir) => {
      const reports = new EventEmitter();
      const reported = once(reports, 'line');
      const { url, stop } = await startEmbeddedPostgres({ dataDir, log: (line) => reports.emit('line', line) });
      const wrong = new URL(url);
      wrong.password = 'wrong';
      expect(await rejection(query(wrong.href, 'SELECT 1'))).to.include('password authentication failed');
      expect((await stat(join(dataDir, 'postgres', 'password'))).mode & 0o777).to.equal(0o600);
      expect((await reported).join()).to.include('FATAL:  password authentication failed');
      await stop();
    }));

  it('does not use an installed PostgreSQL of another version', () =>
    inTemporaryDirectory(async (dataDir) => {
      const programs = join(dataDir, 'programs');
      await mkdir(programs);
      for (const name of ['postgres', 'initdb'])
        await writeFile(join(programs, name), '#!/bin/sh\necho "postgres (PostgreSQL) 17.18"', { mode: 0o755 });
      const owner = Owner.spawn(join(dataDir, 'data'), { env: { PATH: `${programs}:/usr/bin:/bin` } });
      const [found] = await query(await owner.line(), `SELECT current_setting('server_version') AS value`);
      expect(found).to.match(/^18\./);
      await owner.end();
    }));

  it('stops in spite of an open connection, and can be stopped twice', () =>
    inUsedDirectory(async (dataDir) => {
      const lines: string[] = [];
      const { url, stop, exited } = await startEmbeddedPostgres({ dataDir, log: (line) => lines.push(line) });
      const pid = await postmasterPid(dataDir);
      const client = new pg.Client({ connectionString: url }).on('error', () => undefined);
      await client.connect();
      await Promise.all([stop(), stop()]);
      expect(await isRunning(pid)).to.equal(false);
      await exited;
      await stop();
      expect(lines).to.deep.equal([]);
    }));

  it('reports an unexpected end, and starts again', () =>
    inUsedDirectory(async (dataDir) => {
      const lines: string[] = [];
      const first = await startEmbeddedPostgres({ dataDir, log: (line) => lines.push(line) });
      await query(first.url, `CREATE TABLE kept AS SELECT 1 AS value`);
      process.kill(await postmasterPid(dataDir), 'SIGKILL');
      await first.exited;
      expect(lines.join()).to.include('ended unexpectedly (SIGKILL)');
      await first.stop();
      const second = await startEmbeddedPostgres({ dataDir });
      expect(await query(second.url, 'SELECT value FROM kept')).to.deep.equal([1]);
      await second.stop();
    }));

  it('keeps committed data after a crash, and starts again on the same port', () =>
    inUsedDirectory(async (dataDir) => {
      const lines: string[] = [];
      const log = (line: string) => lines.push(line);
      const first = await startEmbeddedPostgres({ dataDir, log });
      await query(first.url, `CREATE TABLE kept AS SELECT 'a row' AS value`);
      await first.crash();
      await first.exited;
      const second = await startEmbeddedPostgres({ dataDir, log, port: Number(new URL(first.url).port) });
      expect(second.url).to.equal(first.url);
      expect(await query(second.url, 'SELECT value FROM kept')).to.deep.equal(['a row']);
      await second.stop();
      expect(await readFile(join(dataDir, 'postgres.log'), 'utf8')).to.include('automatic recovery in progress');
      expect(lines).to.deep.equal([]);
    }));

  it('reports why it cannot start and what to do', () =>
    inUsedDirectory(async (dataDir) => {
      const version = join(dataDir, 'postgres', 'cluster', 'PG_VERSION');
      const right = await readFile(version);
      await writeFile(version, '9\n');
      const complaint = await rejection(startEmbeddedPostgres({ dataDir }));
      expect(complaint).to.include('database files are incompatible with server').and.include(`DATA_DIR ${dataDir}`);
      expect(complaint).to.include('DATABASE_URL');
      await writeFile(version, right);
      await (await startEmbeddedPostgres({ dataDir })).stop();
    }));

  it('starts although its log cannot be written', () =>
    inUsedDirectory(async (dataDir) => {
      const { postgres: program } = await findPrograms();
      const home = join(dataDir, 'postgres');
      const user = await findServerUser(dataDir, home, program);
      const lines: string[] = [];
      // Like a full disk, a folder refuses every write.
      const server = await startServer({
        program,
        user,
        cluster: join(home, 'cluster'),
        logFile: home,
        log: (line) => lines.push(line),
      });
      await server.stop();
      expect(lines.join()).to.include('EISDIR');
    }));

  it('takes another port when another program has taken the first one', () =>
    inUsedDirectory(async (dataDir) => {
      const taken = createServer().listen(0, '127.0.0.1');
      await once(taken, 'listening');
      const ports = [(taken.address() as AddressInfo).port, await freePort()];
      const { postgres: program } = await findPrograms();
      const home = join(dataDir, 'postgres');
      const user = await findServerUser(dataDir, home, program);
      const options = { program, user, cluster: join(home, 'cluster'), logFile: join(dataDir, 'log'), log: () => undefined };
      const [, second] = ports;
      const server = await startServer(options, () => Promise.resolve(ports.shift() ?? 0));
      expect(server.port).to.equal(second);
      await server.stop();
      taken.close();
    }));
});
