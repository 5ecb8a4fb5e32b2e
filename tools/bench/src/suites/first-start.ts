import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repository, ShellCommand } from '@ordermill/testbed';
import { type Bench, compare } from '../run.js';
import { atMost, type Check, figure, ratios } from '../statistics.js';

/** The last release that installs and checks everything before it starts. Users see its name; only `git archive` needs its commit. */
const release = { name: 'the third 0.1.0', commit: 'dc502a1' };

/** The first `npm start` of the last commit, and of a release. Needs the history of Git, and the npm registry. */
export const firstStart = async (bench: Bench): Promise<readonly Check[]> => {
  const { now, before } = await compare(bench, {
    now: () => startNew(bench, 'HEAD'),
    before: () => startNew(bench, release.commit),
  });
  return [
    figure('s', now.s, 0),
    figure(`s with ${release.name}`, before.s, 0),
    atMost(0.4, `× the time of ${release.name}`, ratios(now.s, before.s)),
  ];
};

const startNew = async ({ directory, signal }: Bench, commit: string): Promise<{ readonly s: number }> => {
  const scratch = await mkdtemp(join(directory, 'first-start-'));
  const [archive, checkout] = [join(scratch, 'files.tar'), join(scratch, 'checkout')];
  await mkdir(checkout);
  await promisify(execFile)('git', ['archive', '--output', archive, commit], { cwd: repository });
  await promisify(execFile)('tar', ['-xf', archive, '-C', checkout]);
  const env = { PORT: '0', npm_config_cache: join(scratch, 'npm'), YARN_GLOBAL_FOLDER: join(scratch, 'yarn') };
  const began = performance.now();
  const command = new ShellCommand('exec npm start', { cwd: checkout, env });
  const stop = (): Promise<void> => command.end('SIGTERM');
  const onAbort = (): void => void stop();
  signal.addEventListener('abort', onAbort);
  try {
    await command.printed('ordermill ready');
    return { s: (performance.now() - began) / 1_000 };
  } finally {
    signal.removeEventListener('abort', onAbort);
    await stop();
    await rm(scratch, { recursive: true });
  }
};
