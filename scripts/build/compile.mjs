// @ts-check
import { existsSync, mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../shared/checkout.mjs';
import { run } from '../shared/processes.mjs';
import { workspaces } from '../shared/workspaces.mjs';
import { embedSql } from './embed-sql.mjs';
import { describeFiles, filesIn, fingerprint } from './stamps.mjs';

/** TypeScript 7. The package `typescript` is version 6, for the tools that need its API. Both have a command `tsc`, so only a path is unambiguous. */
export const nativeCompiler = 'node_modules/typescript-native/bin/tsc';

/** @typedef {import('node:child_process').SpawnOptions & { withChanged?: boolean, sourceMaps?: boolean }} CompileOptions */

/**
 * Checks and builds packages and those that they need, with `tsc -b`. Resolves with the exit code.
 *
 * With `withChanged`, it also builds every package whose own files have changed. That leaves no stale JavaScript in any package, because with
 * `isolatedModules` a file's JavaScript depends on no other file. With `sourceMaps`, the libraries that are published without source maps get
 * them too, until the next build.
 * @type {(directories: readonly string[], options?: CompileOptions) => Promise<number | string>}
 */
export const compile = async (directories, { withChanged = false, sourceMaps = false, ...options } = {}) => {
  embedSql();
  const changed = findChanged();
  const targets = new Set(directories);
  if (withChanged) for (const { directory } of changed) targets.add(directory);

  for (const { directory } of changed) markAsCompiling(directory);
  const flags = sourceMaps ? ['--sourceMap'] : [];
  const outcome = await run(process.execPath, [join(root, nativeCompiler), '-b', ...targets, ...flags], {
    cwd: root,
    ...options,
  });
  const wasKilled = typeof outcome === 'string';
  if (wasKilled) return outcome;

  for (const { directory, sources } of changed) {
    // The root's project refers to all packages.
    const isBuilt = outcome === 0 && (targets.has(directory) || targets.has(root));
    if (isBuilt) removeOutputOfDeleted(directory);
    writeFileSync(stampOf(directory), isBuilt ? sources : NOT_BUILT);
  }
  return outcome;
};

/**
 * The file that has the fingerprint of the sources from which a package was built without errors, or else one of the two states below.
 * @type {(directory: string) => string}
 */
const stampOf = (directory) => join(directory, 'dist/sources.stamp');
const COMPILING = 'compiling';
const NOT_BUILT = 'not built';

/** @type {(directory: string) => string} */
const readStamp = (directory) => (existsSync(stampOf(directory)) ? readFileSync(stampOf(directory), 'utf8') : NOT_BUILT);

/**
 * The packages whose files were written since their last build. An edit that was undone counts too, because a build may have read it.
 * @type {() => { directory: string, sources: string }[]}
 */
const findChanged = () =>
  workspaces().flatMap((workspace) => {
    const parts = ['package.json', 'tsconfig.json', 'scripts', 'src', 'test'].map((part) => join(workspace, part));
    const paths = ['tsconfig.base.json', ...parts];
    const sources = fingerprint(paths, describeFiles(paths).join('\n'));
    const directory = join(root, workspace);
    return readStamp(directory) === sources ? [] : [{ directory, sources }];
  });

/**
 * `tsc -b` skips a package whose files are older than its record of the last build. So it would miss a backup that was moved back, and a file
 * that was saved during that build. This makes the record look old, so that the compiler compares the contents. After an interrupted build it
 * deletes the record, because the compiler may have written files that the record does not know.
 * @type {(directory: string) => void}
 */
const markAsCompiling = (directory) => {
  const output = join(directory, 'dist');
  const wasInterrupted = readStamp(directory) === COMPILING;
  for (const file of filesIn(output).filter((name) => name.endsWith('.tsbuildinfo'))) {
    if (wasInterrupted) rmSync(join(output, file));
    else utimesSync(join(output, file), 1, 1);
  }
  mkdirSync(output, { recursive: true });
  writeFileSync(stampOf(directory), COMPILING);
};

/**
 * The compiler keeps the output of a deleted source, which a spec could still start, and which npm would pack.
 * @type {(directory: string) => void}
 */
const removeOutputOfDeleted = (directory) => {
  for (const file of filesIn(join(directory, 'dist'))) {
    const source = /^((?:src|test)[\\/].+?)(?:\.d\.c?ts|\.c?js)(?:\.map)?$/.exec(file)?.[1];
    const isDeleted = source && !['ts', 'tsx', 'cts'].some((type) => existsSync(join(directory, `${source}.${type}`)));
    if (isDeleted) rmSync(join(directory, 'dist', file));
  }
};
