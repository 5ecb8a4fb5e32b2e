// The specs in this folder run in one process, and share one project that `npm run new` has created.
import { cp, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { repository, ShellCommand, temporaryDirectory } from '../../src/index.js';
import { env, shell } from '../support/newcomer.js';

let directory: string | undefined;
let created: Promise<string> | undefined;
let installed: Promise<string> | undefined;

/** The command that runs a script of the clone from another folder. */
export const inClone = (script: string): string => `npm --prefix '${repository}' run ${script}`;

/** The folder of the project as `npm run new` has left it. */
export const createdOwnShop = (): Promise<string> => {
  created ??= create();
  return created;
};

/** The folder of a copy that is installed and built. Specs must leave its files as they are, and set a DATA_DIR of their own. */
export const installedOwnShop = (): Promise<string> => {
  installed ??= install();
  return installed;
};

/** Resolves with the folder of a new minimal project, which uses the installed packages of the full one. */
export const createMinimalShop = async (name = 'minimal'): Promise<string> => {
  const full = await installedOwnShop();
  const cwd = join(full, '..', name);
  await shell(inClone(`new -- ../${name} --minimal`), full);
  await symlink(join(full, 'node_modules'), join(cwd, 'node_modules'));
  return cwd;
};

const create = async (): Promise<string> => {
  directory = await temporaryDirectory('ordermill-new-');
  await shell(inClone("new -- 'shops/Tea Shop'"), directory);
  return join(directory, 'shops/Tea Shop');
};

const install = async (): Promise<string> => {
  const original = await createdOwnShop();
  const cwd = join(original, '../installed');
  await cp(original, cwd, { recursive: true });
  await new ShellCommand('npm install && npm run build', { cwd, env }).succeeded();
  return cwd;
};

after('remove the project', async () => {
  if (directory) await rm(directory, { recursive: true, force: true });
});
