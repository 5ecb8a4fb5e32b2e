import { join } from 'node:path';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { repository, ShellCommand } from '../../../src/index.js';

export const example = join(repository, 'examples/nest-accounts');

/** Compiles a copy of the guide's example, and runs its test. */
export const testGuide = async (cwd: string, nodeOptions = ''): Promise<void> => {
  const env = { DATABASE_URL: await createEmptyDatabase(), AMQP_URL: undefined };
  await new ShellCommand(`npx tsc && node ${nodeOptions} --test dist/app.test.js`, { cwd, env }).succeeded();
};
