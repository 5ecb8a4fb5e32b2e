// A program that starts others runs in a process group of its own. Ctrl-C does not reach it there, so its owner can stop it in order.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';

export const DRAIN_MS = 10_000;

export interface Group {
  /** Resolves with the leader's exit code or signal. */
  readonly ended: Promise<number | string | null>;
  readonly end: () => Promise<void>;
}

/** Takes charge of a detached child. Its group ends when the child does, and gets SIGTERM if this process is killed. */
export const guardGroup = (leader: ChildProcess): Group => {
  const { pid } = leader;
  const ended = once(leader, 'close').then(() => leader.exitCode ?? leader.signalCode, String);
  if (pid === undefined) return { ended, end: () => Promise.resolve() };
  // `read` fails when its input closes, which happens however this process ends.
  const guard = spawn('sh', ['-c', `read line || kill -s TERM -- -${pid}`, 'guard'], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  let ending: Promise<void> | undefined;
  const end = (): Promise<void> => (ending ??= endGroup(pid).then(() => void guard.kill()));
  void ended.then(end);
  return { ended, end };
};

/** Sends SIGTERM to a process group, and SIGKILL to what is left of it after `DRAIN_MS`. */
export const endGroup = async (pid: number): Promise<void> => {
  const deadline = Date.now() + DRAIN_MS;
  signalGroup(pid, 'SIGTERM');
  while (Date.now() < deadline && signalGroup(pid, 0)) await delay(50);
  signalGroup(pid, 'SIGKILL');
};

/** Returns false if the group has no process left. The error is then ESRCH, or on macOS EPERM. */
const signalGroup = (pid: number, signal: NodeJS.Signals | 0): boolean => {
  try {
    return process.kill(-pid, signal);
  } catch {
    return false;
  }
};
