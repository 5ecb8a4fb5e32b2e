// @ts-check
// npm runs this before it packs the root, also for an install from a git URL. The packages of this repository may not be on npm, so the
// package `ordermill` carries them. npm installs all other dependencies, as package.json lists them.
import { onInterrupt } from '../shared/processes.mjs';
import { bootstrapProduct } from './bootstrap.mjs';
import { isInstalledByNpm } from './install.mjs';

onInterrupt(130);
await bootstrapProduct({ quiet: true, isInstalled: isInstalledByNpm() });
