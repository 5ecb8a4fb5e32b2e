import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { bootstrap } from '../build/bootstrap.mjs';
import { fail, root } from '../shared/checkout.mjs';
import { isInterrupted, onInterrupt, run } from '../shared/processes.mjs';
import { findSpecs } from './selection.mjs';

/** One worker more than CPUs, because specs spend much of their time waiting. */
const workers = availableParallelism() + 1;

const tool = (name, path, ...args) => ({
  name,
  run: async (_worker, stdio) => {
    const outcome = await run(process.execPath, [join(root, path), ...args], { cwd: root, stdio });
    return { ok: outcome === 0, detail: outcome === 0 ? '' : `exit ${outcome}` };
  },
});

// Imported late, because it needs packages that bootstrap installs.
const specs = (level) => async (selection) => (await import('./specs.mjs')).specJobs(level, selection);

const steps = {
  format: () => [tool('format', 'node_modules/prettier/bin/prettier.cjs', '--check', '--cache', '--log-level', 'warn', '.')],
  lint: () => [tool('lint', 'node_modules/oxlint/bin/oxlint')],
  boundaries: () => [tool('boundaries', 'scripts/test/boundaries.mjs')],
  knip: () => [tool('knip', 'node_modules/knip/bin/knip.js', '--no-config-hints')],
  // The build has checked the packages.
  types: () => [tool('types', 'node_modules/typescript/bin/tsc', '-p', 'scripts')],
  unit: specs('unit'),
  int: specs('int'),
  e2e: specs('e2e'),
  long: specs('long'),
  versions: specs('versions'),
};
const withLong = ['knip', 'versions'];
const usual = Object.keys(steps).filter((name) => name !== 'long' && !withLong.includes(name));

const usage = `Checks and tests everything, or only the named steps:

  ${usual.join(' ')}

  long       slow tests: the crash matrix, chaos, fuzzing, updates from releases, every page in every theme and width, Docker Compose, installs, and:
  knip       unused files, exports and dependencies
  versions   the library's specs on other versions of PostgreSQL, RabbitMQ and Node, which micromamba installs

Usage: npm test [-- STEP ... FILE ... --grep TITLE]
       npm run test:long [-- FILE ... --grep TITLE]

  FILE           a spec, the end of its path, or a folder of specs
  --grep TITLE   only tests whose title has this text or regular expression

Jobs run side by side. The output of a job is shown when it fails, or when it runs alone.
int and e2e start a PostgreSQL of their own. They use the RabbitMQ at AMQP_URL, or start a private one: from a rabbitmq-server
binary, which apt installs when root on Debian or Ubuntu, or from Docker. e2e also needs a Chromium: CHROMIUM_PATH, or one that is
installed or that apt installs. With CI=true a missing server or browser is a failure. The tests of containers use the Docker engine
that answers, or start a private one when root; apt installs it. Where none can start, they are skipped with the reason.`;

const logs = join(root, '.artifacts/tests');
const seconds = (ms) => `${(ms / 1_000).toFixed(1)} s`;

/** Runs a job and prints its result. Its output goes to a file and is shown if the job fails; a single job prints directly. */
const perform = async (job, worker, alone) => {
  const began = performance.now();
  const log = join(logs, `${job.name.replaceAll(/\W+/g, '-')}.log`);
  const output = alone ? 'inherit' : openSync(log, 'w');
  const result = await job.run(worker, ['ignore', output, output]).catch(async (error) => {
    if (isInterrupted()) await new Promise(() => {});
    return { ok: false, detail: error.stack };
  });
  if (!alone) closeSync(output);
  const { ok, detail } = result;
  if (!ok && !alone) console.log(`\n${readFileSync(log, 'utf8')}`);
  console.log(`  ${ok ? '✔' : '✘'} ${job.name.padEnd(32)}${seconds(performance.now() - began).padStart(8)}  ${detail}`);
  return { ...result, name: job.name };
};

/** Runs jobs in parallel. Each worker runs one job at a time. */
const performAll = async (jobs) => {
  const waiting = [...jobs];
  const results = [];
  const work = async (worker) => {
    for (let job = waiting.shift(); job; job = waiting.shift()) results.push(await perform(job, worker, jobs.length === 1));
  };
  await Promise.all(Array.from({ length: Math.min(workers, jobs.length) }, (_, worker) => work(worker)));
  return results;
};

/** The end of a long output is all that some CI systems show. */
const repeatFailures = (results) => {
  for (const { name, detail, failures = [] } of results.filter(({ ok }) => !ok)) {
    console.log(`\n  ✘ ${name}  ${detail}`);
    for (const { title, error } of failures.slice(0, 5))
      console.log(`    ${title}\n${error.slice(0, 700).replaceAll(/^/gm, '      ')}`);
  }
};

const summarize = (results, took) => {
  const slowest = results.flatMap(({ files = [] }) => files).toSorted((a, b) => b.ms - a.ms);
  if (slowest.length > 0) console.log('\nSlowest specs');
  for (const { file, ms } of slowest.slice(0, 10)) console.log(`  ${seconds(ms).padStart(8)}  ${file}`);
  if (results.length > 1) repeatFailures(results);
  const sum = (kind) => results.reduce((total, result) => total + (result[kind] ?? 0), 0);
  console.log(`\n${results.every(({ ok }) => ok) ? 'All good' : 'Failed'} after ${took}`);
  console.log(`${sum('passed')} passed, ${sum('failed')} failed, ${sum('skipped')} skipped`);
};

const readArguments = () => {
  try {
    return parseArgs({
      options: { grep: { type: 'string', short: 'g' }, help: { type: 'boolean', short: 'h' } },
      allowPositionals: true,
    });
  } catch (error) {
    return fail(`${error.message}\n\n${usage}`);
  }
};

/** With files or --grep, only specs run. `long` without them includes `knip` and `versions`. */
const stepsFor = (named, isNarrowed) => {
  if (named.length === 0) return isNarrowed ? ['unit', 'int', 'e2e'] : usual;
  return [...new Set(named.includes('long') && !isNarrowed ? [...named, ...withLong] : named)];
};

const main = async () => {
  const { values, positionals } = readArguments();
  if (values.help) return console.log(usage);
  const isStep = (name) => Object.hasOwn(steps, name);
  const paths = positionals.filter((name) => !isStep(name));
  const selection = { specs: findSpecs(paths), grep: values.grep };
  const isNarrowed = paths.length > 0 || values.grep !== undefined;
  const names = stepsFor(positionals.filter(isStep), isNarrowed);
  const [major, minor] = process.versions.node.split('.').map(Number);
  if (major === 21 || (major === 22 && minor < 13)) {
    console.error(`ordermill: the tests need Node 20.19+, 22.13+ or 24.11+. This is ${process.versions.node}`);
    process.exit(1);
  }
  const ignoreInterrupts = onInterrupt(130);
  await bootstrap();
  const { stopTestPostgres } = await import('@ordermill/testbed');
  const { stopDockerEngine } = await import('./specs.mjs');
  ignoreInterrupts();
  onInterrupt(130, { cleanUp: async () => void (await Promise.all([stopTestPostgres(), stopDockerEngine()])) });
  const began = performance.now();
  mkdirSync(logs, { recursive: true });
  const jobs = [];
  for (const name of names) jobs.push(...(await steps[name](selection)));
  // Slowest first, so that all workers end at about the same time.
  jobs.sort((a, b) => (b.weight ?? 0) - (a.weight ?? 0));
  console.log(`\nRunning ${jobs.length} jobs, ${workers} at a time; their output is in .artifacts/tests\n`);
  const results = await performAll(jobs);
  await stopTestPostgres();
  if (isNarrowed && results.every(({ ok, passed, skipped }) => ok && !passed && !skipped))
    fail('no test matches. Tests with @long in their title run only with npm run test:long, and all others only with npm test');
  summarize(results, seconds(performance.now() - began));
  process.exit(results.every(({ ok }) => ok) ? 0 : 1);
};

await main();
