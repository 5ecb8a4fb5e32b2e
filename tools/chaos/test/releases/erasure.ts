import { randomUUID } from 'node:crypto';
import { paymentResponse, serviceNames } from '@ordermill/contracts';
import { eventually, repository, unpackRelease } from '@ordermill/testbed';
import { expect } from 'chai';
import { releasesSince, type ServerUrls } from './dumps.js';
import { query } from './shop-scenario.js';
import { type Shop, startShop, untilStatus } from './shop.js';
import type { Update } from './support.js';

const card = { creditCardDetails: { number: '5555555555554444', cvt: '123', expiry: '12/2099' } };
export const address = { name: 'Zoelie', line1: '1 Zoelie Road', city: 'Zoelie', country: 'DE' };
const order = { items: [{ name: 'Mug for Zoelie', price: 69, quantity: 3 }], description: 'test "Zoelie"' };
export const details = {
  customer: { id: 'zoelie', email: 'zoelie@example.org', name: 'Zoelie' },
  shippingAddress: address,
  reference: 'Zoelie 1',
  metadata: { gift: 'Zoelie' },
};
const personalData = /zoelie|4444\\?"/i;

/** The test that this version erases a customer whom a release has stored. */
export const erasureAfter = (release: string): Update => ({
  title: `leaves nothing of a customer that ${release} has stored`,
  run: async (servers) => {
    const env = { DATABASE_URL: servers.databaseUrl, DELIVERY_DELAY_MS: '3600000' };
    const old = await startShop(unpackRelease(release), { ...env, AUTH_STATIC_TOKENS: 'token=zoelie:admin' });
    const refused = await useShop(servers, old);
    // Earlier releases lack some of the routes and fields.
    if (releasesSince('0.7.0').includes(release)) expect(refused).to.deep.equal([]);
    await old.end('SIGTERM');
    const tables = (await findPersonalData(servers)).map((row) => row.split(' ', 2).join(' '));
    expect(tables).to.include.members(['order public.orders', 'payment eventing.event_log', 'event-store public.archive']);

    const shop = await startShop(repository, env);
    // The voucher service of c1d40ef did not subscribe to this event, and erasure waits until it is handled.
    if (release === 'c1d40ef') await shop.call('/api/events/replays', { service: 'voucher', types: ['order.delivered'] });
    await erase(servers, shop, 'zoelie');
    expect(await findPersonalData(servers)).to.deep.equal([]);
  },
});

/** One customer is erased by 0.11.0, which kept the references that admins typed, and another by this version. */
export const erasureOfReferences: Update = {
  title: 'removes typed references, also from orders that were erased before, and records no transfer twice',
  run: async (servers) => {
    const env = { DATABASE_URL: servers.databaseUrl, PAYMENT_POLICY: 'credit-limit' };
    const old = await startShop(unpackRelease('0.11.0'), env);
    const paths = [await recordTransfers(old, 'first'), await recordTransfers(old, 'second')];
    await erase(servers, old, 'first');
    await old.end('SIGTERM');

    const shop = await startShop(repository, env);
    await erase(servers, shop, 'second');
    await eventually(async () => expect(await findPersonalData(servers)).to.deep.equal([]));
    for (const path of paths) {
      const { body } = await shop.call(path);
      const { attempts, refunds } = paymentResponse.parse(body);
      const references = [attempts[1]?.receipt, attempts[2]?.receipt, refunds[0]?.surplus?.reference];
      expect(new Set(references.filter((reference) => reference?.startsWith('erased '))).size).to.equal(3);
      expect((await shop.call(`${path}/confirm`, { reference: 'zoelie  "MÜLLER" 2' })).body).to.deep.equal(body);
      expect((await shop.call(`${path}/surplus`, { reference: 'Zoelie 3', amount: 5 })).body).to.deep.equal(body);
      expect(await shop.call(`${path}/surplus`, { reference: 'Zoelie "Müller" 2', amount: 5 })).to.include({ status: 409 });
    }
    expect(await findPersonalData(servers)).to.deep.equal([]);
  },
};

/** Types every kind of reference for a new order on credit. Resolves with the path of its payment. */
const recordTransfers = async (shop: Shop, customerId: string): Promise<string> => {
  const id = await shop.place({ customer: { id: customerId } });
  await untilStatus(shop, `/api/orders/${id}`, 'delivered');
  const path = `/api/payments/${id}`;
  const post = async (action: string, body: object): Promise<unknown> => {
    const answer = await shop.call(`${path}/${action}`, body, randomUUID());
    expect(answer.status, JSON.stringify(answer.body)).to.be.below(300);
    return answer.body;
  };
  const recordSurplus = async (reference: string): Promise<string | undefined> =>
    paymentResponse.parse(await post('surplus', { reference, amount: 5 })).refunds.at(-1)?.id;
  await post('confirm', { reference: 'Zoelie "Müller" 1' });
  await post('confirm/withdraw', {});
  await post('confirm', { reference: 'Zoelie "Müller" 2' });
  await post(`refunds/${await recordSurplus('Zoelie 3')}/confirm`, { reference: 'Zoelie 4' });
  await post(`surplus/${await recordSurplus('Zoelie 5')}/withdraw`, {});
  return path;
};

/** The rows of all tables that have personal data, each after the name of its table. */
export const findPersonalData = async (servers: ServerUrls): Promise<readonly string[]> => {
  const found: string[] = [];
  for (const service of serviceNames) {
    const tables = await query<{ text: string }>(
      servers,
      service,
      `select format('%I.%I', schemaname, tablename) as text from pg_tables where schemaname in ('public', 'eventing')`,
    );
    const selects = tables.map(({ text }) => `select '${service} ${text} ' || to_jsonb(row)::text as text from ${text} row`);
    const rows = await query<{ text: string }>(servers, service, selects.join(' union all '));
    found.push(...rows.map(({ text }) => text).filter((text) => personalData.test(text.replaceAll(/[\da-f-]{32,}/g, ''))));
  }
  return found;
};

/** Stores personal data in every way that this release has. Resolves with the requests that it refused. */
const useShop = async (servers: ServerUrls, shop: Shop): Promise<readonly string[]> => {
  const refused: string[] = [];
  const post = async (path: string, body: object) => {
    const answer = await shop.call(path, body, randomUUID());
    if (answer.status >= 300) refused.push(`${path} ${JSON.stringify(answer.body)}`);
    return answer;
  };
  const manual = { ...order, paymentMode: 'manual' };
  const detailed = await post('/api/orders', { ...manual, ...details });
  const { id } = (detailed.status === 201 ? detailed : await post('/api/orders', manual)).body;
  await untilStatus(shop, `/api/payments/${id}`, 'pending');
  await post(`/api/orders/${id}/address`, { ...address, company: 'Zoelie Ltd', phone: 'Zoelie 2' });
  await post(`/api/orders/${id}/notes`, { text: 'Zoelie called.' });
  await post(`/api/payments/pay/${id}`, card);
  await untilStatus(shop, `/api/orders/${id}`, 'sent');
  await post(`/api/orders/${id}/send`, { carrier: 'Zoelie Post', trackingNumber: 'Zoelie 3' });
  await query(servers, 'order', `update eventing.timers set due = due - interval '1 hour'`);
  await untilStatus(shop, `/api/orders/${id}`, 'delivered');
  await post(`/api/orders/${id}/returns`, { lines: [{ line: 0, quantity: 1 }], reason: 'Zoelie has two.' });
  await post(`/api/orders/${id}/returns/1/receive`, { note: 'From Zoelie.' });
  await post(`/api/payments/${id}/refunds`, { amount: 1, note: 'For Zoelie.' });
  await untilStatus(
    shop,
    `/api/orders/${(await post('/api/orders', { ...order, description: 'xxx Zoelie' })).body.id}`,
    'cancelled',
  );
  return refused;
};

export const erase = (servers: ServerUrls, shop: Shop, userId: string) =>
  eventually(async () => {
    for (const service of ['order', 'payment', 'voucher']) {
      await query(servers, service, `update eventing.inbox set handled_at = handled_at - interval '3 minutes'`);
      await query(servers, service, `update eventing.event_log set appended_at = appended_at - interval '3 minutes'`);
    }
    await query(servers, 'event-store', `update archive set archived_at = archived_at - interval '3 minutes'`);
    const headers = { Authorization: 'Bearer token' };
    const response = await fetch(`${shop.url}/api/ops/users/${userId}`, { method: 'DELETE', headers });
    expect(response.status, await response.text()).to.equal(200);
  });
