import { lastRelease, repository } from '@ordermill/testbed';
import { expect } from 'chai';
import { inherit, releasesOf } from './dumps.js';
import { erase, erasureAfter, findPersonalData, storedCustomer } from './erasure.js';
import { query } from './shop-scenario.js';
import { startShop } from './shop.js';
import { itUpdates, useServers } from './support.js';

describe('Erasure after an update from an older release', () => {
  const servers = useServers();

  itUpdates(
    releasesOf(storedCustomer)
      .filter((release) => release !== lastRelease)
      .map(erasureAfter),
  );

  it('removes the billing address and the metadata of items that 0.4.0 left of an order of 0.5.0, as Upgrading says', async () => {
    await inherit({ name: 'half-erased' }, '0.4.0', { databaseUrl: servers.databaseUrl });
    expect(await findPersonalData(servers)).to.not.be.empty;
    const [pseudonym] = await query<{ text: string }>(
      servers,
      'order',
      `select user_id as text from orders where user_id like 'erased-%' and billing_address is not null`,
    );
    await erase(servers, await startShop(repository, { DATABASE_URL: servers.databaseUrl }), pseudonym?.text ?? '');
    expect(await findPersonalData(servers)).to.deep.equal([]);
  });
});
