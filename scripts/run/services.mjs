import { bootstrapProduct } from '../build/bootstrap.mjs';
import { importProduct } from '../build/product.mjs';
import { readArguments } from '../shared/arguments.mjs';
import { fail } from '../shared/checkout.mjs';
import { onInterrupt, untilHandled } from '../shared/processes.mjs';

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

const { values } = readArguments(usage, {
  options: { replicas: { type: 'string', default: '1' }, 'first-port': { type: 'string', default: String(FIRST_PORT) } },
});
const replicas = Number(values.replicas);
const firstPort = Number(values['first-port']);
if (!/^[1-9]\d?$/.test(values.replicas)) fail(`--replicas must be a number from 1 to 99, not "${values.replicas}"\n\n${usage}`);
if (!/^[1-9]\d{0,4}$/.test(values['first-port']) || firstPort > HIGHEST_FIRST_PORT)
  fail(`--first-port must be a port number up to ${HIGHEST_FIRST_PORT}, not "${values['first-port']}"\n\n${usage}`);

const ignoreInterrupts = onInterrupt(0);
await bootstrapProduct();
const { environment, noteUnreadDotEnv } = await import('../shared/environment.mjs');
const { planProcesses } = await importProduct('testbed', 'plan');
const { runProcess } = await importProduct('service-kit', 'internal');
const { runProcesses } = await importProduct('standalone', 'processes/run-processes');
noteUnreadDotEnv();
Object.assign(process.env, environment('defaults', 'local'));

const [host, port, webhookUrl] = ['HOST', 'PORT', 'WEBHOOK_URL'].map((name) => process.env[name]?.trim() ?? '');
if (!/^[1-9]\d{0,4}$/.test(port) || Number(port) > 65_535) fail(`PORT must be a port number from 1 to 65535, not "${port}"`);
const planned = planProcesses({
  replicas,
  portOf: (service, replica) => firstPort + service + 10 * replica,
  gateway: { host, port: Number(port) },
  hasWebhook: Boolean(webhookUrl),
});
const processes = planned.map((entry) => ({ ...entry, args: ['--enable-source-maps', entry.program] }));
untilHandled(ignoreInterrupts);
await runProcess((stopping) => runProcesses(processes, stopping, 'other ports with PORT and --first-port'));
