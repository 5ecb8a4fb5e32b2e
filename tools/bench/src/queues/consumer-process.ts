import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { copyIntoRelease } from '../last-release.js';
import type { Contender, Setup } from './contender.js';
import type { ContenderName, loadContender } from './contenders.js';

/** What a consumer has used since its last start. */
export interface Usage {
  /** `Date.now()` when its pool was open. */
  readonly startedAt: number;
  /** To PostgreSQL, on all its connections. */
  readonly roundTrips: number;
  /** Of all its threads. */
  readonly cpuMicroseconds: number;
  /** The most memory that the process has ever had. */
  readonly peakMb: number;
}

/** The consumer of a contender. One process serves many measurements, so that V8 compiles its code once. */
export class ConsumerProcess {
  private readonly child: ChildProcess;
  private readonly exited: Promise<unknown>;
  private readonly modules: URL;

  /** With `release`, Ordermill is the library of that release. */
  constructor(
    readonly name: ContenderName,
    release?: string,
    nodeOptions = process.env['NODE_OPTIONS'],
  ) {
    this.modules = release === undefined ? new URL('../', import.meta.url) : copyIntoRelease(release);
    this.child = fork(new URL('queues/consumer-program.js', this.modules), [name], {
      env: { ...process.env, NODE_OPTIONS: nodeOptions },
    });
    this.exited = once(this.child, 'exit');
  }

  get pid(): number | undefined {
    return this.child.pid;
  }

  /** Loads the same library into this process, because a newer producer would migrate the consumer's database. */
  async loadContender(): Promise<Contender> {
    const loaded = (await import(new URL('queues/contenders.js', this.modules).href)) as { loadContender: typeof loadContender };
    return loaded.loadContender(this.name);
  }

  async start(setup: Setup): Promise<void> {
    await this.ask(setup);
  }

  stop(): Promise<Usage> {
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

  private async ask(request: Setup | 'stop'): Promise<Usage> {
    this.child.send(request);
    return (await this.during(once(this.child, 'message')))[0] as Usage;
  }
}
