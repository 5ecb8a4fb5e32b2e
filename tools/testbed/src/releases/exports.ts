import ts from 'typescript';
import { type IsShown, TypeComparison } from './type-comparison.js';

type Entries = ReadonlyMap<string, string>;

export interface ExportBreaks {
  /** Each as `ENTRY NAME`. */
  readonly removed: readonly string[];
  /** Each as `ENTRY NAME.MEMBER: what has changed`. */
  readonly changed: readonly string[];
}

/** Compares the names that a release's manual shows with the current version. Each version is given as its declaration files by entry. */
export const compareExports = (released: Entries, current: Entries, isShown: IsShown): ExportBreaks => {
  const program = programOf([...current.values(), ...released.values()]);
  const checker = program.getTypeChecker();
  const exportsOf = (file = ''): ReadonlyMap<string, ts.Symbol> => {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (file && !module) throw new Error(`${file} is missing, or not a module. Build the packages first.`);
    const targetOf = (symbol: ts.Symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);
    return new Map((module ? checker.getExportsOfModule(module) : []).map((symbol) => [symbol.name, targetOf(symbol)]));
  };
  const comparison = new TypeComparison(checker, isShown);
  const removed: string[] = [];
  const changed: string[] = [];
  for (const [entry, file] of released) {
    const present = exportsOf(current.get(entry));
    for (const [name, old] of exportsOf(file)) {
      if (!isShown(name)) continue;
      const now = present.get(name);
      if (now) changed.push(...comparison.ofExport(old, now).map((what) => `${entry} ${name}${what}`));
      else removed.push(`${entry} ${name}`);
    }
  }
  return { removed, changed: [...new Set(changed)] };
};

const programOf = (files: readonly string[]): ts.Program => {
  const options = { strict: true, module: ts.ModuleKind.NodeNext, lib: ['lib.es2023.d.ts'], types: ['node'] };
  const host = ts.createCompilerHost(options);
  // TypeScript loads only one of two packages with the same name and version.
  host.readFile = (file) => {
    const text = ts.sys.readFile(file);
    return file.endsWith('package.json') ? text?.replace('"version"', '"ignored"') : text;
  };
  return ts.createProgram(files, options, host);
};
