// Chooses the program that runs the services of `--rabbitmq`.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ExplainedError } from '@ordermill/service-kit/internal';
import type { Module } from '../own-services.js';
import { runServicesUntil } from '../project/run-all-services.js';
import { runOnRabbitmq } from './run-on-rabbitmq.js';

/** npm keeps the option of `npm start --rabbitmq` for itself, and passes it on only as a variable. */
export const isAskedForRabbitmq = (): boolean =>
  process.argv.includes('--rabbitmq') || process.argv.includes('--servers-in') || process.env.npm_config_rabbitmq === 'true';

/** For a program that calls `runStandalone`. */
export const runAsProcesses = (stopping: AbortSignal, services: readonly Module[] = []): Promise<void> => {
  const [, main = ''] = process.argv;
  if (services.length > 0) return runOnRabbitmq(stopping, { program: [findRunAll(dirname(main))], hasDemo: false });
  // The built-in shop needs no further file: its program runs again when the servers have started.
  if (!process.argv.includes('--servers-in')) return runOnRabbitmq(stopping, { program: [main], hasDemo: true });
  return runServicesUntil(stopping, { services, program: new URL('../project/service-program.js', import.meta.url) });
};

export const findRunAll = (folder: string): string => {
  const file = join(folder, 'run-all.js');
  if (existsSync(file) && readFileSync(file, 'utf8').includes('runAllServices')) return file;
  throw new ExplainedError(
    `--rabbitmq runs your services with ${file}, which must call runAllServices. Copy src/run.ts from examples/own-shop and ` +
      'src/run-all.ts from examples/minimal-shop, both in a clone of Ordermill, beside the source of your program',
  );
};
