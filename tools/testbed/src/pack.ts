import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { outputOf } from './commands.js';

const packages = fileURLToPath(new URL('../../../../packages/', import.meta.url));

interface Manifest {
  readonly name: string;
  readonly version: string;
  /** Programs, such as the command line, export nothing. */
  readonly exports?: Readonly<Record<string, string | object>>;
  readonly bin?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
}

export const publishedPackages = (): readonly Manifest[] => {
  const paths = readdirSync(packages)
    .map((name) => join(packages, name, 'package.json'))
    .filter(existsSync);
  return paths.map((path) => JSON.parse(readFileSync(path, 'utf8')) as Manifest);
};

/**
 * Packs every published package into `directory` as `npm publish` would, and returns the path of each tarball by package name. The checkout must
 * be built already.
 */
export const packPackages = async (directory: string): Promise<Readonly<Record<string, string>>> => {
  const published = publishedPackages();
  mkdirSync(directory, { recursive: true });
  await outputOf(
    'npm',
    ['pack', '--pack-destination', resolve(directory), ...published.map(({ name }) => `--workspace=${name}`)],
    { cwd: packages, env: { ...process.env, ORDERMILL_IS_BUILT: 'true' } },
  );
  return Object.fromEntries(
    published.map(({ name, version }) => [name, resolve(directory, `${name.slice(1).replace('/', '-')}-${version}.tgz`)]),
  );
};
