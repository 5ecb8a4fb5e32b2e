import { existsSync, mkdirSync, readFileSync, readlinkSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The tests run this file in `tools/testbed`, and `npm start` runs a copy in `dist/node_modules/@ordermill/testbed`. */
const testbed = new URL('../../../', import.meta.url);
const checkout = new URL(testbed.pathname.endsWith('/@ordermill/testbed/') ? '../../../../' : '../../', testbed);
const artifacts = fileURLToPath(new URL('.artifacts/', checkout));

const LOCK_POLL_MS = 200;

/** Copies contain their own path, so a copy does not count once the checkout has been moved. */
export const hasCopy = (name: string): boolean => {
  const stamp = join(artifacts, name, '.complete');
  return existsSync(stamp) && readFileSync(stamp, 'utf8') === artifacts;
};

/** Returns the folder `.artifacts/NAME`, which `create` fills on first use. Processes that ask at the same time wait for each other. */
export const provideCopy = (name: string, create: (folder: string) => void): string => {
  const folder = join(artifacts, name);
  if (hasCopy(name)) return folder;
  mkdirSync(artifacts, { recursive: true });
  const lock = `${folder}.lock`;
  for (let polls = 0; !tryLock(lock); polls += 1) {
    if (polls === 10) process.stderr.write(`ordermill: waiting for another download. If none is running, delete ${lock}\n`);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOCK_POLL_MS);
  }
  try {
    if (hasCopy(name)) return folder;
    process.stderr.write(`ordermill: downloading ${name} into .artifacts\n`);
    rmSync(folder, { recursive: true, force: true });
    create(folder);
    writeFileSync(join(folder, '.complete'), artifacts);
    return folder;
  } finally {
    rmSync(lock, { force: true });
  }
};

/** The lock is a symbolic link to the id of its process, so that it is created together with its content. */
const tryLock = (lock: string): boolean => {
  try {
    symlinkSync(String(process.pid), lock);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  if (isAbandoned(lock)) rmSync(lock, { force: true });
  return false;
};

const isAbandoned = (lock: string): boolean => {
  try {
    const owner = Number(readlinkSync(lock));
    process.kill(owner, 0);
    // In a restarted container, this process may have the id of the one that left the lock.
    return owner === process.pid;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ENOENT';
  }
};
