// @ts-check
// Runs each service, the operations API and the gateway as a process. Import this file only after the product has been built.
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { fail } from '../shared/checkout.mjs';
import { startPipedGroup } from '../shared/processes.mjs';
import { isTaken, planProcesses, readinessUrl } from './built.mjs';

/** @typedef {ReturnType<typeof planProcesses>} Plan */
/** @typedef {ReturnType<typeof startPipedGroup>} Group */
/** @typedef {{ groups: Group[], ready: Promise<undefined>, ended: Promise<{ name: string, outcome: string }> }} Running */

const POLL_MS = 100;

/**
 * Lists the processes and their ports. Replicas of a service are ten ports apart. Exits if a port is in use, because another program there
 * could be mistaken for a service.
 * @type {(variables: NodeJS.ProcessEnv, layout: { replicas: number, firstPort: number }) => Promise<Plan>}
 */
export const planServices = async (variables, { replicas, firstPort }) => {
  const [host = '', port = '', webhookUrl] = ['HOST', 'PORT', 'WEBHOOK_URL'].map((name) => variables[name]?.trim());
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

/**
 * Starts the planned processes. `ready` resolves when all of them answer, and `ended` with the name and outcome of the first that ends.
 * @type {(planned: Plan, variables: NodeJS.ProcessEnv) => Running}
 */
export const startServices = (planned, variables) => {
  const running = launch(planned, variables);
  const ready = Promise.all(planned.map((entry) => becomesReady(readinessUrl(entry)))).then(() => undefined);
  return { groups: running.map(({ group }) => group), ready, ended: firstToEnd(running) };
};

/** @type {(name: string, width: number, stream: NodeJS.ReadableStream, write: (text: string) => void) => void} */
const prefix = (name, width, stream, write) => {
  const lines = createInterface({ input: stream, crlfDelay: Infinity });
  lines.on('line', (line) => write(`${name.padEnd(width)} | ${line}\n`));
};

/** @type {(planned: Plan, variables: NodeJS.ProcessEnv) => { name: string, group: Group }[]} */
const launch = (planned, variables) => {
  const width = Math.max(...planned.map(({ name }) => name.length));
  return planned.map((entry) => {
    const group = startPipedGroup(process.execPath, ['--enable-source-maps', entry.program], { ...variables, ...entry.env });
    prefix(entry.name, width, group.child.stdout, (text) => process.stdout.write(text));
    prefix(entry.name, width, group.child.stderr, (text) => process.stderr.write(text));
    return { ...entry, group };
  });
};

/** @type {(url: string) => Promise<boolean>} */
const isReady = async (url) => {
  try {
    return (await fetch(url, { signal: AbortSignal.timeout(2_000) })).ok;
  } catch {
    return false;
  }
};

/** @type {(url: string) => Promise<void>} */
const becomesReady = async (url) => {
  while (!(await isReady(url))) await delay(POLL_MS);
};

/** @type {(running: ReturnType<typeof launch>) => Running['ended']} */
const firstToEnd = (running) =>
  Promise.race(running.map(async ({ name, group }) => ({ name, outcome: await group.exited.then(String, String) })));
