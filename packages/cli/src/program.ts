import {
  addConsumerCommands,
  addDeadLetterCommands,
  addJourneyCommand,
  addLostEventCommands,
  addReplayCommands,
  addRetryCommands,
  addSagaCommands,
  addScheduleCommands,
  addStatusCommand,
  addTimerCommands,
  configureProgram,
  connect,
  runProgram,
  type Terminal,
  versionIn,
} from '@ordermill/console/cli';
import { Command } from 'commander';
import { addBackupCommand } from './commands/backup.js';
import { addConsoleCommand } from './commands/console.js';
import { addEventingCommands } from './commands/eventing.js';
import { addEventCommands } from './commands/events.js';
import { addKeyCommands } from './commands/keys.js';
import { addNewCommand } from './commands/new.js';
import { addOrderCommands } from './commands/orders.js';
import { addProjectionCommands } from './commands/projections.js';
import { addRestoreCommand } from './commands/restore.js';
import { addStartCommand } from './commands/start.js';
import { addTopologyCommands } from './commands/topology.js';
import { addUserCommands } from './commands/users.js';

/** Runs a command and resolves with its exit code. */
export const run = (args: readonly string[], terminal: Terminal): Promise<number> =>
  runProgram(createProgram(terminal), args, terminal);

export const createProgram = (terminal: Terminal): Command => {
  const program = new Command('ordermill')
    .description('Operate Ordermill: start and check the system, follow orders, and handle failed messages.')
    .version(versionIn(new URL('../../package.json', import.meta.url)), '--version', 'print the version')
    .option('--url <url>', 'address of Ordermill (default: ORDERMILL_URL, or HOST and PORT)')
    .option('--token <token>', 'token of an admin (default: ORDERMILL_TOKEN, or the first admin in AUTH_STATIC_TOKENS)');
  configureProgram(program, terminal);
  const session = () => connect(program, terminal);
  addStartCommand(program);
  addNewCommand(program, terminal);
  addStatusCommand(program, session);
  addOrderCommands(program, session);
  addJourneyCommand(program, session);
  addDeadLetterCommands(program, session);
  addRetryCommands(program, session);
  addLostEventCommands(program, session);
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
  addBackupCommand(program, terminal);
  addRestoreCommand(program, terminal);
  addEventingCommands(program, terminal);
  addConsoleCommand(program);
  return program;
};
