// @ts-check
import { basename, resolve } from 'node:path';
import { packLibraries } from './build/pack.mjs';
import { fail } from './shared/checkout.mjs';
import { onInterrupt } from './shared/processes.mjs';
import { publishedPackages, scope, withDependencies } from './shared/workspaces.mjs';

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
const tarballs = await packLibraries(withDependencies(wanted), resolve('vendor'));
for (const tarball of Object.values(tarballs)) console.log(`./vendor/${basename(tarball)}`);
