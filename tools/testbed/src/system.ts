import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ServiceName } from '@ordermill/contracts';
import { forEveryService, serviceNames } from '@ordermill/contracts/internal';
import { freePorts } from './free-ports.js';
import { planProcesses } from './plan.js';
import { type Environment, type Exit, type Program, startProgram } from './process.js';
import { repository } from './releases/records.js';
import { until } from './wait.js';

const startTimeoutMs = 280_000;
const restartMs = 500;

export interface ServiceProcessOptions {
  readonly name: string;
  /** The path of its main file. */
  readonly program: string;
  readonly args?: readonly string[];
  readonly port: number;
  readonly env: Environment;
  /** Called when the process ends unexpectedly, or after SIGTERM with a code other than 0. If this is set, a process that ended unexpectedly restarts. */
  readonly onUnexpectedEnd?: ((name: string, exit: Exit) => void) | undefined;
}

/** A process that serves HTTP. It can end and start again on the same port. */
export class ServiceProcess {
  readonly name: string;
  readonly url: string;
  private running: Program | undefined;
  private readonly runs: Program[] = [];

  constructor(private readonly options: ServiceProcessOptions) {
    this.name = options.name;
    this.url = `http://127.0.0.1:${options.port}`;
  }

  get pid(): number {
    return this.running?.child.pid ?? 0;
  }

  /** What the process has written since its first start. */
  get output(): string {
    return this.runs.map(({ stdout, stderr }) => stdout() + stderr()).join('');
  }

  /** Does nothing when the process runs. */
  start(): void {
    if (this.running) return;
    const { program, args, port, env } = this.options;
    const started = startProgram(program, { ...env, PORT: String(port) }, args);
    this.running = started;
    this.runs.push(started);
    void started.exited.then((exit) => this.ended(started, exit));
  }

  private async isReady(): Promise<boolean> {
    try {
      const answer = await fetch(`${this.url}/health/ready`, { signal: AbortSignal.timeout(2_000) });
      await answer.body?.cancel();
      return answer.ok;
    } catch {
      return false;
    }
  }

  /** Resolves when the process is ready. Rejects when it has ended and will not start again. */
  async ready(signal?: AbortSignal): Promise<void> {
    const look = async () => {
      signal?.throwIfAborted();
      const isReady = await this.isReady();
      if (!isReady && !this.running) throw new Error(`${this.name} has ended:\n${this.output}`);
      return { isReady, output: this.output.slice(-2_000) };
    };
    await until(look, ({ isReady }) => isReady, { goal: `${this.name} is ready`, timeoutMs: startTimeoutMs, pauseMs: 100 });
  }

  /** Resolves when the process has ended; with undefined when it did not run. */
  async end(signal: 'SIGKILL' | 'SIGTERM'): Promise<Exit | undefined> {
    const ending = this.running;
    if (!ending) return undefined;
    this.running = undefined;
    ending.child.kill(signal);
    const exit = await ending.exited;
    if (signal === 'SIGTERM' && exit !== 0) this.options.onUnexpectedEnd?.(this.name, exit);
    return exit;
  }

  /** Ends the process as a crash would, and starts it again. */
  async restart(): Promise<void> {
    await this.end('SIGKILL');
    this.start();
    await this.ready();
  }

  private async ended(run: Program, exit: Exit): Promise<void> {
    if (this.running !== run) return;
    const { onUnexpectedEnd } = this.options;
    if (!onUnexpectedEnd) return void (this.running = undefined);
    onUnexpectedEnd(this.name, exit);
    await sleep(restartMs);
    if (this.running !== run) return;
    this.running = undefined;
    this.start();
  }
}

export interface SystemOptions {
  /** Processes of each service, default 1. */
  readonly replicas?: number;
  /** Variables of every process, including DATABASE_URL and AMQP_URL. */
  readonly env: Environment;
  /** More variables for the processes of one service. */
  readonly envOf?: (service: ServiceName) => Environment;
  /** The built checkout whose programs run, such as an unpacked release. Default: this repository. */
  readonly checkout?: string;
  readonly onUnexpectedEnd?: ServiceProcessOptions['onUnexpectedEnd'];
  readonly signal?: AbortSignal | undefined;
}

/** Every service, the operations API and the gateway as processes, on servers that run already. */
export class System {
  private constructor(
    readonly gateway: ServiceProcess,
    readonly operations: ServiceProcess,
    readonly services: Readonly<Record<ServiceName, readonly ServiceProcess[]>>,
    /** Empty without WEBHOOK_URL. */
    readonly webhooks: readonly ServiceProcess[],
  ) {}

  /** Resolves when all processes are ready. When it rejects, none is left. */
  static async start({
    replicas = 1,
    env,
    envOf,
    checkout = repository,
    onUnexpectedEnd,
    signal,
  }: SystemOptions): Promise<System> {
    const ports = await freePorts((serviceNames.length + 1) * replicas + 2);
    const nextPort = (): number => ports.pop() ?? 0;
    const planned = planProcesses({
      replicas,
      portOf: nextPort,
      hasWebhook: Boolean(env['WEBHOOK_URL']),
      gateway: { host: '127.0.0.1', port: nextPort() },
    });
    const processesOf = (service: string, own?: Environment): readonly ServiceProcess[] =>
      planned
        .filter((each) => each.service === service)
        .map((each) => {
          const program = join(checkout, relative(repository, each.program));
          return new ServiceProcess({ ...each, program, env: { ...env, ...each.env, ...own }, onUnexpectedEnd });
        });
    const [gateway, operations] = [...processesOf('gateway'), ...processesOf('operations')];
    if (!gateway || !operations) throw new Error('a system needs a gateway and the operations API');
    const system = new System(
      gateway,
      operations,
      forEveryService((service) => processesOf(service, envOf?.(service))),
      processesOf('webhook'),
    );
    for (const each of system.processes) each.start();
    try {
      await system.ready(signal);
      return system;
    } catch (error) {
      await system.end('SIGKILL');
      throw error;
    }
  }

  get processes(): readonly ServiceProcess[] {
    return [...Object.values(this.services).flat(), ...this.webhooks, this.operations, this.gateway];
  }

  async ready(signal?: AbortSignal): Promise<void> {
    await Promise.all(this.processes.map((each) => each.ready(signal)));
  }

  async end(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    await Promise.all(this.processes.map((each) => each.end(signal)));
  }
}
