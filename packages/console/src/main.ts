#!/usr/bin/env node
import { Command } from 'commander';
import * as cli from './cli/index.js';

const name = 'npx @ordermill/console';
const args = process.argv.slice(2);

/** Serves the API and the pages. They are loaded late, so that the commands start fast. */
const serve = async (): Promise<never> => {
  const flags = cli.readConsoleFlags(name, args, describeCommands);
  const { runProcess } = await import('@ordermill/http-kit');
  const { OperationsConsole } = await import('./operations-console.js');
  const { openConsole } = await import('./run.js');
  return runProcess((stopping) => openConsole(flags, (options) => new OperationsConsole(options), stopping));
};

const describeCommands = (): string => {
  const commands = createProgram(cli.processTerminal()).commands.map((command) => command.name());
  return `While it runs, you can use these commands: ${commands.join(', ')}.\nFor details, run: ${name} help`;
};

/** The commands for a console that is already open. */
const createProgram = (terminal: cli.Terminal): Command => {
  const program = new Command(name)
    .description('Operate services through a running console. To open one, pass --database and --broker instead of a command.')
    .version(cli.versionIn(new URL('../../package.json', import.meta.url)), '--version', 'print the version')
    .option('--url <url>', 'address of the console', 'http://localhost:8080')
    .option('--token <token>', 'token of an admin, for a console behind your own sign-in (default: ORDERMILL_TOKEN)');
  cli.configureProgram(program, terminal);
  // The console on this machine needs no sign-in, and ignores the token.
  const env = { ORDERMILL_TOKEN: 'none', ...terminal.env };
  const session = (): cli.Session => cli.connect(program, { ...terminal, env });
  cli.addStatusCommand(program, session);
  cli.addJourneyCommand(program, session);
  cli.addDeadLetterCommands(program, session);
  cli.addRetryCommands(program, session);
  cli.addLostEventCommands(program, session);
  cli.addConsumerCommands(program, session);
  cli.addScheduleCommands(program, session);
  cli.addTimerCommands(program, session);
  cli.addSagaCommands(program, session);
  cli.addReplayCommands(program, session);
  return program;
};

// This program either opens a console or sends a command to one. No command has these flags, so they show which of the two is meant.
const hasFlagOfServer = args.some((arg) => /^--(?:database|broker|port|read-only)(?:=|$)/.test(arg));
const wantsUsage = ['', '--help', '-h'].includes(args.join(' '));

if (hasFlagOfServer || wantsUsage) {
  await serve();
} else {
  const terminal = cli.processTerminal();
  process.exitCode = await cli.runProgram(createProgram(terminal), args, terminal);
}
