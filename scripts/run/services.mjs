import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { bootstrapProduct } from '../build/bootstrap.mjs';
import { importProduct } from '../build/product.mjs';
import { isInterrupted, onInterrupt, startGroup } from '../shared/processes.mjs';

const DRAIN_MS = 10_000;
const POLL_MS = 100;
const FIRST_PORT = 8001;
const HIGHEST_FIRST_PORT = 64_000;

/** Replicas of a service are ten ports apart. */
const planFor = ({ replicas, firstPort }, gateway, hasWebhook) =>
  planProcesses({ replicas, portOf: (service, replica) => firstPort + service + 10 * replica, gateway, hasWebhook });

const usage = `Runs each service, the operations API and the gateway as separate processes, on RabbitMQ and PostgreSQL.

Usage: npm run start:services -- [--replicas N] [--first-port N]

  --replicas N     run N processes of each service (default 1); the gateway spreads requests over them
  --first-port N   the port of the first service (default ${FIRST_PORT})
  --help           show this

The services take ports in alphabetical order, followed by the operations API and, with WEBHOOK_URL, the webhook service.
Replicas of a service are 10 ports apart. PORT sets the port of the gateway.

The environment comes from the groups "defaults" and "local" of .env-cmdrc. Your own variables override them.
DATABASE_URL and AMQP_URL name the PostgreSQL and RabbitMQ servers. Ctrl-C drains and stops all processes.`;

const options = () => {
  try {
    const { values } = parseArgs({
      options: {
        replicas: { type: 'string', default: '1' },
        'first-port': { type: 'string', default: String(FIRST_PORT) },
        help: { type: 'boolean' },
      },
    });
    const { replicas, 'first-port': firstPort, help } = values;
    if (!/^[1-9]\d?$/.test(replicas)) throw new Error(`--replicas must be a number from 1 to 99, not "${replicas}"`);
    if (!/^[1-9]\d{0,4}$/.test(firstPort) || Number(firstPort) > HIGHEST_FIRST_PORT)
      throw new Error(`--first-port must be a port number up to ${HIGHEST_FIRST_PORT}, not "${firstPort}"`);
    return { help, layout: { replicas: Number(replicas), firstPort: Number(firstPort) } };
  } catch (error) {
    console.error(`ordermill: ${error.message}\n\n${usage}`);
    process.exit(1);
  }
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

const isReady = async (entry) => {
  try {
    return (await fetch(readinessUrl(entry), { signal: AbortSignal.timeout(2_000) })).ok;
  } catch {
    return false;
  }
};

const becomesReady = async (entry) => {
  while (!(await isReady(entry))) await delay(POLL_MS);
};

const firstToEnd = (running) =>
  Promise.race(running.map(async ({ name, group }) => ({ name, outcome: await group.exited.catch((error) => error.message) })));

/** Exits if a port is in use: another program there could be mistaken for a service. */
const refuseTakenPorts = async (planned) => {
  const taken = (await Promise.all(planned.map(async (entry) => ((await isTaken(entry)) ? [entry] : [])))).flat();
  if (taken.length === 0) return;
  const list = taken.map(({ name, port }) => `${port} (${name})`).join(', ');
  console.error(`ordermill: another program is using port ${list}. Stop it, or choose other ports with PORT and --first-port`);
  process.exit(1);
};

const main = async () => {
  const { environment, noteUnreadDotEnv } = await import('../shared/environment.mjs');
  noteUnreadDotEnv();
  const variables = environment('defaults', 'local');
  for (const name of ['HOST', 'PORT', 'WEBHOOK_URL']) variables[name] &&= variables[name].trim();
  if (!/^[1-9]\d{0,4}$/.test(variables.PORT) || Number(variables.PORT) > 65_535) {
    console.error(`ordermill: PORT must be a port number from 1 to 65535, not "${variables.PORT}"`);
    process.exit(1);
  }
  const planned = planFor(layout, { host: variables.HOST, port: Number(variables.PORT) }, Boolean(variables.WEBHOOK_URL));
  await refuseTakenPorts(planned);
  const running = launch(planned, variables);
  const ended = firstToEnd(running);

  const ready = Promise.all(running.map(becomesReady)).then(() => undefined);
  if ((await Promise.race([ended, ready])) === undefined) console.log(`ordermill ready on http://localhost:${variables.PORT}`);

  const { name, outcome } = await ended;
  if (isInterrupted()) return;
  console.error(`ordermill: ${name} ended unexpectedly (${outcome}); stopping the others`);
  await Promise.all(running.map(({ group }) => group.end(DRAIN_MS)));
  process.exit(1);
};

const { help, layout } = options();
if (help) {
  console.log(usage);
  process.exit(0);
}

onInterrupt(0, { graceMs: DRAIN_MS });
await bootstrapProduct();
const { planProcesses, readinessUrl } = await importProduct('testbed', 'plan');
const { isTaken } = await importProduct('testbed', 'free-ports');
await main();
