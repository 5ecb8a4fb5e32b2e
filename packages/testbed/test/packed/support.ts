// The specs below this folder run in one process, and share what is slow to make: the tarballs, the installed examples and a broker.
import { cp, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { type PrivateRabbitmq, repository, ShellCommand, startRabbitmq, temporaryDirectory } from '../../src/index.js';
import { createOwnShop } from '../../src/own-shop.js';
import { packPackages } from '../../src/pack.js';
import { readJson } from '../../src/releases/checkout.js';

let directory: Promise<string> | undefined;
let broker: Promise<PrivateRabbitmq> | undefined;
const made = new Map<string, Promise<unknown>>();

/** Runs `make` once for all specs, with a folder that does not exist yet. */
const once = <Result>(name: string, make: (folder: string) => Promise<Result>): Promise<Result> => {
  directory ??= temporaryDirectory('ordermill-packed-');
  const result = made.get(name) ?? directory.then((parent) => make(join(parent, name)));
  made.set(name, result);
  return result as Promise<Result>;
};

/** The path of each published package's tarball, by package name. */
export const sharedTarballs = (): Promise<Readonly<Record<string, string>>> => once('tarballs', packPackages);

/** The path of `@ordermill/NAME` as npm would publish it. */
export const tarballOf = async (name: string): Promise<string> => {
  const tarball = (await sharedTarballs())[`@ordermill/${name}`];
  if (!tarball) throw new Error(`@ordermill/${name} was not packed`);
  return tarball;
};

/** Queues outlive their spec, so each spec must use its own namespace or service names. */
export const sharedBroker = (): Promise<PrivateRabbitmq> => {
  broker ??= startRabbitmq();
  return broker;
};

/** The folder of a copy of an example. */
export const copiedExample = (name: string): Promise<string> =>
  once(name, async (cwd) => {
    const filter = (path: string): boolean => !/[\\/](?:node_modules|dist|package-lock\.json)$/.test(path);
    await cp(join(repository, 'examples', name), cwd, { recursive: true, filter });
    return cwd;
  });

/** That folder, with its packages installed. */
export const installedExample = (name: string): Promise<string> =>
  once(`${name}-installed`, async () => {
    const cwd = await copiedExample(name);
    if (name === 'loyalty') {
      expect(dependenciesOf(name), 'loyalty borrows the packages of converter').to.deep.equal(dependenciesOf('converter'));
      await symlink(join(await installedExample('converter'), 'node_modules'), join(cwd, 'node_modules'));
      return cwd;
    }
    const tarballs = [await tarballOf('eventing'), ...(name === 'nest' ? [await tarballOf('nest')] : [])];
    await new ShellCommand(`npm install --no-audit --no-fund ${tarballs.join(' ')}`, { cwd }).succeeded();
    return cwd;
  });

/**
 * The folder of a project as `npm run new` creates it, installed and built. Specs share it, so they must leave its files as they are, and
 * set a DATA_DIR of their own.
 */
export const installedOwnShop = (): Promise<string> =>
  once('own-shop', async (cwd) => {
    await createOwnShop(cwd, await sharedTarballs());
    await new ShellCommand('npm install --no-audit --no-fund && npm run build', { cwd }).succeeded();
    return cwd;
  });

/** The version range of each package that an example installs. */
export const dependenciesOf = (example: string): Readonly<Record<string, string>> => {
  const manifest = readJson(repository, 'examples', example, 'package.json') as Record<string, object>;
  return { ...manifest['dependencies'], ...manifest['devDependencies'] };
};

after('remove the tarballs and examples, and stop the broker', async () => {
  if (directory) await rm(await directory, { recursive: true, force: true });
  await (await broker)?.kill();
});
