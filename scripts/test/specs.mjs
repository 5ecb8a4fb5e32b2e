import { statSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { canStartRabbitmq, hasMicromamba, startDockerEngine, startRabbitmq, startTestPostgres } from '@ordermill/testbed';
import { root } from '../shared/checkout.mjs';
import { environment } from '../shared/environment.mjs';
import {
  provisionBrowser,
  provisionDocker,
  provisionHelm,
  provisionPgbouncer,
  provisionPostgres,
  provisionPromtool,
  provisionRabbitmq,
} from './provision.mjs';
import { run } from '../shared/processes.mjs';
import { hasOnlyLongTests, isOfLevel, titleOptions } from './selection.mjs';
import { otherVersions, provisionOtherVersions, runsOnOtherVersions } from './versions.mjs';

const JOB_TIMEOUT_MS = 3_600_000;
const EXIT_TIMEOUT_MS = 20_000;

const mocha = join(root, 'node_modules/mocha/bin/mocha.js');
const reporter = join(root, 'scripts/test/mocha-reporter.mjs');
// Mocha ignores unhandled rejections, which end a program. With `strict`, they fail the test.
const nodeOptions = ['--enable-source-maps', '--unhandled-rejections=strict'];

/**
 * Unit specs run in one process. Other specs share a process, and the system that it starts, with the specs of their folder
 * below `test`.
 */
const groupOf = (level, [name, , ...rest]) => (level === 'unit' ? 'unit' : [name, ...rest.slice(0, -1).slice(0, 1)].join('/'));

/** Finds or installs what the specs need, one after the other, because apt cannot run twice at the same time. */
const provision = async (level) => {
  const provided = [await provisionRabbitmq(), await provisionBrowser()];
  await provisionPromtool();
  await provisionHelm();
  if (level === 'long') await provisionPgbouncer();
  await provisionPostgres(level);
  return provided;
};
let provisioned;
let provisionedVersions;

/** @type {Promise<string | undefined> | undefined} */
let startingBroker;

/** The URL of the RabbitMQ that jobs share. It ends with this process. Specs that stop or configure a broker start their own. */
const sharedBroker = () =>
  (startingBroker ??= canStartRabbitmq() ? startRabbitmq().then(({ url }) => url) : Promise.resolve(undefined));

/** Each test of the library has its own namespace. The shop has only one, which several long jobs use at the same time. */
const mayShareBroker = (level, name) => level !== 'long' || name.split('/')[0] === 'eventing';

// The last two come from .npmrc. Specs must install as users do.
const ownVariables = new Set([
  'NODE_ENV',
  'DATABASE_URL',
  'AMQP_URL',
  'TEST_DATABASE_URL',
  'TEST_AMQP_URL',
  'npm_config_legacy_peer_deps',
  'npm_config_package_lock',
]);

/** The Node.js and the environment of a job. */
const setupFor = async (level, worker, sharesBroker) => {
  const variables = () =>
    Object.fromEntries(Object.entries(environment('defaults', 'test')).filter(([name]) => !ownVariables.has(name)));
  if (level === 'unit') return { node: process.execPath, env: variables() };
  if (level === 'versions') {
    const { node, postgres, env } = await (provisionedVersions ??= provisionOtherVersions());
    return { node, env: { ...variables(), ...env, TEST_DATABASE_URL: await startTestPostgres(worker, postgres) } };
  }
  const [givenBroker, browser] = await (provisioned ??= provision(level));
  const broker = givenBroker ?? (sharesBroker ? await sharedBroker() : undefined);
  const env = {
    ...variables(),
    npm_config_audit: 'false',
    npm_config_prefer_offline: 'true',
    TEST_DATABASE_URL: await startTestPostgres(worker),
    ...(broker && { TEST_AMQP_URL: broker }),
    ...(browser && { TEST_CHROMIUM_PATH: browser }),
  };
  return { node: process.execPath, env };
};

const runSpecs = async (level, { files, grep }, { node, env }, stdio) => {
  // Other versions get the long tests of a folder that has no others.
  const selection = titleOptions(level === 'long' || files.every(hasOnlyLongTests), grep);
  const only = process.env.CI === 'true' ? ['--forbid-only'] : [];
  const compiledOf = (file) =>
    relative(root, file).replace(`${sep}test${sep}`, `${sep}dist${sep}test${sep}`).replace(/ts$/, 'js');
  /** @type {{ passed: number, failed: number, skipped: number } | undefined} */
  let seen;
  let left = false;
  const outcome = await run(
    node,
    [...nodeOptions, mocha, '--reporter', reporter, ...selection, ...only, ...files.map(compiledOf)],
    {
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
    },
  );
  if (left) return { ...seen, ok: false, detail: 'the tests have ended, but an open handle keeps the process alive' };
  if (!seen) return { ok: false, detail: `mocha ended without a result (${outcome})` };
  const { passed, failed, skipped } = seen;
  return { ...seen, ok: outcome === 0, detail: `${passed} passed, ${failed} failed, ${skipped} skipped` };
};

/** @type {Promise<import('@ordermill/testbed').DockerEngine> | undefined} */
let startingEngine;

/** Stops the Docker engine that the tests have started. */
export const stopDockerEngine = async () => {
  const engine = await startingEngine?.catch(() => undefined);
  await engine?.stop();
  startingEngine = undefined;
};

/** As `runSpecs`, with a Docker engine. Where none can start, the job is skipped with the reason, also with CI=true. */
const runContainerSpecs = async (level, selection, { node, env }, stdio) => {
  let engine;
  try {
    await provisionDocker();
    engine = await (startingEngine = startDockerEngine());
  } catch (error) {
    return { ok: true, skipped: 1, detail: `skipped: ${error.message}` };
  }
  try {
    return await runSpecs(level, selection, { node, env: { ...env, ...engine.env } }, stdio);
  } finally {
    await stopDockerEngine();
  }
};

/** Rough estimates, to start the slowest jobs first. */
const secondsPerByte = { unit: 0.1, int: 1, e2e: 3, long: 3, versions: 1 };

/** Jobs that take minutes, however small their specs are. */
const slowJobs = new Set([
  'long bench',
  'long chaos',
  'long chaos/library',
  'long chaos/matrix',
  'long chaos/releases',
  'long payment-core',
  'long standalone/fuzz',
  'long standalone/webhooks',
  'long testbed/checkout',
  'long testbed/containers',
  'long testbed/examples',
  'long testbed/installed',
  'long testbed/packed',
]);

/** The jobs of a level. `weight` estimates their duration. */
export const specJobs = (level, { specs, grep }) => {
  if (level === 'versions') {
    const isSkipped = !hasMicromamba() && process.env.CI !== 'true';
    console.log(
      `ordermill: the step "versions" ${isSkipped ? 'is skipped: it needs micromamba to install' : 'runs on'} ${otherVersions}`,
    );
    if (isSkipped) return [];
  }
  const groups = new Map();
  for (const file of specs.filter((spec) => (level === 'versions' ? runsOnOtherVersions(spec) : isOfLevel(level, spec)))) {
    const name = groupOf(level, relative(join(root, 'packages'), file).split(sep));
    groups.set(name, [...(groups.get(name) ?? []), file]);
  }
  const weight = (files) => files.reduce((sum, file) => sum + statSync(file).size, 0);
  // Suites of one folder follow each other, because they may share a system.
  for (const files of groups.values())
    files.sort((a, b) => (dirname(a) === dirname(b) ? Number(a > b) * 2 - 1 : Number(dirname(a) > dirname(b)) * 2 - 1));
  return [...groups].map(([name, files]) => ({
    name: name === level ? name : `${level} ${name}`,
    weight: slowJobs.has(`${level} ${name}`) ? Number.MAX_SAFE_INTEGER : weight(files) * secondsPerByte[level],
    run: async (worker, stdio) => {
      const runJob = level === 'long' && name === 'testbed/containers' ? runContainerSpecs : runSpecs;
      const sharesBroker = groups.size > 1 && mayShareBroker(level, name);
      return runJob(level, { files, grep }, await setupFor(level, worker, sharesBroker), stdio);
    },
  }));
};
