import { type ChildProcess, execFileSync, spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { expect } from 'chai';
import pg from 'pg';
import { startEmbeddedPostgres } from '../../src/embedded-postgres.js';
import { startTimeOf } from '../../src/embedded-postgres/processes.js';
import { removeLeftovers } from '../../src/embedded-postgres/server.js';

const silent = () => undefined;

/** Calls `body` with a new directory that only this user can enter. Then stops its PostgreSQL server and deletes it. */
export const inTemporaryDirectory = async (body: (directory: string) => Promise<void>): Promise<void> => {
  const directory = await mkdtemp(join(tmpdir(), 'ordermill-postgres-'));
  try {
    await body(directory);
  } finally {
    await removeLeftovers(join(directory, 'postgres', 'cluster'), silent);
    await rm(directory, { recursive: true, force: true, maxRetries: 10 });
  }
};

let template: string | undefined;

after('delete the template of clusters', async () => {
  if (template !== undefined) await rm(template, { recursive: true });
});

/** As `inTemporaryDirectory`, but a server has run in the directory before. Copying a cluster is much quicker than creating one. */
export const inUsedDirectory = (body: (directory: string) => Promise<void>): Promise<void> =>
  inTemporaryDirectory(async (directory) => {
    if (template === undefined) {
      template = await mkdtemp(join(tmpdir(), 'ordermill-postgres-'));
      await (await startEmbeddedPostgres({ dataDir: template })).stop();
    }
    execFileSync('cp', ['-Rp', join(template, 'postgres'), directory]);
    await body(directory);
  });

/** The message of the promise's rejection. */
export const rejection = (promise: Promise<unknown>): Promise<string> => promise.then(() => expect.fail('it resolved'), String);

/** The values of the statement's column `value`. */
export const query = async (url: string, sql: string): Promise<readonly unknown[]> => {
  const client = new pg.Client({ connectionString: url, connectionTimeoutMillis: 5_000 });
  await client.connect();
  try {
    const { rows } = await client.query<{ value: unknown }>(sql);
    return rows.map(({ value }) => value);
  } finally {
    await client.end();
  }
};

export const postmasterPid = async (dataDir: string): Promise<number> =>
  Number((await readFile(join(dataDir, 'postgres', 'cluster', 'postmaster.pid'), 'utf8')).split('\n')[0]);

export const isRunning = async (pid: number): Promise<boolean> => (await startTimeOf(pid)) !== undefined;

const program = (dataDir: string) => `
  import { startEmbeddedPostgres } from ${JSON.stringify(new URL('../../src/embedded-postgres.js', import.meta.url).href)};
  process.on('SIGINT', () => console.log('interrupted'));
  const server = await startEmbeddedPostgres({ dataDir: ${JSON.stringify(dataDir)} });
  process.stdin.on('end', () => server.stop()).resume();
  console.log(server.url);`;

/** Another process that runs a server on the directory. It stops the server when its standard input ends. */
export class Owner {
  private constructor(
    readonly process: ChildProcess,
    private readonly lines: AsyncIterator<string>,
    private readonly errors: Promise<string>,
  ) {}

  static spawn(dataDir: string, options: SpawnOptions = {}): Owner {
    const args = ['--input-type=module', '--eval', program(dataDir)];
    const child = spawn(process.execPath, args, { ...options, stdio: ['pipe', 'pipe', 'pipe'] });
    return new Owner(child, createInterface({ input: child.stdout })[Symbol.asyncIterator](), text(child.stderr));
  }

  /** The next line of its output. The first line is the URL of its server. Rejects with its errors when it ends. */
  async line(): Promise<string> {
    const next = await this.lines.next();
    if (!next.done) return next.value;
    throw new Error(await this.errors);
  }

  async end(): Promise<void> {
    await this.close(() => this.process.stdin?.end());
  }

  async kill(): Promise<void> {
    await this.close(() => this.process.kill('SIGKILL'));
  }

  private async close(how: () => unknown) {
    if (this.process.exitCode !== null || this.process.signalCode !== null) return;
    const exited = once(this.process, 'exit');
    how();
    await exited;
  }
}
