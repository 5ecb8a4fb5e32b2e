// @ts-check
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../shared/checkout.mjs';
import { run } from '../shared/processes.mjs';
import { manifestOf } from '../shared/workspaces.mjs';
import { filesIn, fingerprint, unlessDone } from './stamps.mjs';

const portal = join(root, 'packages/portal');
const OUTPUT = 'packages/portal/dist/web';
export const builtPortal = join(root, OUTPUT);

const SOURCES = [
  'yarn.lock',
  'tsconfig.base.json',
  ...['index.html', 'package.json', 'public', 'src', 'tsconfig.json', 'vite.config.ts'].map((path) => `packages/portal/${path}`),
  'packages/kernel/src',
];

/**
 * The development dependencies that the portal's sources and its configuration import. Its tests need the others.
 * @type {() => string[]}
 */
export const portalDependencies = () => {
  const files = ['vite.config.ts', ...filesIn(join(portal, 'src')).map((file) => join('src', file))];
  const text = files.map((file) => readFileSync(join(portal, file), 'utf8')).join('\n');
  const imported = new Set([...text.matchAll(/(?:from|import)[ (]*['"]((?:@[\w.-]+\/)?[\w.-]+)/g)].map(([, name]) => name));
  return Object.keys(manifestOf('portal').devDependencies ?? {}).filter((name) => imported.has(name));
};

/**
 * Builds the portal if its sources have changed since the last build. Resolves with the exit code.
 * @type {(options: import('node:child_process').SpawnOptions) => Promise<number | string>}
 */
export const buildPortal = (options) => {
  const args = [join(root, 'node_modules/vite/bin/vite.js'), 'build', '--logLevel', 'warn', 'packages/portal'];
  const env = { ...process.env, NODE_ENV: 'production' };
  return unlessDone({ stamp: `${OUTPUT}.stamp`, inputs: () => fingerprint(SOURCES), output: OUTPUT }, () =>
    run(process.execPath, args, { cwd: root, env, ...options }),
  );
};
