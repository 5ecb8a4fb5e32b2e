import { bootstrapProduct } from './build/bootstrap.mjs';
import { importProduct } from './build/product.mjs';
import { onInterrupt, untilHandled } from './shared/processes.mjs';

const usage = `Starts the whole system in one process, with a PostgreSQL of its own.

Usage: npm start [-- OPTION]          in a checkout
       npx ordermill start [OPTION]   where the package is installed

  --demo      run a shop with sample orders, in the folder demo inside the data directory
  --migrate   only bring the databases to the newest version

Configure it with environment variables, such as PORT=9000 for another port, or DATA_DIR for another data directory.`;

// npm keeps the option of `npm start --demo` for itself, and passes it on only as this variable.
if (process.env.npm_config_demo === 'true') process.argv.push('--demo');

const options = process.argv.slice(2);
const isMigration = options.join(' ') === '--migrate';
if (!isMigration && options.some((option) => option !== '--demo')) {
  const isHelp = options.includes('--help') || options.includes('-h');
  console[isHelp ? 'log' : 'error'](usage);
  process.exit(isHelp ? 0 : 1);
}

const ignoreInterrupts = onInterrupt(isMigration ? 1 : 0);
await bootstrapProduct();

const { environment, noteUnreadDotEnv } = await import('./shared/environment.mjs');
noteUnreadDotEnv();
Object.assign(process.env, environment('defaults', 'embedded'));

// Loading the libraries takes a moment.
await importProduct('standalone', 'index');
untilHandled(ignoreInterrupts);
await importProduct('standalone', 'main');
