import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { guardChild } from './guard.js';

export interface ShellCommandOptions {
  readonly cwd: string;
  readonly env?: NodeJS.ProcessEnv;
}

/** A shell command in its own process group, so that signals also reach the processes that npm starts. */
export class ShellCommand {
  private output = '';
  private readonly process: ChildProcess;
  private readonly ended: Promise<unknown>;

  constructor(
    private readonly command: string,
    { cwd, env }: ShellCommandOptions,
  ) {
    this.process = spawn(command, { cwd, env: { ...process.env, ...env }, shell: true, detached: true, stdio: 'pipe' });
    guardChild(this.process, { isGroup: true });
    this.ended = once(this.process, 'close');
    for (const stream of [this.process.stdout, this.process.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.output += text;
        this.process.emit('output');
      });
  }

  /** The process id of the shell, or of the program if the command begins with `exec`. */
  get pid(): number {
    return this.process.pid ?? 0;
  }

  /** Resolves when the output contains `text`. Rejects when the command ends without it. */
  async printed(text: string): Promise<void> {
    const ended = this.ended.then(() => true);
    while (!this.output.includes(text)) {
      const isOver = await Promise.race([ended, once(this.process, 'output').then(() => false)]);
      if (isOver && !this.output.includes(text))
        throw new Error(`"${this.command}" did not print "${text}" but:\n${this.output}`);
    }
  }

  /** Resolves when the command has succeeded. */
  async succeeded(): Promise<void> {
    await this.ended;
    if (this.process.exitCode !== 0) throw new Error(`"${this.command}" failed:\n${this.output}`);
  }

  /** Resolves when all processes of the command have ended. */
  async end(signal: NodeJS.Signals): Promise<void> {
    const { pid, exitCode, signalCode } = this.process;
    if (pid === undefined || exitCode !== null || signalCode !== null) return;
    process.kill(-pid, signal);
    await this.ended;
  }
}
