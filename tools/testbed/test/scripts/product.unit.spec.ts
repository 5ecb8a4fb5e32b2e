import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { format } from 'oxfmt';
import { repository } from '../../src/index.js';
import { modulesOf } from '../../src/releases/checkout.js';

const product = (path: string): string => join(repository, 'dist/node_modules', path.replace('packages', '@ordermill'));
const codeIn = (file: string): string =>
  readFileSync(file, 'utf8')
    .replaceAll(/^\/\/(?:# sourceMappingURL=| source ).*/gm, '')
    .trim();

/** The builds use TypeScript 6 and 7, which differ in redundant parentheses, and in the empty braces that remain of imported types. */
const normalize = async (code: string): Promise<string> => {
  const formatted = await format('module.js', code.replaceAll(/^(import \w+), \{\} from/gm, '$1 from'));
  expect(formatted.errors).to.deep.equal([]);
  return formatted.code;
};

describe('The build for npm start', () => {
  it('has the same code as the build that the tests run', async () => {
    const modules = modulesOf(repository).filter((path) => existsSync(product(path.replace(/dist\/.*/, 'package.json'))));
    expect(modules).to.include('packages/standalone/dist/src/main.js');
    for (const path of modules) {
      const quick = codeIn(product(path));
      const checked = codeIn(join(repository, path));
      if (quick !== checked) expect(await normalize(quick), path).to.equal(await normalize(checked));
    }
  });
});
