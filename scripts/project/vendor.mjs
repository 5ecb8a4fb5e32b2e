// @ts-check
import { fail } from '../shared/checkout.mjs';
import { onInterrupt, run } from '../shared/processes.mjs';
import { fillVendor, findPackageManager, packFor, readFolderArgument } from './project.mjs';

const project =
  readFolderArgument(`Replaces Ordermill's packages in a project's folder vendor with those of this clone, and installs them
with the package manager whose lockfile the project has.

Usage: npm run vendor -- FOLDER     the folder of the project's package.json, such as ../my-shop`);

onInterrupt(130);
fillVendor(project, await packFor(project));

const { command, lockfile } = findPackageManager(project);
// In CI, Yarn and pnpm refuse to change the lockfile by default.
const args = command === 'pnpm' ? ['install', '--no-frozen-lockfile'] : ['install'];
const env = {
  ...process.env,
  YARN_ENABLE_IMMUTABLE_INSTALLS: 'false',
  // `npm run` passes on the settings of this clone's .npmrc, with which the project's lockfile would not be updated.
  npm_config_package_lock: undefined,
  npm_config_legacy_peer_deps: undefined,
};
const outcome = await run(command, args, { cwd: project, env }).catch(String);
if (outcome !== 0) fail(`vendor is updated, but ${command} install failed (${outcome}). Repeat it in ${project}`);
console.log(`ordermill: updated the packages. Commit vendor, package.json and ${lockfile} together`);
