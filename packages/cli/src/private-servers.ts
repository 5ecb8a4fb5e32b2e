import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';

const isRunningIn = (folder: string): boolean => existsSync(join(folder, 'postgres/cluster/postmaster.pid'));

/**
 * DATABASE_URL and AMQP_URL of the shop that runs with `--rabbitmq` in DATA_DIR. There are none if the user has named a server, or if a shop
 * without that option runs there too, so that a command never mixes the servers of two shops.
 */
export const findPrivateServers = (env: NodeJS.ProcessEnv): NodeJS.Dict<string> => {
  const { DATA_DIR = '', DATABASE_URL, AMQP_URL } = env;
  const dataDir = DATA_DIR === '' ? '.data' : DATA_DIR;
  if (DATABASE_URL?.trim() || AMQP_URL?.trim() || isRunningIn(dataDir)) return {};
  const file = join(dataDir, 'rabbitmq/servers.env');
  if (!isRunningIn(join(dataDir, 'rabbitmq')) || !existsSync(file)) return {};
  return parseEnv(readFileSync(file, 'utf8'));
};
