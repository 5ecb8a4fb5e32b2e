import { type ChildProcess, spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { existsSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { guardChild } from './guard.js';

export type Environment = Readonly<Record<string, string>>;

/** How a process ended: its exit code, or the signal. */
export type Exit = number | string | null;

export interface Program {
  readonly child: ChildProcess;
  readonly exited: Promise<Exit>;
  /** Resolves when stdout or stderr matches the pattern, with the captured text. Rejects when the program ends before. */
  readonly says: (pattern: RegExp) => Promise<string>;
  readonly stdout: () => string;
  readonly stderr: () => string;
}

const running = new Set<Program>();

/** Sends SIGTERM to all programs that still run, and resolves when they have ended. */
export const stopPrograms = async (): Promise<void> => {
  await Promise.all(
    [...running].map(({ child, exited }) => {
      child.kill('SIGTERM');
      return exited;
    }),
  );
};

/** The main program of a package or tool. It is found by name, so that each of the two builds runs its own programs. */
export const mainOf = (name: string): string => {
  const folders = createRequire(import.meta.url).resolve.paths(`@ordermill/${name}`) ?? [];
  const found = folders.map((folder) => join(folder, '@ordermill', name)).find(existsSync);
  if (found === undefined) throw new Error(`@ordermill/${name} is not installed. Run npm run build.`);
  return join(realpathSync(found), 'dist/src/main.js');
};

/** Runs a Node.js program without a rate limit. Besides `env`, it gets only the machine's PATH, language and time zone. */
export const startProgram = (file: string, env: Environment, args: readonly string[] = []): Program => {
  const inherited = Object.entries(process.env).filter(([name]) => /^(PATH|LANG|LANGUAGE|LC_\w+|TZ)$/.test(name));
  const child = spawn(process.execPath, [file, ...args], {
    env: { ...Object.fromEntries(inherited), RATE_LIMIT_PER_MINUTE: '0', ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  guardChild(child);
  const written = { stdout: '', stderr: '' };
  const output = new EventEmitter();
  for (const name of ['stdout', 'stderr'] as const)
    child[name].setEncoding('utf8').on('data', (text: string) => {
      written[name] += text;
      output.emit('text');
    });
  const exited = once(child, 'close').then(() => child.exitCode ?? child.signalCode);
  const says = async (pattern: RegExp): Promise<string> => {
    for (let exit: Exit | undefined; ;) {
      const match = pattern.exec(written.stdout) ?? pattern.exec(written.stderr);
      if (match) return match[1] ?? match[0];
      if (exit !== undefined) throw new Error(`${file} ended with ${exit}:\n${written.stdout}${written.stderr}`);
      exit = await Promise.race([once(output, 'text').then(() => undefined), exited]);
    }
  };
  const program = { child, exited, says, stdout: () => written.stdout, stderr: () => written.stderr };
  running.add(program);
  void exited.then(() => running.delete(program));
  return program;
};
