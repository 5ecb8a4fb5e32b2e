import { existsSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const unquoted = /(?<=(?:name|readlink|-f|^\.) )(\$0|\$PWD|\$SCRIPT_PATH|\$\{RABBITMQ_SCRIPTS_DIR\})/gm;

/** RabbitMQ's shell scripts leave their own path unquoted, so they would fail in a clone whose path has a space. */
export const quoteRabbitmqPaths = (scripts: string): void => {
  const present = ['rabbitmq-env', 'rabbitmq-defaults', 'rabbitmq-script-wrapper']
    .map((name) => join(scripts, name))
    .filter(existsSync);
  for (const file of present.map((path) => realpathSync(path))) {
    const text = readFileSync(file, 'utf8');
    rmSync(file); // it may be a hard link into micromamba's cache
    writeFileSync(file, text.replaceAll(unquoted, '"$1"').replace(/^SYS_PREFIX=(\/.*)/m, 'SYS_PREFIX="$1"'), { mode: 0o755 });
  }
};
