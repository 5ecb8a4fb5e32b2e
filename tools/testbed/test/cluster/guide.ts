import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { outputOf } from '../../src/commands.js';
import { repository } from '../../src/index.js';

const guide = readFileSync(join(repository, 'docs/guides/shop/run-on-kubernetes.md'), 'utf8');

/** The text of the guide that the pattern matches. Throws if the guide no longer has it. */
export const fromGuide = (pattern: RegExp): string => {
  const [text] = pattern.exec(guide) ?? [];
  if (text === undefined) throw new Error(`The Kubernetes guide has nothing that matches ${pattern}`);
  return text;
};

/** Runs commands in the root of the repository, as a reader of the guide does. */
export const shell = (commands: string): Promise<string> => outputOf('sh', ['-ec', commands], { cwd: repository });
