import { spawn } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];
const GRACE_MS = 5_000;

const groups = new Set();
let interrupted = false;

const POLL_MS = 50;

/** Sends a signal to a process group. Returns false if the group has no process left. */
const signalGroup = (pid, signal) => {
  try {
    return process.kill(-pid, signal);
  } catch (error) {
    // EPERM: on macOS, only processes that have ended are left.
    if (error.code === 'ESRCH' || error.code === 'EPERM') return false;
    throw error;
  }
};

/** Sends SIGTERM to a process group, and SIGKILL to what is left of it after `graceMs`. */
const endGroup = async (pid, graceMs) => {
  const deadline = Date.now() + graceMs;
  signalGroup(pid, 'SIGTERM');
  while (Date.now() < deadline && signalGroup(pid, 0)) await delay(POLL_MS);
  signalGroup(pid, 'SIGKILL');
};

/**
 * Starts a command in its own process group. So Ctrl-C in the terminal does not reach it directly, and `end` also stops the processes that it has
 * started. `exited` resolves with the exit code or the signal.
 */
export const startGroup = (command, args, options = {}) => {
  const child = spawn(command, args, { stdio: ['ignore', 'inherit', 'inherit'], ...options, detached: true });
  const exited = new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => resolve(code ?? signal));
  });
  const group = {
    child,
    exited,
    end: async (graceMs = GRACE_MS) => {
      if (child.pid === undefined) return;
      await endGroup(child.pid, graceMs);
      await exited;
    },
  };
  groups.add(group);
  exited.catch(() => undefined).finally(() => groups.delete(group));
  return group;
};

/**
 * Runs a command and resolves with its exit code or signal. After an interrupt it never resolves: `onInterrupt` ends this process.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {import('node:child_process').SpawnOptions & { timeoutMs?: number, onMessage?: Function }} [options]
 */
export const run = async (command, args, { timeoutMs, onMessage, ...options } = {}) => {
  const group = startGroup(command, args, options);
  if (onMessage) group.child.on('message', (message) => onMessage(message, group.end));
  const timer = timeoutMs && setTimeout(() => void group.end(), timeoutMs);
  const outcome = await group.exited.finally(() => clearTimeout(timer));
  if (interrupted) await new Promise(() => {});
  return outcome;
};

export const isInterrupted = () => interrupted;

/**
 * On the first SIGINT, SIGTERM or SIGHUP, ends every running group, cleans up and exits with `code`. Returns a function that disables this. The listener
 * stays, because Node.js loses a pending signal when its last listener is removed.
 */
export const onInterrupt = (code, { graceMs = GRACE_MS, cleanUp = () => Promise.resolve() } = {}) => {
  let isDisabled = false;
  const handle = async () => {
    if (interrupted || isDisabled) return;
    interrupted = true;
    try {
      await Promise.all([...groups].map((group) => group.end(graceMs)));
      await cleanUp();
      process.exit(code);
    } catch (error) {
      console.error(error);
      process.exit(1);
    }
  };
  for (const signal of SIGNALS) process.on(signal, () => void handle());
  // The reader of the output may be gone, such as a closed terminal.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});
  return () => {
    isDisabled = true;
  };
};

/** Calls `disable`, which `onInterrupt` has returned, when a program in this process adds its own handler for these signals. */
export const untilHandled = (disable) => {
  process.on('newListener', (event) => {
    if (SIGNALS.includes(event)) disable();
  });
};

/** Sends SIGTERM to this process when its parent has ended. */
export const endWithParent = () => {
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(timer);
    process.kill(process.pid, 'SIGTERM');
  }, 500).unref();
};
