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
  for (const { directory } of changed) forgetBuild(directory);
  const targets = new Set(directories);
  if (withChanged) for (const { directory } of changed) targets.add(directory);

  const flags = sourceMaps ? ['--sourceMap'] : [];
  const outcome = await run(process.execPath, [join(root, nativeCompiler), '-b', ...targets, ...flags], {
    cwd: root,
    ...options,
  });
  if (outcome !== 0) return outcome;
  const built = changed.filter(({ directory }) => targets.has(directory) || targets.has(root));
  for (const { directory, sources } of built) writeFileSync(stampOf(directory), sources);
  return 0;
};

/**
 * The file that says from which sources a package was last built without errors.
 * @type {(directory: string) => string}
 */
const stampOf = (directory) => join(directory, 'dist/sources.stamp');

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
    const isBuilt = existsSync(stampOf(directory)) && readFileSync(stampOf(directory), 'utf8') === sources;
    return isBuilt ? [] : [{ directory, sources }];
  });

/**
 * `tsc -b` skips a package whose files are older than its last build. So it misses a backup that was moved back, and a file that was saved
 * during that build. This makes the last build look old, so that the compiler compares the contents.
 * @type {(directory: string) => void}
 */
const forgetBuild = (directory) => {
  const output = join(directory, 'dist');
  mkdirSync(output, { recursive: true });
  rmSync(stampOf(directory), { force: true });
  for (const file of filesIn(output)) if (file.endsWith('.tsbuildinfo')) utimesSync(join(output, file), 1, 1);
};
