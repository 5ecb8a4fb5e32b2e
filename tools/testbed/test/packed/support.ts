// The specs below this folder run in one process, and share what is slow to make: the tarballs, one installed project and a broker.
import { cp, mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { type PrivateRabbitmq, repository, ShellCommand, startRabbitmq, temporaryDirectory } from '../../src/index.js';
import { packPackages } from '../../src/pack.js';
import { readJson } from '../../src/releases/checkout.js';
import { npmSettings } from '../support/newcomer.js';

const examples = ['billing', 'converter', 'loyalty', 'nest', 'nest-accounts', 'signup'] as const;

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

/** The folder of a project that has installed the packed library, and the packages of all its examples. Specs work in subfolders of their own. */
export const sharedProject = (): Promise<string> =>
  once('project', async (cwd) => {
    const dependencies: Record<string, string> = {};
    for (const example of examples)
      for (const [name, range] of Object.entries(dependenciesOf(example))) {
        const source = (await sharedTarballs())[name] ?? range;
        dependencies[name] ??= source;
        expect(source, `${example} must use the same ${name} as the other examples`).to.equal(dependencies[name]);
      }
    await mkdir(cwd);
    await writeFile(join(cwd, 'package.json'), JSON.stringify({ dependencies }));
    await new ShellCommand('npm install', { cwd, env: npmSettings }).succeeded();
    return cwd;
  });

/** The folder of a copy of an example. It links only the packages that the example declares, so that an undeclared import fails. */
export const installedExample = (example: (typeof examples)[number]): Promise<string> =>
  once(example, async (cwd) => {
    const filter = (path: string): boolean => !/[\\/](?:node_modules|dist|package-lock\.json)$/.test(path);
    await cp(join(repository, 'examples', example), cwd, { recursive: true, filter });
    for (const name of ['.bin', ...Object.keys(dependenciesOf(example))]) {
      const link = join(cwd, 'node_modules', name);
      await mkdir(dirname(link), { recursive: true });
      await symlink(join(await sharedProject(), 'node_modules', name), link);
    }
    return cwd;
  });

/** The version range of each package that an example installs. */
const dependenciesOf = (example: string): Readonly<Record<string, string>> => {
  const manifest = readJson(repository, 'examples', example, 'package.json') as Record<string, object>;
  return { ...manifest['dependencies'], ...manifest['devDependencies'] };
};

after('remove the tarballs and examples, and stop the broker', async () => {
  if (directory) await rm(await directory, { recursive: true, force: true });
  await (await broker)?.kill();
});
