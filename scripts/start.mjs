import { text } from 'node:stream/consumers';
import { bootstrapProduct } from './build/bootstrap.mjs';
import { importProduct } from './build/product.mjs';
import { isCheckout, root } from './shared/checkout.mjs';
import { onInterrupt, startGroup, untilHandled } from './shared/processes.mjs';

const usage = `Starts the whole system in one process, with a PostgreSQL of its own. With a name, starts only that program, on your
PostgreSQL and RabbitMQ. In a project of your own, runs the code that you last built there.

Usage: npm start [-- OPTION]          in a checkout
       npx ordermill start [OPTION]   where the package is installed
       npx ordermill start NAME [--migrate | --revert]

  NAME        a service such as order, or gateway, operations or webhook
  --demo      run a shop with sample orders, in the folder demo inside the data directory
  --rabbitmq  run each service as a process, on a RabbitMQ of its own; add --without NAME to run one of them by hand
  --migrate   only bring the databases to the newest version
  --revert    only undo the newest migration of that program

Configure it with environment variables, such as PORT=9000 for another port, or DATA_DIR for another data directory.`;

// npm keeps the option of `npm start --demo` for itself, and passes it on only as this variable.
if (process.env.npm_config_demo === 'true') process.argv.push('--demo');
if (process.env.npm_config_rabbitmq === 'true') process.argv.push('--rabbitmq');

const options = process.argv.slice(2);
const hasName = options.length > 0 && !options[0].startsWith('-');
const isMigration = options.includes('--migrate') || options.includes('--revert');
const usesRabbitmq = options.includes('--rabbitmq');
// --rabbitmq checks its other options itself, and runs this file again with --servers-in when its servers have started.
const hasServers = options.includes('--servers-in');
const isHelp = options.includes('--help') || options.includes('-h');
const isPlain = options.join(' ') === '--migrate' || options.every((option) => option === '--demo');
const isValid = usesRabbitmq ? !isHelp && !isMigration && !hasName : hasServers || hasName || isPlain;
if (!isValid) {
  console[isHelp ? 'log' : 'error'](usage);
  process.exit(isHelp ? 0 : 1);
}

const ignoreInterrupts = onInterrupt(isMigration ? 1 : 0);
await bootstrapProduct({ quiet: hasServers });

const { findProject, startProject } = await importProduct('cli', 'project');
const project = findProject();

if (usesRabbitmq && isCheckout && !process.env.RABBITMQ_SERVER?.trim()) {
  const { child } = startGroup(process.execPath, ['scripts/run/find-rabbitmq.mjs'], { cwd: root, stdio: ['ignore', 'pipe', 2] });
  process.env.RABBITMQ_SERVER = await text(child.stdout);
}

if (project !== undefined) {
  untilHandled(ignoreInterrupts);
  await startProject(project, options);
} else if (hasName) {
  const { runOneService } = await importProduct('standalone', 'project/index');
  process.setSourceMapsEnabled(true);
  untilHandled(ignoreInterrupts);
  await runOneService({ services: [] });
} else {
  const { environment, noteUnreadDotEnv } = await import('./shared/environment.mjs');
  const { useDefaults } = await importProduct('standalone', 'project/settings');
  if (!hasServers) noteUnreadDotEnv();
  useDefaults(environment('defaults', 'embedded'));
  // --rabbitmq runs the main script again, without the word `start` that the command ordermill needs.
  if (!process.argv[1].endsWith('dev.mjs')) process.argv[1] = import.meta.filename;

  // Loading the libraries takes a moment.
  await importProduct('standalone', 'index');
  untilHandled(ignoreInterrupts);
  await importProduct('standalone', 'main');
}
