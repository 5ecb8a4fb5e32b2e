import { bootstrapProduct } from '../build/bootstrap.mjs';
import { importProduct, productFile } from '../build/product.mjs';
import { fail } from '../shared/checkout.mjs';
import { onInterrupt, run } from '../shared/processes.mjs';

const usage = `Changes the databases of the programs that you name, such as order-service.

Usage: npm run db:migrate [-- NAME ...]   to the newest version; without a name, all of them
       npm run db:revert -- NAME ...      undoes the newest migration of each, and deletes the data that only this version has`;

const [flag, ...named] = process.argv.slice(2);
if (named.some((name) => name.startsWith('-')) || (flag !== '--migrate' && flag !== '--revert')) {
  const isHelp = process.argv.includes('--help');
  console[isHelp ? 'log' : 'error'](usage);
  process.exit(isHelp ? 0 : 1);
}
if (flag === '--revert' && named.length === 0)
  fail('db:revert deletes data, so it needs the name of a service, as in: npm run db:revert -- order-service');

onInterrupt(130);
await bootstrapProduct();
const { environment, noteUnreadDotEnv } = await import('../shared/environment.mjs');
noteUnreadDotEnv();
const { serviceNames } = await importProduct('contracts', 'internal');
const env = environment('defaults', 'local');

const programs = [...serviceNames.map((service) => `${service}-service`), 'webhook', 'gateway'];
const unknown = named.find((name) => !programs.includes(name));
if (unknown !== undefined) fail(`there is no program "${unknown}" with a database. Names: ${programs.join(', ')}`);
const inUse = programs.filter((name) => name !== 'webhook' || env.WEBHOOK_URL?.trim());

for (const name of named.length > 0 ? named : inUse) {
  console.log(`ordermill: ${name} ${flag}`);
  const outcome = await run(process.execPath, ['--enable-source-maps', productFile(name, 'main'), flag], { env });
  if (outcome !== 0) fail(`${name} ${flag} failed (${outcome})`);
}
