import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import type { Setup } from './contender.js';
import type { ContenderName } from './contenders.js';

/** The consumer of a contender. One process serves many measurements, so that V8 compiles its code once. */
export class ConsumerProcess {
  private readonly child: ChildProcess;
  private readonly exited: Promise<unknown>;

  constructor(readonly name: ContenderName) {
    this.child = fork(new URL('consumer-program.js', import.meta.url), [name]);
    this.exited = once(this.child, 'exit');
  }

  get pid(): number | undefined {
    return this.child.pid;
  }

  async start(setup: Setup): Promise<void> {
    await this.ask(setup);
  }

  /** Resolves with the most memory that the process has had, in MB. */
  stop(): Promise<number> {
    return this.ask('stop');
  }

  /** Settles as `work` does. Rejects when the process ends before. */
  during<Result>(work: Promise<Result>): Promise<Result> {
    return Promise.race([work, this.exited.then(() => Promise.reject(new Error(`the consumer of ${this.name} has ended`)))]);
  }

  async end(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.exited;
  }

  private async ask(request: Setup | 'stop'): Promise<number> {
    this.child.send(request);
    return Number((await this.during(once(this.child, 'message')))[0]);
  }
}
