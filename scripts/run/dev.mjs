// @ts-check
import { join } from 'node:path';
import { root } from '../shared/checkout.mjs';
import { isInterrupted, onInterrupt, startGroup } from '../shared/processes.mjs';
import { describeSources, waitForChange } from '../shared/watch.mjs';
import { publishedPackages } from '../shared/workspaces.mjs';

const DRAIN_MS = 10_000;

const usage = `Runs the shop as npm start does, and rebuilds and restarts it when a source file or .env-cmdrc changes.

Usage: npm run dev [-- OPTION ...]

  --demo       run a shop with sample orders
  --rabbitmq   run each service as a process, on servers that do not restart; add --without NAME to run one service by hand

The data stays between restarts, so an edit of a migration or of the library's SQL functions takes effect only in new databases.
Types are not checked; npm run build does that.`;

const watched = [
  ...publishedPackages().map((name) => `packages/${name}/src`),
  ...['public', 'index.html', 'vite.config.ts'].map((path) => `packages/portal/${path}`),
  '.env-cmdrc',
];

/** @type {(sources: string) => string} */
const sqlIn = (sources) =>
  sources
    .split('\n')
    .filter((line) => line.includes('.sql '))
    .join('\n');

/**
 * Starts the shop, and returns a function that stops it. If the build or the start fails, the next change starts it again.
 * @type {(options: readonly string[]) => () => Promise<void>}
 */
const startShop = (options) => {
  const group = startGroup(process.execPath, [join(root, 'scripts/start.mjs'), ...options]);
  let isStopping = false;
  const ended = group.exited.then((outcome) => {
    if (!isStopping && !isInterrupted()) console.error(`ordermill: the shop ended (${outcome}). Save a file to start it again`);
  });
  return async () => {
    isStopping = true;
    if (group.child.exitCode === null) await group.end(DRAIN_MS);
    await ended;
  };
};

const options = process.argv.slice(2);
// This import never returns. It starts the servers, and then runs this file again with --servers-in.
const usesRabbitmq = options.includes('--rabbitmq') || process.env.npm_config_rabbitmq === 'true';
if (usesRabbitmq && !options.includes('--help')) await import('../start.mjs');
if (!options.includes('--servers-in') && options.some((option) => option !== '--demo')) {
  if (options.includes('--help')) {
    console.log(usage);
    process.exit(0);
  }
  console.error(`ordermill: unexpected "${options.join(' ')}"\n\n${usage}`);
  process.exit(1);
}

onInterrupt(0, { graceMs: DRAIN_MS });
let sources = describeSources(watched);
while (!isInterrupted()) {
  const stopShop = startShop(options);
  const changed = await waitForChange(watched, sources);
  console.log('ordermill: a file has changed; restarting');
  if (sqlIn(changed) !== sqlIn(sources))
    console.error(
      'ordermill: existing databases keep their SQL functions until the next schema version. Try the edit with a new DATA_DIR',
    );
  sources = changed;
  await stopShop();
}
