import { randomUUID } from 'node:crypto';
import { eventually, mainOf, repository, startProgram, unpackRelease } from '@ordermill/testbed';
import { expect } from 'chai';
import { checkServices, type Finding } from '../../src/checks.js';
import { deliveredWithVoucher } from '../../src/histories.js';
import { readArchive, readServices, sharedUrlOf } from '../../src/stored-state.js';
import { inherit, previousRelease } from './dumps.js';
import {
  earlySharedOrders,
  killDuring,
  mugs,
  query,
  skipDeliveryDelay,
  unfinishedOrders,
  unfinishedSharedOrders,
  untilFound,
} from './shop-scenario.js';
import { redrive, type Shop, startShop, untilStatus } from './shop.js';
import { useServers } from './support.js';

const card = { creditCardDetails: { number: '4242424242424242', cvt: '123', expiry: '12/2099' } };
const paidByCard = { ...deliveredWithVoucher, payment: ['payment.requested', 'payment.attempted', 'payment.confirmed'] };

describe('The shop after an update', () => {
  const emptyServers = useServers();
  let servers: typeof emptyServers;
  beforeEach(() => {
    servers = emptyServers;
  });

  const untilDelivered = (accepted: readonly string[], deliveredUnsubscribed: readonly string[] = []) =>
    eventually(
      async () => {
        const [services, archived] = await Promise.all([readServices(servers.databaseUrl), readArchive(servers.databaseUrl)]);
        const published = archived.toSorted((a, b) => Number(a.sequence) - Number(b.sequence));
        const expected = () => [deliveredWithVoucher, paidByCard];
        const findings = checkServices(services, { accepted, archived, published, expected });
        const isExpected = ({ about, problem }: Finding) =>
          deliveredUnsubscribed.includes(about) && problem === 'voucher has not handled order.delivered';
        expect(findings.filter((finding) => !isExpected(finding))).to.deep.equal([]);
        expect(await query(servers, 'order', 'select from orders')).to.have.length(accepted.length);
      },
      { pauseMs: 500 },
    );

  /** Returns two of those mugs, and expects a refund and a revoked voucher. */
  const expectReturn = async (shop: Shop, delivered: string, withoutItems: string): Promise<void> => {
    const path = `/api/orders/${delivered}`;
    const { body } = await shop.call(path);
    expect(body).to.nested.include({
      fulfilment: 'complete',
      'items[0].sent': 3,
      'items[0].netAmount': '207.00',
      'parcels[0].status': 'delivered',
    });
    const lines = [{ line: 0, quantity: 2 }];
    expect(await shop.call(`/api/orders/${withoutItems}/returns`, { lines })).to.nested.include({ 'body.code': 'no_items' });
    expect(await shop.call(`${path}/returns`, { lines })).to.include({ status: 201 });
    expect((await shop.call(`${path}/returns/1/receive`, {})).body.parcels).to.deep.equal(body.parcels);
    await eventually(async () =>
      expect((await shop.call(path)).body).to.nested.include({ 'items[0].returned': 2, 'payment.refunded': '138.00' }),
    );
    await eventually(async () =>
      expect((await shop.call('/api/vouchers?status=revoked')).body).to.nested.include({ 'data[0].orderId': delivered }),
    );
  };

  /** A rebuild judges the balance of every stored payment. It ends by replacing the table. */
  const expectNoCaseAfterRebuild = async (shop: Shop): Promise<void> => {
    const readTableId = () => query(servers, 'payment', `select 'payments'::regclass::oid`);
    const before = await readTableId();
    expect((await shop.call('/api/ops/projections/payment/rebuild', {})).status).to.be.below(300);
    await eventually(async () => expect(await readTableId()).to.not.deep.equal(before));
    expect((await shop.call('/api/payments/cases')).body.data).to.deep.equal([]);
  };

  const inheritances = [unfinishedOrders, unfinishedSharedOrders, earlySharedOrders].flatMap((scenario) =>
    scenario.releases.map((release) => ({ scenario, release })),
  );
  for (const { scenario, release } of inheritances)
    for (const transport of scenario === earlySharedOrders ? ['in process'] : ['in process', 'on RabbitMQ']) {
      const isShared = scenario.layout === 'shared';
      const tag = transport === 'on RabbitMQ' && (isShared || release !== previousRelease) ? ' @release' : '';
      const shopName = isShared ? `${release} in one database (${scenario.name})` : release;
      it(`finishes the events, timers, retries and dead letters of ${shopName} ${transport}, and takes its orders back${tag}`, async () => {
        const brokerUrl = transport === 'on RabbitMQ' ? servers.brokerUrl : undefined;
        const { delivered, sent, unpaid, parked, retried, before } = await inherit(scenario, release, {
          ...servers,
          brokerUrl,
        });

        if (isShared) servers = { ...servers, databaseUrl: sharedUrlOf(servers.databaseUrl) };
        const env = { DATABASE_URL: servers.databaseUrl, DATABASE_LAYOUT: scenario.layout, AMQP_URL: brokerUrl ?? '' };
        const shop = await startShop(repository, env);
        expect((await shop.call(`/api/orders/${sent}`)).body).to.deep.include(before);
        await skipDeliveryDelay(servers);
        const repeated = await shop.call('/api/orders', { description: 'test', amount: 210 }, 'key');
        expect(repeated).to.include({ status: 201, isReplayed: true });
        expect(await shop.call('/api/orders', { description: 'test', amount: 211 }, 'key')).to.include({ status: 422 });
        expect(await shop.call(`/api/payments/pay/${unpaid}`, card)).to.include({ status: 200 });
        await redrive(shop.url);
        // Only the voucher service of c1d40ef did not subscribe to order.delivered.
        const deliveredUnsubscribed = release === 'c1d40ef' ? delivered : [];
        await untilDelivered([...delivered, sent, unpaid, parked, retried, repeated.body.id], deliveredUnsubscribed);
        await expectReturn(shop, ...delivered);
        await expectNoCaseAfterRebuild(shop);
      });
    }

  it('reports a payment of a till that c1d40ef did not apply, until it is recorded @release', async () => {
    const env = { DATABASE_URL: servers.databaseUrl };
    const old = await startShop(unpackRelease('c1d40ef'), env);
    const [applied, stored] = [await old.place({ paymentMode: 'manual' }), await old.place({ paymentMode: 'manual' })];
    const decision = { policy: 'till', reason: 'cash', seed: null };
    const data = { userId: 'ada', amount: '207.00', currency: 'EUR', decision, attemptId: null, reference: null };
    const pay = (shop: Shop, subject: string) =>
      shop.call('/api/events', {
        specversion: '1.0',
        id: randomUUID(),
        source: '/till',
        type: 'payment.confirmed',
        subject,
        data,
      });
    const untilRecorded = (id: string) =>
      untilFound(
        servers,
        'event-store',
        `select from archive where subject = '${id}' and source = '/payment' and type = 'payment.confirmed'`,
      );
    await untilStatus(old, `/api/payments/${stored}`, 'pending');
    expect(await pay(old, applied)).to.include({ status: 201 });
    await untilRecorded(applied);
    await killDuring(servers, old, 'event-store', 'payment.confirmed', () => pay(old, stored));

    const shop = await startShop(repository, env);
    await eventually(() => expect(shop.output()).to.include(`POST /api/payments/${stored}/confirm`));
    expect(await pay(shop, stored)).to.include({ status: 403 });
    expect(await shop.call(`/api/payments/${stored}/confirm`, { reference: 'till' })).to.include({ status: 200 });
    await untilStatus(shop, `/api/orders/${stored}`, 'delivered');
    expect(await shop.call(`/api/payments/pay/${stored}`, card)).to.include({ status: 409 });
    await untilRecorded(stored);
    await shop.end('SIGTERM');
    expect(shop.output()).to.not.include(`${applied}/confirm`);

    const restarted = await startShop(repository, env);
    await restarted.end('SIGTERM');
    expect(restarted.output()).to.not.include('was not applied');
    // As docs/upgrading/from-0.1.md says, there is no way back to c1d40ef.
    expect(await startShop(unpackRelease('c1d40ef'), env).catch(String)).to.include('already exists');
  });

  it(`migrates while ${previousRelease} runs, works beside it, and can go back to it`, async () => {
    const env = { DATABASE_URL: servers.databaseUrl, AMQP_URL: servers.brokerUrl, IDEMPOTENCY_SECRET: 'the same for both' };
    const accepted: string[] = [];
    const order = async (placing: Shop, paying: Shop): Promise<void> => {
      for (let count = 0; count < 5; count += 1) accepted.push(await placing.place({ items: [{ name: 'tea', price: 207 }] }));
      const request = ['/api/orders', { amount: 207, paymentMode: 'manual' }, randomUUID()] as const;
      const { body } = await placing.call(...request);
      accepted.push(body.id);
      expect(await paying.call(...request)).to.deep.equal({ status: 201, isReplayed: true, body });
      await untilStatus(paying, `/api/payments/${body.id}`, 'pending');
      expect(await paying.call(`/api/payments/pay/${body.id}`, card)).to.include({ status: 200 });
    };
    const old = await startShop(unpackRelease(previousRelease), env);
    await order(old, old);
    expect(await startProgram(mainOf('order-service'), env, ['--migrate']).exited).to.equal(0);
    const [shop] = await Promise.all([startShop(repository, env), order(old, old)]);
    await Promise.all([order(old, shop), order(shop, old)]);
    await old.end('SIGTERM');
    await order(shop, shop);
    const back = await startShop(unpackRelease(previousRelease), env);
    await order(back, shop);
    await shop.end('SIGKILL');
    await order(back, back);
    await untilDelivered(accepted);
    expect((await back.call('/api/ops/dead-letters')).body.data).to.deep.equal([]);
  });

  it(`continues the orders, parcels and returns that ${previousRelease} changes beside it`, async () => {
    const env = { DATABASE_URL: servers.databaseUrl, AMQP_URL: servers.brokerUrl, FULFILMENT: 'manual' };
    const old = await startShop(unpackRelease(previousRelease), env);
    const shop = await startShop(repository, env);
    const path = `/api/orders/${await shop.place({ items: mugs })}`;
    await untilStatus(shop, path, 'confirmed');
    await old.call(`${path}/send`, { trackingNumber: 'PX1' });
    expect((await shop.call(path)).body).to.nested.include({ 'items[0].sent': 3, 'parcels[0].trackingNumber': 'PX1' });
    await shop.call(`${path}/deliver`, {});
    expect((await old.call(`${path}/deliver`, {})).body).to.include({ status: 'delivered', version: 4 });

    const split = `/api/orders/${await old.place({ items: mugs })}`;
    await untilStatus(old, split, 'confirmed');
    for (const change of ['parcels', 'cancellations', 'returns'])
      expect((await old.call(`${split}/${change}`, { lines: [{ line: 0, quantity: 1 }] })).status, change).to.be.below(300);
    expect((await shop.call(split)).body).to.nested.include({
      fulfilment: 'partial',
      'items[0].sent': 1,
      'items[0].cancelled': 1,
    });
    expect((await shop.call('/api/orders?all=true&returns=open')).body.data).to.have.length(1);
    for (const change of ['parcels', 'parcels/1/deliver', 'parcels/2/deliver', 'returns/1/receive'])
      expect((await shop.call(`${split}/${change}`, {})).status, change).to.be.below(300);
    const finished = { status: 'delivered', 'items[0].sent': 2, 'items[0].returned': 1, 'payment.refunded': '138.00' };
    for (const reader of [shop, old])
      await eventually(async () => expect((await reader.call(split)).body).to.nested.include(finished));
  });
});
