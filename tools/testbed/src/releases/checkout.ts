import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const packagesOf = (checkout: string): readonly string[] =>
  readdirSync(join(checkout, 'packages'))
    .map((name) => `packages/${name}`)
    .filter((path) => existsSync(join(checkout, path, 'package.json')));

/** The built modules that run in Node, relative to the checkout. Found by their sources, because `dist` keeps deleted files. */
export const modulesOf = (checkout: string): readonly string[] =>
  packagesOf(checkout)
    .filter((path) => path !== 'packages/portal')
    .flatMap((path) =>
      readdirSync(join(checkout, path, 'src'), { recursive: true, encoding: 'utf8' })
        .filter((file) => /(?<!\.d)\.[cm]?ts$/.test(file))
        .map((file) => `${path}/dist/src/${file.replace(/ts$/, 'js')}`),
    );

const declarationOf = (module: string): string => module.replace(/\.([cm]?)js$/, '.d.$1ts');

/** The built packages with their types, as a tarball. */
export const archiveOf = (checkout: string): Buffer => {
  const manifests = packagesOf(checkout).map((path) => `${path}/package.json`);
  const imported = packagesOf(checkout).flatMap((path) => {
    const { imports = {} } = readJson(checkout, path, 'package.json') as Manifest;
    return Object.values(imports).map((target) => join(path, fileOf(target)));
  });
  const modules = [...new Set([...modulesOf(checkout), ...imported])];
  const input = [...manifests, ...modules, ...modules.map(declarationOf)].join('\n');
  return execFileSync('tar', ['-czf', '-', '-T', '-'], { cwd: checkout, input, maxBuffer: Infinity });
};

type Target = string | { readonly import?: Target; readonly default?: Target };

export interface Manifest {
  readonly name: string;
  readonly exports?: Readonly<Record<string, Target>>;
  readonly imports?: Readonly<Record<string, Target>>;
  readonly scripts?: Readonly<Record<string, string>>;
}

export const readJson = (...path: readonly string[]): unknown => JSON.parse(readFileSync(join(...path), 'utf8'));

/** The declaration file of each entry, such as `@ordermill/eventing/pg`. */
export const entriesOf = (checkout: string): ReadonlyMap<string, string> => {
  const entries = new Map<string, string>();
  for (const path of packagesOf(checkout)) {
    const { name, exports = {} } = readJson(checkout, path, 'package.json') as Manifest;
    for (const [entry, target] of Object.entries(exports))
      if (fileOf(target).endsWith('.js')) entries.set(name + entry.slice(1), join(checkout, path, declarationOf(fileOf(target))));
  }
  return entries;
};

const fileOf = (target: Target = ''): string => (typeof target === 'string' ? target : fileOf(target.import ?? target.default));
