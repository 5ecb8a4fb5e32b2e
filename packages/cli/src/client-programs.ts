// Finds and runs PostgreSQL's own client programs.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { basename, delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { CommandFailure, type Terminal } from '@ordermill/console/cli';

/**
 * Resolves with the path of a program for a server of this major version. It warns if there is only a newer one, because a newer
 * pg_dump writes a format that the server's pg_restore cannot read, and a newer pg_restore sends settings that the server does not know.
 */
export const findClient = async (
  name: string,
  serverVersion: number,
  { env, stderr }: Pick<Terminal, 'env' | 'stderr'>,
): Promise<string> => {
  const installed: { path: string; version: number }[] = [];
  for (const directory of [...(env['PATH'] ?? '').split(delimiter), ...listPackageDirectories(serverVersion)]) {
    const path = join(directory, name);
    const answer = await promisify(execFile)(path, ['--version'], { env }).catch(() => undefined);
    const version = Number(/\d+/.exec(answer?.stdout ?? '')?.[0]);
    if (version === serverVersion) return path;
    if (version) installed.push({ path, version });
  }

  const advice = `Install the client of PostgreSQL ${serverVersion}, which on Debian is the package postgresql-client-${serverVersion}`;
  const newer = installed.find(({ version }) => version > serverVersion);
  if (newer) {
    const risk = 'so this server may be unable to restore the backup';
    // A copy of the server's files has no format of its own.
    if (name !== 'pg_basebackup')
      stderr.write(`ordermill: warning: ${name} ${newer.version} is newer than the server, ${risk}. ${advice}\n`);
    return newer.path;
  }
  const [older] = installed;
  if (older) throw new CommandFailure(`${name} ${older.version} is older than the server. ${advice}`);
  throw new CommandFailure(`${name} is missing. ${advice}`);
};

/** Debian, Red Hat, Alpine and Homebrew install several versions side by side, and put at most one of them on the PATH. */
const listPackageDirectories = (version: number): readonly string[] => [
  `/usr/lib/postgresql/${version}/bin`,
  `/usr/pgsql-${version}/bin`,
  `/usr/libexec/postgresql${version}`,
  `/opt/homebrew/opt/postgresql@${version}/bin`,
  `/usr/local/opt/postgresql@${version}/bin`,
];

/** Runs a program on the database at `url`, and rejects if it fails. */
export const runClient = async (program: string, url: string, options: readonly string[], terminal: Terminal, advice = '') => {
  const name = basename(program);
  // Loaded late, because the other commands need no database driver.
  const { withLibpqConnection } = await import('./libpq-connection.js');
  await withLibpqConnection(url, terminal.env, async ({ dbname, env }) => {
    const args = [`--dbname=${dbname}`, '--no-password', ...options];
    const child = spawn(program, args, { env, stdio: 'inherit', signal: terminal.interrupted });
    await once(child, 'exit').catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      throw new CommandFailure(`${name} is missing. Install the PostgreSQL client, in the version of your server`);
    });
    if (child.exitCode !== 0) throw new CommandFailure(`${name} failed (${child.signalCode ?? child.exitCode})${advice}`);
  });
};
