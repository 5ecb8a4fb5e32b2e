// @ts-check
import { existsSync, mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../shared/checkout.mjs';
import { run } from '../shared/processes.mjs';
import { workspaces } from '../shared/workspaces.mjs';
import { embedSql } from './embed-sql.mjs';
import { filesIn, fingerprint } from './stamps.mjs';

/** TypeScript 7. The package `typescript` is version 6, for the tools that need its API. Both have a command `tsc`, so only a path is unambiguous. */
export const nativeCompiler = 'node_modules/typescript-native/bin/tsc';

/**
 * Checks and builds packages and those that they need, with `tsc -b`. Resolves with the exit code. With `sourceMaps`, the libraries
 * that are published without source maps get them too, until the next build.
 * @type {(directories: readonly string[], options?: import('node:child_process').SpawnOptions & { sourceMaps?: boolean }) => Promise<number | string>}
 */
export const compile = (directories, { sourceMaps = false, ...options } = {}) => {
  embedSql();
  for (const workspace of workspaces()) markIfChanged(workspace);
  const flags = sourceMaps ? ['--sourceMap'] : [];
  return run(process.execPath, [join(root, nativeCompiler), '-b', ...directories, ...flags], {
    cwd: root,
    ...options,
  });
};

/**
 * `tsc -b` skips a package whose files are older than its last build. So it misses a backup that was moved back, and a file that was saved
 * during that build. This makes the last build look old when the contents have changed. The compiler then compares them.
 * @type {(path: string) => void}
 */
const markIfChanged = (path) => {
  if (!existsSync(join(root, path, 'tsconfig.json'))) return;
  const sources = ['package.json', 'tsconfig.json', 'scripts', 'src', 'test'].map((part) => join(path, part));
  const wanted = fingerprint(['tsconfig.base.json', ...sources]);
  const output = join(root, path, 'dist');
  const stamp = join(output, 'sources.stamp');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted) return;
  for (const file of filesIn(output)) if (file.endsWith('.tsbuildinfo')) utimesSync(join(output, file), 1, 1);
  mkdirSync(output, { recursive: true });
  writeFileSync(stamp, wanted);
};
