// @ts-check
// Mocha loads this file before the specs, whether `npm test`, an editor or `npx mocha FILE.ts` has started it.
import { existsSync } from 'node:fs';
import inspector from 'node:inspector';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import Mocha from 'mocha';
import config from '../../.mocharc.cjs';
import { bootstrapSpecs } from '../build/bootstrap.mjs';
import { fail } from '../shared/checkout.mjs';
import { environment } from '../shared/environment.mjs';
import { forgetShopSettings } from '../shared/shop-settings.mjs';
import { workspaces } from '../shared/workspaces.mjs';
import { compiledPathOf, levelOf, needsServers, workspaceOf } from './selection.mjs';

const UNIT_TIMEOUT_MS = 20_000;

/** `npm test` has built the code already, and starts servers that its jobs share. */
const isJob = process.env.ORDERMILL_TEST_JOB === 'true';

/** Tests drop databases and delete queues, so they must not reach the servers of a developer's shop. */
const prepareEnvironment = () => {
  forgetShopSettings();
  const unwanted = ['ORDERMILL_TEST_JOB'];
  if (!isJob) unwanted.push('TEST_DATABASE_URL', 'TEST_AMQP_URL');
  // These come from our .npmrc, but specs must install packages as users do.
  unwanted.push('npm_config_legacy_peer_deps', 'npm_config_package_lock');
  Object.assign(process.env, environment('defaults', 'test'), { npm_config_audit: 'false', npm_config_prefer_offline: 'true' });
  for (const name of unwanted) delete process.env[name];
};

// Mocha cannot load an ES module twice, and its workers would have no servers.
const unsupported = process.argv.find((argument) => ['--watch', '-w', '--parallel', '-p'].includes(argument));
if (unsupported) fail(`the specs cannot run with Mocha's ${unsupported}. Use npm run test:watch -- FILE, or npm test`);

/**
 * The workspaces of the files and folders on Mocha's command line. A pattern may match in any workspace, and yields none.
 * @type {() => string[]}
 */
const findNamedWorkspaces = () => {
  const args = process.argv.slice(2);
  if (args.some((argument) => /[*{]/.test(argument))) return [];
  const named = new Set(args.filter(existsSync).map((path) => workspaceOf(resolve(path))));
  return workspaces().filter((workspace) => named.has(workspace));
};

// Without the build, a spec could pass on the code from before an edit.
if (!isJob) await bootstrapSpecs(findNamedWorkspaces(), { quiet: true, sourceMaps: inspector.url() !== undefined });
prepareEnvironment();

// Specs start programs and read files by their paths in `dist`, so a spec runs as its compiled file. Mocha awaits what a spec exports.
// oxlint-disable-next-line typescript/no-deprecated -- Mocha loads specs with require(), for which Node 20 has no other hook
createRequire(import.meta.url).extensions['.ts'] = (module, source) => {
  module.exports = import(pathToFileURL(compiledPathOf(source)).href);
};
process.setSourceMapsEnabled(true);

// Mocha ignores unhandled rejections, although they would end a real program. As exceptions, they fail the test.
process.on('unhandledRejection', (reason) => {
  throw reason;
});

/** @type {(() => Promise<void>) | undefined} */
let stopPostgres;

/**
 * Starts PostgreSQL unless all specs are unit specs or checks. The first test that needs RabbitMQ or a browser starts it.
 * @type {(this: Mocha.Runner) => Promise<void>}
 */
export const mochaGlobalSetup = async function () {
  shortenTimeouts(this.suite);
  if (!needsPostgres(this)) return;
  // Servers end on a normal exit. Unit specs go without these listeners, which keep Ctrl-C from ending an endless loop.
  process.once('SIGINT', () => process.exit(130));
  process.once('SIGTERM', () => process.exit(143));
  if (isJob || process.argv.includes('--dry-run')) return;
  const { startTestPostgres, stopTestPostgres } = await import('@ordermill/testbed');
  stopPostgres = stopTestPostgres;
  process.env.TEST_DATABASE_URL = (await startTestPostgres()).url;
};

/** @type {() => Promise<void> | undefined} */
export const mochaGlobalTeardown = () => stopPostgres?.();

/** @type {(runnable: Mocha.Runnable) => boolean} */
const isOfUnitSpec = ({ file = '' }) => levelOf(file) === 'unit';

/**
 * Whether a test that `--grep` selects needs servers. Tests outside a `describe` belong to the root suite, which all specs share.
 * @type {(runner: Mocha.Runner) => boolean}
 */
const needsPostgres = (runner) => {
  const others = new Mocha.Suite('');
  runner.suite.eachTest((test) => {
    if (needsServers(levelOf(test.file ?? ''))) others.tests.push(test);
  });
  return runner.grepTotal(others) > 0;
};

/**
 * Shortens the timeouts of unit specs. It replaces only the default, so that a test's own timeout, `--timeout` and `--inspect-brk` still apply.
 * @type {(suite: Mocha.Suite) => void}
 */
const shortenTimeouts = (suite) => {
  const hooks = ['_beforeAll', '_beforeEach', '_afterEach', '_afterAll'].flatMap((kind) => Reflect.get(suite, kind));
  for (const runnable of [...suite.tests, ...hooks]) {
    if (isOfUnitSpec(runnable) && runnable.timeout() === config.timeout) runnable.timeout(UNIT_TIMEOUT_MS);
  }
  for (const inner of suite.suites) shortenTimeouts(inner);
};
