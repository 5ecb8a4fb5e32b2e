// The library's command line works on one database, but a shop can have a database for each service.
import { types } from 'node:util';
import { CommandFailure, type ConnectionOptions, type Terminal } from '@ordermill/console/cli';
import type { ParsedCommand } from '@ordermill/eventing/internal';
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
        const { parseCommand } = await loadLibrary();
        const databases = await findDatabases(terminal.env);
        // All queues come first, because a running service sends its events at once.
        await runOnEach(databases, parseCommand(['create-queues']), terminal);
        await runOnEach(databases, parseCommand(['republish', `--since=${since}`]), terminal);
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
        const { parseCommand } = await loadLibrary();
        const command = parseCommand(service === undefined ? words : [...words, `--service=${service}`]);
        const [name] = command.positionals;
        if (name === 'sql') {
          if (!(await runOn(undefined, command, terminal))) throw new CommandFailure('The command sql failed.');
          return;
        }
        const databases = await findDatabases(terminal.env, service ?? inferService(command.positionals));
        const { to, type = [] } = command.values;
        if (name === 'republish' && to !== undefined) await checkReplayTypes(terminal.env, to, type);
        await runOnEach(databases, command, terminal);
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

/** Continues after a failure, because each service may have a role that can open only its own database. */
const runOnEach = async (databases: readonly ShopDatabase[], command: ParsedCommand, terminal: Terminal): Promise<void> => {
  const [name] = command.positionals;
  if (name === 'create-queues') await checkBroker(terminal);
  const isAboutSchema = name === 'migrate' || name === 'status';
  const failed: string[] = [];
  for (const database of databases) {
    if (database.service === 'gateway' && !isAboutSchema) continue; // it has no events
    if (!(await runOn(database, command, terminal))) failed.push(database.name);
  }
  if (failed.length > 0) throw new CommandFailure(`The command ${name} failed for ${failed.join(', ')}.`);
};

/** Refuses the virtual host of another shop, and marks an empty one, or the services would take its new queues for another shop's. */
const checkBroker = async ({ env, interrupted }: Terminal): Promise<void> => {
  const { checkVirtualHost, planTopology, shopTopology } = await import('@ordermill/operations/internal');
  const { withMarkedDatabase } = await import('../shop-databases.js');
  // The plan fails at once if the broker is down, while the check would wait.
  await planTopology(...shopTopology(env, 'ordermill'));
  await checkVirtualHost(await withMarkedDatabase(env), false, interrupted);
};

/** Resolves with true if the command succeeded. Each line of its output begins with the name of the database. */
const runOn = async (database: ShopDatabase | undefined, command: ParsedCommand, terminal: Terminal): Promise<boolean> => {
  const { runCommand, setAdvisedProgram } = await loadLibrary();
  setAdvisedProgram('ordermill eventing');
  const withName = (text: string): string => (database ? text.replaceAll(/^/gm, `${database.name} | `) : text);
  const print = (text: string): void => void terminal.stdout.write(`${withName(text)}\n`);
  const warn = (text: string): void => void terminal.stderr.write(`${withName(text)}\n`);
  const env = { ...terminal.env, DATABASE_URL: database?.url };
  try {
    return (await runCommand(command, { env, print, warn, signal: terminal.interrupted })) === 0;
  } catch (error) {
    terminal.interrupted.throwIfAborted();
    warn(types.isNativeError(error) ? error.message : String(error));
    return false;
  }
};

/** Loaded late, so that other commands start fast. */
const loadLibrary = () => import('@ordermill/eventing/internal');
