import { spawn, spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { succeeds } from './commands.js';
import { installDocker } from './programs/install-docker.js';
import { dockerWorks } from './rabbitmq/docker.js';
import { until } from './wait.js';

// The folders are fixed, so that a run finds the images and the build cache of the run before, and an engine that it left running.
const dataDirectory = '/var/lib/ordermill-docker';
const runDirectory = '/run/ordermill-docker';
const pidFile = join(runDirectory, 'dockerd.pid');
const logFile = join(runDirectory, 'dockerd.log');
const socket = `unix://${runDirectory}/docker.sock`;

const DEBIAN_CLIENT = '/usr/bin/docker';
const TIMEOUT_MS = 120_000;

export interface DockerEngine {
  /** Variables for the commands that use the engine. */
  readonly env: NodeJS.ProcessEnv;
  readonly stop: () => Promise<void>;
}

/** Uses the engine that answers, or starts a private one. Rejects with the reason if none can start. One run at a time can use a machine. */
export const startDockerEngine = async (): Promise<DockerEngine> => {
  await installDocker();
  if (dockerWorks()) return { env: {}, stop: () => Promise.resolve() };
  if (process.getuid?.() !== 0) throw new Error('no Docker engine answers, and only root can start one');
  if (spawnSync('dockerd', ['--version']).error) throw new Error('no Docker engine answers, and dockerd is not installed');
  await stopEngine();
  const env = { DOCKER_HOST: socket, ...clientSettings() };
  const docker = (...args: readonly string[]) =>
    spawnSync('docker', args, { env: { ...process.env, ...env }, stdio: 'ignore', timeout: TIMEOUT_MS });

  const engine = spawnEngine();
  const hasEnded = (): boolean => engine.exitCode !== null || engine.signalCode !== null;
  const isInTime = await succeeds(until(() => hasEnded() || docker('info').status === 0, { pauseMs: 250 }));
  if (!isInTime || hasEnded()) {
    await stopEngine();
    throw new Error(
      `dockerd does not start. ${logFile} ends with: ${readFileSync(logFile, 'utf8').trim().split('\n').slice(-3).join('\n')}`,
    );
  }
  return {
    env,
    stop: () => {
      docker('image', 'prune', '--force');
      docker('builder', 'prune', '--force', '--keep-storage', '4GB');
      return stopEngine();
    },
  };
};

const spawnEngine = () => {
  // The ids in these files may belong to other processes by now.
  for (const file of [pidFile, join(runDirectory, 'containerd/containerd.pid')]) rmSync(file, { force: true });
  const log = openSync(logFile, 'w');
  const options = ['--host', socket, '--data-root', dataDirectory, '--exec-root', runDirectory, '--pidfile', pidFile];
  const engine = spawn('dockerd', options, { stdio: ['ignore', log, log], detached: true });
  closeSync(log);
  process.once('exit', () => engine.kill('SIGTERM'));
  return engine;
};

/** Prefers the client of Debian's engine to another one on the PATH, which may lack the plugin for BuildKit. */
const clientSettings = (): NodeJS.ProcessEnv => {
  const bin = join(runDirectory, 'bin');
  rmSync(bin, { recursive: true, force: true });
  mkdirSync(bin, { recursive: true });
  if (!existsSync(DEBIAN_CLIENT)) return {};
  symlinkSync(DEBIAN_CLIENT, join(bin, 'docker'));
  const major = Number(/\d+/.exec(spawnSync(DEBIAN_CLIENT, ['--version'], { encoding: 'utf8' }).stdout)?.[0]);
  // From version 23 on, a client uses BuildKit by itself if it can.
  return { PATH: [bin, process.env['PATH']].join(delimiter), ...(major < 23 && { DOCKER_BUILDKIT: '1' }) };
};

/** Stops the private engine with its containers, also if an earlier run has started it. */
const stopEngine = async (): Promise<void> => {
  const pid = Number(readOrNothing(pidFile));
  const isRunning = (): boolean => readOrNothing(`/proc/${pid}/cmdline`).split('\0').includes(pidFile);
  if (isRunning()) process.kill(pid, 'SIGTERM');
  if (await succeeds(until(() => !isRunning()))) return;
  process.kill(pid, 'SIGKILL');
  await until(() => !isRunning(), { goal: 'dockerd has ended' });
};

const readOrNothing = (path: string): string => {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
};
