import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import {
  cleanEnvironment,
  type Environment,
  ExplainedError,
  listenSettings,
  readEnvironment,
  runProcess,
} from '@ordermill/service-kit';
import { checkOwnServices } from '../own-services.js';
import { listPrograms } from './run-one-service.js';
import { developmentTokens, type ProjectOptions, useDefaults } from './settings.js';

export interface AllServicesOptions extends ProjectOptions {
  /** The compiled file that calls `runOneService`. */
  readonly program: URL;
  /** Gets the names of the services that are about to start. Their processes inherit the environment variables that it sets. */
  readonly beforeStart?: (names: readonly string[]) => Promise<void>;
}

/**
 * For development: runs each service as a process, or only those that the arguments name. When one process ends, it stops the others.
 * Never resolves: the process exits.
 */
export const runAllServices = ({ services, program, beforeStart }: AllServicesOptions): Promise<never> =>
  runProcess(async (stopping) => {
    checkOwnServices(services, 'runAllServices');
    useDefaults({ PORT: '8000', LOG_LEVEL: 'warn', AUTH_STATIC_TOKENS: developmentTokens });
    const { ports, urls } = planProcesses(listPrograms(services), process.argv.slice(2), cleanEnvironment(process.env));
    useDefaults(urls);
    await beforeStart?.([...ports.keys()]);
    stopping.throwIfAborted();
    await supervise(fileURLToPath(program), ports, stopping);
  });

interface Plan {
  /** The processes to start, by name. */
  readonly ports: ReadonlyMap<string, string>;
  /** The gateway's settings, such as ORDER_URL. */
  readonly urls: Readonly<Record<string, string>>;
}

/** The programs get consecutive ports from PORT, unless their URL is set. A program has the same port whichever others are chosen. */
export const planProcesses = (programs: readonly string[], chosen: readonly string[], env: Environment): Plan => {
  if (chosen.some((name) => !programs.includes(name)))
    throw new ExplainedError(`Pass no arguments to run all services, or some of these names: ${programs.join(', ')}`);
  const names = chosen.length > 0 ? chosen : programs.filter((name) => name !== 'webhook' || env['WEBHOOK_URL']);
  const { PORT } = readEnvironment(env, listenSettings);
  const ports = new Map<string, string>();
  const urls: Record<string, string> = {};
  for (const [index, name] of programs.entries()) {
    const isChosen = names.includes(name);
    const defaultPort = String(PORT + index);
    if (isChosen) ports.set(name, defaultPort);
    // WEBHOOK_URL is not the address of the webhook service, but where that service posts the events.
    if (name === 'gateway' || name === 'webhook') continue;

    const setting = `${name.toUpperCase().replaceAll('-', '_')}_URL`;
    const defaultUrl = `http://127.0.0.1:${defaultPort}`;
    const givenUrl = env[setting];
    urls[setting] = givenUrl ?? defaultUrl;
    if (!isChosen || givenUrl === undefined) continue;

    const port = URL.parse(givenUrl)?.port;
    if (!port) throw new ExplainedError(`${setting}: must be one URL with a port, such as ${defaultUrl}, to start ${name} here`);
    ports.set(name, port);
  }
  return { ports, urls };
};

const supervise = async (file: string, ports: Plan['ports'], stopping: AbortSignal): Promise<void> => {
  const processes = [...ports].map(([name, PORT]) => {
    process.stdout.write(`${name} starts on http://localhost:${PORT}\n`);
    const env = { ...process.env, PORT };
    return { name, child: spawn(process.execPath, ['--enable-source-maps', file, name], { env, stdio: 'inherit' }) };
  });
  const exits = processes.map(({ child }) => once(child, 'exit'));
  try {
    await Promise.race([...exits, once(stopping, 'abort')]);
  } finally {
    for (const { child } of processes) child.kill('SIGTERM');
    await Promise.allSettled(exits);
  }
  // A process that is still loading has no handler for these signals yet.
  const failed = processes.filter(
    ({ child }) => child.exitCode !== 0 && child.signalCode !== 'SIGTERM' && child.signalCode !== 'SIGINT',
  );
  if (failed.length > 0)
    throw new ExplainedError(`All services stopped, and ${failed.map(({ name }) => name).join(', ')} failed.`);
};
