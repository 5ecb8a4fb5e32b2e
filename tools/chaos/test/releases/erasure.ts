import { randomUUID } from 'node:crypto';
import { paymentResponse } from '@ordermill/contracts';
import { serviceNames } from '@ordermill/contracts/internal';
import { eventually, lastRelease, repository, unpackRelease } from '@ordermill/testbed';
import { expect } from 'chai';
import { inherit, type Scenario, type ServerUrls } from './dumps.js';
import { query } from './shop-scenario.js';
import { type Shop, startShop, untilStatus } from './shop.js';
import type { Update } from './support.js';

const card = { creditCardDetails: { number: '5555555555554444', cvt: '123', expiry: '12/2099' } };
const address = { name: 'Zoelie', line1: '1 Zoelie Road', city: 'Zoelie', country: 'DE' };
const order = { items: [{ name: 'Mug for Zoelie', price: 69, quantity: 3 }], description: 'test "Zoelie"' };
const details = {
  customer: { id: 'zoelie', email: 'zoelie@example.org', name: 'Zoelie' },
  shippingAddress: address,
  reference: 'Zoelie 1',
  metadata: { gift: 'Zoelie' },
};
const personalData = /zoelie|4444\\?"/i;

/** A customer whose personal data is stored in every way that the release has. */
export const storedCustomer: Scenario<void> = {
  name: 'customer',
  leave: async (servers) => {
    const env = { DATABASE_URL: servers.databaseUrl, DELIVERY_DELAY_MS: '3600000', AUTH_STATIC_TOKENS: 'token=zoelie:admin' };
    const old = await startShop(unpackRelease(lastRelease), env);
    await useShop(servers, old);
    await old.end('SIGTERM');
  },
};

/** The test that this version erases a customer whom a release has stored. */
export const erasureAfter = (release: string): Update => ({
  title: `leaves nothing of a customer that ${release} has stored`,
  run: async (servers) => {
    const env = { DATABASE_URL: servers.databaseUrl, DELIVERY_DELAY_MS: '3600000' };
    await inherit(storedCustomer, release, servers);
    const tables = (await findPersonalData(servers)).map((row) => row.split(' ', 2).join(' '));
    expect(tables).to.include.members(['order public.orders', 'payment eventing.event_log', 'event-store public.archive']);

    const shop = await startShop(repository, env);
    // The voucher service of c1d40ef did not subscribe to this event, and erasure waits until it is handled.
    if (release === 'c1d40ef') await shop.call('/api/events/replays', { service: 'voucher', types: ['order.delivered'] });
    await erase(servers, shop, 'zoelie');
    expect(await findPersonalData(servers)).to.deep.equal([]);
  },
});

/**
 * The paths of two payments on credit, of the customers `first` and `second`. Each has references that an admin typed: `Zoelie "Müller" 1`,
 * which was withdrawn, `Zoelie "Müller" 2`, and the surplus `Zoelie 3`. 0.11.0 has erased the first customer, but kept those references.
 */
const typedReferences: Scenario<readonly string[]> = { name: 'typed-references' };

export const erasureOfReferences: Update = {
  title: 'removes typed references, also from orders that were erased before, and records no transfer twice',
  run: async (servers) => {
    const env = { DATABASE_URL: servers.databaseUrl, PAYMENT_POLICY: 'credit-limit' };
    const paths = await inherit(typedReferences, '0.11.0', servers);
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

const useShop = async (servers: ServerUrls, shop: Shop): Promise<void> => {
  const post = async (path: string, body: object) => {
    const answer = await shop.call(path, body, randomUUID());
    expect(answer.status, `${path} ${JSON.stringify(answer.body)}`).to.be.below(300);
    return answer;
  };
  const { id } = (await post('/api/orders', { ...order, paymentMode: 'manual', ...details })).body;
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
