import { eventually, repository, unpackRelease } from '@ordermill/testbed';
import { expect } from 'chai';
import { olderReleases } from './dumps.js';
import { address, details, erase, erasureAfter, findPersonalData } from './erasure.js';
import { query } from './shop-scenario.js';
import { startShop } from './shop.js';
import { itUpdates, useServers } from './support.js';

describe('Erasure after an update from an older release', () => {
  const servers = useServers();

  itUpdates(olderReleases.map(erasureAfter));

  it('repairs what 0.4.0 does to an order with a billing address and metadata of items, as Upgrading says', async () => {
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
    const readRow = async () =>
      (await query<{ text: string }>(servers, 'order', 'select to_jsonb(orders)::text as text from orders'))[0]?.text;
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
    await erase(servers, erasing, 'zoelie');
    await erasing.end('SIGTERM');
    expect(await findPersonalData(servers)).to.not.be.empty;
    const [pseudonym] = await query<{ text: string }>(
      servers,
      'order',
      `select user_id as text from orders where user_id like 'erased-%' and billing_address is not null`,
    );
    await erase(servers, await startShop(repository, env), pseudonym?.text ?? '');
    expect(await findPersonalData(servers)).to.deep.equal([]);
  });
});
