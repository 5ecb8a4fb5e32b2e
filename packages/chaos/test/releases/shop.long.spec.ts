import { randomUUID } from 'node:crypto';
import { archiveName, mainOf, releasesWith, repository, startProgram, unpackRelease } from '@ordermill/testbed';
import { expect } from 'chai';
import { checkServices, type Finding } from '../../src/checks.js';
import { deliveredWithVoucher } from '../../src/histories.js';
import { readArchive, readServices, withServiceDatabase } from '../../src/stored-state.js';
import { eventually } from '../support/eventually.js';
import { previousRelease, redrive, type Shop, startShop, useServers } from './support.js';

const card = { creditCardDetails: { number: '4242424242424242', cvt: '123', expiry: '12/2099' } };
const mugs = [{ name: 'mug', price: 69, quantity: 3 }];
const paidByCard = { ...deliveredWithVoucher, payment: ['payment.requested', 'payment.attempted', 'payment.confirmed'] };

// Payments of 208 fail and are retried. Payments of 209 fail with an error that is not retried.
const failures = `
  create sequence attempts;
  create function fail() returns trigger language plpgsql as $$
  begin
    if new.data ->> 'amount' = '208.00' then raise exception 'attempt %', nextval('attempts'); end if;
    if new.data ->> 'amount' = '209.00' then raise character_not_in_repertoire; end if;
    return new;
  end $$;
  create trigger failure before insert on eventing.event_log for each row execute function fail()`;

describe('The shop after an update', () => {
  const servers = useServers();
  const query = (service: string, sql: string) =>
    withServiceDatabase(servers.databaseUrl, service, async (client) => (await client.query<object>(sql)).rows);
  const untilFound = (service: string, sql: string) =>
    eventually(async () => expect(await query(service, sql), sql).to.not.be.empty);
  const untilStatus = (shop: Shop, path: string, status: string) =>
    eventually(async () => expect((await shop.call(path)).body).to.include({ status }));

  const untilDelivered = (accepted: readonly string[], deliveredUnsubscribed: readonly string[] = []) =>
    eventually(async () => {
      const [services, archived] = await Promise.all([readServices(servers.databaseUrl), readArchive(servers.databaseUrl)]);
      const published = archived.toSorted((a, b) => Number(a.sequence) - Number(b.sequence));
      const expected = () => [deliveredWithVoucher, paidByCard];
      const findings = checkServices(services, { accepted, archived, published, expected });
      const isExpected = ({ about, problem }: Finding) =>
        deliveredUnsubscribed.includes(about) && problem === 'voucher has not handled order.delivered';
      expect(findings.filter((finding) => !isExpected(finding))).to.deep.equal([]);
      expect(await query('order', 'select from orders')).to.have.length(accepted.length);
    });

  /** Kills the shop while the statement of a request waits. The statement then commits an event that no process has published. */
  const killDuring = (shop: Shop, service: string, type: string, request: () => Promise<unknown>) =>
    withServiceDatabase(servers.databaseUrl, service, async (client) => {
      await client.query(`
        select pg_advisory_lock(1);
        create function hold() returns trigger language plpgsql set lock_timeout = 0 as $$
          begin perform pg_advisory_xact_lock(1); return new; end $$;
        create trigger hold before insert on eventing.event_log for each row when (new.type = '${type}') execute function hold()`);
      const answered = Promise.allSettled([request()]);
      await untilFound(service, `select from pg_locks where locktype = 'advisory' and objid = 1 and not granted`);
      await shop.end('SIGKILL');
      await answered;
      await client.query('select pg_advisory_unlock(1); drop function hold cascade');
    });

  const skipDeliveryDelay = () => query('order', `update eventing.timers set due = due - interval '1 hour'`);

  /** Has the shop deliver an order of three mugs and an order without items, and issue their vouchers. */
  const deliverOrders = async (shop: Shop) => {
    const ids = [await shop.place({ items: mugs }), await shop.place({})] as const;
    for (const id of ids) await untilStatus(shop, `/api/orders/${id}`, 'sent');
    await skipDeliveryDelay();
    for (const id of ids) await untilStatus(shop, `/api/orders/${id}`, 'delivered');
    await eventually(async () => expect((await shop.call('/api/vouchers')).body.data).to.have.length(2));
    return ids;
  };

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

  for (const release of releasesWith(archiveName))
    for (const transport of ['in process', 'on RabbitMQ']) {
      // The spec of the library opens what these releases have left in RabbitMQ.
      const tag = transport === 'on RabbitMQ' && ['f4d1485', '7b4b303', 'dc502a1'].includes(release) ? ' @release' : '';
      it(`finishes the events, timers, retries and dead letters of ${release} ${transport}, and takes its orders back${tag}`, async () => {
        const env = { DATABASE_URL: servers.databaseUrl, AMQP_URL: transport === 'in process' ? '' : servers.brokerUrl };
        const old = await startShop(unpackRelease(release), { ...env, DELIVERY_DELAY_MS: '3600000' });
        const delivered = await deliverOrders(old);
        await query('payment', failures);
        const [sent, unpaid, parked] = [
          await old.place({}),
          await old.place({ paymentMode: 'manual' }),
          await old.place({ amount: 209 }),
        ];
        await untilStatus(old, `/api/orders/${sent}`, 'sent');
        await untilStatus(old, `/api/payments/${unpaid}`, 'pending');
        await eventually(async () => expect((await old.call('/api/ops/dead-letters')).body.data).to.have.length(1));
        const { body: before } = await old.call(`/api/orders/${sent}`);
        const retried = await old.place({ amount: 208 });
        await untilFound('payment', 'select from attempts where last_value > 3');
        await killDuring(old, 'order', 'order.created', () =>
          old.call('/api/orders', { amount: 210, description: 'test' }, 'key'),
        );
        await query('payment', 'drop function fail cascade');

        const shop = await startShop(repository, env);
        expect((await shop.call(`/api/orders/${sent}`)).body).to.deep.include(before);
        await skipDeliveryDelay();
        const repeated = await shop.call('/api/orders', { description: 'test', amount: 210 }, 'key');
        expect(repeated).to.include({ status: 201, isReplayed: true });
        expect(await shop.call('/api/orders', { description: 'test', amount: 211 }, 'key')).to.include({ status: 422 });
        expect(await shop.call(`/api/payments/pay/${unpaid}`, card)).to.include({ status: 200 });
        await redrive(shop.url);
        // Only the voucher service of c1d40ef did not subscribe to order.delivered.
        const deliveredUnsubscribed = release === 'c1d40ef' ? delivered : [];
        await untilDelivered([...delivered, sent, unpaid, parked, retried, repeated.body.id], deliveredUnsubscribed);
        await expectReturn(shop, ...delivered);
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
        'event-store',
        `select from archive where subject = '${id}' and source = '/payment' and type = 'payment.confirmed'`,
      );
    await untilStatus(old, `/api/payments/${stored}`, 'pending');
    expect(await pay(old, applied)).to.include({ status: 201 });
    await untilRecorded(applied);
    await killDuring(old, 'event-store', 'payment.confirmed', () => pay(old, stored));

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
    // As docs/upgrading-from-0.1.md says, there is no way back to c1d40ef.
    expect(await startShop(unpackRelease('c1d40ef'), env).catch(String)).to.include('already exists');
  });

  it(`migrates while ${previousRelease} runs, works beside it, and can go back to it`, async () => {
    const env = { DATABASE_URL: servers.databaseUrl, AMQP_URL: servers.brokerUrl, IDEMPOTENCY_SECRET: 'the same for both' };
    const accepted: string[] = [];
    const order = async (placing: Shop, paying: Shop): Promise<void> => {
      for (let count = 0; count < 10; count += 1) accepted.push(await placing.place({ items: [{ name: 'tea', price: 207 }] }));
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
