// @ts-check
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from '../shared/checkout.mjs';

/**
 * The files below a directory, relative to it. Without hidden files, such as those of editors.
 * @type {(directory: string) => string[]}
 */
export const filesIn = (directory) =>
  (existsSync(directory) ? readdirSync(directory, { recursive: true, encoding: 'utf8' }) : [])
    .filter((path) => !basename(path).startsWith('.') && statSync(join(directory, path), { throwIfNoEntry: false })?.isFile())
    .sort();

/**
 * The files that these files and directories of the checkout have, relative to the checkout.
 * @type {(paths: readonly string[]) => string[]}
 */
const listFiles = (paths) =>
  paths.flatMap((path) => {
    const isFile = statSync(join(root, path), { throwIfNoEntry: false })?.isFile();
    return isFile ? [path] : filesIn(join(root, path)).map((file) => join(path, file));
  });

/**
 * A line for each file, with its name and the time at which it was last written or renamed. No program can set that time back.
 * @type {(paths: readonly string[]) => string[]}
 */
export const describeFiles = (paths) =>
  listFiles(paths).map((file) => `${file} ${statSync(join(root, file), { throwIfNoEntry: false })?.ctimeMs}`);

/**
 * A hash of the names and contents of these files and directories of the checkout.
 * @type {(paths: readonly string[], more?: string) => string}
 */
export const fingerprint = (paths, more = '') => {
  const hash = createHash('sha256').update(more);
  for (const file of listFiles(paths)) hash.update(`\0${file}\0`).update(readFileSync(join(root, file)));
  return hash.digest('hex');
};

/** @typedef {{ stamp: string, inputs: () => string, output: string }} Step */

/**
 * Whether the file `stamp` shows that a step was done for these inputs, and its output is unchanged.
 * @type {(step: Step) => boolean}
 */
export const isDone = ({ stamp, inputs, output }) =>
  existsSync(join(root, stamp)) && readFileSync(join(root, stamp), 'utf8') === fingerprint([output], inputs());

/**
 * Does the work unless the step is done. Work that fails or is interrupted leaves no stamp, and neither does work whose inputs change meanwhile.
 * Resolves with the exit code.
 * @type {(step: Step, work: () => Promise<number | string>) => Promise<number | string>}
 */
export const unlessDone = async (step, work) => {
  if (isDone(step)) return 0;
  const { stamp, inputs, output } = step;
  const file = join(root, stamp);
  const wanted = inputs();
  rmSync(file, { force: true });
  const outcome = await work();
  if (outcome === 0 && inputs() === wanted) writeFileSync(file, fingerprint([output], wanted));
  return outcome;
};
