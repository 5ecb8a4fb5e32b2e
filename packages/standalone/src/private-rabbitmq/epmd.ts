import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { answers } from '../processes/ports.js';

export interface Epmd {
  readonly ready: Promise<void>;
  readonly kill: () => Promise<void>;
  readonly killNow: () => void;
}

interface EpmdOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly pidFile: string;
  /** If given, epmd gets a process group of its own, and is passed to this function. */
  readonly adopt?: ((leader: ChildProcess) => void) | undefined;
}

const NAMES_REQUEST = Buffer.from('\0\x01n', 'latin1');

/**
 * Starts epmd, the name server of Erlang nodes, on the loopback interface. Wait for `ready` before you start a node: a node without epmd starts
 * one itself, which then never ends.
 */
export const startEpmd = (port: number, { env, pidFile, adopt }: EpmdOptions): Epmd => {
  const child = spawn('epmd', ['-address', '127.0.0.1', '-port', String(port)], {
    env,
    stdio: 'ignore',
    detached: Boolean(adopt),
  });
  adopt?.(child);
  if (child.pid) writeFileSync(pidFile, String(child.pid));
  const exited = once(child, 'exit');
  const failed = exited.then(() => Promise.reject(new Error('epmd ended')));
  const untilReady = async (): Promise<void> => {
    while (!(await Promise.race([answers(port, NAMES_REQUEST), failed]))) await delay(20);
  };
  const ready = untilReady();
  for (const promise of [failed, ready]) promise.catch(() => undefined);
  return {
    ready,
    kill: async () => {
      child.kill('SIGKILL');
      await exited;
      rmSync(pidFile, { force: true });
    },
    killNow: () => child.kill('SIGKILL'),
  };
};
