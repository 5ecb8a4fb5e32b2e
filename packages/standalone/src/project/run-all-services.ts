import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { readEnvironment } from '@ordermill/service-kit';
import { cleanEnvironment, ExplainedError, listenSettings, quoteForShell, runProcess } from '@ordermill/service-kit/internal';
import { checkOwnServices } from '../own-services.js';
import { writeEnvFile } from '../processes/env-file.js';
import { print } from '../processes/output.js';
import { keepPort } from '../processes/ports.js';
import { runProcesses } from '../processes/run-processes.js';
import { listPrograms } from './run-one-service.js';
import { appliedDefaults, developmentTokens, type ProjectOptions, useDefaults } from './settings.js';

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
export const runAllServices = (options: AllServicesOptions): Promise<never> =>
  runProcess((stopping) => runServicesUntil(stopping, options));

export const runServicesUntil = async (stopping: AbortSignal, options: AllServicesOptions): Promise<void> => {
  const { services, program, beforeStart } = options;
  checkOwnServices(services, 'runAllServices');
  useDefaults({ PORT: '8000', LOG_LEVEL: 'warn', AUTH_STATIC_TOKENS: developmentTokens });
  const env = cleanEnvironment(process.env);
  const programs = listPrograms(services);
  const { chosen, folder, without } = parseArguments(programs);
  const privatePorts = folder === undefined ? undefined : await keepPorts(folder, programs, without);
  const { ports, urls } = planProcesses(programs, chosen, env, privatePorts);
  useDefaults(urls);
  await beforeStart?.([...ports.keys()]);

  const { HOST } = readEnvironment(env, listenSettings);
  const planned = [...ports].map(([name, port]) => ({
    name,
    args: ['--enable-source-maps', fileURLToPath(program), name],
    // With private servers, only the gateway may be open to other machines.
    host: folder === undefined || name === 'gateway' ? HOST : '127.0.0.1',
    port: Number(port),
  }));
  const started = planned.filter(({ name }) => !without.includes(name));
  if (folder === undefined) {
    for (const { name, port } of started) process.stdout.write(`${name} starts on http://localhost:${port}\n`);
  } else {
    writeServersFile(folder, env);
    for (const each of planned) if (!started.includes(each)) explainManualStart(folder, each);
    print(`starting ${started.map(({ name }) => name).join(', ')}, each as a process`);
  }
  await runProcesses(started, stopping);
};

/** Only this program knows the project's settings, and a service cannot join the shop's databases without them. */
const writeServersFile = (folder: string, env: NodeJS.ProcessEnv): void => {
  const names = ['DATABASE_URL', 'AMQP_URL', 'DATABASE_LAYOUT', 'DATABASE_PREFIX'].filter((name) => env[name]);
  writeEnvFile(resolve(folder, 'servers.env'), Object.fromEntries(names.map((name) => [name, env[name] ?? ''])));
};

const explainManualStart = (folder: string, { name, args, port }: { name: string; args: string[]; port: number }): void => {
  const file = resolve(folder, `${name}.env`);
  const { DATABASE_URL = '', AMQP_URL = '' } = process.env;
  // With an empty level, the service uses its usual one, and says when it is ready.
  writeEnvFile(file, { ...appliedDefaults, LOG_LEVEL: '', DATABASE_URL, AMQP_URL });
  const command = [`PORT=${port}`, 'node', `--env-file=${file}`, ...args].map(quoteForShell).join(' ');
  print(`leaves out ${name}. To run it, use this command with any settings that you gave the shop:\n  ${command}`);
};

/** `--rabbitmq` passes the data folder of its servers as `--servers-in`, and its option `--without`. */
const parseArguments = (programs: readonly string[]): { chosen: string[]; without: string[]; folder?: string | undefined } => {
  const args = process.argv.slice(2);
  if (!args.includes('--servers-in')) return { chosen: args, without: [] };
  const options = { 'servers-in': { type: 'string' }, without: { type: 'string', multiple: true } } as const;
  const { 'servers-in': folder, without = [] } = parseArgs({ args, options }).values;
  const unknown = without.find((name) => !programs.includes(name));
  if (unknown !== undefined)
    throw new ExplainedError(`--without: there is no service ${JSON.stringify(unknown)}. Names: ${programs.join(', ')}`);
  return { chosen: [], without, folder };
};

/** Only the gateway has a port that the user chose. The others get free ones, so that several shops can run side by side. */
const keepPorts = async (folder: string, programs: readonly string[], without: string[]): Promise<Map<string, number>> => {
  const ports = new Map<string, number>();
  for (const name of programs.filter((each) => each !== 'gateway'))
    ports.set(name, await keepPort(folder, name, { mayBeRunning: without.includes(name) }));
  return ports;
};

interface Plan {
  /** The processes to start, by name. */
  readonly ports: ReadonlyMap<string, string>;
  /** The gateway's settings, such as ORDER_URL. */
  readonly urls: Readonly<Record<string, string>>;
}

/** The programs get consecutive ports from PORT, unless their URL is set or `fixed` has one. A program has the same port whichever others are chosen. */
export const planProcesses = (
  programs: readonly string[],
  chosen: readonly string[],
  env: NodeJS.ProcessEnv,
  fixed?: ReadonlyMap<string, number>,
): Plan => {
  if (chosen.some((name) => !programs.includes(name)))
    throw new ExplainedError(`Pass no arguments to run all services, or some of these names: ${programs.join(', ')}`);
  const names = chosen.length > 0 ? chosen : programs.filter((name) => name !== 'webhook' || env['WEBHOOK_URL']);
  const { PORT } = readEnvironment(env, listenSettings);
  const ports = new Map<string, string>();
  const urls: Record<string, string> = {};
  for (const [index, name] of programs.entries()) {
    const isChosen = names.includes(name);
    const defaultPort = String(fixed?.get(name) ?? PORT + index);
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
