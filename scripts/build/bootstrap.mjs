// @ts-check
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fail, isCheckout, root } from '../shared/checkout.mjs';
import { withDependencies } from '../shared/workspaces.mjs';
import { compile } from './compile.mjs';
import { install, isInstallCurrent } from './install.mjs';
import { withLock } from './lock.mjs';
import { buildPortal } from './portal.mjs';
import { compileProduct, copyPortal, packagesToInstall, productDirectory } from './product.mjs';

const BUILDING = 'ordermill: building and checking types, which can take a minute the first time';

/**
 * Installs all dependencies, checks the types, and builds what has changed. With `quiet`, writes nothing to stdout.
 * With `directories`, builds only those packages and the packages that they need.
 * @type {(options?: { quiet?: boolean, directories?: readonly string[], sourceMaps?: boolean }) => Promise<void>}
 */
export const bootstrap = async ({ quiet = false, directories = [root], sourceMaps = false } = {}) => {
  checkNode();
  await withLock(async () => {
    await install();
    if (!quiet) console.log(BUILDING);
    const needsPortal = directories.includes(root) || directories.includes(join(root, 'packages/portal'));
    const [outcome, problem] = await Promise.all([
      compile(directories, { ...outputOf(quiet), sourceMaps }),
      needsPortal ? buildProduct(quiet) : undefined,
    ]);
    if (outcome !== 0) fail(`the build failed (${outcome})`);
    if (problem) fail(problem);
  });
};

/**
 * Prepares the specs of these workspaces, such as `packages/kernel`. It checks their types and builds every package that has changed, so no spec
 * runs stale code, not even in a program that it starts. The types of packages that only depend on a change are left to the next whole build.
 * @type {(workspaces: readonly string[], options?: { quiet?: boolean, sourceMaps?: boolean }) => Promise<void>}
 */
export const bootstrapSpecs = async (workspaces, { quiet = false, sourceMaps = false } = {}) => {
  // The testbed's specs read the declarations of all packages, and the product. A debugger may stop in any package.
  const areSpecsUnknown = workspaces.length === 0;
  if (areSpecsUnknown || workspaces.includes('tools/testbed') || sourceMaps) return bootstrap({ quiet, sourceMaps });
  checkNode();
  await withLock(async () => {
    await install();
    if (!quiet) console.log(BUILDING);
    const directories = workspaces.map((workspace) => join(root, workspace));
    const [outcome, portalOutcome] = await Promise.all([
      compile(directories, { ...outputOf(quiet), withChanged: true }),
      buildPortal(outputOf(quiet)),
    ]);
    if (outcome !== 0) fail(`the build failed (${outcome})`);
    if (portalOutcome !== 0) fail(`the build of the portal failed (${portalOutcome})`);
  });
};

/**
 * Compiles only the command line, without the portal. It waits for an install, but not for another command's build, which can take a minute.
 * @type {() => Promise<void>}
 */
export const bootstrapCommandLine = async () => {
  if (!isCheckout) return bootstrapProduct();
  checkNode();
  const needed = packagesToInstall();
  if (!isInstallCurrent(needed)) await withLock(() => install(needed));
  const errors = await compileProduct(withDependencies(['cli']));
  if (errors.length > 0) fail(`the build failed\n${errors.join('\n')}`);
};

/**
 * Installs and builds only what the product needs, and checks no types. With `isInstalled`, it takes the dependencies as they are.
 * @type {(options?: { quiet?: boolean, isInstalled?: boolean }) => Promise<void>}
 */
export const bootstrapProduct = async ({ quiet = false, isInstalled = false } = {}) => {
  checkNode();
  if (!isCheckout) {
    if (existsSync(productDirectory)) return;
    fail('this package was not built. Install it with npm, and without --ignore-scripts');
  }
  await withLock(async () => {
    if (!isInstalled) await install(packagesToInstall());
    if (!quiet) console.log('ordermill: building');
    const problem = await buildProduct(quiet);
    if (problem) fail(problem);
  });
};

/**
 * Resolves with the reason if it fails.
 * @type {(quiet: boolean) => Promise<string | undefined>}
 */
const buildProduct = async (quiet) => {
  const [outcome, errors] = await Promise.all([buildPortal(outputOf(quiet)), compileProduct()]);
  if (errors.length > 0) return `the build failed\n${errors.join('\n')}`;
  if (outcome !== 0) return `the build of the portal failed (${outcome})`;
  copyPortal();
  return undefined;
};

/** @type {(quiet: boolean) => import('node:child_process').SpawnOptions} */
const outputOf = (quiet) => (quiet ? { stdio: ['ignore', process.stderr, process.stderr] } : {});

/** @type {() => void} */
const checkNode = () => {
  const { engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const isOlder = process.versions.node.localeCompare(engines.node.replace('>=', ''), 'en', { numeric: true }) < 0;
  if (isOlder) fail(`needs Node ${engines.node}, this is ${process.versions.node}: https://nodejs.org/en/download`);
};
