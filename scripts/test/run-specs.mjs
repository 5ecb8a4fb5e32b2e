// Runs the specs of one job in a Mocha process, and gives them their servers.
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { canStartRabbitmq, startRabbitmq, startTestPostgres } from '@ordermill/testbed';
import { root } from '../shared/checkout.mjs';
import { run } from '../shared/processes.mjs';
import { compiledPathOf, needsServers, titleOptions } from './selection.mjs';
import { provideOtherVersions } from './versions.mjs';

const JOB_TIMEOUT_MS = 3_600_000;
const EXIT_TIMEOUT_MS = 20_000;

const mocha = join(root, 'node_modules/mocha/bin/mocha.js');
const reporter = join(root, 'scripts/test/mocha-reporter.mjs');

/** @type {Map<string | undefined, Promise<string>>} */
const brokers = new Map();

/**
 * The URL of the RabbitMQ that jobs share. It ends with this process. Specs that stop or configure a broker start their own.
 * @type {(server?: string) => Promise<string | undefined>}
 */
const sharedBroker = async (server) => {
  if (server === undefined && !canStartRabbitmq()) return undefined;
  const starting = brokers.get(server) ?? startRabbitmq({ server }).then(({ url }) => url);
  brokers.set(server, starting);
  return starting;
};

/**
 * Each test of the library has a namespace of its own, so it can use any broker, even a developer's. The shop's queues have fixed names and
 * its tests delete them, so they get only a broker that this run has started. Every e2e job gets that broker, so only one e2e folder may use the
 * shop's queues there.
 */
const brokerFor = async ({ level, folder, needsBroker }, server) => {
  const isLibrary = folder.split('/')[0] === 'eventing';
  if (isLibrary && server === undefined && process.env.TEST_AMQP_URL) return process.env.TEST_AMQP_URL;
  if (needsBroker && (isLibrary || level === 'e2e')) return sharedBroker(server);
  return undefined;
};

/** The Node.js, the environment and the PostgreSQL server of a job. */
const setupFor = async (job) => {
  const settings = {
    ORDERMILL_TEST_JOB: 'true',
    TEST_FEW_PROPERTY_RUNS: String(job.hasFewRuns),
    TEST_DATABASE_LAYOUT: job.layout,
    TEST_DATABASE_URL: undefined,
    TEST_AMQP_URL: undefined,
  };
  if (!needsServers(job.level)) return { node: process.execPath, env: { ...process.env, ...settings } };
  // Downloading a server blocks this process, so the jobs that need none start first.
  await setImmediate();
  const other = await provideOtherVersions(job.level);
  const broker = await brokerFor(job, other?.rabbitmq);
  const database = await startTestPostgres(other?.postgres);
  const env = { ...process.env, ...other?.env, ...settings, TEST_DATABASE_URL: database.url, TEST_AMQP_URL: broker };
  return { node: other?.node ?? process.execPath, env, database };
};

export const runSpecs = async (job, stdio) => {
  const { files, grep } = job;
  const { node, env, database } = await setupFor(job);
  const only = process.env.CI === 'true' ? ['--forbid-only'] : [];
  /** @type {{ passed: number, failed: number, skipped: number } | undefined} */
  let seen;
  let left = false;
  const outcome = await run(node, [mocha, '--reporter', reporter, ...titleOptions(grep), ...only, ...files.map(compiledPathOf)], {
    cwd: root,
    env,
    stdio: [...stdio, 'ipc'],
    timeoutMs: JOB_TIMEOUT_MS,
    onMessage: (message, end) => {
      seen = message;
      setTimeout(() => {
        left = true;
        void end();
      }, EXIT_TIMEOUT_MS).unref();
    },
  });
  await database?.stop();
  if (left) return { ...seen, ok: false, detail: 'the tests have ended, but an open handle keeps the process alive' };
  if (!seen) return { ok: false, detail: `mocha ended without a result (${outcome})` };
  const { passed, failed, skipped } = seen;
  return { ...seen, ok: outcome === 0, detail: `${passed} passed, ${failed} failed, ${skipped} skipped` };
};
