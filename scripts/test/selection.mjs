// @ts-check
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative, resolve, sep } from 'node:path';
import { fail, root } from '../shared/checkout.mjs';
import { workspaces } from '../shared/workspaces.mjs';

/**
 * Finds specs by their sources, because a compiled spec whose source was deleted must not run.
 * @type {() => string[]}
 */
const allSpecs = () =>
  workspaces()
    .map((workspace) => join(root, workspace, 'test'))
    .filter(existsSync)
    .flatMap((directory) => readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((path) => join(directory, path)))
    .filter((file) => file.endsWith('.spec.ts'));

/**
 * The specs that these paths name: files, compiled files, folders, or the ends of paths. Without paths, all specs. A file that is named
 * always runs, whereas the long specs of a folder run only with `withLong`.
 * @type {(paths: readonly string[], options: { packageName?: string | undefined, withLong: boolean }) => string[]}
 */
export const findSpecs = (paths, { packageName, withLong }) => {
  const specs = allSpecs().filter((file) => packageName === undefined || basename(workspaceOf(file)) === packageName);
  const misnamed = specs.find((file) => levelOf(file) === undefined);
  if (misnamed) fail(`${relative(root, misnamed)} would never run. Name it NAME.LEVEL.spec.ts, with one of ${levels.join(', ')}`);
  if (paths.length === 0) return withLong ? specs : leaveOutLong(specs);
  const found = paths.flatMap((path) => {
    const named = specs.filter((file) => isNamedBy(path, file));
    if (named.length > 0) return named;
    const folder = candidatesFor(path).find(existsSync);
    const inFolder = specs.filter((file) => folder !== undefined && file.startsWith(folder + sep));
    if (inFolder.length === 0) fail(`"${path}" is neither a step nor a spec. See: npm test -- --help`);
    return withLong ? inFolder : leaveOutLong(inFolder);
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
 * Keeps the long specs if there are no others, because then they must be the ones that were meant.
 * @type {(specs: string[]) => string[]}
 */
const leaveOutLong = (specs) => {
  const quick = specs.filter((file) => levelOf(file) !== 'long');
  if (quick.length === 0 || quick.length === specs.length) return specs;
  console.log(`ordermill: leaving out the long specs (${specs.length - quick.length}). To run them, add the argument "long"`);
  return quick;
};

export const levels = ['check', 'unit', 'int', 'e2e', 'long'];

/** @type {(level: string | undefined) => boolean} */
export const needsServers = (level) => level !== 'check' && level !== 'unit';

/**
 * The tag that moves a test of this level to the next slower step, if its title or the title of one of its suites has it.
 * @type {(level: string | undefined) => string}
 */
export const tagOf = (level) => (level === 'long' ? '@release' : '@long');

/**
 * Whether a spec has tests that a slower step runs.
 * @type {(spec: string) => boolean}
 */
export const hasTaggedTests = (spec) => readFileSync(spec, 'utf8').includes(tagOf(levelOf(spec)));

/**
 * Whether a spec has property tests that `npm test` shortens.
 * @type {(spec: string) => boolean}
 */
export const hasShortenedProperties = (spec) => readFileSync(spec, 'utf8').includes('propertyRuns(');

/**
 * The level that the name of a spec or of its compiled file gives, such as `long` for `orders.long.spec.ts`.
 * @type {(file: string) => string | undefined}
 */
export const levelOf = (file) => {
  const named = basename(file).split('.').slice(1, -2).join('.');
  return levels.find((level) => level === named);
};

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
