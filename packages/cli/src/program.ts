import { readFileSync } from 'node:fs';
import { Command, CommanderError } from 'commander';
import { z } from 'zod';
import { connect, type ConnectionOptions } from './client.js';
import { addConsoleCommand } from './commands/console.js';
import { addConsumerCommands } from './commands/consumers.js';
import { addDeadLetterCommands } from './commands/dead-letters.js';
import { addEventCommands } from './commands/events.js';
import { addJourneyCommand } from './commands/journey.js';
import { addKeyCommands } from './commands/keys.js';
import { addOrderCommands } from './commands/orders.js';
import { addProjectionCommands } from './commands/projections.js';
import { addReplayCommands } from './commands/replays.js';
import { addSagaCommands } from './commands/sagas.js';
import { addScheduleCommands } from './commands/schedules.js';
import { addStatusCommand } from './commands/status.js';
import { addTimerCommands } from './commands/timers.js';
import { addTopologyCommands } from './commands/topology.js';
import { addUserCommands } from './commands/users.js';
import { cleanArguments, code, relaxChoices } from './input.js';
import { CommandFailure, type Terminal } from './terminal.js';

const interruptedCode = 130;

/** Runs a command and resolves with its exit code: 0, 1 after a failure, 130 after an interrupt. */
export const run = async (args: readonly string[], terminal: Terminal): Promise<number> => {
  try {
    const program = createProgram(terminal);
    await program.parseAsync(cleanArguments(program, args), { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode;
    const isInterrupt = terminal.interrupted.aborted && error instanceof Error && error.name === 'AbortError';
    if (!isInterrupt) {
      terminal.stderr.write(`ordermill: ${describe(error)}\n`);
      return 1;
    }
  }
  return terminal.interrupted.aborted ? interruptedCode : 0;
};

const describe = (error: unknown): string => {
  if (error instanceof CommandFailure) return error.message;
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
};

export const createProgram = (terminal: Terminal): Command => {
  const program = new Command('ordermill')
    .description('Operate Ordermill: check the system, follow orders, and handle failed messages.')
    .version(version(), '--version', 'print the version')
    .option('--url <url>', 'address of Ordermill (default: ORDERMILL_URL, or HOST and PORT)')
    .option('--token <token>', 'token of an admin (default: ORDERMILL_TOKEN, or the first admin in AUTH_STATIC_TOKENS)')
    .option('--namespace <name>', 'namespace of the services; commands fail if the console serves a different one', code)
    .option('--json', 'print machine-readable JSON')
    .helpOption('-h, --help', 'show this help')
    .helpCommand('help [command]', 'Show the help of a command.')
    .configureHelp({ showGlobalOptions: true })
    .configureOutput({
      writeOut: (text) => void terminal.stdout.write(text),
      writeErr: (text) => void terminal.stderr.write(text),
    })
    .showHelpAfterError('Add --help to see all options.')
    .exitOverride();
  const session = () => connect(program.opts<ConnectionOptions>(), terminal);
  addStatusCommand(program, session);
  addOrderCommands(program, session);
  addJourneyCommand(program, session);
  addDeadLetterCommands(program, session);
  addConsumerCommands(program, session);
  addScheduleCommands(program, session);
  addTimerCommands(program, session);
  addSagaCommands(program, session);
  addEventCommands(program, session);
  addReplayCommands(program, session);
  addProjectionCommands(program, session);
  addUserCommands(program, session);
  addKeyCommands(program, terminal);
  addTopologyCommands(program, terminal);
  addConsoleCommand(program);
  relaxChoices(program);
  return program;
};

const version = (): string => {
  const manifest: unknown = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
  return z.object({ version: z.string() }).parse(manifest).version;
};
