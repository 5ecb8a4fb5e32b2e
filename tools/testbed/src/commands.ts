import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';

interface CommandOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** What the command reads from stdin. */
  readonly input?: string;
}

/** Runs a command to its end, and resolves with what it wrote to stdout. If it fails, the error includes what it wrote to stderr. */
export const outputOf = async (
  command: string,
  args: readonly string[],
  { input, ...options }: CommandOptions = {},
): Promise<string> => {
  const running = promisify(execFile)(command, args, { ...options, maxBuffer: 100_000_000 });
  if (input !== undefined) running.child.stdin?.end(input);
  return (await running).stdout;
};

/** Whether a command exists and exits with 0. */
export const works = (command: string, ...args: readonly string[]): boolean =>
  spawnSync(command, args, { stdio: 'ignore', timeout: 60_000 }).status === 0;

export const succeeds = (command: Promise<unknown>): Promise<boolean> =>
  command.then(
    () => true,
    () => false,
  );
