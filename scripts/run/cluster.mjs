// @ts-check
// Tests the Helm chart on a Kubernetes cluster of its own. The specs end in `.cluster.ts`, so that `npm test` does not find them.
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { bootstrap } from '../build/bootstrap.mjs';
import { readArguments } from '../shared/arguments.mjs';
import { fail, root } from '../shared/checkout.mjs';
import { isInterrupted, onInterrupt, run } from '../shared/processes.mjs';

const specs = readdirSync(join(root, 'tools/testbed/test/cluster'))
  .filter((file) => file.endsWith('.cluster.ts'))
  .map((file) => file.replace('.cluster.ts', ''));

const usage = `Tests the Helm chart on a one-node Kubernetes cluster. Needs root on Linux.

Usage: npm run test:cluster [-- SPEC ... --reuse-images]

  SPEC             ${specs.join(', ')}; by default all of them
  --reuse-images   keeps the images of the last run, which is enough if only the chart or the specs have changed`;

const { values, positionals } = readArguments(usage, {
  options: { 'reuse-images': { type: 'boolean', default: false } },
  allowPositionals: true,
});
const unknown = positionals.find((name) => !specs.includes(name));
if (unknown !== undefined) fail(`There is no spec "${unknown}"\n\n${usage}`);
const chosen = positionals.length > 0 ? positionals : specs;

const ignoreInterrupts = onInterrupt(130);
await bootstrap();
// Imported late, because it needs what bootstrap installs and builds.
const testbed = await import('@ordermill/testbed');

/** @type {import('@ordermill/testbed').DockerEngine | undefined} */
let engine;
const cleanUp = async () => void (await Promise.all([engine?.stop(), testbed.stopKubernetes()]));
ignoreInterrupts();
onInterrupt(130, { cleanUp });

/** @type {(step: string) => void} */
const report = (step) => console.log(`ordermill: ${step} (after ${Math.round(process.uptime())} s)`);

/** @type {() => Promise<number | string>} */
const test = async () => {
  report('checking and installing the tools');
  engine = await testbed.startDockerEngine();
  await testbed.checkKubernetesTools();
  Object.assign(process.env, engine.env);
  const images = await testbed.provideChartImages({ specs: chosen, reuse: values['reuse-images'], report });
  report('starting the cluster');
  const { loadImages, enter } = await testbed.startKubernetes();
  await loadImages(images);
  const logs = join(root, '.artifacts/cluster-logs');
  rmSync(logs, { recursive: true, force: true });
  mkdirSync(logs);
  report('running the specs; the logs of the pods are in .artifacts/cluster-logs');
  const node = [process.execPath, '--enable-source-maps', '--unhandled-rejections=strict'];
  // Without the fixture of the other specs, because the servers run in the cluster.
  const mocha = [
    'node_modules/mocha/bin/mocha.js',
    '--no-config',
    '--forbid-only',
    '--forbid-pending',
    '--timeout',
    '20m',
    '--exit',
  ];
  const files = chosen.map((name) => `tools/testbed/dist/test/cluster/${name}.cluster.js`);
  return run(enter.command, [...enter.args, ...node, ...mocha, ...files], { cwd: root, env: enter.env });
};

const outcome = await test().catch(async (/** @type {unknown} */ error) => {
  if (isInterrupted()) await new Promise(() => {});
  console.error(`ordermill: ${error instanceof Error ? error.message : String(error)}`);
  return 1;
});
await cleanUp();
report(outcome === 0 ? 'the cluster test passed' : 'the cluster test failed');
process.exit(outcome === 0 ? 0 : 1);
