// @ts-check
// The library cannot read its `.sql` files at run time, because a bundler would leave them behind. So the build writes them into a module.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../shared/checkout.mjs';
import { filesIn } from './stamps.mjs';

const directory = join(root, 'packages/eventing/src/postgres/functions');
const target = join(directory, 'embedded.ts');

/** @type {() => void} */
export const embedSql = () => {
  mkdirSync(directory, { recursive: true });
  const entries = filesIn(directory)
    .filter((name) => name.endsWith('.sql'))
    .map((name) => {
      const text = readFileSync(join(directory, name), 'utf8').replaceAll('\r\n', '\n');
      return `  '${name}': \`${text.replaceAll(/[\\`]|\$\{/g, '\\$&')}\`,\n`;
    });
  const module = `// The build writes this file from the .sql files beside it.
export const sqlFiles: Readonly<Record<string, string>> = {\n${entries.join('')}};\n`;
  // An unchanged file keeps its time, so that nothing is compiled again.
  if (!existsSync(target) || readFileSync(target, 'utf8') !== module) writeFileSync(target, module);
};
