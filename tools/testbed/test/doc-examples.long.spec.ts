import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { compile, scope } from './support/example-code.js';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

interface Example {
  /** The file that contains the example. */
  readonly path: string;
  readonly program: string;
}

const packages = readdirSync(join(root, 'packages')).filter((name) => existsSync(join(root, 'packages', name, 'src')));

const readCommentExamples = (): readonly Example[] => {
  const examples: Example[] = [];
  for (const name of packages) {
    const files = readdirSync(join(root, 'packages', name, 'src'), { recursive: true, encoding: 'utf8' });
    for (const file of files.filter((candidate) => candidate.endsWith('.ts'))) {
      const path = `packages/${name}/src/${file}`;
      for (const [, lines = ''] of read(path).matchAll(/\* @example\n([^]*?)(?=\* @\w+|\*\/)/g)) {
        // In a block of its own, an example can declare a name that the scope has too.
        examples.push({ path, program: `${scope}\n{\n${lines.replaceAll(/^ *\* ?/gm, '')}\n}` });
      }
    }
  }
  return examples;
};

/** The packages' READMEs are compiled with the packed packages, in packed/installed-packages.release.spec.ts. */
const readReadmeExamples = (): readonly Example[] =>
  [...read('README.md').matchAll(/^```ts\n([^]*?)^```$/gm)].map(([, program = '']) => ({ path: 'README.md', program }));

const errorsIn = (examples: readonly Example[]): readonly string[] => {
  const files = new Map(examples.map(({ path, program }, index) => [`${path}.${index}.mts`.replaceAll('/', ' '), program]));
  return compile(root, files).map(({ file, message }) => `${file.replace(/\.\d+\.mts$/, '')}: ${message}`);
};

describe('The examples in doc comments and in the README', () => {
  it('compile against the public types', () => {
    const examples = [...readCommentExamples(), ...readReadmeExamples()];
    expect(examples.map(({ path }) => path)).to.include.members(['README.md', 'packages/eventing/src/eventing.ts']);

    // This one must fail, or the types were not really checked.
    const wrong = { path: 'wrong', program: `${scope}\nawait eventing.resume(7);` };
    expect(errorsIn([...examples, wrong])).to.deep.equal([
      "wrong: Argument of type 'number' is not assignable to parameter of type 'string'.",
    ]);
  }).timeout(120_000);
});
