import { parseArgs } from 'node:util';
import { bootstrapProduct } from '../build/bootstrap.mjs';
import { isInterrupted, onInterrupt } from '../shared/processes.mjs';

const DRAIN_MS = 10_000;
const FIRST_PORT = 8001;
const HIGHEST_FIRST_PORT = 64_000;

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

const { help, layout } = options();
if (help) {
  console.log(usage);
  process.exit(0);
}

onInterrupt(0, { graceMs: DRAIN_MS });
await bootstrapProduct();
const { planServices, startServices } = await import('./service-processes.mjs');
const { environment, noteUnreadDotEnv } = await import('../shared/environment.mjs');
noteUnreadDotEnv();
const variables = environment('defaults', 'local');
const { groups, ready, ended } = startServices(await planServices(variables, layout), variables);
if ((await Promise.race([ended, ready])) === undefined)
  console.log(`ordermill ready on http://localhost:${variables.PORT.trim()}`);

const { name, outcome } = await ended;
if (!isInterrupted()) {
  console.error(`ordermill: ${name} ended unexpectedly (${outcome}); stopping the others`);
  await Promise.all(groups.map((group) => group.end(DRAIN_MS)));
  process.exit(1);
}
