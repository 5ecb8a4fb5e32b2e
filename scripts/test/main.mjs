import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { bootstrap, bootstrapSpecs } from '../build/bootstrap.mjs';
import { nativeCompiler } from '../build/compile.mjs';
import { readArguments } from '../shared/arguments.mjs';
import { fail, root } from '../shared/checkout.mjs';
import { isInterrupted, onInterrupt, run } from '../shared/processes.mjs';
import { saveDurations, secondsOf } from './durations.mjs';
import { performAll } from './schedule.mjs';
import { findSpecs, isNamedBy, levels, quickLevels, workspaceOf } from './selection.mjs';
import { specJobs } from './specs.mjs';
import { formatSeconds, printSummary } from './summary.mjs';

/** One worker more than CPUs, because specs spend much of their time waiting. */
const workers = availableParallelism() + 1;
const maxHeavy = Math.ceil(availableParallelism() / 2);

const tool = (name, path, ...args) => ({ name, seconds: secondsOf(name), command: [join(root, path), ...args] });

const tools = {
  format: [tool('format', 'node_modules/oxfmt/bin/oxfmt', '--check')],
  lint: [tool('lint', 'node_modules/oxlint/bin/oxlint')],
  boundaries: [tool('boundaries', 'scripts/test/boundaries.mjs')],
  // The build has checked the packages.
  types: [
    tool('types', nativeCompiler, '-p', 'scripts'),
    tool('types own-shop', nativeCompiler, '-p', 'examples/own-shop', '--noEmit'),
    tool('types template', nativeCompiler, '-p', 'packages/cli/template'),
  ],
  knip: [tool('knip', 'node_modules/knip/bin/knip.js', '--no-config-hints')],
};

const steps = new Set([...levels, 'properties', 'layouts', 'versions', 'newest', ...Object.keys(tools)]);

const usage = `Runs the steps ${quickLevels.join(', ')}, or the steps, specs and folders that you name.

Usage: npm test [-- STEP ... FILE ... OPTION ...]

  ${levels.join(' ')}
                    the specs *.STEP.spec.ts. check includes format, lint, boundaries and types; long includes properties and knip
  properties        the unit specs whose property tests npm test shortens, with all their runs
  layouts           the shop's system tests of CI, each in the layout of databases, separate or shared, that CI leaves out
  versions          the specs of the library, the services' SQL and the rebuild on PostgreSQL 13, RabbitMQ 4 and Node 26, from micromamba
  newest            the same specs, except those of RabbitMQ, on the newest PostgreSQL that npm has
  knip              unused files, exports and dependencies

  FILE              a spec, the end of its path, or a folder. All specs of a folder run, unless you also name steps
  --package NAME    the same for the folder packages/NAME or tools/NAME
  --grep TITLE      only tests whose title has this text or regular expression
  --shard 1/3       only the first of three parts of the jobs, for CI on several machines
  --save-durations  stores how long the specs took in scripts/test/durations.json, by which later runs start the slowest first

Jobs run side by side. The output of a job is shown when it fails, or when it runs alone. To debug a spec, use npx mocha FILE.
The tests start their own servers, and download missing programs into .artifacts. See tools/testbed/README.md.`;

const logs = join(root, '.artifacts/tests');

const runJob = async (job, stdio) => {
  // Imported late, because it needs packages that bootstrap installs.
  if (job.files) return (await import('./run-specs.mjs')).runSpecs(job, stdio);
  const outcome = await run(process.execPath, job.command, { cwd: root, stdio });
  return { ok: outcome === 0, detail: outcome === 0 ? '' : `exit ${outcome}` };
};

/** Runs a job and prints its result. Its output goes to a file and is shown if the job fails; a single job prints directly. */
const perform = async (job, alone) => {
  const began = performance.now();
  const log = join(logs, `${job.name.replaceAll(/\W+/g, '-')}.log`);
  const output = alone ? 'inherit' : openSync(log, 'w');
  const result = await runJob(job, ['ignore', output, output]).catch(async (/** @type {unknown} */ error) => {
    if (isInterrupted()) await new Promise(() => {});
    return { ok: false, detail: inspect(error) };
  });
  if (!alone) closeSync(output);
  const { ok, detail } = result;
  if (!ok && !alone) console.log(`\n${readFileSync(log, 'utf8')}`);
  const ms = performance.now() - began;
  console.log(`  ${ok ? '✔' : '✘'} ${job.name.padEnd(44)}${formatSeconds(ms).padStart(8)}  ${detail}`);
  return { ...result, name: job.name, ms };
};

/** Unless files or --grep narrow the run, `check` and `long` include further steps. */
const includedSteps = { check: ['format', 'lint', 'boundaries', 'types'], long: ['properties', 'knip'] };

/** @type {(text: string) => { part: number, parts: number }} */
const parseShard = (text) => {
  const match = /^(\d+)\/(\d+)$/.exec(text);
  const part = Number(match?.[1]);
  const parts = Number(match?.[2]);
  if (!(part >= 1 && part <= parts)) fail(`--shard must be a part and the number of parts, such as 1/3, not "${text}"`);
  return { part, parts };
};

/** A spec that is named always runs, even a unit spec that is passed to `test:long`. */
const listJobs = (names, paths, selection) => {
  const jobs = names.flatMap((name) => tools[name] ?? specJobs(name, selection));
  const specs = selection.specs.filter(
    (spec) => paths.some((path) => isNamedBy(path, spec)) && !jobs.some(({ files }) => files?.includes(spec)),
  );
  return [...jobs, ...levels.flatMap((level) => specJobs(level, { ...selection, specs }))];
};

const main = async () => {
  const { values, positionals } = readArguments(usage, {
    options: {
      grep: { type: 'string', short: 'g' },
      package: { type: 'string' },
      shard: { type: 'string', default: '1/1' },
      'save-durations': { type: 'boolean' },
    },
    allowPositionals: true,
  });
  if (values['save-durations'] && values.grep !== undefined) fail('--save-durations needs whole specs, so leave out --grep');
  const paths = positionals.filter((name) => !steps.has(name));
  const hasPlace = paths.length > 0 || values.package !== undefined;
  const isNarrowed = hasPlace || values.grep !== undefined;
  let names = positionals.filter((name) => steps.has(name));
  if (names.length === 0) names = hasPlace ? levels : quickLevels;
  if (!isNarrowed) names = names.flatMap((name) => [name, ...(includedSteps[name] ?? [])]);
  const selection = { specs: findSpecs(paths, values.package), grep: values.grep, isNarrowed };
  const { part, parts } = parseShard(values.shard);
  const [major, minor] = process.versions.node.split('.').map(Number);
  if (major === 21 || (major === 22 && minor < 13))
    fail(`the tests need Node 20.19+, 22.13+ or 24.11+. This is ${process.versions.node}`);
  const ignoreInterrupts = onInterrupt(130);
  // The tools, such as the linter, need the types of all packages.
  const runsOnlySpecs = isNarrowed && !names.some((name) => name in tools);
  if (runsOnlySpecs) await bootstrapSpecs(selection.specs.map(workspaceOf));
  else await bootstrap();
  const { forgetShopSettings } = await import('../shared/shop-settings.mjs');
  forgetShopSettings();
  const { stopTestPostgres } = await import('@ordermill/testbed');
  ignoreInterrupts();
  onInterrupt(130, { cleanUp: stopTestPostgres });
  const began = performance.now();
  mkdirSync(logs, { recursive: true });
  const jobs = listJobs([...new Set(names)], paths, selection);
  const ownJobs = jobs.toSorted((a, b) => b.seconds - a.seconds).filter((_job, index) => index % parts === part - 1);
  console.log(`\nRunning ${ownJobs.length} jobs, ${workers} at a time; their output is in .artifacts/tests\n`);
  const results = await performAll(ownJobs, { workers, maxHeavy }, (job) => perform(job, ownJobs.length === 1));
  if (runsOnlySpecs && results.every(({ ok, passed, skipped }) => ok && !passed && !skipped))
    fail('no test matches. To search the slower specs too, name their folder: npm test -- FOLDER --grep TITLE');
  if (values['save-durations']) saveDurations(results);
  printSummary(results, performance.now() - began);
  process.exit(results.every(({ ok }) => ok) ? 0 : 1);
};

await main();
