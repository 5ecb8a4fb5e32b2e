import { basename } from 'node:path';
import type { Subscribers } from '@ordermill/eventing';
import type { EventBus } from '@ordermill/eventing/event-sourcing';
import { setAdvisedProgram } from '@ordermill/eventing/internal';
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
import { changeSchema, type DatabaseSchema, failIfStopped } from './database.js';
import type { ServiceModule } from './module.js';
import { createService, createTypeOrmService } from './create-service.js';
import type { Service } from './service-parts.js';
import { VirtualHostGuard } from './virtual-host.js';
import { isTypeOrmService, type TypeOrmService } from '../typeorm/definition.js';
import { shopDatabaseSettings } from '../config/databases.js';
import { approvalSettings } from '../config/service-names.js';
import { authSettings, warnAboutProvider, warnAboutStaticTokens } from '../auth/settings.js';
import { idempotencySettings, retentionSettings, runnerSettings } from '../config/settings.js';
import { subscribersOf } from '../config/subscribers.js';
import { requiredShopSettings, shopSettings } from '../config/shop.js';

export interface RunServiceOptions {
  /** Queues of other services to create before this one publishes, beyond those for WEBHOOK_URL and ORDER_APPROVALS. */
  readonly subscribers?: Subscribers;
}

/**
 * Runs one service as a process, configured by its environment. Never resolves: the process exits.
 *
 * @example
 * await runService(orderModule);
 */
export const runService = (module: ServiceModule | TypeOrmService, options: RunServiceOptions = {}): Promise<never> =>
  runProgram(module, (env, stopping) => runUntil(stopping, module, env, options));

/** Runs a program that has a database. With `--migrate` or `--revert`, only changes the schema of the database. */
export const runProgram = (
  schema: DatabaseSchema,
  run: (env: Environment, stopping: AbortSignal) => Promise<void>,
): Promise<never> =>
  runProcess((stopping) => {
    adviseShopCommands();
    const env = cleanEnvironment(process.env);
    const args = process.argv.slice(2);
    if (args.includes('--help') || args.includes('-h')) {
      process.stdout.write(usageOf(schema.name));
      return Promise.resolve();
    }
    switch (args.join(' ')) {
      case '':
        return run(env, stopping);
      case '--migrate':
        return failIfStopped(changeSchema(schema, 'migrate', env, stopping), stopping);
      case '--revert':
        return failIfStopped(changeSchema(schema, 'revert', env, stopping), stopping);
      default:
        throw new ExplainedError('Pass no options to run the program, or one to change only its database: --migrate or --revert');
    }
  });

const usageOf = (name: string): string => `Runs the service "${name}" as a process of its own, until it gets SIGINT or SIGTERM.

Usage: ${basename(process.argv[1] ?? name)} [--migrate | --revert]

  --migrate    only bring its database to the newest version
  --revert     only undo its newest migration, which deletes the data that only this version has
  -h, --help   show this

Configure it with environment variables, such as DATABASE_URL, AMQP_URL, HOST and PORT. At its start, it names each one that is
missing or invalid. The page "Settings" of the manual lists them all.
`;

const runUntil = async (
  stopping: AbortSignal,
  module: ServiceModule | TypeOrmService,
  env: Environment,
  options: RunServiceOptions,
): Promise<void> => {
  // An added service stores no responses, and needs the settings for authentication only if it has routes.
  const coreSettings = isTypeOrmService(module) ? [] : [authSettings, idempotencySettings];
  checkEnvironment(env, [
    runnerSettings,
    shopDatabaseSettings,
    ...coreSettings,
    shopSettings,
    requiredShopSettings([module]),
    retentionSettings,
    approvalSettings,
    module.settings,
  ]);
  const { HOST: host, PORT: port, DATABASE_URL, AMQP_URL, LOG_LEVEL } = readEnvironment(env, runnerSettings);
  const log = createLogger(LOG_LEVEL, { service: module.name });
  const subscribers = { ...subscribersOf(env), ...options.subscribers };
  const common = { env, databaseUrl: DATABASE_URL, broker: AMQP_URL, subscribers, log, stopping };
  const guard = new VirtualHostGuard(AMQP_URL, { env, log });
  let bus: EventBus | undefined;
  let service: Service | undefined;
  const create = (): Promise<Service> => {
    if (isTypeOrmService(module)) return createTypeOrmService(module, common);
    const auth = readEnvironment(env, authSettings);
    warnAboutStaticTokens(auth, log);
    warnAboutProvider(auth, log, stopping);
    bus = rabbitMqBus(module.name, module.catalog, AMQP_URL, log, subscribers, guard);
    return createService(module, { ...common, bus });
  };
  await serve(
    {
      host,
      port,
      log,
      stopping: AbortSignal.any([stopping, guard.refused]),
      steps: [
        ['service', () => service?.drain()],
        ['bus', () => bus?.close()],
        ['database', () => service?.close()],
      ],
    },
    async (answerWith) => {
      service = await create();
      guard.acceptDatabases();
      // Orders can be placed while the broker is away.
      answerWith(service.listener);
      if (isTypeOrmService(module)) await guard.verify(stopping);
      await service.attach();
      service.start();
    },
  );
  guard.refused.throwIfAborted();
};

/**
 * Makes the messages of this process advise `ordermill eventing`, because the library's own command would take the shop's DATABASE_URL for
 * the database of one service. Pass `dataDir` if the process does not use the DATA_DIR of its environment.
 */
export const adviseShopCommands = (dataDir?: string): void =>
  setAdvisedProgram(dataDir === undefined ? 'ordermill eventing' : `DATA_DIR=${JSON.stringify(dataDir)} ordermill eventing`);

/** For the words of a command that a person is advised to run. */
export const quoteForShell = (word: string): string => (/^[\w@=./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
