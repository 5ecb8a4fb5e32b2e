// @ts-check
// Runs `npm test` as on somebody else's machine. The first argument may be a major version of Node, and the others go to `npm test`.
import { delimiter, dirname, join } from 'node:path';
import { bootstrap } from '../build/bootstrap.mjs';
import { fail, root } from '../shared/checkout.mjs';
import { onInterrupt, run } from '../shared/processes.mjs';
import { newestNode } from './selection.mjs';

/** After Ctrl-C, the runner needs time to stop its servers. */
const STOP_MS = 60_000;

/** @type {(major: string) => Promise<string>} */
const provideNode = async (major) => {
  if (process.versions.node.startsWith(`${major}.`)) return process.execPath;
  await bootstrap();
  const { fromCondaForge } = await import('@ordermill/testbed');
  try {
    return join(fromCondaForge(`nodejs=${major}`), 'node');
  } catch (error) {
    return fail(`could not get Node ${major}. ${String(error)}`);
  }
};

onInterrupt(130, { graceMs: STOP_MS });
const args = process.argv.slice(2);
const major = /^\d+$/.test(args[0] ?? '') ? String(args.shift()) : newestNode;
const node = await provideNode(major);
const env = {
  ...process.env,
  PATH: [dirname(node), process.env.PATH].join(delimiter),
  // Turkish has a decimal comma, and its lower case of "I" is not "i". The Chatham Islands are 12:45 or 13:45 ahead of UTC.
  LC_ALL: 'tr_TR.UTF-8',
  TZ: 'Pacific/Chatham',
  NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --require ${JSON.stringify(join(root, 'scripts/test/coarse-clock.cjs'))}`,
};
console.log(`Testing on Node ${major}, with LC_ALL=${env.LC_ALL}, TZ=${env.TZ} and a coarse clock`);
const outcome = await run(node, ['scripts/test/main.mjs', ...args], { cwd: root, env });
process.exit(outcome === 0 ? 0 : 1);
