import ts from 'typescript';
import { TypeComparison } from './type-comparison.js';

type Entries = ReadonlyMap<string, string>;

export interface ExportBreaks {
  /** Each as `ENTRY NAME`. */
  readonly removed: readonly string[];
  /** Each as `ENTRY NAME.MEMBER: what has changed`. */
  readonly changed: readonly string[];
}

/**
 * Loads the current version and the releases, each given as its declaration files by entry, and returns a function that compares one of those
 * releases with the current version. All share one TypeScript program, so the current types and those of dependencies are loaded only once.
 */
export const prepareComparison = (current: Entries, releases: readonly Entries[]): ((released: Entries) => ExportBreaks) => {
  const program = programOf([current, ...releases].flatMap((entries) => [...entries.values()]));
  return (released) => compareExports(program, released, current);
};

const compareExports = (program: ts.Program, released: Entries, current: Entries): ExportBreaks => {
  const checker = program.getTypeChecker();
  const exportsOf = (file = ''): ReadonlyMap<string, ts.Symbol> => {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (file && !module) throw new Error(`${file} is missing, or not a module. Build the packages first.`);
    const targetOf = (symbol: ts.Symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);
    return new Map((module ? checker.getExportsOfModule(module) : []).map((symbol) => [symbol.name, targetOf(symbol)]));
  };
  const comparison = new TypeComparison(checker);
  const removed: string[] = [];
  const changed: string[] = [];
  for (const [entry, file] of released) {
    const present = exportsOf(current.get(entry));
    for (const [name, old] of exportsOf(file)) {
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
