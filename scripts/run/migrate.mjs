import { bootstrap } from '../build/bootstrap.mjs';
import { onInterrupt, run } from '../shared/processes.mjs';

const usage = `Changes the databases of all services.

Usage: npm run db:migrate   to the newest version
       npm run db:revert    undoes the newest migration of each service, and deletes the data that only this version has`;

const [flag, ...others] = process.argv.slice(2);
if (others.length > 0 || (flag !== '--migrate' && flag !== '--revert')) {
  const isHelp = process.argv.includes('--help');
  console[isHelp ? 'log' : 'error'](usage);
  process.exit(isHelp ? 0 : 1);
}

onInterrupt(130);
await bootstrap();
const { environment, noteUnreadDotEnv } = await import('../shared/environment.mjs');
noteUnreadDotEnv();
const { mainOf } = await import('@ordermill/testbed');
const { serviceNames } = await import('../../packages/contracts/dist/src/index.js');
const env = environment('defaults', 'local');

for (const name of [
  ...serviceNames.map((service) => `${service}-service`),
  ...(env.WEBHOOK_URL?.trim() ? ['webhook'] : []),
  'gateway',
]) {
  console.log(`ordermill: ${name} ${flag}`);
  const outcome = await run(process.execPath, ['--enable-source-maps', mainOf(name), flag], { env });
  if (outcome !== 0) {
    console.error(`ordermill: ${name} ${flag} failed (${outcome})`);
    process.exit(1);
  }
}
