import {
  checkEnvironment,
  cleanEnvironment,
  createLogger,
  type Environment,
  ExplainedError,
  readEnvironment,
  runProcess,
  serve,
} from '@ordermill/http-kit';
import { rabbitMqBus } from './bus.js';
import { changeSchema, type DatabaseSchema } from './database.js';
import type { ServiceModule } from './module.js';
import { createService, type Service } from './service.js';
import { authSettings, warnAboutStaticTokens } from '../auth/settings.js';
import { idempotencySettings, retentionSettings, runnerSettings } from '../config/settings.js';
import { subscribersOf } from '../config/webhook.js';
import { readShopSettings, warnAboutShopSettings } from '../config/shop.js';

/** Runs one service as a process, configured by its environment. Never resolves: the process exits. */
export const runService = (module: ServiceModule): Promise<never> =>
  runProgram(module, (env, stopping) => runUntil(stopping, module, env));

/** Runs a program that has a database. With `--migrate` or `--revert`, only changes the schema of the database. */
export const runProgram = (
  schema: DatabaseSchema,
  run: (env: Environment, stopping: AbortSignal) => Promise<void>,
): Promise<never> =>
  runProcess((stopping) => {
    const env = cleanEnvironment(process.env);
    switch (process.argv.slice(2).join(' ')) {
      case '':
        return run(env, stopping);
      case '--migrate':
        return changeSchema(schema, 'migrate', env, stopping);
      case '--revert':
        return changeSchema(schema, 'revert', env, stopping);
      default:
        throw new ExplainedError('Pass no options to run the program, or one to change only its database: --migrate or --revert');
    }
  });

const runUntil = async (stopping: AbortSignal, module: ServiceModule, env: Environment): Promise<void> => {
  checkEnvironment(env, [runnerSettings, authSettings, idempotencySettings, retentionSettings, module.settings]);
  const { HOST: host, PORT: port, DATABASE_URL, AMQP_URL, LOG_LEVEL } = readEnvironment(env, runnerSettings);
  const log = createLogger(LOG_LEVEL, { service: module.name });
  warnAboutStaticTokens(readEnvironment(env, authSettings), log);
  warnAboutShopSettings(readShopSettings(env, module.name), log);
  const bus = rabbitMqBus(module.name, module.catalog, AMQP_URL, log, subscribersOf(env));
  let service: Service | undefined;
  await serve(
    {
      host,
      port,
      log,
      stopping,
      steps: [
        ['service', () => service?.drain()],
        ['bus', () => bus.close()],
        ['database', () => service?.close()],
      ],
    },
    async (answerWith) => {
      service = await createService(module, { env, databaseUrl: DATABASE_URL, bus, log, stopping });
      // Orders can be placed while the broker is away.
      answerWith(service.listener);
      await service.attach();
      service.start();
    },
  );
};
