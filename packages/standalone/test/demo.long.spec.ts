import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { DeadLetterSummaryResponse, OrderResponse, Page, PaymentCaseList, VoucherResponse } from '@ordermill/contracts';
import {
  freePorts,
  mainOf,
  ShellCommand,
  skipWithoutRabbitmq,
  startProgram,
  startRabbitmq,
  stopPrograms,
  temporaryDirectory,
  until,
} from '@ordermill/testbed';
import { expect } from 'chai';
import { type Client, clientOf } from './support/client.js';

const ready = /^ordermill ready on (http:\/\/localhost:\d+)\n/m;

const read = async <Body>(client: Client, path: string): Promise<Body> => (await (await client.call(path)).json()) as Body;

const findOrders = async (client: Client, filters = ''): Promise<readonly OrderResponse[]> =>
  (await read<Page<OrderResponse>>(client, `/api/orders?all=true&limit=100${filters}`)).data;

const listCases = async (admin: Client): Promise<PaymentCaseList['data']> =>
  (await read<PaymentCaseList>(admin, '/api/payments/cases')).data;

const listLetters = async (admin: Client): Promise<readonly DeadLetterSummaryResponse[]> =>
  (await read<Page<DeadLetterSummaryResponse>>(admin, '/api/ops/dead-letters')).data;

/** Redrives the demo's only dead letter, and expects that to issue a voucher which can be used. */
const redriveSample = async (admin: Client): Promise<void> => {
  const letters = await listLetters(admin);
  expect(letters.map(({ service, type, reason }) => [service, type, reason])).to.deep.equal([
    ['voucher', 'order.sent', 'exhausted'],
  ]);
  const { id, subject } = letters[0] ?? expect.fail('no dead letter');
  const findVouchers = async () =>
    (await read<Page<VoucherResponse>>(admin, '/api/vouchers?userId=demo')).data.filter(({ orderId }) => orderId === subject);
  expect(await findVouchers()).to.deep.equal([]);
  await admin.call(`/api/ops/dead-letters/${id}/redrive`, { method: 'POST', body: '{}' });
  const vouchers = await until(findVouchers, (found) => found.length > 0);
  expect(vouchers.map(({ status }) => status)).to.deep.equal(['issued']);
};

describe('The demo', () => {
  let dataDir: string;
  let command: ShellCommand | undefined;

  before(async () => {
    dataDir = await temporaryDirectory('ordermill-demo-');
  });
  afterEach(() => command?.end('SIGTERM'));
  afterEach(stopPrograms);
  after(() => rm(dataDir, { recursive: true }));

  const startDemo = (env: Readonly<Record<string, string>> = {}) =>
    startProgram(mainOf('standalone'), { DATA_DIR: dataDir, PORT: '0', ...env }, ['--demo']);

  it('is refused with the settings of a real shop, before it creates anything', async () => {
    const settings = {
      DATABASE_URL: 'postgres://127.0.0.1:1/postgres',
      AMQP_URL: 'amqp://127.0.0.1:1/ordermill-demo,amqp://127.0.0.1:1/shop?/ordermill-demo',
      PAYMENT_GATEWAY: 'custom',
      NODE_ENV: ' Production',
    };
    const starts = Object.entries(settings).map(([name, value]) => ({ name, ...startDemo({ [name]: value }) }));
    for (const { name, exited, stderr } of starts) {
      expect(await exited).to.equal(1);
      expect(stderr()).to.contain(`Unset ${name}`);
    }
    expect(await readdir(dataDir)).to.deep.equal([]);
  });

  it('begins again after a start that was killed, has work of every kind, and keeps it across a restart', async () => {
    const killed = startDemo({ LOG_LEVEL: 'info' });
    // The log of requests shows that the first order has been placed.
    await killed.says(/"status":201/);
    killed.child.kill('SIGKILL');
    await killed.exited;

    const first = startDemo({ CARD_ENTRY: 'hosted', FULFILMENT: 'timer', AUTH_STATIC_TOKENS: 'mytoken=me:admin' });
    const firstUrl = await first.says(ready);
    expect(first.stdout()).to.contain('ordermill ignores FULFILMENT in the demo');
    const me = clientOf(firstUrl, 'mytoken');
    const orders = await findOrders(me);
    const agesInDays = orders.map(({ createdAt }) => Math.round((Date.now() - Date.parse(createdAt)) / 86_400_000));
    expect(new Set(agesInDays).size).to.be.above(20);
    expect([agesInDays[0], agesInDays.at(-1)]).to.deep.equal([0, 29]);
    const asCustomer = { method: 'POST', body: '{"isBroken":true}' };
    expect((await clientOf(firstUrl, 'thisisajwttoken').call('/api/vouchers/demo/handler', asCustomer)).status).to.equal(403);
    expect(new Set(orders.map(({ status }) => status))).to.have.all.keys(
      'created',
      'confirmed',
      'sent',
      'delivered',
      'cancelled',
    );
    expect((await findOrders(me, '&onHold=true')).map(({ holdReason }) => holdReason)).to.have.members(['admin', 'dispute_lost']);
    for (const filter of ['returns=open', 'fulfilment=partial'])
      expect(await findOrders(clientOf(firstUrl, 'thisisapackertoken'), `&${filter}`), filter).to.have.length(1);
    const cases = await listCases(me);
    expect(cases.map(({ kind, reason }) => `${kind} ${reason}`)).to.have.members([
      'refund refund_failed',
      'refund manual_refund',
      'refund manual_refund',
      'dispute paid_twice',
      'dispute dispute_lost',
      'dispute unrecognized',
    ]);
    first.child.kill('SIGTERM');
    expect(await first.exited).to.equal(0);
    expect(await readdir(dataDir)).to.deep.equal(['demo']);

    const [port = 0] = await freePorts(1);
    command = new ShellCommand('exec npm start -- --demo', {
      cwd: fileURLToPath(new URL('../../../..', import.meta.url)),
      env: { DATA_DIR: dataDir, PORT: `${port}` },
    });
    await command.printed(`ordermill ready on http://localhost:${port}\n`);
    const admin = clientOf(`http://localhost:${port}`, 'thisisanadmintoken');
    expect(await findOrders(admin)).to.deep.equal(orders);
    expect(await listCases(admin)).to.deep.equal(cases);

    await redriveSample(admin);

    // The bank ends its inquiry after a full refund, also in a later process.
    const inquiry = cases.find(({ refundable }) => refundable) ?? expect.fail('no inquiry');
    await admin.call(`/api/payments/${inquiry.orderId}/refunds`, { method: 'POST', body: '{}' });
    const left = await until(
      () => listCases(admin),
      (open) => open.every(({ id }) => id !== inquiry.id),
    );
    expect(left).to.deep.equal(cases.filter((each) => each !== inquiry));
  });

  it('keeps its dead letter in RabbitMQ, in the virtual host that the guide creates @release', async function () {
    skipWithoutRabbitmq(this);
    const guide = await readFile(new URL('../../../../docs/guides/shop/try-the-demo.md', import.meta.url), 'utf8');
    const commands = [...guide.matchAll(/^rabbitmqctl (.*)/gm)].map(([, line = '']) => line.replaceAll("'", '').split(' '));
    const [addHost = [], permit = [], listQueues = []] = commands;
    const broker = await startRabbitmq();
    try {
      await broker.rabbitmqctl(...addHost);
      await broker.rabbitmqctl(...permit);
      const AMQP_URL = /^AMQP_URL=(\S+)/m.exec(guide)?.[1]?.replace('localhost', `127.0.0.1:${broker.port}`) ?? '';
      const url = await startDemo({ AMQP_URL }).says(ready);
      const queues = await until(
        () => broker.rabbitmqctl(...listQueues),
        (listing) => /^ordermill\.voucher\.dlq\s+1$/m.test(listing),
      );
      for (const [name] of guide.matchAll(/ordermill\.voucher[\w.]+/g)) expect(queues).to.contain(`${name}\t`);
      await redriveSample(clientOf(url, 'thisisanadmintoken'));
    } finally {
      await stopPrograms();
      await broker.stop();
    }
  });

  it('leaves a shop alone that happens to be in its folder', async () => {
    const parent = join(dataDir, 'other');
    await mkdir(parent);
    const migration = startProgram(mainOf('standalone'), { DATA_DIR: join(parent, 'demo') }, ['--migrate']);
    expect(await migration.exited).to.equal(0);
    const { exited, stderr } = startDemo({ DATA_DIR: parent });
    expect(await exited).to.equal(1);
    expect(stderr()).to.contain('holds a shop that --demo did not create');
  });
});
