import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { type Environment, mainOf } from '@ordermill/testbed';

/** Runs the chaos command to its end. */
export const run = async (args: readonly string[], env: Environment = {}) => {
  const child = spawn(process.execPath, [mainOf('chaos'), ...args], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return { code: child.exitCode, stdout, stderr };
};
