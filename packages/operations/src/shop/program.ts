import { type ConsoleFlags, readConsoleFlags } from '@ordermill/console/cli';
import { openConsole } from '@ordermill/console/internal';
import { adviseShopCommands, ExplainedError, runProcess } from '@ordermill/service-kit/internal';
import { runService } from './service.js';
import { shopNamespace } from './shop.js';
import { Operations } from './shop-console.js';

const asService = `Without --database it runs as the operations service of Ordermill, behind its gateway. Then it reads the same environment variables as
the other services: DATABASE_URL, AMQP_URL, HOST, PORT, AUTH_MODE and so on.`;

/** The program `ordermill-operations`. Never resolves: the process exits. */
export const runConsole = (args: readonly string[] = process.argv.slice(2)): Promise<never> => {
  const flags = readConsoleFlags('ordermill-operations', args, () => asService);
  if (flags.database) return openShopConsole(flags);
  return runProcess((stopping) => {
    if ((flags.namespace ?? shopNamespace) !== shopNamespace)
      throw new ExplainedError('--namespace: needs --database. See --help.');
    adviseShopCommands();
    return runService({ ...process.env, ...(flags.readOnly && { OPERATIONS_READ_ONLY: 'true' }) }, stopping);
  });
};

/** Serves the console with the shop's additions on this machine. Never resolves: the process exits. */
export const openShopConsole = (flags: ConsoleFlags): Promise<never> =>
  runProcess((stopping) => openConsole(flags, (options) => new Operations(options), stopping));
