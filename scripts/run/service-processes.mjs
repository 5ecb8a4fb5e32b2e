// Runs each service, the operations API and the gateway as a process. Call these functions when the product has been built.
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { importProduct } from '../build/product.mjs';
import { fail } from '../shared/checkout.mjs';
import { startGroup } from '../shared/processes.mjs';

export const DRAIN_MS = 10_000;
const POLL_MS = 100;

/**
 * Lists the processes and their ports. Replicas of a service are ten ports apart. Exits if a port is in use, because another program there
 * could be mistaken for a service.
 */
export const planServices = async (variables, { replicas, firstPort }) => {
  const { planProcesses } = await importProduct('testbed', 'plan');
  const { isTaken } = await importProduct('testbed', 'free-ports');
  const [host, port, webhookUrl] = ['HOST', 'PORT', 'WEBHOOK_URL'].map((name) => variables[name]?.trim());
  if (!/^[1-9]\d{0,4}$/.test(port) || Number(port) > 65_535) fail(`PORT must be a port number from 1 to 65535, not "${port}"`);
  const planned = planProcesses({
    replicas,
    portOf: (service, replica) => firstPort + service + 10 * replica,
    gateway: { host, port: Number(port) },
    hasWebhook: Boolean(webhookUrl),
  });
  const taken = (await Promise.all(planned.map(async (entry) => ((await isTaken(entry)) ? [entry] : [])))).flat();
  if (taken.length === 0) return planned;
  const list = taken.map((entry) => `${entry.port} (${entry.name})`).join(', ');
  const advice = taken.every(({ name }) => name === 'gateway')
    ? 'another port with PORT'
    : 'other ports with PORT and --first-port';
  return fail(`another program is using port ${list}. Stop it, or choose ${advice}`);
};

/** Starts the planned processes. `ready` resolves when all of them answer, and `ended` with the name and outcome of the first that ends. */
export const startServices = async (planned, variables) => {
  const { readinessUrl } = await importProduct('testbed', 'plan');
  const running = launch(planned, variables);
  const ready = Promise.all(planned.map((entry) => becomesReady(readinessUrl(entry)))).then(() => undefined);
  return { groups: running.map(({ group }) => group), ready, ended: firstToEnd(running) };
};

const prefix = (name, width, stream, write) => {
  const lines = createInterface({ input: stream, crlfDelay: Infinity });
  lines.on('line', (line) => write(`${name.padEnd(width)} | ${line}\n`));
};

const launch = (planned, variables) => {
  const width = Math.max(...planned.map(({ name }) => name.length));
  return planned.map((entry) => {
    const group = startGroup(process.execPath, ['--enable-source-maps', entry.program], {
      env: { ...variables, ...entry.env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    prefix(entry.name, width, group.child.stdout, (text) => process.stdout.write(text));
    prefix(entry.name, width, group.child.stderr, (text) => process.stderr.write(text));
    return { ...entry, group };
  });
};

const isReady = async (url) => {
  try {
    return (await fetch(url, { signal: AbortSignal.timeout(2_000) })).ok;
  } catch {
    return false;
  }
};

const becomesReady = async (url) => {
  while (!(await isReady(url))) await delay(POLL_MS);
};

const firstToEnd = (running) =>
  Promise.race(running.map(async ({ name, group }) => ({ name, outcome: await group.exited.catch((error) => error.message) })));
