import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** RabbitMQ's shell scripts leave their own path unquoted, so they would fail in a clone whose path has a space. */
export const quoteRabbitmqPaths = (scripts: string): void => {
  const file = join(scripts, 'rabbitmq-env');
  if (!existsSync(file)) return;
  const unquoted = /(?<= )(\$SCRIPT_PATH|\$\{RABBITMQ_SCRIPTS_DIR\})/g;
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(unquoted, '"$1"'));
};
