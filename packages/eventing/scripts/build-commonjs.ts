// Writes dist/commonjs in the current package before it is packed. Only loaders that cannot require ES modules use it, such as Jest. Node and bundlers take
// dist/src for `import` and `require` alike, so that a process has one copy of each class.
import { mkdirSync, readdirSync, readFileSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { minifySync } from 'rolldown/utils';
import ts from 'typescript';

const modules = resolve('dist/src');
const commonjs = resolve('dist/commonjs');
const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2023 };

/** Drops comments and white space and shortens local variables, because every user downloads this second copy. Function names stay, for stack traces. */
const toCommonjs = (name: string, source: string): string => {
  const { outputText } = ts.transpileModule(source, { compilerOptions });
  const { code, errors } = minifySync(name, outputText, { compress: false, mangle: { toplevel: false, keepNames: true } });
  if (errors.length > 0) throw new Error(`${name} could not be converted: ${errors.map(({ message }) => message).join(' ')}`);
  return code;
};

/** Leaves an unchanged file alone: another process may be packing it. */
const write = (name: string, text: string): void => {
  const path = join(commonjs, name);
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
};

write('package.json', '{ "type": "commonjs" }\n');
for (const name of readdirSync(modules, { recursive: true, encoding: 'utf8' })) {
  // The command, and the entries for the shop and for tests, are ES modules only.
  if (/\.c?js$/.test(name) && !/^(cli\.js|event-sourcing|testing)/.test(name))
    write(name, toCommonjs(name, readFileSync(join(modules, name), 'utf8')));
}

// Modules that an earlier version had.
for (const name of readdirSync(commonjs, { recursive: true, encoding: 'utf8' }))
  if (/\.c?js$/.test(name) && !existsSync(join(modules, name))) rmSync(join(commonjs, name), { force: true });
