import { type ChildProcess, spawn } from 'node:child_process';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isError } from '@ordermill/kernel';
import type { Environment } from '@ordermill/service-kit';
import { sharesDatabase } from '@ordermill/service-kit/internal';
import pg from 'pg';
import { startEmbeddedPostgres } from './embedded-postgres.js';
import { clusterIn } from './embedded-postgres/data-directory.js';

/** A PostgreSQL server on which a test shop may create databases. */
export interface TestServer {
  readonly url: string;
  /** Removes the shop's databases. */
  readonly release: (databases: readonly string[]) => Promise<void>;
}

interface TemporaryServer {
  readonly url: string;
  readonly remove: () => Promise<void>;
}

/** The shops of one process share a temporary server, because creating one takes a second. It ends with its last shop. */
let shared: { readonly starting: Promise<TemporaryServer>; users: number } | undefined;

/** The name of a service's database in the temporary shop `id`. */
export const nameTestDatabase = (id: string, service: string, env: Environment): string =>
  sharesDatabase(env) ? `test_${id}` : `test_${id}_${service}`;

/** The server at TEST_DATABASE_URL, or else a temporary one. */
export const acquireServer = async (): Promise<TestServer> => {
  const givenUrl = process.env['TEST_DATABASE_URL']?.trim();
  if (!givenUrl) return acquireTemporaryServer();
  await checkServer(givenUrl);
  return { url: givenUrl, release: (databases) => dropDatabases(givenUrl, databases) };
};

const acquireTemporaryServer = async (): Promise<TestServer> => {
  shared ??= { starting: startTemporaryServer(), users: 0 };
  const own = shared;
  own.users += 1;
  const release = async (databases: readonly string[]): Promise<void> => {
    const server = await own.starting;
    try {
      if (own.users > 1) await dropDatabases(server.url, databases);
    } finally {
      own.users -= 1;
      if (own.users === 0) {
        shared = undefined;
        await server.remove();
      }
    }
  };
  try {
    return { url: (await own.starting).url, release };
  } catch (error) {
    if (shared === own) shared = undefined;
    throw error;
  }
};

const startTemporaryServer = async (): Promise<TemporaryServer> => {
  const dataDir = await mkdtemp(join(tmpdir(), 'ordermill-test-'));
  const reaper = startReaper(dataDir);
  const removeFiles = async (): Promise<void> => {
    await rm(dataDir, { recursive: true, force: true });
    reaper.kill();
  };
  try {
    // PostgreSQL runs as another user if the tests run as root.
    await chmod(dataDir, 0o711);
    const server = await startEmbeddedPostgres({ dataDir });
    const remove = async (): Promise<void> => {
      // An orderly stop would first write the data to the disk.
      await server.crash();
      await removeFiles();
    };
    return { url: server.url, remove };
  } catch (error) {
    await removeFiles();
    throw error;
  }
};

const reaperScript = `
  read -r line
  server=$(head -n 1 "$2")
  kill -QUIT "$server"
  for second in 1 2 3 4 5 6 7 8 9 10; do kill -0 "$server" && sleep 1; done
  rm -rf "$1"`;

/**
 * A test that is interrupted never calls `stop`. This shell waits for the end of its input, which comes however this process ends, and then removes
 * the server. It is detached, so that Ctrl-C does not reach it.
 */
const startReaper = (dataDir: string): ChildProcess => {
  const pidFile = join(clusterIn(join(dataDir, 'postgres')), 'postmaster.pid');
  const reaper = spawn('sh', ['-c', reaperScript, 'reaper', dataDir, pidFile], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  return reaper.on('error', (error) =>
    process.emitWarning(`An interrupted test will leave PostgreSQL running: ${error.message}`),
  );
};

/** A service waits for a server that does not answer, whereas a test should fail at once and say why. */
const checkServer = async (url: string): Promise<void> => {
  try {
    await withClient(url, (client) => client.query('select 1'));
  } catch (cause) {
    const reason = isError(cause) ? cause.message : String(cause);
    throw new Error(`Cannot connect to PostgreSQL: ${reason}. Correct TEST_DATABASE_URL, or unset it`, { cause });
  }
};

const dropDatabases = (url: string, names: readonly string[]): Promise<void> =>
  withClient(url, async (client) => {
    for (const name of names) await client.query(`drop database if exists ${client.escapeIdentifier(name)} with (force)`);
  });

export const withClient = async <Result>(url: string, work: (client: pg.Client) => Promise<Result>): Promise<Result> => {
  const client = new pg.Client({ connectionString: url, connectionTimeoutMillis: 10_000 });
  await client.connect();
  try {
    return await work(client);
  } finally {
    await client.end();
  }
};
