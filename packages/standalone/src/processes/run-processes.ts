// Every command that runs the services as processes ends here: `start:services` and `--rabbitmq`, in a clone and in a project.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { ExplainedError, unlessStopping } from '@ordermill/service-kit/internal';
import { DRAIN_MS } from './groups.js';
import { createLineFormat, print } from './output.js';
import { isTaken } from './ports.js';

interface Listener {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

interface PlannedProcess extends Listener {
  /** Differs from the name if the service has several replicas. */
  readonly service?: string;
  /** The arguments of `node`. */
  readonly args: readonly string[];
  /** Variables for this process only. */
  readonly env?: Readonly<Record<string, string>>;
}

type Plan = readonly PlannedProcess[];

/** Says when all processes are ready, and stops them when `stopping` is aborted. If one ends before, it stops the others and rejects. */
export const runProcesses = async (planned: Plan, stopping: AbortSignal, portAdvice?: string): Promise<void> => {
  await checkPorts(planned, portAdvice);
  stopping.throwIfAborted();
  const format = createLineFormat();
  const running = planned.map(({ name, service = name, args, host, port, env }) => {
    const child = spawn(process.execPath, args, {
      env: { ...process.env, HOST: host, PORT: String(port), ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const stream of ['stdout', 'stderr'] as const)
      createInterface({ input: child[stream], crlfDelay: Infinity }).on('line', (output) => {
        const line = format({ name, isReplica: service !== name }, output);
        if (line !== undefined) process[stream].write(`${line}\n`);
      });
    // Its last lines arrive before `close`, but a process that it has started could keep its output open.
    const closed = Promise.race([once(child, 'close'), once(child, 'exit').then(() => delay(1_000))]);
    const ended = closed.then(() => `${name} ended unexpectedly (${child.exitCode ?? child.signalCode})`);
    return { child, ended };
  });
  const failure = Promise.race(running.map(({ ended }) => ended));
  try {
    const ready = untilAllAreReady(planned);
    if ((await unlessStopping(Promise.race([failure, ready]), stopping)) === undefined) {
      const gateway = planned.find(({ name }) => name === 'gateway');
      print(gateway ? `ready on http://localhost:${gateway.port}` : `ready: ${planned.map(({ name }) => name).join(', ')}`);
    }
    await unlessStopping(failure, stopping);
  } finally {
    await Promise.all(running.map(stop));
  }
  // Ctrl-C reaches all processes at once, so a service may have ended before this process noticed the signal.
  if (!stopping.aborted) throw new ExplainedError(`ordermill: ${await failure}, so all services were stopped`);
};

/** Another program on one of these ports could be mistaken for a service. */
export const checkPorts = async (listeners: readonly Listener[], advice = 'another port with PORT'): Promise<void> => {
  const taken: string[] = [];
  for (const listener of listeners) if (await isTaken(listener)) taken.push(`${listener.port} (${listener.name})`);
  if (taken.length > 0)
    throw new ExplainedError(`ordermill: another program is using port ${taken.join(', ')}. Stop it, or choose ${advice}`);
};

/** The gateway comes last, because it avoids a service for a moment after it has failed to reach it. */
const untilAllAreReady = async (planned: Plan): Promise<undefined> => {
  for (const each of planned) if (each.name !== 'gateway') await untilAnswers(each, '/health/ready');
  const gateway = planned.find(({ name }) => name === 'gateway');
  // The gateway is not ready without the order service, but it serves the portal.
  const hasOrders = planned.some(({ name, service = name }) => service === 'order');
  if (gateway) await untilAnswers(gateway, hasOrders ? '/health/ready' : '/');
};

const untilAnswers = async ({ host, port }: Listener, path: string): Promise<void> => {
  const address = ['0.0.0.0', '::'].includes(host) ? '127.0.0.1' : host;
  const url = `http://${address.includes(':') ? `[${address}]` : address}:${port}${path}`;
  for (;;) {
    const answer = await fetch(url, { signal: AbortSignal.timeout(2_000) }).catch(() => undefined);
    if (answer?.ok) return;
    await delay(100);
  }
};

const stop = async ({ child, ended }: { readonly child: ChildProcess; readonly ended: Promise<string> }): Promise<void> => {
  child.kill('SIGTERM');
  const timer = setTimeout(() => child.kill('SIGKILL'), DRAIN_MS);
  await ended.finally(() => clearTimeout(timer));
};
