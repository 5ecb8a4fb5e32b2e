import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { compareExports } from '../../src/releases/exports.js';
import { repository } from '../../src/releases/records.js';

type Changes = Readonly<Record<string, readonly [released: string, current: string]>>;

const breaking: Changes = {
  'a renamed export': ['const a: 1', 'const b: 1'],
  'a class that became a type': ['class A {}', 'interface A {}'],
  'a required type parameter': ['interface A {}', 'interface A<T> {}'],
  'a narrower type parameter': ['function f<T>(a: T): void', 'function f<T extends string>(a: T): void'],
  'a required argument': ['function f(): void', 'function f(a: string): void'],
  'a removed argument': ['function f(a?: string): void', 'function f(): void'],
  'a narrower argument of a method': ['class A { f(a: 1 | 2): void }', 'class A { f(a: 1): void }'],
  'another argument of a constructor': ['class A { constructor(a: string) }', 'class A { constructor(a: number) }'],
  'an interface that asks for more than the class that it replaces': [
    'function f(a: A): void; declare class A { g(): 1 } export {}',
    'function f(a: B): void; interface B { g(): 1; h(): 1 } export {}',
  ],
  'an interface that asks for another result than the class that it replaces': [
    'function f(a: A): void; declare class A { g(): 1 } export {}',
    'function f(a: B): void; interface B { g(): string } export {}',
  ],
  'a result that is only a part of its class': [
    'function f(): A; declare class A { g(): 1; h(): 1 } export {}',
    'function f(): B; interface B { g(): 1 } export {}',
  ],
  'a removed option': ['function f(o: { a?: 1; b?: 1 }): void', 'function f(o: { a?: 1 }): void'],
  'a new required option': ['function f(o: { a: 1 }): void', 'function f(o: { a: 1; b: 1 }): void'],
  'an option that became required': ['function f(o: { a?: 1 }): void', 'function f(o: { a: 1 }): void'],
  'narrower options': ['interface AOptions { a: string | 1 }', 'interface AOptions { a: string }'],
  'a result that can be null': ['function f(): Promise<string>', 'function f(): Promise<string | null>'],
  'a result that became a promise': ['function f(): string', 'function f(): Promise<string>'],
  'a removed field in a list': ['const a: { b: 1; c: 1 }[]', 'const a: { b: 1 }[]'],
  'a callback that gets less': ['function f(g: (a: { b: 1 }) => void): void', 'function f(g: (a: {}) => void): void'],
  'a method that became private': ['class A { f(): void }', 'class A { private f }'],
  'a new abstract method': ['abstract class A {}', 'abstract class A { abstract f(): void }'],
  'a removed case': ['type A = { type: "a" } | { type: "b" }', 'type A = { type: "a" } | { type: "c" }'],
  'another field of a schema': ['const a: z.ZodObject<{ b: z.ZodString }>', 'const a: z.ZodObject<{ b: z.ZodNumber }>'],
};

const harmless: Changes = {
  'a removed export that the manual does not show': ['const hidden: 1', 'const a: 1'],
  'a removed member that the manual does not show': ['class A { hidden: 1 }', 'class A {}'],
  'another constructor that the manual does not call': ['class B { constructor(a: 1) }', 'class B { constructor(a: 2) }'],
  'an optional argument': ['function f(): void', 'function f(a?: string): void'],
  'a wider argument': ['function f(a: string): void', 'function f(a: string | string[]): void'],
  'an argument that needs only a part of its class': [
    'function f(a: A): void; declare class A { g(): 1; h(): 1 } export {}',
    'function f(a: B): void; interface B { g(): 1 } export {}',
  ],
  'wider options': ['interface AOptions { a: string }', 'interface AOptions { a: string | 1 }'],
  'a new option': ['function f(o: { a: 1 }): void', 'function f(o: { a: 1; b?: 1 }): void'],
  'a new field of a result': ['function f(): Promise<{ a: 1 }>', 'function f(): Promise<{ a: 1; b: 1 }>'],
  'a callback that gets more': ['function f(g: (a: 1) => void): void', 'function f(g: (a: 1, b: 1) => void): void'],
  'other private members, and a new method': ['class A { private a; f(a: A): A }', 'class A { private b; f(a: A): A; g(): 1 }'],
  'a new case': ['type A = "a" | "b"', 'type A = "a" | "b" | "c"'],
  'a new field of a schema': [
    'const a: z.ZodObject<{ b: z.ZodString }>',
    'const a: z.ZodObject<{ b: z.ZodString; c: z.ZodNull }>',
  ],
};

describe('The comparison of exports', () => {
  let breaks: readonly string[];

  before(function () {
    this.timeout(120_000); // TypeScript loads the types of Node and zod
    mkdirSync(join(repository, '.artifacts'), { recursive: true });
    const directory = mkdtempSync(join(repository, '.artifacts/exports-'));
    const entriesOf = (version: 0 | 1) =>
      new Map(
        Object.entries({ ...breaking, ...harmless }).map(([name, declarations], index) => {
          const file = join(directory, `${index}-${version}.d.ts`);
          writeFileSync(file, `import type { z } from 'zod'; export declare ${declarations[version]}`);
          return [`[${name}]`, file];
        }),
      );
    const { removed, changed } = compareExports(entriesOf(0), entriesOf(1), (name) => !['hidden', 'new B'].includes(name));
    breaks = [...removed, ...changed];
    rmSync(directory, { recursive: true });
  });

  const breaksOf = (name: string): readonly string[] => breaks.filter((line) => line.startsWith(`[${name}]`));

  for (const name of Object.keys(breaking)) it(`refuses ${name}`, () => void expect(breaksOf(name)).to.not.deep.equal([]));
  for (const name of Object.keys(harmless)) it(`allows ${name}`, () => void expect(breaksOf(name)).to.deep.equal([]));
});
