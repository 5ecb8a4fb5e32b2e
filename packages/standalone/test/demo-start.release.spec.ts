import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { OrderResponse, Page, PaymentCaseList, VoucherResponse } from '@ordermill/contracts';
import { freePorts, mainOf, ShellCommand, startProgram, stopPrograms, temporaryDirectory, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { type Client, clientOf } from './support/client.js';
import { read, ready, redriveSample } from './support/demo.js';

const findOrders = async (client: Client, filters = ''): Promise<readonly OrderResponse[]> =>
  (await read<Page<OrderResponse>>(client, `/api/orders?all=true&limit=100${filters}`)).data;

const listCases = async (admin: Client): Promise<PaymentCaseList['data']> =>
  (await read<PaymentCaseList>(admin, '/api/payments/cases')).data;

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
    const real = startDemo({
      DATABASE_URL: 'postgres://127.0.0.1:1/postgres',
      PAYMENT_GATEWAY: 'custom',
      NODE_ENV: ' Production',
    });
    const onBroker = startDemo({ AMQP_URL: 'amqp://127.0.0.1:1/ordermill-demo,amqp://127.0.0.1:1/shop?/ordermill-demo' });
    expect([await real.exited, await onBroker.exited]).to.deep.equal([1, 1]);
    expect(real.stderr()).to.contain('Unset DATABASE_URL and PAYMENT_GATEWAY=custom and NODE_ENV=production');
    expect(onBroker.stderr()).to.contain('Unset AMQP_URL');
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
    const vouchers = await until(
      async () => (await read<Page<VoucherResponse>>(me, '/api/vouchers/all')).data,
      (all) => all.some(({ status }) => status === 'expired'),
    );
    const states = vouchers.map(({ status, locked }) => (locked ? 'locked' : status));
    expect(new Set(states)).to.have.all.keys('issued', 'locked', 'redeemed', 'expired', 'revoked');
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
