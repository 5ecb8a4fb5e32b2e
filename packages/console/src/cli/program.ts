// What the programs `ordermill` and `@ordermill/console` do alike, whichever commands they have.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isError } from '@ordermill/kernel';
import { type Command, CommanderError } from 'commander';
import { z } from 'zod';
import { code } from './input.js';
import { CommandFailure, type Terminal } from './terminal.js';

const interruptedCode = 130;

/** Runs a command and resolves with its exit code: 0, 1 after a failure, 130 after an interrupt. */
export const runProgram = async (program: Command, args: readonly string[], terminal: Terminal): Promise<number> => {
  try {
    await program.parseAsync(args, { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode;
    const isInterrupt = terminal.interrupted.aborted && isError(error) && error.name === 'AbortError';
    if (!isInterrupt) {
      terminal.stderr.write(`ordermill: ${describe(error)}\n`);
      return 1;
    }
  }
  return terminal.interrupted.aborted ? interruptedCode : 0;
};

const describe = (error: unknown): string => {
  if (error instanceof CommandFailure) return error.message;
  return isError(error) ? (error.stack ?? error.message) : String(error);
};

/** Adds the common options and the help. Call it before you add commands, because they copy these settings. */
export const configureProgram = (program: Command, terminal: Terminal): void => {
  program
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
};

/** The version in a package.json. */
export const versionIn = (manifest: URL): string =>
  z.object({ version: z.string() }).parse(JSON.parse(readFileSync(manifest, 'utf8'))).version;

/** The terminal of this process. From now on, signals interrupt the command instead of ending the process. */
export const processTerminal = (): Terminal => {
  const interrupt = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => interrupt.abort());

  const { env, stdin, stdout, stderr } = process;

  // `ordermill events list | head` closes the pipe before the list ends.
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
    process.exit(0);
  });

  return {
    env,
    stdin,
    stdout,
    stderr,
    interrupted: interrupt.signal,
    pause: (ms) => sleep(ms, undefined, { signal: interrupt.signal }),
  };
};
