import { type FakeApi, useFakeApiFor } from '@ordermill/testbed';
import { Command } from 'commander';
import * as cli from '../../src/cli/index.js';

/** A fake API for a program named `ordermill` that has only the commands of the console. */
export const useFakeApi = (): FakeApi =>
  useFakeApiFor((args, terminal) => {
    const program = new Command('ordermill').option('--url <url>').option('--token <token>');
    cli.configureProgram(program, terminal);
    const session = (): cli.Session => cli.connect(program, terminal);
    cli.addStatusCommand(program, session);
    cli.addJourneyCommand(program, session);
    cli.addDeadLetterCommands(program, session);
    cli.addConsumerCommands(program, session);
    cli.addScheduleCommands(program, session);
    cli.addTimerCommands(program, session);
    cli.addSagaCommands(program, session);
    cli.addRetryCommands(program, session);
    cli.addLostEventCommands(program, session);
    cli.addReplayCommands(program, session);
    return cli.runProgram(program, args, terminal);
  });
