// @ts-check
// The library cannot read its `.sql` files at run time, because a bundler would leave them behind. So the build writes them into a module.
// The Dockerfile runs this file too, and has no other scripts.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const directory = fileURLToPath(new URL('../../packages/eventing/src/postgres', import.meta.url));
const target = join(directory, 'functions', 'embedded.ts');

/** @type {() => void} */
export const embedSql = () => {
  const entries = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.sql') && !basename(name).startsWith('.'))
    .map((name) => name.replaceAll(sep, '/'))
    .sort()
    .map((name) => {
      const text = readFileSync(join(directory, name), 'utf8').replaceAll('\r\n', '\n');
      return `  '${name}': \`${text.replaceAll(/[\\`]|\$\{/g, '\\$&')}\`,\n`;
    });
  const module = `// The build writes this file from the .sql files in src/postgres.
export const sqlFiles = {\n${entries.join('')}};\n`;
  // An unchanged file keeps its time, so that nothing is compiled again.
  if (!existsSync(target) || readFileSync(target, 'utf8') !== module) writeFileSync(target, module);
};
