// @ts-check
import { existsSync, readdirSync } from 'node:fs';
import { basename, join, relative, resolve, sep } from 'node:path';
import { fail, root } from '../shared/checkout.mjs';
import { workspaces } from '../shared/workspaces.mjs';

/** The levels of `npm test`. */
export const quickLevels = ['unit', 'int', 'e2e'];

/** The major versions of Node that the README names. */
export const newestNode = '26';
export const supportedNodes = ['20', '22', '24', newestNode];

/** A spec is named NAME.LEVEL.spec.ts, and its level alone says when it runs. */
export const levels = ['check', ...quickLevels, 'long', 'release'];

/**
 * The level of a spec or of its compiled file, such as `long` for `orders.long.spec.ts`.
 * @type {(file: string) => string | undefined}
 */
export const levelOf = (file) => {
  const named = basename(file).split('.').slice(1, -2).join('.');
  return levels.find((level) => level === named);
};

/** @type {(level: string | undefined) => boolean} */
export const needsServers = (level) => level !== 'check' && level !== 'unit';

/**
 * The specs that these paths name: files, compiled files, folders, or the ends of paths. Without paths, all specs. It looks for the
 * sources, because a compiled spec whose source was deleted must not run.
 * @type {(paths: readonly string[], packageName?: string) => string[]}
 */
export const findSpecs = (paths, packageName) => {
  const specs = workspaces()
    .filter((workspace) => packageName === undefined || basename(workspace) === packageName)
    .map((workspace) => join(root, workspace, 'test'))
    .filter(existsSync)
    .flatMap((directory) => readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((path) => join(directory, path)))
    .filter((file) => file.endsWith('.spec.ts'));
  const misnamed = specs.find((file) => levelOf(file) === undefined);
  if (misnamed) fail(`${relative(root, misnamed)} would never run. Name it NAME.LEVEL.spec.ts, with one of ${levels.join(', ')}`);
  if (paths.length === 0) return specs;
  const found = paths.flatMap((path) => {
    const folder = candidatesFor(path).find(existsSync);
    const named = specs.filter((file) => isNamedBy(path, file) || (folder !== undefined && file.startsWith(folder + sep)));
    if (named.length === 0) fail(`"${path}" is neither a step nor a spec. See: npm test -- --help`);
    return named;
  });
  return [...new Set(found)];
};

/**
 * Whether a path names this very spec, and not just its folder.
 * @type {(path: string, spec: string) => boolean}
 */
export const isNamedBy = (path, spec) => candidatesFor(path).includes(spec) || spec.endsWith(sep + sourceOf(path));

/** @type {(path: string) => string} */
export const sourceOf = (path) => path.replace(`dist${sep}test`, 'test').replace(/\.js$/, '.ts');

/**
 * npm and Yarn run scripts in the folder of their manifest, and keep the user's directory in INIT_CWD.
 * @type {(path: string) => string[]}
 */
const candidatesFor = (path) => [resolve(process.env.INIT_CWD ?? '', sourceOf(path)), resolve(sourceOf(path))];

/**
 * The folder of the package or tool that has this file, such as `packages/kernel`.
 * @type {(file: string) => string}
 */
export const workspaceOf = (file) => relative(root, file).split(sep).slice(0, 2).join('/');

/**
 * The file that the build writes for a source file of a package or tool.
 * @type {(source: string) => string}
 */
export const compiledPathOf = (source) => {
  const workspace = join(root, workspaceOf(source));
  return join(workspace, 'dist', relative(workspace, source)).replace(/\.ts$/, '.js');
};

/**
 * Mocha's options for the tests whose full title contains `grep`, as text or as a regular expression.
 * @type {(grep?: string) => string[]}
 */
export const titleOptions = (grep) => {
  if (grep === undefined) return [];
  const literal = grep.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');
  return ['--grep', isPattern(grep) ? `(?:${literal}|${grep})` : `(?:${literal})`];
};

/** @type {(text: string) => boolean} */
const isPattern = (text) => {
  try {
    return Boolean(new RegExp(text));
  } catch {
    return false;
  }
};
