import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TcpProxy } from '@ordermill/testbed/eventing';
import { type Program, startProgram } from '@ordermill/testbed';
import type { ClientName, Settings } from './instance/settings.js';
import type { Transport } from './transports.js';

/** One process of an instance. Times are milliseconds since 1970. */
export interface Process {
  readonly name: string;
  readonly instance: string;
  readonly version: number;
  readonly client: ClientName;
  readonly began: number;
  /** Infinity while it runs. */
  ended: number;
  wasKilled: boolean;
}

interface InstanceOptions {
  readonly name: string;
  readonly program: string;
  readonly proxies: { readonly database: TcpProxy; readonly rabbitmq: TcpProxy | undefined };
  readonly transport: Transport;
  readonly settingsOf: (version: number, transport: Transport) => Omit<Settings, 'process'>;
  /** Called when a process ends by itself, or does not stop. */
  readonly onError: (process: string, problem: string) => void;
}

interface Restart {
  readonly version?: number;
  readonly transport?: Transport;
  /** Called when the old process has ended. The new one waits for it. */
  readonly pause?: () => Promise<unknown>;
  /** Accepts that `start()` rejects, and starts no other process then. */
  readonly mayBeRefused?: boolean;
}

/** Far longer than any fault. */
const milliseconds = { start: 180_000, stop: 90_000, pause: 1_000 };

/** Keeps one instance running, as systemd or Kubernetes would. It has its own database role and proxies. */
export class Instance {
  readonly processes: Process[] = [];
  readonly role: string;
  readonly proxies: InstanceOptions['proxies'];
  transport: Transport;
  private version = 0;
  private running: Program | undefined;
  private turn: Promise<unknown> = Promise.resolve();
  private isClosed = false;

  constructor(private readonly options: InstanceOptions) {
    this.role = options.name;
    this.proxies = options.proxies;
    this.transport = options.transport;
  }

  /** On PostgreSQL, faults of the broker hit the connections to the database. */
  get brokerProxy(): TcpProxy {
    const { rabbitmq, database } = this.proxies;
    return rabbitmq && this.transport === 'rabbitmq' ? rabbitmq : database;
  }

  /** Resolves when a new process has started. Restarts and freezes wait for each other. */
  restart(signal: 'SIGKILL' | 'SIGTERM', { version, transport, pause, mayBeRefused = false }: Restart = {}): Promise<void> {
    return this.inTurn(async () => {
      await this.end(signal);
      this.version = version ?? this.version;
      this.transport = transport ?? this.transport;
      await pause?.();
      await this.start(mayBeRefused);
    });
  }

  /** Ends the process, and starts none until the next `restart`. */
  stop(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    return this.inTurn(() => this.end(signal));
  }

  /** Halts the process until `during` has settled. Its connections stay open, as when its host is suspended. */
  freeze(during: () => Promise<unknown>): Promise<void> {
    return this.inTurn(async () => {
      const child = this.running?.child;
      child?.kill('SIGSTOP');
      await during().finally(() => child?.kill('SIGCONT'));
    });
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.end('SIGKILL');
    await this.turn;
  }

  private inTurn(work: () => Promise<void>): Promise<void> {
    const done = this.turn.then(work);
    this.turn = Promise.allSettled([done]);
    return done;
  }

  private async end(signal: NodeJS.Signals): Promise<void> {
    const { running } = this;
    if (!running) return;
    this.running = undefined;
    const late = setTimeout(() => {
      this.options.onError(this.processes.at(-1)?.name ?? '', `has not stopped within ${milliseconds.stop / 1_000} seconds`);
      running.child.kill('SIGKILL');
    }, milliseconds.stop);
    running.child.kill(signal);
    await running.exited;
    clearTimeout(late);
  }

  /** `start()` may reject during a fault. Then the next process tries again. */
  private async start(mayBeRefused: boolean): Promise<void> {
    const deadline = AbortSignal.timeout(milliseconds.start);
    const giveUp = (): void => void this.end('SIGKILL');
    deadline.addEventListener('abort', giveUp);
    try {
      while (!this.isClosed) {
        const program = (this.running = this.spawn());
        const [said] = await Promise.allSettled([program.says(/^started$/m)]);
        if (said.status === 'fulfilled' || mayBeRefused) return;
        if (deadline.aborted) throw new Error(`${this.options.name} does not start:\n${program.stderr()}`);
        await sleep(milliseconds.pause);
      }
    } finally {
      deadline.removeEventListener('abort', giveUp);
    }
  }

  private spawn(): Program {
    const { name: instance, settingsOf, onError } = this.options;
    const { version } = this;
    const name = `${instance}#${this.processes.length + 1}`;
    const settings: Settings = { ...settingsOf(version, this.transport), process: name };
    const file = join(settings.directory, name);
    writeFileSync(`${file}.json`, JSON.stringify(settings));
    const process: Process = {
      name,
      instance,
      version,
      client: settings.client,
      began: Date.now(),
      ended: Infinity,
      wasKilled: false,
    };
    this.processes.push(process);
    const program = startProgram(this.options.program, {}, [`${file}.json`]);
    void program.exited.then((exit) => {
      process.ended = Date.now();
      process.wasKilled = exit !== 0;
      writeFileSync(`${file}.log`, program.stderr());
      const wasAsked = this.running !== program;
      if (wasAsked ? exit !== 1 : program.stdout().includes('cannot start')) return;
      const error = /^\w*Error\b.*/m.exec(program.stderr())?.[0] ?? 'see its log';
      onError(name, `(${settings.client}) ended by itself with ${exit}: ${error}`);
      if (!wasAsked && program.stdout().includes('started'))
        this.restart('SIGKILL').catch((failure: unknown) => onError(name, String(failure)));
    });
    return program;
  }
}
