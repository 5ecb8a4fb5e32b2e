import { type ChildProcessByStdio, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chown, mkdtemp, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { isError } from '@ordermill/kernel';

interface Ids {
  readonly uid: number;
  readonly gid: number;
}

/** A user that runs the PostgreSQL server. The server refuses to run as root. */
export interface ServerUser {
  readonly name: string;
  /** The owner of the server's files, as this process sees it. */
  readonly owner: Ids;
  /** The ids to start programs with; empty for the user of this process. */
  readonly credentials: Partial<Ids>;
  /** A command that starts the program. */
  readonly wrapper: readonly string[];
}

/** Finds a user that can own files in the data directory and run the program. */
export const findServerUser = async (dataDir: string, home: string, program: string): Promise<ServerUser> => {
  const failures: string[] = [];
  for (const user of await candidates(dataDir, home)) {
    try {
      await check(user, dataDir, program);
      return user;
    } catch (error) {
      failures.push(`as ${user.name}: ${isError(error) ? error.message : String(error)}`);
    }
  }
  const advice =
    process.geteuid?.() === 0 ? 'Choose a DATA_DIR and a checkout that other users can enter, or do not run as root' : '';
  throw new Error(['found no user that can run PostgreSQL in this directory', ...failures, advice].join('\n').trim());
};

/**
 * For root: the owner of existing files, then users with fewer rights, then root in a user namespace. Only the last can enter directories that
 * are closed to other users.
 */
const candidates = async (dataDir: string, home: string): Promise<readonly ServerUser[]> => {
  const me = { uid: process.geteuid?.() ?? 0, gid: process.getegid?.() ?? 0 };
  const present = await ownerOf(home);
  if (me.uid !== 0) {
    if (present && present.owner.uid !== me.uid)
      throw new Error(`${home} belongs to ${present.name}. Run as that user, or change its owner`);
    return [{ ...userWith(`user ${me.uid}`, me), credentials: {} }];
  }
  const [parent, postgres, nobody] = await Promise.all([ownerOf(dirname(dataDir)), systemUser('postgres'), systemUser('nobody')]);
  const others = [present, parent, postgres, nobody].filter((user) => user !== undefined).filter(({ owner }) => owner.uid !== 0);
  const namespace = rootInNamespace(me, (postgres ?? nobody)?.owner ?? { uid: 65534, gid: 65534 });
  return present?.owner.uid === me.uid ? [namespace, ...others] : [...others, namespace];
};

const userWith = (name: string, { uid, gid }: Ids): ServerUser => {
  const ids = { uid, gid };
  return { name, owner: ids, credentials: ids, wrapper: [] };
};

const ownerOf = async (path: string): Promise<ServerUser | undefined> => {
  const owner = await stat(path).catch(() => undefined);
  return owner && userWith(`user ${owner.uid}`, owner);
};

const systemUser = async (name: string): Promise<ServerUser | undefined> => {
  const id = async (option: string) => Number((await promisify(execFile)('id', [option, name])).stdout);
  const ids = await Promise.all([id('-u'), id('-g')]).catch(() => undefined);
  return ids && userWith(name, { uid: ids[0], gid: ids[1] });
};

/** In the namespace, the server sees itself as the user with `ids`. Outside, its files belong to root, but it has no capabilities of root. */
const rootInNamespace = (root: Ids, { uid, gid }: Ids): ServerUser => ({
  name: 'root in a user namespace',
  owner: root,
  credentials: {},
  wrapper: ['unshare', '--user', `--map-user=${uid}`, `--map-group=${gid}`, '--'],
});

/** Rejects unless the user can own files in the directory, has a name (initdb needs it) and can run the program. */
const check = async (user: ServerUser, dataDir: string, program: string): Promise<void> => {
  const { uid, gid } = user.owner;
  const scratch = await mkdtemp(join(dataDir, 'partial-'));
  try {
    const before = await stat(scratch);
    if (before.uid !== uid) await chown(scratch, uid, gid);
    if ((await stat(scratch)).uid !== uid) throw new Error(`it cannot own files below ${dataDir}`);
    await runAs(user, '/bin/sh', ['-c', 'cd "$1" && : > file && rm file && id -un && exec "$2" -V', 'sh', scratch, program]);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
};

/** Starts a program in a process group and an environment of its own, so that Ctrl-C does not reach it. */
export const spawnAs = (
  { credentials, wrapper }: ServerUser,
  program: string,
  args: readonly string[],
): ChildProcessByStdio<null, Readable, Readable> => {
  const [file = program, ...rest] = [...wrapper, program, ...args];
  const env = { PATH: process.env['PATH'] ?? '/usr/bin:/bin', LC_ALL: 'C', TZ: 'UTC' };
  return spawn(file, rest, { ...credentials, env, cwd: '/', detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
};

/** Rejects with the output of the program unless it exits with 0. */
export const runAs = async (user: ServerUser, program: string, args: readonly string[]): Promise<void> => {
  const child = spawnAs(user, program, args);
  const [errors] = await Promise.all([text(child.stderr), text(child.stdout), once(child, 'close')]);
  if (child.exitCode !== 0) throw new Error(`${program} ended with ${child.signalCode ?? child.exitCode}: ${errors.trim()}`);
};
