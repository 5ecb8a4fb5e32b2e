import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import pg from 'pg';
import { freePort } from './free-ports.js';
import { requireProgram } from './programs/provide.js';
import { temporaryDirectory } from './servers.js';
import { until } from './wait.js';

type PoolMode = 'transaction' | 'session';

export interface PrivatePgbouncer {
  /** The URL of the database in this mode. Its path is the name of the mode. */
  readonly urlOf: (mode: PoolMode) => string;
  /** The URL of the database under its own name, in the default mode. Any other database of the server can take its place. */
  readonly url: string;
  readonly pid: number;
  readonly stop: () => Promise<void>;
}

/** Starts PgBouncer in front of the server of this database. It keeps its defaults, except for the lines in `settings`. */
export const startPgbouncer = async (
  databaseUrl: string,
  defaultMode: PoolMode = 'transaction',
  settings = '',
): Promise<PrivatePgbouncer> => {
  const { hostname, port: target, pathname, username, password } = new URL(databaseUrl);
  const database = pathname.slice(1);
  const directory = await temporaryDirectory('ordermill-pgbouncer-');
  const port = await freePort();
  const server = `host=${hostname} port=${target} user=${username}${password && ` password=${password}`}`;
  const configuration = `
[databases]
transaction = ${server} dbname=${database} pool_mode=transaction
session = ${server} dbname=${database} pool_mode=session
* = ${server}
[pgbouncer]
pool_mode = ${defaultMode}
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir =
auth_type = any
${settings}
`;
  const file = join(directory, 'pgbouncer.ini');
  await chmod(directory, 0o755);
  await writeFile(file, configuration, { mode: 0o644 });
  // It does not run as root.
  const user = process.getuid?.() === 0 ? ['--user', 'nobody'] : [];
  const child = spawn(requireProgram('pgbouncer'), [...user, file], { stdio: 'ignore' });
  const exited = once(child, 'exit');
  const urlOf = (name: string): string => `postgres://${username}@127.0.0.1:${port}/${name}`;
  await until(() => {
    if (child.exitCode !== null) throw new Error(`PgBouncer has ended with ${child.exitCode}`);
    return accepts(urlOf('transaction'));
  });
  const stop = async (): Promise<void> => {
    child.kill('SIGKILL');
    await exited;
    await rm(directory, { recursive: true, force: true });
  };
  return { urlOf, url: urlOf(database), pid: child.pid ?? 0, stop };
};

const accepts = async (url: string): Promise<boolean> => {
  const client = new pg.Client(url);
  const [{ status }] = await Promise.allSettled([client.connect()]);
  await client.end();
  return status === 'fulfilled';
};
