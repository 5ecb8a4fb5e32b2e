// Writes dist/commonjs in the current package before it is packed. Only loaders that cannot require ES modules use it, such as Jest. Node and bundlers take
// dist/src for `import` and `require` alike, so that a process has one copy of each class.
import { mkdirSync, readdirSync, readFileSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';
import ts from 'typescript';

interface Manifest {
  readonly exports: Readonly<Record<string, string | { readonly types: { readonly require: string }; readonly default: string }>>;
}

const modules = resolve('dist/src');
const commonjs = resolve('dist/commonjs');
// The comments are in dist/src already, and a second copy would only make the package larger.
const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2023, removeComments: true };

/** Leaves an unchanged file alone: another process may be packing it. */
const write = (name: string, text: string): void => {
  const path = join(commonjs, name);
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
};

write('package.json', '{ "type": "commonjs" }\n');
const manifest = JSON.parse(readFileSync('package.json', 'utf8')) as Manifest;

// Only what the CommonJS entries load. The command, and the entries for the shop and for tests, are ES modules only.
const entries = JSON.stringify(manifest).match(/(?<=dist\/commonjs\/)[^"]+\.js(?=")/g);
const loaded = new Set(entries);
// The loop also visits what it adds to the set.
for (const name of loaded) {
  const source = readFileSync(join(modules, name), 'utf8');
  write(name, ts.transpileModule(source, { compilerOptions }).outputText);
  for (const { fileName } of ts.preProcessFile(source, true, true).importedFiles)
    if (fileName.startsWith('.')) loaded.add(posix.join(posix.dirname(name), fileName));
}

// TypeScript with `module: node16` needs declarations in CommonJS for each entry. They re-export those of the ES module, because a copy would
// declare each class twice, and TypeScript would reject an instance of one where the other is expected.
for (const entry of Object.values(manifest.exports)) {
  if (typeof entry === 'string') continue;
  const original = posix.relative(posix.dirname(entry.types.require), entry.default);
  write(
    posix.relative('dist/commonjs', entry.types.require),
    `// @ts-ignore Only the types come from an ES module. The code beside this file is CommonJS.\nexport * from '${original}';\n`,
  );
}

// Modules that an earlier version had.
for (const name of readdirSync(commonjs, { recursive: true, encoding: 'utf8' }))
  if (/\.c?js$/.test(name) && !loaded.has(name)) rmSync(join(commonjs, name), { force: true });
