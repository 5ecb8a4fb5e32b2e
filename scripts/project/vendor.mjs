// @ts-check
import { fail } from '../shared/checkout.mjs';
import { onInterrupt, run } from '../shared/processes.mjs';
import { fillVendor, packFor, readFolderArgument } from './project.mjs';

const project =
  readFolderArgument(`Replaces Ordermill's packages in a project's folder vendor with those of this clone, and installs them.

Usage: npm run vendor -- FOLDER     the folder of the project's package.json, such as ../my-shop`);

onInterrupt(130);
fillVendor(project, await packFor(project));

// `npm run` passes on the settings of this clone's .npmrc, with which npm would not update the project's lockfile.
const env = { ...process.env, npm_config_package_lock: undefined, npm_config_legacy_peer_deps: undefined };
const outcome = await run('npm', ['install'], { cwd: project, env });
if (outcome !== 0) fail(`vendor is updated, but npm install failed (${outcome}). Repeat it in ${project}`);
console.log('ordermill: updated the packages. Commit vendor, package.json and package-lock.json together');
