import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { repository } from '../../../src/index.js';
import { installedExample } from '../support.js';
import { example, testGuide } from './use-nestjs.js';

describe('guide to NestJS', function () {
  this.timeout(900_000); // installing from npm may take long on the first run

  it('quotes its example as it is', async () => {
    const unindent = (code: string): string => code.replaceAll(/^ +/gm, '');
    const guide = await readFile(join(repository, 'docs/guides/library/use-nestjs.md'), 'utf8');
    const quotes = [...guide.matchAll(/^```ts\n(?:\/\/ (\S+)\n)?([^]*?)^```$/gm)];
    expect(quotes).to.have.length.above(0);
    for (const [, name, code = ''] of quotes) {
      expect(name, `the file name of ${code}`).to.be.a('string');
      expect(unindent(await readFile(join(example, `src/${name}`), 'utf8'))).to.include(unindent(code));
    }
  });

  it('works with Nest 12 in ES modules', async () => {
    await testGuide(await installedExample('nest-accounts'));
  });
});
