import { existsSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import type { Environment } from '@ordermill/service-kit';
import { ExplainedError } from '@ordermill/service-kit/internal';

/** These come before the PATH, because Debian's /usr/sbin/rabbitmq-server changes the user, and can run only the system's node. */
const usualFolders = ['/usr/lib/rabbitmq/bin', '/usr/local/sbin', '/opt/homebrew/sbin'];

/** The path of `rabbitmq-server`. A clone's scripts download one, but a published package never fetches a program. */
export const findServer = (env: Environment): string => {
  const chosen = env['RABBITMQ_SERVER'];
  const folders = [...usualFolders, ...(env['PATH'] ?? '').split(delimiter)];
  const installed = folders.map((folder) => join(folder, chosen ?? 'rabbitmq-server'));
  const found = [...(chosen ? [chosen] : []), ...installed].find(existsSync);
  if (found) return resolve(found);
  if (chosen) throw new ExplainedError(`RABBITMQ_SERVER: ${chosen} does not exist`);
  throw new ExplainedError(
    `--rabbitmq found no RabbitMQ. Install it with "${chooseInstaller()}", or set RABBITMQ_SERVER to the path of rabbitmq-server`,
  );
};

const chooseInstaller = (): string => {
  if (process.platform === 'darwin') return 'brew install rabbitmq';
  if (existsSync('/etc/debian_version')) return 'sudo apt-get install rabbitmq-server';
  return 'micromamba install --channel conda-forge rabbitmq-server';
};
