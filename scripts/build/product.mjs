// @ts-check
// The product is what `npm start`, `start:services` and the command `ordermill` run, and what the package `ordermill` carries. Its sources are compiled
// one by one, without a check of types. It has a folder of its own, so that `tsc -b` and this build never take each other's output for theirs.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { basename, dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../shared/checkout.mjs';
import { manifestOf, productPackages, scope } from '../shared/workspaces.mjs';
import { embedSql } from './embed-sql.mjs';
import { withLock } from './lock.mjs';
import { builtPortal, portalDependencies } from './portal.mjs';
import { filesIn, fingerprint } from './stamps.mjs';

/** In a folder `node_modules`, so that the packages find each other by name. */
export const productDirectory = join(root, 'dist/node_modules/@ordermill');

/** @type {(name: string, module: string) => string} */
export const productFile = (name, module) => join(productDirectory, name, `dist/src/${module}.js`);

/** @type {(name: string, module: string) => Promise<unknown>} */
export const importProduct = (name, module) => import(pathToFileURL(productFile(name, module)).href);

/**
 * The packages that build and run the product. The testbed has the command `exec`, which Yarn needs for the scripts of the root.
 * @type {() => string[]}
 */
export const packagesToInstall = () => {
  const manifests = [JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')), ...productPackages().map(manifestOf)];
  const needed = manifests.flatMap(({ dependencies = {} }) => Object.keys(dependencies));
  const all = new Set([...needed, ...portalDependencies(), 'typescript', `${scope}testbed`]);
  return [...all].filter((name) => !name.startsWith('@types/'));
};

/**
 * Compiles the sources that have changed, and deletes the output of deleted ones. With `only`, it compiles just the packages with those names. Resolves with the
 * syntax errors.
 * @type {(only?: readonly string[]) => Promise<string[]>}
 */
export const compileProduct = (only) => withLock(() => compileChanges(only), 'product');

/** @type {(only?: readonly string[]) => Promise<string[]>} */
const compileChanges = async (only) => {
  /** @type {string[]} */
  const errors = [];
  // A clone takes the ports of `start:services` and the download of RabbitMQ from the testbed, which the package `ordermill` leaves out.
  const folders = [...productPackages().map((name) => `packages/${name}`), 'tools/testbed'];
  const names = new Set(folders.map((folder) => basename(folder)));
  embedSql();
  removeOthers(productDirectory, (file) => names.has(file.split('/')[0] ?? ''));
  for (const folder of folders) {
    if (only && !only.includes(basename(folder))) continue;
    const from = join(root, folder);
    const to = join(productDirectory, basename(folder));
    copy(join(from, 'package.json'), join(to, 'package.json'));
    if (folder === 'packages/portal') continue;
    const sources = filesIn(join(from, 'src')).filter((file) => /(?<!\.d)\.[cm]?ts$/.test(file));
    removeOthers(join(to, 'dist/src'), (file) => sources.includes(file.replace(/js(?:\.map)?$/, 'ts')));
    const compile = compilerFor(folder);
    for (const file of sources)
      errors.push(...(await compile(join(from, 'src', file), join(to, 'dist/src', file.replace(/ts$/, 'js')))));
  }
  return errors;
};

/**
 * Whether the whole product has been built at least once. Copying the portal is the last step of that build.
 * @type {() => boolean}
 */
export const wasProductBuilt = () => existsSync(join(productDirectory, 'portal/dist/web/index.html'));

/** @type {() => void} */
export const copyPortal = () => {
  const target = join(productDirectory, 'portal/dist/web');
  const files = filesIn(builtPortal);
  for (const file of files) copy(join(builtPortal, file), join(target, file));
  removeOthers(target, (file) => files.includes(file));
};

/**
 * Returns a function that compiles a source of this package. The last line of its output is a hash of all inputs. So it is current exactly if
 * that line matches, whatever the times of the files are, and also after an interrupted build.
 * @type {(folder: string) => (source: string, output: string) => Promise<string[]>}
 */
const compilerFor = (folder) => {
  const configuration = `${folder}/tsconfig.json`;
  const settings = fingerprint([
    configuration,
    'tsconfig.base.json',
    'node_modules/typescript/package.json',
    'scripts/build/product.mjs',
  ]);
  /** @type {import('typescript').CompilerOptions | undefined} */
  let options;
  return async (source, output) => {
    // Not the synchronous call, so that signals are handled between two files.
    const text = await readFile(source, 'utf8');
    const lastLine = `\n// source ${createHash('sha256').update(settings).update(text).digest('hex')}\n`;
    if (existsSync(output) && readFileSync(output, 'utf8').endsWith(lastLine)) return [];
    options ??= optionsIn(join(root, configuration));
    const { code, map, errors } = transpile(source, text, options);
    if (errors.length > 0) return errors;
    const sources = [relative(dirname(output), source)];
    write(`${output}.map`, JSON.stringify({ ...JSON.parse(map), file: basename(output), sources }));
    write(output, code + lastLine);
    return [];
  };
};

/**
 * Loaded on first use: it may not be installed yet, and most starts compile nothing.
 * @type {() => typeof import('typescript')}
 */
const typescript = () => createRequire(import.meta.url)('typescript');

/** @type {(file: string) => import('typescript').CompilerOptions} */
const optionsIn = (file) => {
  const ts = typescript();
  const { config } = ts.readConfigFile(file, (path) => ts.sys.readFile(path));
  return ts.parseJsonConfigFileContent(config, ts.sys, dirname(file)).options;
};

/** @type {(fileName: string, text: string, options: import('typescript').CompilerOptions) => { code: string, map: string, errors: string[] }} */
const transpile = (fileName, text, options) => {
  const ts = typescript();
  // Here the compiler reads no package.json, and would take every `.ts` file for CommonJS.
  const module = fileName.endsWith('.ts') ? ts.ModuleKind.ESNext : ts.ModuleKind.NodeNext;
  const compilerOptions = { ...options, module, sourceMap: true, declarationMap: false };
  const {
    outputText,
    sourceMapText = '',
    diagnostics = [],
  } = ts.transpileModule(text, { fileName, compilerOptions, reportDiagnostics: true });
  const host = { getCurrentDirectory: () => root, getCanonicalFileName: String, getNewLine: () => '' };
  return { code: outputText, map: sourceMapText, errors: diagnostics.map((each) => ts.formatDiagnostic(each, host)) };
};

/** @type {(file: string, content: string | Buffer) => void} */
const write = (file, content) => {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
};

/**
 * Leaves an equal file alone: a running system may be reading it.
 * @type {(from: string, to: string) => void}
 */
const copy = (from, to) => {
  const content = readFileSync(from);
  if (!existsSync(to) || !content.equals(readFileSync(to))) write(to, content);
};

/** @type {(directory: string, isWanted: (file: string) => boolean) => void} */
const removeOthers = (directory, isWanted) => {
  for (const file of filesIn(directory)) if (!isWanted(file)) rmSync(join(directory, file));
};
