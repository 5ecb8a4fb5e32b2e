// @ts-check
import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { fail, root } from './shared/checkout.mjs';
import { onInterrupt, run } from './shared/processes.mjs';
import { manifestOf, publishedPackages, scope, withDependencies } from './shared/workspaces.mjs';

const published = publishedPackages();
const usage = `Packs libraries, and those of this repository that they need, into ./vendor. Prints the paths of the files.

Usage, in your project: npm install $(node PATH/TO/scripts/pack.mjs NAME ...)

Names: ${published.join(' ')}`;

const wanted = process.argv.slice(2).map((name) => name.toLowerCase().replace(scope, ''));
if (wanted.length === 0 || wanted.includes('--help')) {
  console.error(usage);
  process.exit(wanted.length === 0 ? 1 : 0);
}
for (const name of wanted) if (!published.includes(name)) fail(`there is no library "${name}"\n\n${usage}`);

onInterrupt(130);
const names = withDependencies(wanted);
mkdirSync('vendor', { recursive: true });
const options = [
  '--loglevel=warn',
  `--pack-destination=${resolve('vendor')}`,
  ...names.map((name) => `--workspace=packages/${name}`),
];
const outcome = await run('npm', ['pack', ...options], { cwd: root, stdio: ['ignore', 'ignore', 'inherit'] });
if (outcome !== 0) fail(`npm pack failed (${outcome})`);
for (const name of names) console.log(`./vendor/ordermill-${name}-${manifestOf(name).version}.tgz`);
