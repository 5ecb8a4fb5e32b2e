// @ts-check
// A team's own project: a copy of an example, which gets our packages from its folder `vendor` instead of from npm.
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { packLibraries } from '../build/pack.mjs';
import { fail, root } from '../shared/checkout.mjs';
import { publishedPackages, scope, withDependencies } from '../shared/workspaces.mjs';

/** @typedef {Readonly<Record<string, string>>} Tarballs The path of each tarball by package name. */
/** @typedef {{ name: string, scripts?: Record<string, string>, dependencies?: Record<string, string>, devDependencies?: Record<string, string> }} Manifest */

export const fullExample = join(root, 'examples/own-shop');
/** It holds only what differs from the full example. */
export const minimalExample = join(root, 'examples/minimal-shop');

/** What a minimal project gets from the full example, besides the scripts and settings in package.json. */
const sharedFiles = [
  '.dockerignore',
  '.gitignore',
  '.mocharc.cjs',
  '.yarnrc.yml',
  'Dockerfile',
  'pnpm-workspace.yaml',
  'tsconfig.json',
  'src/generate-migration.ts',
  'src/run.ts',
];

/** What working in the example may have left there. */
const leftOut = new Set([
  'node_modules',
  'dist',
  '.data',
  '.env',
  '.yarn',
  'vendor',
  'package-lock.json',
  'pnpm-lock.yaml',
  'yarn.lock',
]);

/**
 * The folder that the only argument names. npm runs scripts in the root of the clone, and keeps the user's directory in INIT_CWD.
 * @type {(usage: string, args?: readonly string[]) => string}
 */
export const readFolderArgument = (usage, args = process.argv.slice(2)) => {
  const [folder = ''] = args;
  if (args.length === 1 && folder !== '' && !folder.startsWith('-')) return resolve(process.env.INIT_CWD ?? '', folder);
  if (args.includes('--help')) {
    console.log(usage);
    process.exit(0);
  }
  console.error(usage);
  return process.exit(1);
};

/**
 * Packs the packages that a project needs. The tarballs are deleted when this process exits.
 * @type {(project: string) => Promise<Tarballs>}
 */
export const packFor = (project) => {
  const names = librariesOf(project);
  const directory = mkdtempSync(join(tmpdir(), 'ordermill-vendor-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  console.log(`ordermill: building and packing ${names.length} packages`);
  return packLibraries(names, directory);
};

/** @type {(project: string, tarballs: Tarballs, example?: string) => void} */
export const createProject = (project, tarballs, example = fullExample) => {
  cpSync(example, project, { recursive: true, filter: (path) => !leftOut.has(relative(example, path)) });
  for (const file of sharedFiles) cpSync(join(fullExample, file), join(project, file));
  const manifest = { ...readManifest(fullExample), ...readManifest(example) };
  const words = basename(project)
    .toLowerCase()
    .match(/[a-z\d]+/g);
  writeManifest(project, { ...manifest, name: words?.join('-') ?? manifest.name });
  fillVendor(project, tarballs);
};

/**
 * Replaces our tarballs in `vendor`, and refers to them in package.json. That includes the packages that the project needs only indirectly,
 * because our tarballs take each other from the project, as peers.
 *
 * The name of a tarball contains a hash of its content. With the same name and version, npm would keep the code that it has installed or
 * cached, also on the machines of colleagues.
 * @type {(project: string, tarballs: Tarballs) => void}
 */
export const fillVendor = (project, tarballs) => {
  const vendor = join(project, 'vendor');
  const manifest = readManifest(project);
  const dependencies = { ...manifest.dependencies };
  mkdirSync(vendor, { recursive: true });
  for (const library of librariesOf(project)) {
    const name = scope + library;
    const tarball = tarballs[name] ?? fail(`${name} was not packed`);
    const content = readFileSync(tarball);
    const hash = createHash('sha256').update(content).digest('hex').slice(0, 8);
    const file = `${basename(tarball, '.tgz')}-${hash}.tgz`;
    const earlier = new RegExp(`^ordermill-${library}-\\d.*\\.tgz$`);
    for (const present of readdirSync(vendor).filter((each) => earlier.test(each))) rmSync(join(vendor, present));
    writeFileSync(join(vendor, file), content);
    const group = manifest.devDependencies?.[name] ? manifest.devDependencies : dependencies;
    group[name] = `file:vendor/${file}`;
  }
  const sorted = Object.entries(dependencies).sort(([a], [b]) => a.localeCompare(b, 'en'));
  writeManifest(project, { ...manifest, dependencies: Object.fromEntries(sorted) });
};

const packageManagers = [
  { command: 'pnpm', lockfile: 'pnpm-lock.yaml' },
  { command: 'yarn', lockfile: 'yarn.lock' },
  { command: 'npm', lockfile: 'package-lock.json' },
];

/**
 * The package manager with the nearest lockfile, and that file's folder, which in a workspace is above the project. Without a lockfile in the
 * project's repository, it is npm.
 * @type {(project: string) => { command: string, lockfile: string, folder: string }}
 */
export const findPackageManager = (project) => {
  for (let folder = project; folder !== dirname(folder); folder = dirname(folder)) {
    const found = packageManagers.find(({ lockfile }) => existsSync(join(folder, lockfile)));
    if (found) return { ...found, folder };
    if (existsSync(join(folder, '.git'))) break;
  }
  return { command: 'npm', lockfile: 'package-lock.json', folder: project };
};

/**
 * Our packages that a project needs, directly or not, without their scope.
 * @type {(project: string) => string[]}
 */
const librariesOf = (project) => {
  const { dependencies, devDependencies } = readManifest(project);
  const names = Object.keys({ ...dependencies, ...devDependencies })
    .filter((name) => name.startsWith(scope))
    .map((name) => name.slice(scope.length));
  if (names.length === 0) fail(`${join(project, 'package.json')} names no package of ${scope}. Is this the right folder?`);
  const unknown = names.find((name) => !publishedPackages().includes(name));
  if (unknown) fail(`this clone has no package ${scope}${unknown}. Correct or remove it in ${join(project, 'package.json')}`);
  return withDependencies(names);
};

/** @type {(project: string) => Manifest} */
const readManifest = (project) => {
  const file = join(project, 'package.json');
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch (error) {
    return fail(`cannot read ${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
};

/**
 * Keeps the file's indentation and line endings.
 * @type {(project: string, manifest: Manifest) => void}
 */
const writeManifest = (project, manifest) => {
  const file = join(project, 'package.json');
  const [, newline = '\n', indent = '  '] = /(\r?\n)([ \t]+)"/.exec(readFileSync(file, 'utf8')) ?? [];
  writeFileSync(file, `${JSON.stringify(manifest, null, indent)}\n`.replaceAll('\n', newline));
};
