import { randomUUID } from 'node:crypto';
import { serviceNames } from '@ordermill/contracts';
import { archiveName, eventually, releasesWith, repository, unpackRelease } from '@ordermill/testbed';
import { expect } from 'chai';
import { withServiceDatabase } from '../../src/stored-state.js';
import { previousRelease } from './dumps.js';
import { type Shop, startShop, untilStatus } from './shop.js';
import { useServers } from './support.js';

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

describe('Erasure after an update', () => {
  const servers = useServers();
  const query = (service: string, sql: string) =>
    withServiceDatabase(servers.databaseUrl, service, async (client) => (await client.query<{ text: string }>(sql)).rows);

  /** The rows of all tables that have personal data, each after the name of its table. */
  const findPersonalData = async (): Promise<readonly string[]> => {
    const found: string[] = [];
    for (const service of serviceNames) {
      const tables = await query(
        service,
        `select format('%I.%I', schemaname, tablename) as text from pg_tables where schemaname in ('public', 'eventing')`,
      );
      const selects = tables.map(({ text }) => `select '${service} ${text} ' || to_jsonb(row)::text as text from ${text} row`);
      const rows = await query(service, selects.join(' union all '));
      found.push(...rows.map(({ text }) => text).filter((text) => personalData.test(text.replaceAll(/[\da-f-]{32,}/g, ''))));
    }
    return found;
  };

  /** Stores personal data in every way that this release has. Resolves with the requests that it refused. */
  const useShop = async (shop: Shop): Promise<readonly string[]> => {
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
    await query('order', `update eventing.timers set due = due - interval '1 hour'`);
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

  const erase = (shop: Shop, userId: string) =>
    eventually(async () => {
      for (const service of ['order', 'payment', 'voucher']) {
        await query(service, `update eventing.inbox set handled_at = handled_at - interval '3 minutes'`);
        await query(service, `update eventing.event_log set appended_at = appended_at - interval '3 minutes'`);
      }
      await query('event-store', `update archive set archived_at = archived_at - interval '3 minutes'`);
      const headers = { Authorization: 'Bearer token' };
      const response = await fetch(`${shop.url}/api/ops/users/${userId}`, { method: 'DELETE', headers });
      expect(response.status, await response.text()).to.equal(200);
    });

  for (const release of releasesWith(archiveName))
    it(`leaves nothing of a customer that ${release} has stored${release === previousRelease ? '' : ' @release'}`, async () => {
      const env = { DATABASE_URL: servers.databaseUrl, DELIVERY_DELAY_MS: '3600000' };
      const old = await startShop(unpackRelease(release), { ...env, AUTH_STATIC_TOKENS: 'token=zoelie:admin' });
      const refused = await useShop(old);
      if (release === previousRelease) expect(refused).to.deep.equal([]);
      await old.end('SIGTERM');
      const tables = (await findPersonalData()).map((row) => row.split(' ', 2).join(' '));
      expect(tables).to.include.members(['order public.orders', 'payment eventing.event_log', 'event-store public.archive']);

      const shop = await startShop(repository, env);
      // The voucher service of c1d40ef did not subscribe to this event, and erasure waits until it is handled.
      if (release === 'c1d40ef') await shop.call('/api/events/replays', { service: 'voucher', types: ['order.delivered'] });
      await erase(shop, 'zoelie');
      expect(await findPersonalData()).to.deep.equal([]);
    });

  it('repairs what 0.4.0 does to an order with a billing address and metadata of items, as Upgrading says @release', async () => {
    const env = { DATABASE_URL: servers.databaseUrl };
    const items = [{ name: 'Mug', price: 69, quantity: 3, metadata: { engraving: 'Zoelie' } }];
    const request = { ...details, items, billingAddress: address, paymentMode: 'manual' };
    const shop = await startShop(repository, env);
    const id = await shop.place(request);
    const path = `/api/orders/${id}`;
    await shop.end('SIGTERM');

    const old = await startShop(unpackRelease('0.4.0'), env);
    expect(await old.call('/api/orders', request)).to.include({ status: 400 });
    await eventually(async () =>
      expect(await old.call(`/api/payments/${id}/confirm`, { reference: 'cash' })).to.include({ status: 200 }),
    );
    await eventually(async () => expect((await old.call(path)).body).to.include({ status: 'delivered' }));
    const readRow = async () => (await query('order', 'select to_jsonb(orders)::text as text from orders'))[0]?.text;
    expect(await readRow())
      .to.include('"billing_address": {')
      .and.include('"engraving": "Zoelie"');
    await old.call('/api/ops/projections/order/rebuild', {});
    await eventually(async () => expect(await readRow()).to.include('"billing_address": null'));
    await old.end('SIGTERM');

    const again = await startShop(repository, env);
    await eventually(async () => expect((await again.call('/api/ops/projections/order/rebuild', {})).status).to.be.below(300));
    const restored = { 'billingAddress.city': 'Zoelie', 'items[0].metadata.engraving': 'Zoelie' };
    await eventually(async () => expect((await again.call(path)).body).to.nested.include(restored));
    await again.end('SIGTERM');

    const erasing = await startShop(unpackRelease('0.4.0'), env);
    await erase(erasing, 'zoelie');
    await erasing.end('SIGTERM');
    expect(await findPersonalData()).to.not.be.empty;
    const [pseudonym] = await query(
      'order',
      `select user_id as text from orders where user_id like 'erased-%' and billing_address is not null`,
    );
    await erase(await startShop(repository, env), pseudonym?.text ?? '');
    expect(await findPersonalData()).to.deep.equal([]);
  });
});
