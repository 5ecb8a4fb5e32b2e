import { createHash } from 'node:crypto';
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { fail, isCheckout, root } from '../shared/checkout.mjs';
import { buildPortal } from './portal.mjs';
import { onInterrupt, run } from '../shared/processes.mjs';

/** In a folder `node_modules`, so that they find each other by name. */
export const carriedPackages = join(root, 'dist/node_modules/@ordermill');

/** @type {(name: string, module: string) => Promise<unknown>} */
export const importBuilt = (name, module) =>
  import(pathToFileURL(join(isCheckout ? join(root, 'packages') : carriedPackages, name, `dist/src/${module}.js`)).href);

const STAMP = join(root, 'node_modules', '.ordermill-installed');

export const isInstalledByNpm = () =>
  existsSync(join(root, 'node_modules/typescript')) && !existsSync(join(root, 'node_modules/.yarn-state.yml'));

const read = (...path) => readFileSync(join(root, ...path), 'utf8');

const orNothing = (load) => {
  try {
    return load();
  } catch (error) {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return '';
    throw error;
  }
};

const checkNode = ({ engines }) => {
  const required = engines.node.replace('>=', '').split('.').map(Number);
  const actual = process.versions.node.split('.').map(Number);
  const older = actual[0] < required[0] || (actual[0] === required[0] && actual[1] < required[1]);
  if (older) fail(`needs Node ${engines.node}, this is ${process.versions.node}: https://nodejs.org/en/download`);
};

const wanted = () => {
  const manifests = readdirSync(join(root, 'packages')).map((name) => orNothing(() => read('packages', name, 'package.json')));
  const hash = createHash('sha256').update(`${process.platform} ${process.arch} ${process.versions.modules}`);
  for (const part of [read('package.json'), read('yarn.lock'), read('.yarnrc.yml'), ...manifests]) hash.update(`\0${part}`);
  return hash.digest('hex');
};

/** Sends all output to stderr, because only the program itself may write to stdout. */
export const TO_STDERR = { stdio: ['ignore', process.stderr, process.stderr] };

const INSTALL_LOG = '.artifacts/install.log';

const install = async ({ packageManager }) => {
  const stamp = wanted();
  if (orNothing(() => readFileSync(STAMP, 'utf8')) === stamp) return;
  const version = packageManager.replace(/^yarn@/, '').split('+')[0];
  console.error(`ordermill: installing packages with Yarn ${version}; its output is in ${INSTALL_LOG}`);
  rmSync(STAMP, { force: true });
  const { HTTPS_PROXY, npm_config_registry: registry } = process.env;
  mkdirSync(join(root, '.artifacts'), { recursive: true });
  const log = openSync(join(root, INSTALL_LOG), 'w');
  const outcome = await run('npx', ['--yes', '-p', `@yarnpkg/cli-dist@${version}`, 'yarn', 'install', '--immutable'], {
    cwd: root,
    // Yarn does not read npm's settings.
    env: {
      YARN_HTTPS_PROXY: HTTPS_PROXY,
      YARN_NPM_REGISTRY_SERVER: registry,
      YARN_UNSAFE_HTTP_WHITELIST: registry?.startsWith('http:') ? new URL(registry).hostname : undefined,
      ...process.env,
    },
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  if (outcome !== 0) {
    console.error(read(INSTALL_LOG));
    fail(
      `the install failed (${outcome}); nothing was built. Behind a proxy, set HTTPS_PROXY. For a private registry, set YARN_NPM_AUTH_TOKEN`,
    );
  }
  writeFileSync(STAMP, stamp);
};

export const build = async (directory, options, /** @type {string[]} */ flags = []) => {
  const tsc = join(root, 'node_modules/typescript/bin/tsc');
  const outcome = await run(process.execPath, [tsc, '-b', directory, ...flags], { cwd: root, ...options });
  if (outcome !== 0) fail(`the build failed (${outcome})`);
  if (directory !== root && directory !== join(root, 'packages/portal')) return;
  const portal = await buildPortal(root, options);
  if (portal !== 0) fail(`the build of the portal failed (${portal})`);
};

/**
 * Installs the dependencies if a manifest has changed, and builds the packages that have changed. With `quiet`, writes nothing to stdout.
 * With `directory`, builds only that package and the packages that it needs.
 */
export const bootstrap = async ({ quiet = false, directory = root } = {}) => {
  const manifest = JSON.parse(read('package.json'));
  checkNode(manifest);
  if (!isCheckout) {
    if (existsSync(carriedPackages)) return;
    fail('this package was not built. Install it with npm, and without --ignore-scripts');
  }
  const options = quiet ? TO_STDERR : {};
  await install(manifest);
  if (!quiet) console.log('ordermill: building');
  await build(directory, options);
};

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  onInterrupt(0);
  await bootstrap();
}
