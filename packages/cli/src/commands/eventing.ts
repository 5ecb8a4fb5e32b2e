// The library's command line works on one database, but a shop can have a database for each service.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { parseArgs, types } from 'node:util';
import { CommandFailure, type ConnectionOptions, type Terminal } from '@ordermill/console/cli';
import type { Command } from 'commander';
import type * as ShopDatabases from '../shop-databases.js';
import type { ShopDatabase } from '../shop-databases.js';

export const addEventingCommands = (program: Command, terminal: Terminal): void => {
  program
    .command('restore-queues')
    .summary('After a restore, create all queues and send recent events again.')
    .description(
      'After a restore, create the queues of all services at AMQP_URL, and send their recent events again. ' +
        'Services skip the events that they have handled, so this is safe to repeat.',
    )
    .requiredOption('--since <time>', 'time of the first event, such as 2026-11-30T02:00Z')
    .action(({ since }: { readonly since: string }) =>
      withShopDatabases(program, terminal, async ({ findDatabases }) => {
        const databases = await findDatabases(terminal.env);
        // All queues come first, because a running service sends its events at once.
        await runOnEach(databases, ['create-queues'], terminal);
        await runOnEach(databases, ['republish', `--since=${since}`], terminal);
      }),
    );

  program
    .command('eventing')
    .description("Run a command of the library @ordermill/eventing on each of the shop's databases at DATABASE_URL.")
    .argument('<command...>', 'the command and its options, such as status, migrate, or republish --since TIME')
    .option('--service <name>', 'only this service')
    .allowUnknownOption()
    .action((words: readonly string[], { service }: { readonly service?: string }) =>
      withShopDatabases(program, terminal, async ({ checkReplayTypes, findDatabases }) => {
        if (words[0] === 'sql') {
          if (!(await runLibrary(words, terminal))) throw new CommandFailure('The command sql failed.');
          return;
        }
        const databases = await findDatabases(terminal.env, service ?? inferService(words));
        const replay = parseReplay(words);
        if (replay) await checkReplayTypes(terminal.env, replay.to, replay.types);
        await runOnEach(databases, service === undefined ? words : [...words, `--service=${service}`], terminal);
      }),
    );
};

/** Runs a command that uses the servers instead of the API. The drivers are loaded late, so that other commands start fast. */
export const withShopDatabases = async (
  program: Command,
  { interrupted }: Terminal,
  work: (shop: typeof ShopDatabases) => Promise<void>,
): Promise<void> => {
  interrupted.throwIfAborted();
  if (program.opts<ConnectionOptions>().url !== undefined)
    throw new CommandFailure('This command does not use --url. Set DATABASE_URL as for the shop.');
  try {
    await work(await import('../shop-databases.js'));
  } catch (error) {
    interrupted.throwIfAborted();
    throw types.isNativeError(error) ? new CommandFailure(error.message, { cause: error }) : error;
  }
};

/** The service that a command without --service is about, or undefined if the command is for all services. */
const inferService = (words: readonly string[]): string | undefined => {
  const [command, action, consumer = ''] = words;
  if (command === 'consumers' && action === 'remove' && /^\w/.test(consumer)) return consumer.split('.')[0];
  if (words.some((word) => /^(?:discard|erase|remove|stop)$/i.test(word.trim())))
    throw new CommandFailure('This command changes the data of one service. Name its service with --service.');
  return undefined;
};

/** The target of `republish --to`, or undefined for another command. The library reports options that are malformed. */
const parseReplay = (words: readonly string[]): { readonly to: string; readonly types: readonly string[] } | undefined => {
  const options = { to: { type: 'string' }, type: { type: 'string', multiple: true } } as const;
  const { to, type = [] } = parseArgs({ args: [...words], options, strict: false }).values;
  if (words[0] !== 'republish' || typeof to !== 'string') return undefined;
  return { to, types: type.filter((each) => typeof each === 'string') };
};

/** Continues after a failure, because each service may have a role that can open only its own database. */
const runOnEach = async (databases: readonly ShopDatabase[], words: readonly string[], terminal: Terminal): Promise<void> => {
  const [command] = words;
  if (command === 'create-queues') await checkBroker(terminal);
  const isAboutSchema = command === 'migrate' || command === 'status';
  const failed: string[] = [];
  for (const database of databases) {
    if (database.service === 'gateway' && !isAboutSchema) continue; // it has no events
    if (!(await runLibrary(words, terminal, database))) failed.push(database.name);
  }
  if (failed.length > 0) throw new CommandFailure(`The command ${command} failed for ${failed.join(', ')}.`);
};

/** Refuses the virtual host of another shop, and marks an empty one, or the services would take its new queues for another shop's. */
const checkBroker = async ({ env, interrupted }: Terminal): Promise<void> => {
  const { checkVirtualHost, planTopology, shopTopology } = await import('@ordermill/operations');
  const { withMarkedDatabase } = await import('../shop-databases.js');
  // The plan fails at once if the broker is down, while the check would wait.
  await planTopology(...shopTopology(env, 'ordermill'));
  await checkVirtualHost(await withMarkedDatabase(env), false, interrupted);
};

/** Resolves with true if the command succeeded. Each line of its output begins with the name of the database. */
const runLibrary = async (words: readonly string[], terminal: Terminal, database?: ShopDatabase): Promise<boolean> => {
  const file = fileURLToPath(new URL('cli.js', import.meta.resolve('@ordermill/eventing')));
  const env = { ...terminal.env, DATABASE_URL: database?.url };
  const child = spawn(process.execPath, [file, ...words], { env, signal: terminal.interrupted });
  for (const stream of ['stdout', 'stderr'] as const) {
    createInterface({ input: child[stream] }).on('line', (line) => {
      const text = line.replaceAll('npx @ordermill/eventing', 'ordermill eventing');
      terminal[stream].write(database ? `${database.name} | ${text}\n` : `${text}\n`);
    });
  }
  await once(child, 'close');
  return child.exitCode === 0;
};
