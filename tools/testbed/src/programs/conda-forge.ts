import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { works } from '../commands.js';
import { hasCopy, provideCopy } from './artifacts.js';
import { quoteRabbitmqPaths } from './rabbitmq-scripts.js';

export const hasMicromamba = (): boolean => works('micromamba', '--version');

/** Installs a package such as `postgresql=13` below `.artifacts`, once. Returns the directory of its programs. */
export const fromCondaForge = (name: string): string => {
  const copy = name.replace('=', '-');
  if (!hasCopy(copy) && !hasMicromamba()) throw new Error(`Install micromamba, so that ${name} can be taken from conda-forge.`);
  const prefix = provideCopy(copy, (folder) => {
    const options = ['--yes', '--quiet', '--prefix', folder, '--override-channels', '--channel', 'conda-forge'];
    execFileSync('micromamba', ['create', ...options, name], { stdio: 'pipe' });
    quoteRabbitmqPaths(join(folder, 'lib/rabbitmq/sbin'));
  });
  return join(prefix, 'bin');
};
