import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';

const isRunningIn = (folder: string): boolean => existsSync(join(folder, 'postgres/cluster/postmaster.pid'));

/**
 * The settings that lead commands to the shop that runs with `--rabbitmq`. They find its PostgreSQL in DATA_DIR, as after plain `npm start`.
 * There are none if the user has named a server, or if a plain shop runs too, so that a command never mixes the servers of two shops.
 */
export const findPrivateServers = ({ DATA_DIR = '', DATABASE_URL, AMQP_URL }: NodeJS.ProcessEnv): NodeJS.Dict<string> => {
  const dataDir = DATA_DIR.trim() === '' ? '.data' : DATA_DIR;
  if (DATABASE_URL?.trim() || AMQP_URL?.trim() || isRunningIn(dataDir)) return {};
  const folder = join(dataDir, 'rabbitmq');
  const file = join(folder, 'servers.env');
  if (!isRunningIn(folder) || !existsSync(file)) return {};
  return { DATA_DIR: folder, AMQP_URL: parseEnv(readFileSync(file, 'utf8'))['AMQP_URL'] };
};
