// @ts-check
import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { sep } from 'node:path';
import { fail } from '../shared/checkout.mjs';
import { onInterrupt } from '../shared/processes.mjs';
import { createProject, fullExample, minimalExample, packFor, readFolderArgument } from './project.mjs';

const usage = `Creates a shop of your own: a copy of examples/own-shop, with Ordermill's packages in its folder vendor.

Usage: npm run new -- FOLDER [--minimal]

  FOLDER      a new or empty folder, such as ../my-shop
  --minimal   only the built-in shop, with one replaced port and one test`;

const args = process.argv.slice(2);
// Without the `--`, npm takes the option for itself, and passes it on in the environment.
const isMinimal = args.includes('--minimal') || process.env.npm_config_minimal === 'true';
const example = isMinimal ? minimalExample : fullExample;
const project = readFolderArgument(
  usage,
  args.filter((arg) => arg !== '--minimal'),
);

const requireEmptyFolder = () => {
  if (!existsSync(project)) return;
  if (!statSync(project).isDirectory()) fail(`${project} is a file. Name a new or empty folder`);
  if (readdirSync(project).length > 0)
    fail(`${project} is not empty. Name a new or empty folder. To update a project, use: npm run vendor -- FOLDER`);
};

if (project.startsWith(example + sep)) fail(`${project} is inside the example that is copied. Name a folder elsewhere`);
requireEmptyFolder();
try {
  mkdirSync(project, { recursive: true });
} catch (error) {
  fail(`cannot create ${project}: ${error instanceof Error ? error.message : String(error)}`);
}

onInterrupt(130);
const tarballs = await packFor(example);
// The first build takes minutes, in which somebody may have put files there.
requireEmptyFolder();
createProject(project, tarballs, example);

const quoted = /^[\w./-]+$/.test(project) ? project : `'${project.replaceAll("'", "'\\''")}'`;
console.log(`ordermill: created your shop. To start it:

  cd ${quoted}
  npm install
  npm start`);
