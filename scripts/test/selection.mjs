// @ts-check
import { existsSync, readdirSync } from 'node:fs';
import { basename, join, resolve, sep } from 'node:path';
import { fail, root } from '../shared/checkout.mjs';

/**
 * Finds specs by their sources, because a compiled spec whose source was deleted must not run.
 * @type {() => string[]}
 */
const allSpecs = () =>
  readdirSync(join(root, 'packages'))
    .map((name) => join(root, 'packages', name, 'test'))
    .filter(existsSync)
    .flatMap((directory) => readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((path) => join(directory, path)))
    .filter((file) => file.endsWith('.spec.ts'));

/**
 * The specs that these paths name: files, compiled files, folders, or the ends of paths. Without paths, all specs.
 * @type {(paths: readonly string[]) => string[]}
 */
export const findSpecs = (paths) => {
  const specs = allSpecs();
  if (paths.length === 0) return specs;
  const found = paths.flatMap((path) => {
    const source = path.replace(`dist${sep}test`, 'test').replace(/\.js$/, '.ts');
    // npm and Yarn run scripts in the root, and keep the user's directory in INIT_CWD.
    const absolute = resolve(process.env.INIT_CWD ?? '', source);
    const named = specs.filter((file) => file === absolute || file.startsWith(absolute + sep) || file.endsWith(sep + source));
    return named.length > 0 ? named : fail(`"${path}" is neither a step nor a spec. See: npm test -- --help`);
  });
  return [...new Set(found)];
};

/**
 * Whether the step `unit`, `int`, `e2e` or `long` loads this spec. A file names its steps, as in `orders.long.spec.ts` or
 * `orders.int.long.spec.ts`.
 * @type {(level: string, file: string) => boolean}
 */
export const isOfLevel = (level, file) => basename(file).split('.').slice(1, -2).includes(level);

/** @type {(file: string) => boolean} */
export const hasOnlyLongTests = (file) => ['unit', 'int', 'e2e'].every((level) => !isOfLevel(level, file));

/**
 * Mocha's options for the tests whose full title has `grep`, as text or as a regular expression. Tests with `@long` in their title take
 * minutes, and run apart from the others.
 * @type {(isLong: boolean, grep?: string) => string[]}
 */
export const titleOptions = (isLong, grep = '') => {
  const literal = grep.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');
  return ['--grep', `^(?${isLong ? '=' : '!'}[^]*@long)[^]*(?:${isPattern(grep) ? `${literal}|${grep}` : literal})`];
};

/** @type {(text: string) => boolean} */
const isPattern = (text) => {
  try {
    return Boolean(new RegExp(text));
  } catch {
    return false;
  }
};
