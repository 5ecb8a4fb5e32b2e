// @ts-check
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fail, root } from '../shared/checkout.mjs';
import { run } from '../shared/processes.mjs';
import { manifestOf, scope } from '../shared/workspaces.mjs';
import { bootstrap } from './bootstrap.mjs';

/**
 * Builds these packages once, and packs them into `directory`. Resolves with the path of each tarball by package name.
 * @type {(names: readonly string[], directory: string) => Promise<Record<string, string>>}
 */
export const packLibraries = async (names, directory) => {
  await bootstrap({ quiet: true, directories: names.map((name) => join(root, 'packages', name)) });
  mkdirSync(directory, { recursive: true });
  const workspaces = names.map((name) => `--workspace=packages/${name}`);
  const outcome = await run('npm', ['pack', '--loglevel=warn', `--pack-destination=${directory}`, ...workspaces], {
    cwd: root,
    env: { ...process.env, ORDERMILL_IS_BUILT: 'true' },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  if (outcome !== 0) fail(`npm pack failed (${outcome})`);
  return Object.fromEntries(
    names.map((name) => [scope + name, join(directory, `ordermill-${name}-${manifestOf(name).version}.tgz`)]),
  );
};
