import { execFile } from 'node:child_process';
import { access, constants, mkdir, realpath } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { delimiter, isAbsolute, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { isError } from '@ordermill/kernel';
import { z } from 'zod';
import { clusterIn, lockDirectory, prepareCluster, removePartials } from './embedded-postgres/data-directory.js';
import { preparePackage } from './embedded-postgres/package.js';
import { findServerUser } from './embedded-postgres/server-user.js';
import { removeLeftovers, startServer } from './embedded-postgres/server.js';

export interface EmbeddedPostgresOptions {
  /** Created if it is missing. Holds the database, its password and its log. */
  readonly dataDir: string;
  /** Default: a free port. A function is called only when a server that an earlier run has left is gone. */
  readonly port?: number | (() => Promise<number>);
  /** The directory of `initdb` and `postgres`, to test another version. */
  readonly bin?: string | undefined;
  readonly log?: (line: string) => void;
}

/** A PostgreSQL server that belongs to this process. */
export interface EmbeddedPostgres {
  /** For the superuser, on the database `postgres`. */
  readonly url: string;
  /** Resolves when the server has ended, expected or not. */
  readonly exited: Promise<void>;
  readonly stop: () => Promise<void>;
  /** Ends the server at once, without a checkpoint. The next start recovers. */
  readonly crash: () => Promise<void>;
}

/** Starts PostgreSQL on a directory that no other process uses. Rejects with an error that names DATA_DIR and says what to do. */
export const startEmbeddedPostgres = async ({
  dataDir,
  port,
  bin,
  log = () => undefined,
}: EmbeddedPostgresOptions): Promise<EmbeddedPostgres> => {
  try {
    await mkdir(dataDir, { recursive: true });
    const directory = await realpath(dataDir);
    await access(directory, constants.W_OK);
    const unlock = await lockDirectory(directory);
    try {
      const server = await startIn(directory, log, port, bin);
      let ending: Promise<void> | undefined;
      const end = (how: () => Promise<void>) => () => (ending ??= how().then(unlock));
      return { ...server, stop: end(server.stop), crash: end(server.crash) };
    } catch (error) {
      await unlock();
      throw error;
    }
  } catch (cause) {
    const reason = isError(cause) ? cause.message : String(cause);
    const advice = 'Set DATA_DIR to another directory, or DATABASE_URL to your own PostgreSQL server.';
    throw new Error(`PostgreSQL did not start in DATA_DIR ${dataDir}: ${reason}\n${advice}`, { cause });
  }
};

const startIn = async (
  dataDir: string,
  log: (line: string) => void,
  givenPort: EmbeddedPostgresOptions['port'],
  bin?: string,
): Promise<EmbeddedPostgres> => {
  const home = join(dataDir, 'postgres');
  const cluster = clusterIn(home);
  const { initdb, postgres: program } =
    bin === undefined ? await findPrograms() : { initdb: join(bin, 'initdb'), postgres: join(bin, 'postgres') };
  await removePartials(dataDir);
  const user = await findServerUser(dataDir, home, program);
  await removeLeftovers(cluster, log);
  const password = await prepareCluster(user, initdb, dataDir, home);
  const options = { program, user, cluster, logFile: join(dataDir, 'postgres.log'), log };
  const { port, ...server } = await startServer(options, typeof givenPort === 'number' ? async () => givenPort : givenPort);
  return { url: `postgres://postgres:${password}@127.0.0.1:${port}/postgres`, ...server };
};

const programs = z.object({ initdb: z.string(), postgres: z.string() });
type Programs = z.output<typeof programs>;

/** Other versions cannot read the files of this one. */
const version = 18;

/** The paths of PostgreSQL's programs: those installed on this machine, or else those in the package embedded-postgres. */
export const findPrograms = async (): Promise<Programs> => (await findInstalled()) ?? findPackaged();

const findInstalled = async (): Promise<Programs | undefined> => {
  const onPath = (process.env['PATH'] ?? '').split(delimiter).filter(isAbsolute);
  for (const directory of [...onPath, `/usr/lib/postgresql/${version}/bin`]) {
    const postgres = join(directory, 'postgres');
    const answer = await promisify(execFile)(postgres, ['--version']).catch(() => undefined);
    if (answer?.stdout.includes(` ${version}.`)) return { postgres, initdb: join(directory, 'initdb') };
  }
  return undefined;
};

const findPackaged = async (): Promise<Programs> => {
  const platform = `${process.platform}-${process.arch}`;
  // Jest 29 has no `import.meta.resolve`.
  const require = createRequire(import.meta.url);
  const { resolve } = createRequire(require.resolve('embedded-postgres'));
  try {
    if (process.platform === 'win32') throw new Error('on Windows it needs WSL');
    const found = programs.parse(await import(pathToFileURL(resolve(`@embedded-postgres/${platform}`)).href));
    await preparePackage(join(found.postgres, '../../..'));
    await promisify(execFile)(found.postgres, ['--version']); // it does not run on Alpine Linux
    return found;
  } catch (cause) {
    const isReadOnly = isError(cause) && 'code' in cause && ['EACCES', 'EPERM', 'EROFS'].includes(String(cause.code));
    const alternative = isReadOnly ? ', or start once as a user who may write to node_modules' : '';
    throw new Error(`no usable PostgreSQL for ${platform} is installed. Install PostgreSQL ${version}${alternative}`, { cause });
  }
};
