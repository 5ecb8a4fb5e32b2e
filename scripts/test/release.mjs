// @ts-check
// The tests before a release. They take long, so a step that fails does not stop the others. Arguments go to the cluster test.
import { root } from '../shared/checkout.mjs';
import { onInterrupt, run } from '../shared/processes.mjs';
import { newestNode, supportedNodes } from './selection.mjs';

/** Each step stops its servers or its cluster first. */
const STOP_MS = 60_000;

const steps = [
  ['scripts/test/main.mjs', 'release', 'layouts', 'versions', 'newest'],
  ...supportedNodes.map((major) => ['scripts/test/elsewhere.mjs', major]),
  ['scripts/test/elsewhere.mjs', newestNode, 'long'],
  ['scripts/run/cluster.mjs', ...process.argv.slice(2)],
];

onInterrupt(130, { graceMs: STOP_MS });
const failed = [];
for (const args of steps) {
  const outcome = await run(process.execPath, args, { cwd: root });
  if (outcome !== 0) failed.push(args.join(' '));
}
for (const command of failed) console.error(`ordermill: failed: node ${command}`);
process.exit(failed.length === 0 ? 0 : 1);
