// @ts-check
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fail, root } from '../shared/checkout.mjs';
import { run } from '../shared/processes.mjs';
import { workspaces } from '../shared/workspaces.mjs';
import { fingerprint, isDone, unlessDone } from './stamps.mjs';

const STAMP = 'node_modules/.ordermill-installed';
const YARN_STATE = 'node_modules/.yarn-state.yml';
/** Exists from the start of an install until one succeeds. */
const UNFINISHED = join(root, 'node_modules', '.ordermill-installing');
const LOG = '.artifacts/install.log';

/** @type {() => boolean} */
export const isInstalledByNpm = () => isInstalled('typescript') && !existsSync(join(root, YARN_STATE));

/**
 * False in a new checkout, and after an install of only some packages.
 * @type {() => boolean}
 */
export const hasTools = () => isInstalled('mocha');

/** @type {(name: string) => boolean} */
const isInstalled = (name) => existsSync(join(root, 'node_modules', name)) && !existsSync(UNFINISHED);

/**
 * Installs the dependencies if a manifest has changed. With `only`, it installs just these and what they need. A checkout that has the tools
 * gets everything.
 * @type {(only?: readonly string[]) => Promise<void>}
 */
export const install = async (only) => {
  const names = namesToInstall(only);
  const outcome = await unlessDone(
    stepFor(names),
    // `workspaces focus` writes neither the manifests nor the lockfile.
    () =>
      names === undefined
        ? yarn(['install', '--immutable'])
        : yarn(['workspaces', 'focus', '--all'], { YARN_PLUGINS: 'scripts/build/install-only.cjs', INSTALL_ONLY: names }),
  );
  if (outcome === 0) return;
  console.error(readFileSync(join(root, LOG), 'utf8'));
  fail(
    `the install failed (${outcome}); nothing was built. Behind a proxy, set HTTPS_PROXY. For a private registry, set YARN_NPM_AUTH_TOKEN`,
  );
};

/**
 * Whether `install` has nothing to do. It is false while another process installs.
 * @type {(only: readonly string[]) => boolean}
 */
export const isInstallCurrent = (only) => isDone(stepFor(namesToInstall(only)));

/** @type {(only?: readonly string[]) => string | undefined} */
const namesToInstall = (only) => (hasTools() ? undefined : only?.join(' '));

/** @type {(names: string | undefined) => import('./stamps.mjs').Step} */
const stepFor = (names) => ({ stamp: STAMP, inputs: () => inputsOf(names), output: YARN_STATE });

/** @type {(names: string | undefined) => string} */
const inputsOf = (names) => {
  const manifests = workspaces().map((workspace) => `${workspace}/package.json`);
  // The version of Node does not matter, because Yarn runs no install scripts and so compiles nothing.
  const machine = `${process.platform} ${process.arch}`;
  return fingerprint(['package.json', 'yarn.lock', '.yarnrc.yml', ...manifests], `${machine} ${names ?? 'all'}`);
};

/** @type {(args: readonly string[], env?: NodeJS.ProcessEnv) => Promise<number | string>} */
const yarn = async (args, env) => {
  const { packageManager } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const version = packageManager.replace(/^yarn@/, '').split('+')[0];
  const { HTTPS_PROXY, npm_config_registry: registry } = process.env;
  mkdirSync(join(root, '.artifacts'), { recursive: true });
  mkdirSync(join(root, 'node_modules'), { recursive: true });
  // Yarn trusts its record of the folders, also of those that it had emptied when it was interrupted.
  if (existsSync(UNFINISHED)) rmSync(join(root, YARN_STATE), { force: true });
  writeFileSync(UNFINISHED, '');
  console.error(`ordermill: installing packages with Yarn ${version}; its output is in ${LOG}`);
  const log = openSync(join(root, LOG), 'w');
  const outcome = await run('npx', ['--yes', '-p', `@yarnpkg/cli-dist@${version}`, 'yarn', ...args], {
    cwd: root,
    // Yarn does not read npm's settings.
    env: {
      YARN_HTTPS_PROXY: HTTPS_PROXY,
      YARN_NPM_REGISTRY_SERVER: registry,
      YARN_UNSAFE_HTTP_WHITELIST: registry?.startsWith('http:') ? new URL(registry).hostname : undefined,
      ...process.env,
      // `npm pack --dry-run` passes this on, and npx would not fetch Yarn.
      npm_config_dry_run: 'false',
      ...env,
    },
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  if (outcome === 0) rmSync(UNFINISHED, { force: true });
  return outcome;
};
