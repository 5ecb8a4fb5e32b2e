import { exec } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { OrderResponse } from '@ordermill/contracts';
import { expect } from 'chai';
import pg from 'pg';
import { chromium } from 'playwright-core';
import {
  eventually,
  freePort,
  freePorts,
  programOrSkip,
  repository,
  requireProgram,
  type Servers,
  ServiceProcess,
  ShellCommand,
  skipWithoutRabbitmq,
  startServers,
  temporaryDirectory,
  until,
} from '../../src/index.js';
import { env as newcomer, portalScript } from '../support/newcomer.js';
import { installedOwnShop } from './new-project.js';
import { clientOf } from './shop-client.js';

const readGuide = (name: string) => readFile(join(repository, 'docs/guides/extending', `${name}.md`), 'utf8');
/** The text from a second-level heading up to the next one. */
const readSection = async (name: string, heading: string): Promise<string> => {
  const sections = (await readGuide(name)).split(/^## /m);
  return sections.find((section) => section.startsWith(`${heading}\n`)) ?? expect.fail(`${name} has no section "${heading}"`);
};
const blocksOf = (guide: string, language: string) =>
  [...guide.matchAll(/^```(\w+)\n([^]*?)^```$/gm)].filter((block) => block[1] === language).map(([, , code = '']) => code);
const launchBrowser = () =>
  chromium.launch({ executablePath: requireProgram('chromium'), args: ['--disable-gpu', '--disable-background-networking'] });

describe('A shop of your own', function () {
  this.timeout(900_000);
  let cwd: string;
  let directory: string;

  before(async () => {
    cwd = await installedOwnShop();
    directory = await temporaryDirectory('ordermill-own-shop-');
  });
  after(() => rm(directory, { recursive: true, force: true }));

  /** Runs a script in the project, and resolves with its output whatever its exit code is. */
  const outputOf = (script: string, port: number) =>
    promisify(exec)(script, { cwd, env: { ...process.env, ...newcomer, PORT: String(port) } }).then(
      ({ stdout }) => stdout,
      (error: unknown) => (error as { stdout: string }).stdout,
    );

  /** Runs the commands of the guide one by one. A command that only reads is repeated until it prints what the guide shows. */
  const followGuide = async (port: number) => {
    const session = blocksOf(await readGuide('build-your-own-shop'), 'console').join('');
    const orderFile = join(directory, `order-${port}.json`);
    const steps = session.replace('8000', String(port)).replace('order.json', orderFile).split(/^\$ /m).slice(1);
    const variables = steps.filter((step) => /^[A-Z]+=/.test(step));
    for (const step of steps.slice(variables.length)) {
      const [command = '', ...lines] = step.split('\n');
      const check = async () => expect(await outputOf(variables.join('') + command, port)).to.contain(lines.join('\n').trim());
      await (command.includes(' -d ') ? check() : eventually(check));
    }
    const shop = clientOf(port);
    const { id } = JSON.parse(await readFile(orderFile, 'utf8')) as OrderResponse;
    await shop.pay(id);
    await shop.untilOrderHas(id, { status: 'delivered' });
    expect(await eventually(() => shop.invoice(id))).to.match(/^Invoice 1 of [^]*Total: 30.00 EUR/);
    await shop.untilOrderHas(await shop.place('MUG', 12), { status: 'cancelled', cancelReason: 'rejected' });
    return id;
  };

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

      const id = await followGuide(port);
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

  describe('as separate processes on RabbitMQ @release', () => {
    const others = ['gateway', 'order', 'payment', 'voucher', 'event-store', 'operations', 'invoices', 'rewards', 'mail'];
    const timeoutMs = 240_000;
    let servers: Servers | undefined;
    let running: ShellCommand | undefined;
    let inventory: ServiceProcess | undefined;
    let database: pg.Pool | undefined;
    let port: number;
    let shop: ReturnType<typeof clientOf>;

    before(async function () {
      skipWithoutRabbitmq(this);
      programOrSkip(this, 'chromium');
      servers = await startServers(directory);
      const ports = await freePorts(others.length + 1);
      port = ports[0] ?? 0;
      const shared = { DATABASE_URL: servers.database.url, AMQP_URL: servers.broker.url };
      const env: NodeJS.ProcessEnv = { ...newcomer, ...shared, PORT: String(port), DATA_DIR: join(directory, 'separate') };
      for (const [index, name] of [...others, 'inventory'].entries())
        env[`${name.toUpperCase().replace('-', '_')}_URL`] = `http://127.0.0.1:${ports[index]}`;
      running = new ShellCommand(`npm run start:services -- ${others.join(' ')}`, { cwd, env });
      await running.printed('mail starts on');
      // This one runs apart from the others, so that the test can kill it.
      inventory = new ServiceProcess({
        name: 'inventory',
        program: join(cwd, 'dist/src/run.js'),
        args: ['inventory'],
        port: ports.at(-1) ?? 0,
        env: { ...shared, AUTH_STATIC_TOKENS: 'thisisajwttoken=demo,thisisanadmintoken=admin:admin' },
      });
      inventory.start();
      for (const each of ports)
        await eventually(async () => expect((await fetch(`http://127.0.0.1:${each}/health/ready`)).status).to.equal(200), {
          timeoutMs,
        });
      shop = clientOf(port);
      const url = Object.assign(new URL(shared.DATABASE_URL), { pathname: 'ordermill_inventory' });
      database = new pg.Pool({ connectionString: url.href });
      // The gateway avoids a service for a moment after it has failed to reach it.
      await eventually(() => shop.available('MUG'));
    });

    after(async () => {
      await database?.end();
      await Promise.all([running?.end('SIGTERM'), inventory?.end('SIGTERM')]);
      await servers?.stop();
    });

    it('follows its guide', async () => {
      await followGuide(port);
    });

    it('sends 10 of 50 paid orders for 10 pieces, and refunds the others, while the inventory service is killed', async () => {
      const earlier = await shop.asCustomer<{ data: OrderResponse[] }>('/api/orders');
      const firstInvoice = earlier.data.filter(({ status }) => status === 'delivered').length + 1;
      await inventory?.end('SIGKILL');
      const ids = await Promise.all(Array.from({ length: 50 }, () => shop.place('TEAPOT')));
      const pages = await Promise.all(ids.map(shop.pay));

      // Each answer now takes a moment, so the kills hit open transactions.
      await database?.query(`
        create function slow_down() returns trigger language plpgsql as 'begin perform pg_sleep(0.1); return new; end';
        create trigger slow_down after insert on eventing.event_log for each row execute function slow_down()`);
      const countAnswers = async () => {
        const result = await database?.query('select from eventing.event_log where subject = any($1)', [ids]);
        return result?.rowCount ?? 0;
      };
      for (const answers of [3, 12]) {
        inventory?.start();
        await until(countAnswers, (count) => count >= answers, { pauseMs: 10 });
        await inventory?.end('SIGKILL');
      }
      await database?.query('drop trigger slow_down on eventing.event_log');
      inventory?.start();

      const readOutcome = async (id: string) => {
        const [order, payment] = await Promise.all([shop.order(id), shop.payment(id)]);
        return `${order.status} ${order.cancelReason} ${payment.status}`;
      };
      const refunded = Array<string>(40).fill('cancelled rejected refunded');
      const delivered = Array<string>(10).fill('delivered null confirmed');
      await eventually(
        async () => {
          const outcomes = await Promise.all(ids.map(readOutcome));
          expect(outcomes.toSorted()).to.deep.equal([...refunded, ...delivered]);
        },
        { timeoutMs, pauseMs: 500 },
      );
      expect(await countAnswers()).to.equal(50);
      expect(await eventually(() => shop.available('TEAPOT'))).to.equal(0);
      const refundsAtProvider = async (page: string) => {
        const headers = { Authorization: 'Bearer fake-paywell-key' };
        const response = await fetch(page.replace('/pay/', '/payments/'), { headers });
        return ((await response.json()) as { refunds: string[] }).refunds;
      };
      expect((await Promise.all(pages.map(refundsAtProvider))).flat()).to.deep.equal(Array<string>(40).fill('130.00'));

      const numbers = await eventually(async () => {
        const sent = (await Promise.all(ids.map(shop.order))).filter(({ status }) => status === 'delivered');
        return Promise.all(sent.map(async ({ id }) => Number((await shop.invoice(id)).split(' ')[1])));
      });
      expect(numbers).to.have.members(Array.from({ length: 10 }, (_, index) => firstInvoice + index));
      await eventually(async () => {
        const { data } = await shop.asCustomer<{ data: { isGranted?: boolean }[] }>('/api/vouchers');
        expect(data.filter(({ isGranted }) => isGranted)).to.have.lengthOf(1);
      });
    });

    it('reports a dead letter of the inventory service, whose redrive in the browser lets the order continue', async () => {
      await database?.query(`alter table reservations add constraint no_vases check (pieces::text not like '%VASE%')`);
      const blockedOrder = await shop.place('VASE');
      await shop.pay(blockedOrder);
      const status = () => outputOf('npx ordermill status', port);
      // The retries take over a minute.
      await until(status, (output) => /inventory.*dead letter/i.test(output), { timeoutMs, pauseMs: 5_000 });
      expect(await shop.order(blockedOrder)).to.deep.include({ status: 'confirmed', pendingApprovals: ['inventory'] });
      await database?.query('alter table reservations drop constraint no_vases');

      const browser = await launchBrowser();
      try {
        const page = await browser.newPage();
        page.setDefaultTimeout(60_000);
        await page.goto(`http://localhost:${port}/ops/dead-letters`);
        await page.getByRole('button', { name: 'Continue as admin' }).click();
        await page.getByText('no_vases').first().waitFor();
        await page.getByRole('button', { name: 'Redrive…' }).click();
        await page.getByRole('dialog').getByRole('button', { name: 'Redrive 1 dead letter' }).click();
        await shop.untilOrderHas(blockedOrder, { status: 'delivered' });
      } finally {
        await browser.close();
      }
      expect(await shop.available('VASE')).to.equal(9);
      await eventually(async () => expect(await status()).to.contain('No problems.'));
    });
  });
});
