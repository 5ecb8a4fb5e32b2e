import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { repository } from '../../src/index.js';
import { modulesOf } from '../../src/releases/checkout.js';

const product = (path: string): string => join(repository, 'dist/node_modules', path.replace('packages', '@ordermill'));
const codeIn = (file: string): string =>
  readFileSync(file, 'utf8')
    .replaceAll(/^\/\/(?:# sourceMappingURL=| source ).*/gm, '')
    .trim();

describe('The build for npm start', () => {
  it('has the same code as the build that the tests run', () => {
    const modules = modulesOf(repository).filter((path) => existsSync(product(path.replace(/dist\/.*/, 'package.json'))));
    expect(modules).to.include('packages/standalone/dist/src/main.js');
    expect(modules.filter((path) => codeIn(product(path)) !== codeIn(join(repository, path)))).to.deep.equal([]);
  });
});
