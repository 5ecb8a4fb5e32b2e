import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { OrderResponse } from '@ordermill/contracts';
import { expect } from 'chai';
import pg from 'pg';
import {
  eventually,
  freePorts,
  programOrSkip,
  type Servers,
  ServiceProcess,
  ShellCommand,
  skipWithoutRabbitmq,
  startServers,
  temporaryDirectory,
  until,
} from '../../src/index.js';
import { env as newcomer } from '../support/newcomer.js';
import { followGuide, outputOf } from './guide.js';
import { installedOwnShop } from './new-project.js';
import { clientOf, launchBrowser } from './shop-client.js';

describe('A shop of your own, as separate processes on RabbitMQ', function () {
  this.timeout(900_000);
  const others = ['gateway', 'order', 'payment', 'voucher', 'event-store', 'operations', 'invoices', 'rewards', 'mail'];
  const timeoutMs = 240_000;
  let directory: string;
  let servers: Servers | undefined;
  let running: ShellCommand | undefined;
  let inventory: ServiceProcess | undefined;
  let database: pg.Pool | undefined;
  let port: number;
  let shop: ReturnType<typeof clientOf>;

  before(async function () {
    directory = await temporaryDirectory('ordermill-own-shop-');
    skipWithoutRabbitmq(this);
    programOrSkip(this, 'chromium');
    const cwd = await installedOwnShop();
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
    database = new pg.Pool({ connectionString: shared.DATABASE_URL });
    // The gateway avoids a service for a moment after it has failed to reach it.
    await eventually(() => shop.available('MUG'));
  });

  after(async () => {
    await database?.end();
    await Promise.all([running?.end('SIGTERM'), inventory?.end('SIGTERM')]);
    await servers?.stop();
    await rm(directory, { recursive: true, force: true });
  });

  it('follows its guide', async () => {
    await followGuide(port, directory);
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
        create trigger slow_down after insert on eventing.event_log for each row when (new.service = 'inventory') execute function slow_down()`);
    const countAnswers = async () => {
      const result = await database?.query(`select from eventing.event_log where service = 'inventory' and subject = any($1)`, [
        ids,
      ]);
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
