// @ts-check
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { withLock } from '../build/lock.mjs';
import { fail, root } from '../shared/checkout.mjs';
import { isInterrupted, onInterrupt, startGroup } from '../shared/processes.mjs';
import { describeSources, waitForChange } from '../shared/watch.mjs';
import { workspaces } from '../shared/workspaces.mjs';
import { findSpecs } from './selection.mjs';

const usage = `Runs specs as npm test does, and runs them again whenever you save a source file or a spec.

Usage: npm run test:watch -- FILE ... [--grep TITLE]

  FILE           a spec, the end of its path, or a folder
  --grep TITLE   only tests whose title has this text or regular expression`;

const readArguments = () => {
  try {
    return parseArgs({
      options: { grep: { type: 'string', short: 'g' }, help: { type: 'boolean', short: 'h' } },
      allowPositionals: true,
    });
  } catch (error) {
    return fail(`${/** @type {Error} */ (error).message}\n\n${usage}`);
  }
};

/**
 * Starts the tests, and returns a function that stops them.
 * @type {() => () => Promise<void>}
 */
const startTests = () => {
  const group = startGroup(process.execPath, [join(root, 'scripts/test/main.mjs'), ...process.argv.slice(2)]);
  let isStopping = false;
  const ended = group.exited.then(() => {
    if (!isStopping && !isInterrupted()) console.log('ordermill: save a file to run the tests again, or press Ctrl-C to stop');
  });
  return async () => {
    isStopping = true;
    // The lock lets a build finish first, because an interrupted compiler would not know which files it has already written.
    if (group.child.exitCode === null) await withLock(() => group.end());
    await ended;
  };
};

const { values, positionals } = readArguments();
if (values.help) {
  console.log(usage);
  process.exit(0);
}
if (positionals.length === 0) fail(`name the spec to run\n\n${usage}`);
// This ends the process if a path names no spec.
findSpecs(positionals, { withLong: true });

onInterrupt(0);
const watched = workspaces().flatMap((workspace) => [`${workspace}/src`, `${workspace}/test`]);
let sources = describeSources(watched);
while (!isInterrupted()) {
  const stopTests = startTests();
  sources = await waitForChange(watched, sources);
  await stopTests();
  console.log('\nordermill: a file has changed; running the tests again');
}
