import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packPackages } from '../../src/pack.js';
import { ShellCommand } from '../../src/shell-command.js';

let directory: Promise<string> | undefined;
const made = new Map<string, Promise<string>>();

/** Runs `make` once for all specs, with a folder that does not exist yet. */
const once = (name: string, make: (folder: string) => Promise<string>): Promise<string> => {
  directory ??= mkdtemp(join(tmpdir(), 'ordermill-packed-'));
  const result = made.get(name) ?? directory.then((parent) => make(join(parent, name)));
  made.set(name, result);
  return result;
};

const tarballOf = (name: string): Promise<string> =>
  once(`${name}-tarball`, async (folder) => {
    const [tarball] = Object.values(await packPackages(folder, `@ordermill/${name}`));
    if (!tarball) throw new Error(`@ordermill/${name} was not packed`);
    return tarball;
  });

/** Path of `@ordermill/eventing` as npm would publish it. */
export const eventingTarball = (): Promise<string> => tarballOf('eventing');

/** Path of `@ordermill/nest`. Waits for the other tarball, because both build eventing. */
export const nestTarball = (): Promise<string> => eventingTarball().then(() => tarballOf('nest'));

/** The folder of a copy of an example. */
export const copiedExample = (name: string): Promise<string> =>
  once(name, async (cwd) => {
    const filter = (path: string): boolean => !/[\\/](?:node_modules|dist|package-lock\.json)$/.test(path);
    await cp(fileURLToPath(new URL(`../../../../../examples/${name}`, import.meta.url)), cwd, { recursive: true, filter });
    return cwd;
  });

/** That folder, with its packages installed. */
export const installedExample = (name: string): Promise<string> =>
  once(`${name}-installed`, async () => {
    const cwd = await copiedExample(name);
    const tarballs = [await eventingTarball(), ...(name === 'nest' ? [await nestTarball()] : [])];
    await new ShellCommand(`npm install --no-audit --no-fund ${tarballs.join(' ')}`, { cwd }).succeeded();
    return cwd;
  });

after('remove the tarballs and examples', async () => {
  if (directory) await rm(await directory, { recursive: true, force: true });
});
