// @ts-check
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './checkout.mjs';

/**
 * @typedef {object} Manifest
 * @property {string} name
 * @property {string} version
 * @property {unknown} [repository]
 * @property {Record<string, string>} [dependencies]
 * @property {Record<string, string>} [devDependencies]
 * @property {Record<string, string>} [peerDependencies]
 * @property {Record<string, { optional?: boolean }>} [peerDependenciesMeta]
 */

export const scope = '@ordermill/';

/** @type {(folder: 'packages' | 'tools') => string[]} */
const namesIn = (folder) =>
  readdirSync(join(root, folder)).filter((name) => existsSync(join(root, folder, name, 'package.json')));

/** @type {() => string[]} */
export const publishedPackages = () => namesIn('packages');

/**
 * The folders of all packages and tools, such as `packages/kernel` and `tools/bench`.
 * @type {() => string[]}
 */
export const workspaces = () => [
  ...namesIn('packages').map((name) => `packages/${name}`),
  ...namesIn('tools').map((name) => `tools/${name}`),
];

/** @type {(name: string) => Manifest} */
export const manifestOf = (name) => JSON.parse(readFileSync(join(root, 'packages', name, 'package.json'), 'utf8'));

/**
 * These packages, and all packages of this repository that they need at run time.
 * @type {(names: readonly string[]) => string[]}
 */
export const withDependencies = (names) => {
  const all = new Set(names);
  for (const name of all) {
    const { dependencies, peerDependencies, peerDependenciesMeta } = manifestOf(name);
    for (const needed of Object.keys({ ...dependencies, ...peerDependencies }))
      if (needed.startsWith(scope) && !peerDependenciesMeta?.[needed]?.optional) all.add(needed.slice(scope.length));
  }
  return [...all];
};

/**
 * The packages inside the package `ordermill`.
 * @type {() => string[]}
 */
export const productPackages = () => {
  const runners = publishedPackages().filter((name) => name.endsWith('-service'));
  return withDependencies(['standalone', 'cli', ...runners]);
};
