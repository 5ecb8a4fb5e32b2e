import { readFile } from 'node:fs/promises';
import { expect } from 'chai';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import { repository, ShellCommand } from '../../src/index.js';
import { publishedPackages } from '../../src/pack.js';
import { tarballOf } from './support.js';

describe('The tarball', () => {
  for (const { name, exports = {} } of publishedPackages())
    describe(`of ${name}`, () => {
      let tarball: string;
      before(async () => {
        tarball = await tarballOf(name.replace('@ordermill/', ''));
      });

      const runAttw = (profile: string, entries: readonly string[]): Promise<void> => {
        const options = `--no-definitely-typed --profile ${profile} --entrypoints ${entries.join(' ')}`;
        return new ShellCommand(`node_modules/.bin/attw '${tarball}' ${options}`, { cwd: repository }).succeeded();
      };

      it('passes publint', async () => {
        const { buffer } = new Uint8Array(await readFile(tarball));
        const { messages, pkg } = await publint({ pack: { tarball: buffer }, level: 'warning' });
        expect(messages.map((message) => formatMessage(message, pkg))).to.deep.equal([]);
      });

      const entries = Object.entries(exports);
      const dual = entries.filter(([, target]) => typeof target === 'object' && 'require' in target).map(([entry]) => entry);
      const esmOnly = Object.keys(exports).filter((entry) => !dual.includes(entry));

      if (dual.length > 0)
        it('passes attw with every module resolution, for entries with a CommonJS copy', () => runAttw('strict', dual));

      // This profile leaves out node10, which cannot read `exports`, and `require` in Node 16, which cannot load ES modules. These entries support
      // neither. Every Node that we support can require them, which installed-packages.release.spec.ts tests.
      if (esmOnly.length > 0) it('passes attw, for entries that are ES modules only', () => runAttw('esm-only', esmOnly));
    });
});
