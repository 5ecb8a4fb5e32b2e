// @ts-check
import { join } from 'node:path';
import { readArguments } from '../shared/arguments.mjs';
import { fail, root } from '../shared/checkout.mjs';
import { isInterrupted, onInterrupt, startGroup } from '../shared/processes.mjs';
import { describeSources, waitForChange } from '../shared/watch.mjs';
import { workspaces } from '../shared/workspaces.mjs';
import { findSpecs } from './selection.mjs';

/** Longer than the test runner waits for a spec that hangs, so that it can still kill that spec and stop its servers. */
const STOP_MS = 20_000;

const usage = `Runs specs as npm test does, and runs them again whenever you save a source file or a spec.

Usage: npm run test:watch -- FILE ... [--grep TITLE]

  FILE           a spec, the end of its path, or a folder
  --grep TITLE   only tests whose title has this text or regular expression`;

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
    if (group.child.exitCode === null) await group.end(STOP_MS);
    await ended;
  };
};

const { positionals } = readArguments(usage, { options: { grep: { type: 'string', short: 'g' } }, allowPositionals: true });
if (positionals.length === 0) fail(`name the spec to run\n\n${usage}`);
// This ends the process if a path names no spec.
findSpecs(positionals);

onInterrupt(0, { graceMs: STOP_MS });
const watched = workspaces().flatMap((workspace) => [`${workspace}/src`, `${workspace}/test`]);
let sources = describeSources(watched);
while (!isInterrupted()) {
  const stopTests = startTests();
  sources = await waitForChange(watched, sources);
  await stopTests();
  console.log('\nordermill: a file has changed; running the tests again');
}
