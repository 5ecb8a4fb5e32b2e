import { chmod, mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from './free-ports.js';
import { guard } from './guard.js';
import { startRabbitmq } from './rabbitmq.js';
import type { PrivateRabbitmq } from './rabbitmq/local.js';
import { loadFromStandalone } from './standalone.js';

/** A PostgreSQL server that can crash and start again on the same port. */
export interface PrivatePostgres {
  readonly url: string;
  readonly port: number;
  readonly crash: () => Promise<void>;
  readonly start: () => Promise<void>;
  readonly stop: () => Promise<void>;
}

interface Embedded {
  readonly startEmbeddedPostgres: (options: {
    readonly dataDir: string;
    readonly bin: string | undefined;
    readonly port: number;
  }) => Promise<Pick<PrivatePostgres, 'url' | 'crash' | 'stop'>>;
}

/** A new directory below the temporary one. The user of PostgreSQL can enter it when the tests run as root. */
export const temporaryDirectory = async (prefix: string): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), prefix));
  await chmod(directory, 0o711);
  return directory;
};

interface PostgresOptions {
  /** Has the programs of another version than the standalone's. */
  readonly bin?: string | undefined;
  /** If false, `dataDir` is deleted when this process ends. */
  readonly keep?: boolean;
}

/** The server ends with this process, also after kill -9. */
export const startPostgres = async (
  dataDir: string,
  { bin = process.env['TEST_POSTGRES_BIN'], keep = true }: PostgresOptions = {},
): Promise<PrivatePostgres> => {
  guard(dataDir, { signal: 'QUIT', keep });
  const { startEmbeddedPostgres } = await loadFromStandalone<Embedded>('embedded-postgres');
  const port = await freePort();
  let running: { readonly crash: () => Promise<void> } | undefined;
  const start = async () => (running = await startEmbeddedPostgres({ dataDir, port, bin }));
  process.setMaxListeners(process.getMaxListeners() + 1); // a run of the tests starts a server for each job
  process.once('exit', () => void running?.crash());
  let server = start();
  return {
    url: (await server).url,
    port,
    crash: async () => (await server).crash(),
    start: async () => {
      server = start();
      await server;
    },
    stop: async () => (await server).stop(),
  };
};

export interface Servers {
  readonly database: PrivatePostgres;
  readonly broker: PrivateRabbitmq;
  readonly stop: () => Promise<void>;
}

/** Starts PostgreSQL, with its data in the directory, and RabbitMQ. When one of them fails, both have ended. */
export const startServers = async (directory: string): Promise<Servers> => {
  const starting = [startPostgres(join(directory, 'database')), startRabbitmq()] as const;
  const stop = async (): Promise<void> => {
    const [database, broker] = await Promise.allSettled(starting);
    await Promise.all([
      database.status === 'fulfilled' && database.value.stop(),
      broker.status === 'fulfilled' && broker.value.kill(),
    ]);
  };
  try {
    const [database, broker] = await Promise.all(starting);
    return { database, broker, stop };
  } catch (error) {
    await stop();
    throw error;
  }
};
