import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { chromium } from 'playwright-core';
import { eventually, freePort, programOrSkip, repository, requireProgram, ShellCommand } from '../../src/index.js';
import { env, shell } from '../support/newcomer.js';
import { createMinimalShop } from './new-project.js';
import { clientOf } from './shop-client.js';

const read = (...path: string[]) => readFile(join(...path), 'utf8');
const readManifest = async (folder: string) =>
  JSON.parse(await read(folder, 'package.json')) as Record<'scripts' | 'dependencies' | 'devDependencies', object>;

describe('A minimal project', function () {
  this.timeout(900_000);
  let cwd: string;
  before(async () => {
    cwd = await createMinimalShop();
  });

  it('has the commands, tools and Dockerfile of the full example', async () => {
    const example = join(repository, 'examples/own-shop');
    const [minimal, full] = await Promise.all([readManifest(cwd), readManifest(example)]);
    expect(minimal.scripts).to.deep.equal(full.scripts);
    expect(full.devDependencies).to.include(minimal.devDependencies);
    expect(await read(cwd, 'Dockerfile')).to.equal(await read(example, 'Dockerfile'));
    expect(await readdir(join(cwd, 'src'))).to.include.members(['main.ts', 'run.ts', 'run-all.ts', 'generate-migration.ts']);
  });

  it('has under 100 lines, among them those of the README, and declares what they import', async () => {
    const code = await shell('cat src/* test/*', cwd);
    expect(code.split('\n')).to.have.length.below(100);
    expect(await read(repository, 'README.md')).to.contain(await read(cwd, 'src/vouchers.ts'));
    const { dependencies, devDependencies } = await readManifest(cwd);
    const imported = code.match(/(?<=from ')(@\w+\/)?\w[\w-]*/g) ?? expect.fail('found no imports');
    expect(Object.keys({ ...dependencies, ...devDependencies })).to.include.members(imported);
  });

  it('passes its test', async () => {
    expect(await shell('npm test', cwd)).to.contain(' 1 passing');
  });

  it('lets a customer order, pay and earn its voucher in the portal', async function () {
    programOrSkip(this, 'chromium');
    const port = await freePort();
    const args = ['--disable-gpu', '--disable-background-networking'];
    const browser = await chromium.launch({ executablePath: requireProgram('chromium'), args });
    const running = new ShellCommand('npm start', { cwd, env: { ...env, PORT: String(port) } });
    try {
      await running.printed('ready on');
      const page = await browser.newPage({ locale: 'en-GB' });
      page.setDefaultTimeout(60_000);
      await page.goto(`http://localhost:${port}`);
      await page.getByRole('button', { name: 'Continue as demo' }).click();
      await page.getByRole('button', { name: 'New order' }).click();
      await page.getByRole('textbox', { name: 'Amount' }).fill('60.00');
      await page.getByRole('button', { name: 'Place order' }).click();
      await page.getByRole('button', { name: 'Pay by card' }).click();
      await page.getByRole('textbox', { name: 'Card number' }).fill('4242 4242 4242 4242');
      await page.getByRole('textbox', { name: 'Expiry' }).fill('1234');
      await page.getByRole('textbox', { name: 'Security code' }).fill('123');
      await page.getByRole('button', { name: 'Pay €60.00' }).click();
      await eventually(async () => {
        expect(await clientOf(port).asCustomer('/api/vouchers')).to.have.nested.property('data[0].amount', '10.00');
      });
    } finally {
      await Promise.all([browser.close(), running.end('SIGTERM')]);
    }
  });
});
