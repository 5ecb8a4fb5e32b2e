import { appendFile, readFile, rm } from 'node:fs/promises';
import { expect } from 'chai';
import { eventually } from '../../src/index.js';
import { failureOf } from '../support/newcomer.js';
import { Clone } from './clone.js';

describe('A new clone', function () {
  this.timeout(900_000);
  let clone: Clone;

  before(async () => {
    clone = await Clone.create();
  });
  afterEach(() => clone.reset());
  after(() => clone.remove());

  const yarn = async (command: string) => {
    const { packageManager } = JSON.parse(await readFile(clone.path('package.json'), 'utf8')) as { packageManager: string };
    return clone.run(`npx --yes -p ${packageManager.replace('yarn@', '@yarnpkg/cli-dist@')} yarn ${command}`);
  };

  /** Resolves with the id of the order. */
  const earnVoucherAsInReadme = async (): Promise<string> => {
    const readme = (await readFile(clone.path('README.md'), 'utf8')).replaceAll('localhost:8000', `localhost:${clone.port}`);
    const [placeOrder = '', listVouchers = ''] = readme.match(/^curl [^`]+/gm) ?? [];
    const { id } = JSON.parse(await clone.run(placeOrder)) as { id: string };
    const shownParts = listVouchers.split('\n# ')[1]?.trim().split('…') ?? expect.fail('the README shows no voucher');
    await eventually(async () => {
      const vouchers = await clone.run(listVouchers);
      for (const part of [id, ...shownParts]) expect(vouchers).to.contain(part);
    });
    return id;
  };

  it('earns the voucher of the README after npm start, without the development tools and beside another command', async () => {
    const [, printed] = await Promise.all([clone.start('npm start'), clone.printVersion()]);
    expect(printed).to.match(/^\d+\.\d+\.\d+/);
    const id = await earnVoucherAsInReadme();
    await eventually(async () => expect(await yarn(`ordermill --url ${clone.url} journey ${id}`)).to.contain('order.delivered'));
    expect(clone.listDevelopmentTools()).to.deep.equal([]);
    expect(await clone.run('git status --porcelain')).to.equal('');
  });

  it('starts a backup although an edit is unfinished', async () => {
    await clone.run('node scripts/build/prepack-product.mjs'); // builds the shop, as npm start does
    await appendFile(clone.path('packages/cli/src/program.ts'), 'const = ;\n');
    expect(await clone.run('npm run --silent backup -- --help')).to.contain('Usage:');
  });

  it('names a syntax error at every start, and runs no deleted module', async () => {
    await appendFile(clone.path('packages/cli/src/program.ts'), 'const = ;\n');
    for (const _ of [1, 2])
      expect(await failureOf(clone.printVersion())).to.match(/packages\/cli\/src\/program\.ts\(\d+,\d+\): error/);
    await rm(clone.path('packages/cli/src/program.ts'));
    expect(await failureOf(clone.printVersion())).to.contain('ERR_MODULE_NOT_FOUND');
  });
});
