// @ts-check
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, posix, sep } from 'node:path';
import ts from 'typescript';

/** @type {(module: string) => string} */
const declarationOf = (module) => module.replace(/\.(c?)js$/, '.d.$1ts');

/**
 * Keeps the declarations that no entry point leads to out of a package's tarball, because no program can import them. They are listed in an
 * .npmignore instead of being deleted, because the incremental build would not write them again.
 * @type {(directory: string) => void}
 */
export const omitUnusedTypes = (directory) => {
  const modules = join(directory, 'dist/src');
  if (!existsSync(modules)) return;
  const { exports = {} } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  const entries = JSON.stringify(exports).match(/(?<=dist\/src\/)[^"]+\.js(?=")/g);
  const used = new Set(entries?.map(declarationOf));
  // The loop also visits what it adds to the set.
  for (const name of used) {
    const { importedFiles } = ts.preProcessFile(readFileSync(join(modules, name), 'utf8'), true, true);
    for (const { fileName } of importedFiles)
      if (fileName.startsWith('.')) used.add(declarationOf(posix.join(posix.dirname(name), fileName)));
  }

  const files = readdirSync(modules, { recursive: true, encoding: 'utf8' }).map((name) => name.replaceAll(sep, '/'));
  const unused = files.filter((name) => /\.d\.c?ts$/.test(name) && !used.has(name));
  const list = unused.map((name) => `/${name}\n/${name}.map\n`).join('');

  // Leaves an unchanged file alone: another process may be packing.
  const path = join(modules, '.npmignore');
  if (!existsSync(path) || readFileSync(path, 'utf8') !== list) writeFileSync(path, list);
};
