import { heldSubjectList } from '@ordermill/contracts/library';
import { createHash, randomUUID } from 'node:crypto';
import { text as readText } from 'node:stream/consumers';
import { grantedVoucherResponse, orderResponse, type UserExport, userExport } from '@ordermill/contracts';
import { otherStreams } from '@ordermill/order-core/operations';
import { HttpServer } from '@ordermill/service-kit';
import { databaseOfService, until } from '@ordermill/testbed';
import { connect } from 'amqplib';
import { expect } from 'chai';
import { atEnd, cleanUp } from '../support/clean-up.js';
import { type Client, clientOf } from '../support/client.js';
import { withDatabase } from '../support/histories.js';
import { sharedPostgres, skipWithoutBroker, startStandalone, startSystem, type TestSystem, tokens } from '../support/system.js';

// Personal data is found by the name Zoelie. A shorter name would turn up now and then in a random hash.

const services = ['order', 'payment', 'voucher', 'event-store'] as const;

const inDatabases = (serverUrl: () => string, names: readonly string[]) => {
  const query = (service: string, text: string) =>
    withDatabase(serverUrl(), service, async (client) => (await client.query<Record<string, unknown>>(text)).rows);
  /** Every row of every table of the services, as text. */
  const dump = async (): Promise<readonly string[]> => {
    const onePerDatabase = new Map(names.map((service) => [databaseOfService(service), service]));
    const rows = [...onePerDatabase].map(async ([database, service]) => {
      const tables = await query(
        service,
        `select format('%I.%I', schemaname, tablename) as name from pg_tables where schemaname in ('public', 'eventing')`,
      );
      const selects = tables.map(
        ({ name }) => `select '${database} ${String(name)} ' || row::text as text from ${String(name)} row`,
      );
      return (await query(service, selects.join(' union all '))).map(({ text }) => String(text));
    });
    return (await Promise.all(rows)).flat().toSorted();
  };
  /** Moves the handling of all events so far into the past. */
  const letTimePass = async (): Promise<void> => {
    for (const service of ['order', 'payment', 'voucher']) {
      await query(
        service,
        `update eventing.inbox set handled_at = handled_at - interval '3 minutes' where service = '${service}'`,
      );
      await query(
        service,
        `update eventing.event_log set appended_at = appended_at - interval '3 minutes' where service = '${service}'`,
      );
    }
    await query('event-store', `update archive set archived_at = archived_at - interval '3 minutes'`);
  };
  return { query, dump, letTimePass };
};

describe('Personal data', () => {
  let system: TestSystem;
  let ann: Client;

  before(async function () {
    skipWithoutBroker(this);
    system = await startSystem();
    ann = clientOf(system.url, tokens.leaver);
  });
  after(cleanUp);

  const { query, dump, letTimePass } = inDatabases(() => system.databaseUrl, services);
  const exported = async (userId: string): Promise<UserExport> => {
    const answer = await system.admin.call(`/api/ops/users/${encodeURIComponent(userId)}`);
    expect(answer.status).to.equal(200);
    return (await answer.json()) as UserExport;
  };
  const erase = () => system.admin.call('/api/ops/users/ann%2B1', { method: 'DELETE' });
  const eraseByCommand = () => system.ordermill('users', 'erase', 'ann+1', '--yes');
  const expectBlocked = async (reason: RegExp): Promise<void> => {
    const answer = await erase();
    expect(answer.status).to.equal(409);
    expect(await answer.text()).to.match(reason);
  };
  const pay = (id: string, number: string) =>
    until(
      () =>
        ann.call(`/api/payments/pay/${id}`, {
          method: 'POST',
          body: JSON.stringify({ creditCardDetails: { number, cvt: '123', expiry: '12/34' } }),
        }),
      ({ ok }) => ok,
    );

  it('leaves all databases when a user is erased, while orders, amounts and other users stay', async () => {
    const first = { items: [{ name: 'kettle for Zoelie', price: 207 }], description: 'test "Zoelie"\\' };
    const placeFirst = () =>
      fetch(`${system.url}/api/orders`, {
        method: 'POST',
        headers: { Authorization: `Bearer ${tokens.leaver}`, 'Content-Type': 'application/json', 'Idempotency-Key': 'zoe' },
        body: JSON.stringify(first),
      });
    const delivered = orderResponse.parse(await (await placeFirst()).json());
    await ann.reaching(delivered.id);
    const [voucher] = await until(
      () => ann.vouchersOf(delivered.id),
      ([issued]) => issued?.locked === false,
    );
    const discounted = await ann.place({ amount: 50, description: 'test Zoelie', voucherCode: voucher?.code });
    const declined = await ann.place({ amount: 30, description: 'xxx Zoelie' });
    const manual = await ann.place({ amount: 90, description: 'for Zoelie', paymentMode: 'manual' });
    const { id: ofOther } = await system.client.place({ amount: 207, description: 'test Zora' });
    for (const client of [ann.reaching(discounted.id), ann.reaching(declined.id), system.client.reaching(ofOther)]) await client;

    const admin = clientOf(system.url, tokens.admin);
    const post = (path: string, body: object): Promise<Response> =>
      fetch(`${system.url}/api${path}`, {
        method: 'POST',
        headers: { Authorization: `Bearer ${tokens.admin}`, 'Content-Type': 'application/json', 'Idempotency-Key': randomUUID() },
        body: JSON.stringify(body),
      });
    const address = {
      name: 'Zoelie',
      company: 'Zoelie Ltd',
      phone: 'Zoelie 1',
      line1: '1 Zoelie Lane',
      postalCode: 'Zoelie 2',
      city: 'Leeds',
      country: 'GB',
    };
    await post(`/orders/${manual.id}/address`, address);
    for (const email of ['zoe@old.example', 'zoe@new.example'])
      await post(`/orders/${manual.id}/customer`, {
        email,
        name: 'Zoelie',
        billingAddress: { name: 'Zoelie', line1: email, city: 'Bonn', country: 'DE' },
      });
    await post(`/orders/${manual.id}/notes`, { text: 'Call "Zoelie"\\' });
    expect(await (await admin.call('/api/orders?search=zoe')).text()).to.include(manual.id);

    const blocked = await eraseByCommand();
    expect(blocked.code).to.equal(1);
    expect(blocked.stderr).to.include(`not finished, or their payments are open: ${manual.id}`);
    await pay(manual.id, '5555555555554444');
    await ann.reaching(manual.id);
    await expectBlocked(/ has not handled these events, or only just now: .* Try again in two minutes/);

    const orderIds = [delivered, discounted, declined, manual].map(({ id }) => id);
    const before = await until(
      () => exported('ann+1'),
      ({ events }) => events.filter(({ type }) => /^order\.(delivered|cancelled)$/.test(type)).length === orderIds.length,
    );
    expect(before.orders.map(({ id }) => id)).to.deep.equal(orderIds);
    expect(before.payments.find(({ orderId }) => orderId === manual.id)?.attempts[0]?.card).to.deep.equal({
      brand: 'mastercard',
      lastFour: '4444',
    });
    expect(before.orders.at(-1)?.shippingAddress).to.include(address);
    expect(before.orders.at(-1)?.customer).to.deep.equal({ id: 'ann+1', email: 'zoe@new.example', name: 'Zoelie' });
    expect(before.notes?.map(({ text }) => text)).to.deep.equal(['Call "Zoelie"\\']);
    expect(before.vouchers).to.have.length(1);

    await query(
      'payment',
      `insert into eventing.event_log (service, stream, version, id, type, schema_version, subject, time, data, metadata, internal)
       select service, 'credit-ann+1', version, gen_random_uuid(), 'credit.used', 1, 'ann+1', time, '{}', metadata, true
       from eventing.event_log where stream = 'payment-${manual.id}' and version = 1`,
    );
    await letTimePass();
    await admin.call('/api/orders?all=true&onHold=false'); // brings the keys of all orders up to date
    const isOfOther = (row: string): boolean => row.includes(ofOther);
    const rowsOfOther = (await dump()).filter(isOfOther);
    await query(
      'order',
      `
      create function refuse() returns trigger language plpgsql as $$ begin raise exception 'interrupted'; end $$;
      create trigger interruption before update on orders for each row execute function refuse()`,
    );
    expect(await erase()).to.have.property('status', 500);
    await query('order', 'drop function refuse cascade');
    const setNewestEvent = (time: string) =>
      query(
        'payment',
        `update eventing.event_log set appended_at = ${time} where stream = 'payment-${manual.id}' and version = 1`,
      );
    await setNewestEvent('now()');
    await expectBlocked(new RegExp(`These orders have just changed: ${manual.id}`));
    await setNewestEvent(`now() - interval '3 minutes'`);
    // An order without a note, because one with a note is always sent whole.
    const etag = (await admin.call(`/api/orders/${delivered.id}`)).headers.get('ETag') ?? '';
    // Without Cache-Control, fetch sends `no-cache`, which never gets a 304.
    const headers = { Authorization: `Bearer ${tokens.admin}`, 'If-None-Match': etag, 'Cache-Control': 'max-age=0' };
    const revalidate = (): Promise<Response> => fetch(`${system.url}/api/orders/${delivered.id}`, { headers });
    expect(await revalidate()).to.have.property('status', 304);
    expect(await eraseByCommand()).to.include({ code: 0, stdout: 'Erased the personal data in 4 orders.\n' });
    expect(await revalidate()).to.have.property('status', 200);

    const scanned = { specversion: '1.0', id: 'late', source: '/depot', type: 'parcel.scanned', subject: manual.id };
    const refused = [
      post(`/orders/${manual.id}/send`, { trackingNumber: 'Zoelie' }),
      post(`/orders/${manual.id}/notes`, { text: 'Zoelie' }),
      post('/events', { ...scanned, data: { parcel: { trackingNumber: 'Zoelie' } } }),
    ];
    for (const answer of refused) expect(await (await answer).json()).to.include({ status: 409, code: 'order_erased' });
    expect(await post(`/orders/${manual.id}/send`, {})).to.have.property('status', 200);
    expect(await (await admin.call('/api/orders?search=zoe')).json()).to.deep.include({ data: [] });

    const rows = await dump();
    expect(rows.filter((row) => /Zoelie|zoe@|[w=#]ZOELIE|\bann\+1|"4444"/.test(row))).to.deep.equal([]);
    expect(rows.filter(isOfOther)).to.deep.equal(rowsOfOther);
    expect(new Set(rows.join('\n').match(/erased-[\da-f-]{36}/g))).to.have.property('size', 1);
    expect(
      (await query('event-store', `select actor, event_id, event_type from eventing.operations where action = 'erase'`))[0],
    ).to.deep.equal({
      actor: 'admin',
      event_id: null,
      event_type: null,
    });

    const [{ user_id: pseudonym } = {}] = await query('order', `select user_id from orders where id = '${manual.id}'`);
    const after = await exported(String(pseudonym));
    const amounts = ({ orders, payments, vouchers, events }: UserExport) => ({
      orders: orders.map((order) => ({
        ...order,
        userId: '',
        description: '',
        customer: null,
        shippingAddress: null,
        billingAddress: null,
        items: order.items.map((item) => ({ ...item, name: '' })),
      })),
      payments: payments.map((payment) => ({ ...payment, attempts: payment.attempts.length })),
      vouchers,
      events: events.map(({ data: _data, actor: _actor, ...event }) => event),
    });
    expect(after.orders.map(({ customer }) => customer)).to.deep.equal([null, null, null, null]);
    expect(amounts(after)).to.deep.equal(amounts(before));
    // The rebuilds also repair these rows.
    await query('order', `update orders set status = 'cancelled', items = '[]' where id = '${delivered.id}'`);
    await query('voucher', `update vouchers set status = 'expired' where order_id = '${delivered.id}'`);
    const rebuilds = ['order', 'payment', 'voucher'].map((name) => system.ordermill('projections', 'rebuild', name, '--follow'));
    for (const rebuild of await Promise.all(rebuilds)) expect(rebuild).to.include({ code: 0 });
    expect(await exported(String(pseudonym))).to.deep.equal(after);

    const repeated = await placeFirst();
    expect(await repeated.json()).to.include({ id: delivered.id, description: 'erased' });
    expect(await (await erase()).json()).to.deep.equal({ orders: 0 });
    const { stdout } = await system.ordermill('users', 'export', String(pseudonym));
    expect(JSON.parse(stdout)).to.deep.equal(after);
  });

  it('is exported completely and in order, although it takes several batches', async () => {
    const metadata = Object.fromEntries(Array.from({ length: 20 }, (_, key) => [`key${key}`, 'x'.repeat(490)]));
    const items = Array.from({ length: 60 }, () => ({ name: 'Mug', price: '1.00', metadata }));
    const ids: string[] = [];
    for (let count = 0; count < 3; count++) {
      const response = await system.admin.call('/api/orders', {
        method: 'POST',
        body: JSON.stringify({ items, customer: { id: 'large' } }),
      });
      ids.push(orderResponse.parse(await response.json()).id);
    }
    const createdIn = ({ events }: UserExport) =>
      events.filter(({ type }) => type === 'order.created').map(({ subject }) => subject);
    const data = await until(
      () => exported('large'),
      (found) => createdIn(found).length >= ids.length,
    );
    expect(data.orders.map(({ id }) => id)).to.deep.equal(ids);
    expect(createdIn(data)).to.have.members(ids);
    const positions = data.events.map(({ position }) => position);
    expect(positions).to.deep.equal(positions.toSorted((a, b) => a - b));
  });

  it('includes the granted vouchers of a customer without orders, which are exported and erased', async () => {
    const { url, admin } = system;
    const post = async (path: string, key: string, body: object = {}) => {
      const headers = { Authorization: `Bearer ${tokens.admin}`, 'Content-Type': 'application/json', 'Idempotency-Key': key };
      const response = await fetch(url + path, { method: 'POST', headers, body: JSON.stringify(body) });
      return grantedVoucherResponse.parse(await response.json());
    };
    const grant = (userId: string, key: string) => post('/api/vouchers', key, { userId, amount: '10.00' });
    const [kept, revoked] = [await grant('zoelie', 'kept'), await grant('zoelie', 'revoked')];
    await post(`/api/vouchers/${revoked.code}/revoke`, 'revoke');
    const other = await grant('bob', 'other');

    const exportOf = async (userId: string) => userExport.parse(await (await admin.call(`/api/ops/users/${userId}`)).json());
    const { vouchers } = await until(
      () => exportOf('zoelie'),
      ({ events }) => events.length === 3,
    );
    expect(vouchers.map(({ code, isGranted, status }) => [code, isGranted, status])).to.deep.equal([
      [kept.code, true, 'issued'],
      [revoked.code, true, 'revoked'],
    ]);
    const tablesWithUser = async () => (await dump()).filter((row) => row.includes('zoelie')).map((row) => row.split(' (')[0]);
    await until(
      () => query('order', `select from eventing.event_log where service = 'order' and data::text like '%zoelie%'`),
      ({ length }) => length > 0,
    );
    expect(await tablesWithUser()).to.include(`${databaseOfService('voucher')} eventing.answers`);

    const eraseLater = async (): Promise<Response> => {
      await letTimePass();
      return admin.call('/api/ops/users/zoelie', { method: 'DELETE' });
    };
    expect(await (await until(eraseLater, ({ ok }) => ok)).json()).to.deep.equal({ orders: 0, grantedVouchers: 2 });
    expect(await tablesWithUser()).to.deep.equal([]);
    expect(await grant('zoelie', 'kept')).to.include({ code: kept.code });
    expect(await tablesWithUser()).to.deep.equal([]);
    expect(await grant('bob', 'other')).to.deep.equal(other);
    expect((await exportOf('bob')).vouchers).to.have.length(1);
  });

  it('is not erased while a dead letter or the queue of former webhooks has it', async () => {
    await query(
      'payment',
      `
      create function refuse() returns trigger language plpgsql as $$ begin raise exception using errcode = '22021'; end $$;
      create trigger bug before insert on eventing.event_log for each row
        when (new.service = 'payment') execute function refuse()`,
    );
    const { id } = await ann.place({ amount: 50, description: 'test Zoelie' });
    const letter = await until(
      async () =>
        (await (await system.admin.call(`/api/ops/dead-letters?subject=${id}`)).text()).match(/payment\.[\da-f-]{36}/)?.[0],
      (found) => found !== undefined,
    );
    await query('payment', 'drop function refuse cascade');
    await ann.call(`/api/orders/${id}`, { method: 'DELETE' });
    await until(
      () => ann.call(`/api/payments/${id}`),
      ({ ok }) => ok,
    );
    await expectBlocked(new RegExp(`Redrive or discard these dead letters first: ${letter}`));
    await system.ordermill('dead-letters', 'discard', String(letter), '--yes');

    // What a shop leaves behind if it only removes WEBHOOK_URL.
    const connection = await connect(system.brokerUrl);
    const channel = await connection.createConfirmChannel();
    const { queue } = await channel.assertQueue('ordermill.webhook.deliveries');
    try {
      channel.sendToQueue(queue, Buffer.from('Zoelie'));
      await channel.waitForConfirms();
      await until(
        async () => (await erase()).text(),
        (answer) => answer.includes(`undelivered ones may be about the user: ${queue}.`),
      );
    } finally {
      await channel.deleteQueue(queue);
      await connection.close();
    }
    await until(
      () => letTimePass().then(erase),
      ({ ok }) => ok,
    );
    expect((await dump()).filter((row) => /Zoelie|\bann\+1/.test(row))).to.deep.equal([]);
  });
});

describe("Personal data in a merchant's shop", () => {
  after(cleanUp);

  it('is exported, and erased from views, stored responses, refused events and webhooks that wait', async () => {
    let received: string[] | undefined = undefined;
    const receiver = new HttpServer((request, response) => {
      void readText(request).then((body) => response.writeHead(received?.push(body) ? 204 : 503).end());
    });
    atEnd(() => receiver.drain(0));
    const WEBHOOK_URL = `http://127.0.0.1:${await receiver.listen('127.0.0.1', 0)}`;
    const DATABASE_URL = await sharedPostgres();
    const key = `omk_${'k'.repeat(43)}`;
    const { url } = await startStandalone({
      API_KEYS: `shop:storefront:${createHash('sha256').update(key).digest('hex')}`,
      DATABASE_URL,
      FULFILMENT: 'manual',
      WEBHOOK_URL,
      WEBHOOK_SECRET: `whsec_${'a'.repeat(44)}`,
    });
    const { query, dump, letTimePass } = inDatabases(() => DATABASE_URL, [...services, 'webhook']);
    const admin = clientOf(url, tokens.admin);
    const get = async (path: string): Promise<unknown> => (await admin.call(path)).json();
    const post = async (path: string, body: object = {}, token = tokens.admin): Promise<unknown> => {
      const headers = { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json', 'Idempotency-Key': path };
      const answer = await fetch(url + path, { method: 'POST', headers, body: JSON.stringify(body) });
      expect(answer.ok, await answer.clone().text()).to.equal(true);
      return answer.json();
    };
    const userId = 'storefront:zoelie';
    const order = {
      items: [{ name: 'Mug for Zoelie', price: 69, quantity: 3, metadata: { engraving: '"Zoelie" }' } }],
      paymentMode: 'manual',
      customer: { id: userId, email: 'zoelie@example.org', name: 'Zoelie {"Müller"}' },
      shippingAddress: { name: 'Zoelie', line1: '1 Zoelie Road \\', city: '} Zoelie', country: 'DE' },
      billingAddress: { name: 'Zoelie', line1: '2 Zoelie Road', city: 'Zoelie', country: 'DE' },
      reference: 'for Zoelie',
      metadata: { Zoelie: 'gift', id: 'Zoelie', customer: '{Zoelie}' },
    };
    const { id } = orderResponse.parse(await post('/api/orders', order, key));
    await until(
      () => admin.call(`/api/payments/${id}`),
      ({ ok }) => ok,
    );
    const checkout = () => post(`/api/payments/${id}/checkout`, { returnUrl: `${url}/thanks?name=Zoelie` }, key);
    await checkout();
    await post(`/api/payments/${id}/confirm`, { reference: 'From Zoelie' });
    await post(`/api/payments/${id}/refunds`, { amount: 1, note: 'For "Zoelie"' });
    await query('payment', `insert into refund_notes values ('${id}', 'discarded', 'Not for Zoelie', 'admin')`);
    expect(await get(`/api/ops/users/${userId}`)).to.nested.include({
      'orders[0].billingAddress.line1': '2 Zoelie Road',
      'orders[0].items[0].metadata.engraving': '"Zoelie" }',
      'payments[0].refunds[0].note': 'For "Zoelie"',
      'payments[0].notesOfDiscardedRefunds[0]': 'Not for Zoelie',
    });
    await admin.reaching(id, new Set(['confirmed']));
    const lines = [{ line: 0, quantity: 1 }];
    await post(`/api/orders/${id}/cancellations`, { lines, refund: 0, note: 'Zoelie agreed.' });
    await post(`/api/orders/${id}/parcels`, { trackingNumber: 'Zoelie-0' });
    await post(`/api/orders/${id}/parcels/1/tracking`, { carrier: 'Zoelie Post', trackingNumber: 'Zoelie-00' });
    await post(`/api/orders/${id}/send`, { trackingNumber: 'Zoelie-1', trackingUrl: 'https://example.org/Zoelie-1' });
    await post(`/api/orders/${id}/deliver`);
    await post(`/api/orders/${id}/returns`, { lines, reason: '"Zoelie" has {two} \\' }, key);
    expect(await (await admin.call(`/api/ops/users/${userId}`, { method: 'DELETE' })).text()).to.include('close its returns');
    await post(`/api/orders/${id}/returns/1/receive`, { refund: 0, note: 'From Zoelie.' });
    await post(`/api/orders/${id}/notes`, { text: 'Zoelie called.' });
    // As an instance of dc502a1 does when it restarts during an update.
    await query(
      'order',
      `delete from eventing.streams where category in ('${otherStreams.join("', '")}') and category <> 'timeline'`,
    );
    const data = { subject: 'A parcel', name: 'Zoelie', userId };
    await post('/api/events', { specversion: '1.0', id: 'signed', source: '/carrier', type: 'parcel.signed', data, subject: id });
    expect(userExport.parse(await get(`/api/ops/users/${userId}`)).orders).to.deep.equal([await admin.order(id)]);
    await until(
      async () => heldSubjectList.parse(await get('/api/ops/held-subjects')).data,
      (held) => held.length === 3 && held.some(({ source, events }) => source === '/order' && events === 12),
    );

    const erase = async (): Promise<string> => {
      await letTimePass();
      await query('event-store', `update eventing.event_log set appended_at = appended_at - interval '3 minutes'`);
      return (await admin.call(`/api/ops/users/${userId}`, { method: 'DELETE' })).text();
    };
    // A repeat of an event that waits for its retry in the database.
    await query(
      'webhook',
      `insert into eventing.jobs (consumer, due, error, event_id, type, subject, body, envelope)
       select 'webhook.deliveries', now() + interval '1 day', 'Zoelie is unknown', event_id, type, '${id}', body,
         '{"envelope":{"properties":{"headers":{"name":"Zoelie"}}}}' from eventing.held_events where type = 'order.created'`,
    );
    // As if RabbitMQ had refused the last event, so that it has not reached the archive.
    await until(
      () => query('event-store', `delete from archive where id = 'signed' returning 1`),
      ({ length }) => length === 1,
    );
    await query(
      'event-store',
      `insert into eventing.refused_subjects (service, subject, error, attempts, due) values ('event-store', '${id}', 'full', 1, now() + interval '1 day');
       insert into eventing.refused_events (service, subject, position) select service, subject, position from eventing.event_log where id = 'signed'`,
    );
    expect(await erase()).to.include('Fix the cause first: signed of event-store');
    await admin.call('/api/ops/refused-events/event-store/signed', { method: 'DELETE' });
    expect(await until(erase, (answer) => !answer.includes('Try again'))).to.equal('{"orders":1}');
    const rows = await dump();
    expect(rows.filter((row) => /zoelie/i.test(row))).to.deep.equal([]);
    expect(rows.join()).to.match(/received elsewhere: erased [0-9a-f]{8}/);
    expect(orderResponse.parse(await post('/api/orders', order, key))).to.include({ id, customer: null, reference: null });
    // After a waiver, this would be the return URL.
    expect(await checkout()).to.include({ orderId: id, url: 'erased' });

    const view = await query('order', 'select * from orders');
    await post('/api/ops/projections/order/rebuild');
    await until(
      () => query('order', `select from eventing.rebuilds where status = 'done'`),
      ({ length }) => length === 1,
    );
    expect(await query('order', 'select * from orders')).to.deep.equal(view);

    const webhooks: string[] = (received = []);
    await until(
      () =>
        query(
          'webhook',
          'with due as (update eventing.held_subjects set due = now() where claim is null) select from eventing.held_events',
        ),
      ({ length }) => length === 0,
    );
    expect(webhooks.join())
      .to.include('order.created')
      .and.include('order.delivered')
      .and.include('order.parcel-sent')
      .and.include('order.parcel-tracking-changed')
      .and.include('order.return-opened')
      .and.not.match(/zoelie/i);
  });
});
