// @ts-check
// npm runs this before it packs the root, also for an install from a git URL. The packages of this repository may not be on npm, so the
// package `ordermill` carries them. npm installs all other dependencies, as package.json lists them.
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { bootstrap, build, carriedPackages, isInstalledByNpm, TO_STDERR } from './bootstrap.mjs';
import { fail, root } from '../shared/checkout.mjs';
import { buildPortal } from './portal.mjs';
import { onInterrupt } from '../shared/processes.mjs';
import { productPackages } from '../shared/workspaces.mjs';

onInterrupt(130);
if (isInstalledByNpm()) {
  // npm ignores yarn.lock. Newer types of a dependency must not stop an install.
  await build(join(root, 'packages/standalone'), TO_STDERR, ['packages/cli', '--noCheck']);
  if ((await buildPortal(root, TO_STDERR)) !== 0) fail('the build of the portal failed');
} else await bootstrap({ quiet: true });

rmSync(carriedPackages, { recursive: true, force: true });
for (const name of productPackages())
  for (const part of ['package.json', name === 'portal' ? 'dist/web' : 'dist/src']) {
    const filter = (/** @type {string} */ path) => !/\.(?:map|d\.ts)$/.test(path);
    cpSync(join(root, 'packages', name, part), join(carriedPackages, name, part), { recursive: true, filter });
  }
