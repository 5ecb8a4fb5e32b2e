import { execFile } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { CommandFailure, type Terminal } from '@ordermill/console/cli';

/**
 * Resolves with the path of a pg_dump for a server of this major version. It warns if there is only a newer one, because that writes
 * a format that the server's pg_restore cannot read, and the newer pg_restore sends settings that the server does not know.
 */
export const findPgDump = async (serverVersion: number, { env, stderr }: Pick<Terminal, 'env' | 'stderr'>): Promise<string> => {
  const installed: { path: string; version: number }[] = [];
  for (const directory of [...(env['PATH'] ?? '').split(delimiter), ...listPackageDirectories(serverVersion)]) {
    const path = join(directory, 'pg_dump');
    const answer = await promisify(execFile)(path, ['--version'], { env }).catch(() => undefined);
    const version = Number(/\d+/.exec(answer?.stdout ?? '')?.[0]);
    if (version === serverVersion) return path;
    if (version) installed.push({ path, version });
  }

  const advice = `Install the client of PostgreSQL ${serverVersion}`;
  const newer = installed.find(({ version }) => version > serverVersion);
  if (newer) {
    const risk = 'so this server may be unable to restore the backup';
    stderr.write(`ordermill: warning: pg_dump ${newer.version} is newer than the server, ${risk}. ${advice}\n`);
    return newer.path;
  }
  const [older] = installed;
  if (older) throw new CommandFailure(`pg_dump ${older.version} is older than the server. ${advice}`);
  throw new CommandFailure(`pg_dump is missing. ${advice}`);
};

/** Debian, Red Hat, Alpine and Homebrew install several versions side by side, and put at most one of them on the PATH. */
const listPackageDirectories = (version: number): readonly string[] => [
  `/usr/lib/postgresql/${version}/bin`,
  `/usr/pgsql-${version}/bin`,
  `/usr/libexec/postgresql${version}`,
  `/opt/homebrew/opt/postgresql@${version}/bin`,
  `/usr/local/opt/postgresql@${version}/bin`,
];
