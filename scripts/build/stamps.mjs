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
 * A hash of the names and contents of these files and directories of the checkout.
 * @type {(paths: readonly string[], more?: string) => string}
 */
export const fingerprint = (paths, more = '') => {
  const hash = createHash('sha256').update(more);
  for (const path of paths.filter((each) => existsSync(join(root, each)))) {
    const files = statSync(join(root, path)).isFile() ? [path] : filesIn(join(root, path)).map((file) => join(path, file));
    for (const file of files) hash.update(`\0${file}\0`).update(readFileSync(join(root, file)));
  }
  return hash.digest('hex');
};

/**
 * Does the work unless the file `stamp` shows that it was done for these inputs, and its output is unchanged. Work that fails or is interrupted
 * leaves no stamp, and neither does work whose inputs change meanwhile. Resolves with the exit code.
 * @type {(step: { stamp: string, inputs: () => string, output: string }, work: () => Promise<number | string>) => Promise<number | string>}
 */
export const unlessDone = async ({ stamp, inputs, output }, work) => {
  const file = join(root, stamp);
  const wanted = inputs();
  if (existsSync(file) && readFileSync(file, 'utf8') === fingerprint([output], wanted)) return 0;
  rmSync(file, { force: true });
  const outcome = await work();
  if (outcome === 0 && inputs() === wanted) writeFileSync(file, fingerprint([output], wanted));
  return outcome;
};
