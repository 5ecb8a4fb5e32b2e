import { existsSync } from 'node:fs';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { eventually, freePort, programOrSkip, ShellCommand, temporaryDirectory, until } from '../../src/index.js';
import { env as newcomer, portalScript } from '../support/newcomer.js';
import { blocksOf, followGuide, readGuide } from './guide.js';
import { installedOwnShop } from './new-project.js';
import { clientOf, launchBrowser } from './shop-client.js';

/** The text from a second-level heading up to the next one. */
const readSection = async (name: string, heading: string): Promise<string> => {
  const sections = (await readGuide(name)).split(/^## /m);
  return sections.find((section) => section.startsWith(`${heading}\n`)) ?? expect.fail(`${name} has no section "${heading}"`);
};

describe('A shop of your own', function () {
  this.timeout(900_000);
  let cwd: string;
  let directory: string;

  before(async () => {
    cwd = await installedOwnShop();
    directory = await temporaryDirectory('ordermill-own-shop-');
  });
  after(() => rm(directory, { recursive: true, force: true }));

  it('is what the guides quote', async () => {
    const files = (await readdir(join(cwd, 'src'), { recursive: true })).filter((file) => file.endsWith('.ts'));
    const sources = await Promise.all(files.map((file) => readFile(join(cwd, 'src', file), 'utf8')));
    const compact = (code: string) => code.replaceAll(/[\s;]/g, '');
    const guides = await Promise.all([
      readSection('build-your-own-shop', 'Create the project'),
      readGuide('add-your-own-service'),
      readSection('change-the-rules', 'Refuse orders'),
      readSection('change-the-rules', 'Grant a voucher'),
    ]);
    const quotes = blocksOf(guides.join(''), 'ts').filter((code) => !code.includes('subscribers'));
    expect(quotes).to.have.length.above(3);
    for (const code of quotes) expect(compact(sources.join(''))).to.include(compact(code));
  });

  it('runs the extension of the guide to extending a service', async () => {
    const port = await freePort();
    const settings = { PORT: String(port), DATA_DIR: join(directory, 'printer'), PRINTER: 'Hall', PAYMENT_POLICY: 'always' };
    await writeFile(
      join(cwd, 'printer.ts'),
      blocksOf(await readSection('build-your-own-shop', 'Extend a service'), 'ts').join(''),
    );
    let running: ShellCommand | undefined;
    try {
      const options = '--ignoreConfig --strict --skipLibCheck --module nodenext --target es2023 --types node';
      await new ShellCommand(`npx tsc ${options} printer.ts`, { cwd }).succeeded();
      running = new ShellCommand('exec node printer.js', { cwd, env: { ...newcomer, ...settings } });
      await running.printed('ready on');
      const shop = clientOf(port);
      expect(await shop.asAdmin('/api/orders/printer')).to.deep.equal({ name: 'Hall' });
      const id = await shop.place('MUG');
      await running.printed(`Hall prints the packing slip of ${id}`);
      await shop.untilOrderHas(id, { status: 'delivered' });
    } finally {
      await running?.end('SIGTERM');
      await Promise.all(['printer.ts', 'printer.js'].map((file) => rm(join(cwd, file), { force: true })));
    }
  });

  it('migrates its databases, serves the portal, follows its guide in one process, and puts a returned piece back in stock', async () => {
    const port = await freePort();
    const env = { ...newcomer, PORT: String(port), DATA_DIR: join(directory, 'one') };
    await new ShellCommand('npm run db:migrate', { cwd, env }).succeeded();
    expect(existsSync(join(env.DATA_DIR, 'postgres'))).to.equal(true);

    const running = new ShellCommand('npm start', { cwd, env });
    try {
      await running.printed('ready on');
      expect(await portalScript(`http://127.0.0.1:${port}`)).to.not.be.empty;
      // On a starved machine, the first connections to eight databases can time out. Any other problem fails at once.
      const status = await until(
        () => new ShellCommand('npx ordermill status', { cwd, env }).succeeded().then(() => 'healthy', String),
        (outcome) => !/be reached|timed out waiting for a connection/.test(outcome),
      );
      expect(status).to.equal('healthy');

      const id = await followGuide(port, directory);
      const shop = clientOf(port);
      await shop.asAdmin(`/api/orders/${id}/returns`, { lines: [{ line: 0, quantity: 1 }] });
      await shop.asAdmin(`/api/orders/${id}/returns/1/receive`, {});
      await eventually(async () => expect(await shop.available('MUG')).to.equal(12));
    } finally {
      await running.end('SIGTERM');
    }
  });

  it('lets a customer order and pay in the portal, although the shop restarts while the payment page is open', async function () {
    programOrSkip(this, 'chromium');
    const env = { ...newcomer, PORT: String(await freePort()), DATA_DIR: join(directory, 'portal') };
    const start = () => new ShellCommand('exec node dist/src/main.js', { cwd, env });
    const browser = await launchBrowser();
    let running = start();
    try {
      await running.printed('ready on');
      const page = await browser.newPage();
      page.setDefaultTimeout(60_000);
      await page.goto(`http://localhost:${env.PORT}`);
      await page.getByRole('button', { name: 'Continue as demo' }).click();
      await page.getByRole('button', { name: 'Place your first order' }).click();
      await page.getByText('TEA for 10.70 EUR').waitFor();
      await page.getByText('You pay in the next step.').waitFor();
      await page.getByText('Add sample orders').waitFor({ state: 'detached' });
      for (const [name, text] of Object.entries({ Name: 'Tea', SKU: 'TEA', Price: '10.70' }))
        await page.getByRole('textbox', { name }).fill(text);
      await page.getByRole('button', { name: 'Place order' }).click();
      await page.getByRole('button', { name: 'Paywell' }).click();
      await page.getByRole('heading', { name: 'Paywell' }).waitFor();

      await running.end('SIGTERM');
      running = start();
      await running.printed('ready on');
      await page.getByRole('button', { name: 'Pay 10.70 EUR' }).click();
      await page.getByRole('status', { name: 'Status' }).getByText('Delivered').waitFor();
    } finally {
      await browser.close();
      await running.end('SIGTERM');
    }
  });

  it('does not start in one process if no service could give an approval', async () => {
    const env = { ...newcomer, DATA_DIR: join(directory, 'none'), ORDER_APPROVALS: 'inventory,fraud' };
    const failure = await new ShellCommand('node dist/src/main.js', { cwd, env }).succeeded().catch(String);
    expect(failure).to.contain('ORDER_APPROVALS: there is no service "fraud"');
  });
});
