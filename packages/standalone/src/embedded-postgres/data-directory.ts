import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  lchown,
  lstat,
  lutimes,
  mkdtemp,
  open,
  readdir,
  readFile,
  readlink,
  rename,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { isError } from '@ordermill/kernel';
import { startTimeOf } from './processes.js';
import { runAs, type ServerUser } from './server-user.js';

/** Returns undefined for errors with this code, and throws all others. */
export const ignoring =
  (code: string) =>
  (error: unknown): undefined => {
    if (!(isError(error) && 'code' in error && error.code === code)) throw error;
  };

const milliseconds = { renewal: 5_000, expiry: 15_000 };

/**
 * Locks the directory for this process, and returns a function that unlocks it. Takes over the lock of a process that has ended. The lock is a
 * symbolic link, because a link and its text appear in one step. The processes of another container cannot be seen, so the owner renews the time
 * of the link.
 */
export const lockDirectory = async (dataDir: string): Promise<() => Promise<void>> => {
  const path = join(dataDir, 'owner');
  const container = await readlink('/proc/self/ns/pid').catch(() => '');
  const mine = `${process.pid} ${await startTimeOf(process.pid)} ${container}`.trim();
  for (;;) {
    const isLocked = await symlink(mine, path).then(() => true, ignoring('EEXIST'));
    if (isLocked) {
      const renew = (): void => void lutimes(path, new Date(), new Date()).catch(() => undefined);
      const renewal = setInterval(renew, milliseconds.renewal).unref();
      return () => {
        clearInterval(renewal);
        return rm(path, { force: true });
      };
    }
    const holder = await readlink(path).catch(ignoring('ENOENT'));
    if (holder === undefined) continue;
    const [, pid = '', startTime, itsContainer = container] = /^(\d+) (.*?)(?: (pid:\[\d+\]))?$/.exec(holder) ?? [];
    if (itsContainer !== container) {
      const { mtimeMs } = (await lstat(path).catch(ignoring('ENOENT'))) ?? { mtimeMs: 0 };
      if (Date.now() - mtimeMs < milliseconds.expiry)
        throw new Error('it is in use by a process in another container. Stop that process first, and wait 15 seconds');
    } else if ((await startTimeOf(Number(pid))) === startTime)
      throw new Error(`it is in use by process ${pid}. Stop that process first`);
    await removeLock(path, holder);
  }
};

/** Another process may replace the lock at the same time, so it is moved away and checked first. */
const removeLock = async (path: string, holder: string): Promise<void> => {
  const aside = `${path}.${process.pid}`;
  await rename(path, aside).catch(ignoring('ENOENT'));
  const moved = await readlink(aside).catch(ignoring('ENOENT'));
  if (moved === undefined) return;
  if (moved === holder) await rm(aside);
  else await rename(aside, path);
};

/** PostgreSQL's own directory in `home`. */
export const clusterIn = (home: string): string => join(home, 'cluster');

/** Creates the cluster and the password in `home` if they are missing, and returns the password. `home` appears only when it is complete. */
export const prepareCluster = async (user: ServerUser, initdb: string, dataDir: string, home: string): Promise<string> => {
  const present = await stat(home).catch(() => undefined);
  if (!present) await createCluster(user, initdb, dataDir, home);
  else if (present.uid !== user.owner.uid) await changeOwner(home, user);
  return (await readFile(join(home, 'password'), 'utf8')).trim();
};

const createCluster = async (user: ServerUser, initdb: string, dataDir: string, home: string): Promise<void> => {
  const partial = await mkdtemp(join(dataDir, 'partial-'));
  try {
    const password = join(partial, 'password');
    await writeFile(password, randomBytes(24).toString('base64url'), { mode: 0o600, flush: true });
    await changeOwner(partial, user);
    // The built-in locale came with PostgreSQL 17.
    const hasBuiltin = (await promisify(execFile)(initdb, ['--help'])).stdout.includes('--builtin-locale');
    const locale = [
      '--encoding=UTF8',
      '--locale=C',
      ...(hasBuiltin ? ['--locale-provider=builtin', '--builtin-locale=C.UTF-8'] : []),
    ];
    const access = ['--username=postgres', `--pwfile=${password}`, '--auth=scram-sha-256'];
    await runAs(user, initdb, ['-D', clusterIn(partial), ...access, ...locale]);
    await sync(partial);
    await rename(partial, home);
    await sync(dataDir);
  } catch (error) {
    await rm(partial, { recursive: true, force: true });
    throw error;
  }
};

/** Removes the files of starts that were interrupted. Their initdb may still be writing. */
export const removePartials = async (dataDir: string): Promise<void> => {
  const partials = (await readdir(dataDir)).filter((name) => name.startsWith('partial-'));
  await Promise.all(partials.map((name) => rm(join(dataDir, name), { recursive: true, force: true, maxRetries: 10 })));
};

const changeOwner = async (path: string, { owner: { uid, gid } }: ServerUser): Promise<void> => {
  const entries = await readdir(path, { withFileTypes: true, recursive: true });
  for (const { parentPath, name } of entries) await lchown(join(parentPath, name), uid, gid);
  await lchown(path, uid, gid);
};

/** Makes new names in the directory survive a power failure. */
const sync = async (directory: string): Promise<void> => {
  const handle = await open(directory);
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
};
