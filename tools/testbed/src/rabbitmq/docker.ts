import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import { freePort } from '../free-ports.js';
import { type Broker, loadNodes, SHORT_DEAD_LETTER_TIMEOUT } from './local.js';

const IMAGE = 'rabbitmq:4.3';
const START_TIMEOUT_MS = 120_000;

const docker = (...args: readonly string[]) => promisify(execFile)('docker', args);

export const dockerWorks = (): boolean => spawnSync('docker', ['info'], { stdio: 'ignore', timeout: 10_000 }).status === 0;

/** As `localRabbitmq`, in a container. */
export const dockerRabbitmq = async (): Promise<Broker> => {
  const port = await freePort();
  const name = `ordermill-rabbitmq-${process.pid}-${port}`;
  const publish = ['--publish', `127.0.0.1:${port}:5672`];
  const settings = ['--env', `RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=${SHORT_DEAD_LETTER_TIMEOUT}`];
  let created = false;

  return {
    port,
    start: async () => {
      if (created) await docker('start', name);
      else await docker('run', '--detach', '--name', name, ...publish, ...settings, IMAGE);
      created = true;
      const outcome = await (await loadNodes()).answersAmqp(port, START_TIMEOUT_MS);
      if (outcome !== 'ready') throw new Error(`RabbitMQ in Docker did not start (${outcome})`);
    },
    stop: async () => void (await docker('stop', name)),
    kill: async () => void (await docker('kill', name)),
    rabbitmqctl: async (...args) => (await docker('exec', name, 'rabbitmqctl', '--quiet', ...args)).stdout,
    killNow: () => {
      if (created) spawnSync('docker', ['rm', '--force', '--volumes', name], { stdio: 'ignore' });
    },
  };
};
