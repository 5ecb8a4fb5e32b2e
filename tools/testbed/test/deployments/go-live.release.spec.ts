import { expect } from 'chai';
import type { Environment } from '../../src/index.js';
import { backupGuide, type Closers, installShop, type ProductionShop, readBlock } from './production-shop.js';

describe('A production shop that follows "Go live", with a private CA and separate databases behind a pooler', () => {
  const closers: Closers = [];
  let shop: ProductionShop;

  before(async function () {
    shop = await installShop(this, closers);
    await shop.server.query('alter role shop createdb connection limit -1; grant connect on database postgres to shop');
    await shop.fillIn(separate());
    await shop.start();
  });
  after(async () => {
    for (const close of closers.toReversed()) await close();
  });

  const separate = (): Environment => ({ DATABASE_LAYOUT: '', DATABASE_URL: shop.pooledUrl('postgres'), WEBHOOK_URL: '' });

  it('migrates the databases of a staging shop, with the CA in the URL', async () => {
    const DATABASE_URL = `${shop.pooledUrl('postgres')}&sslrootcert=${shop.cwd}/ca.pem`;
    await shop.fillIn({ ...separate(), DATABASE_URL, NODE_EXTRA_CA_CERTS: '' }, 'staging');
    const printed = await shop.runWithSettings('ordermill start --migrate');
    expect(printed.match(/migrated .* staging_/g)).to.have.length(5);
  });

  it('completes an open order after a restore from dumps', async () => {
    const id = await shop.place();
    await shop.stop();
    await shop.run(`mkdir dumps; cd dumps\n${await readBlock(backupGuide, 'pg_dump')}`);
    await shop.run(`cd dumps\n${await readBlock(backupGuide, 'createdb')}`, { DATABASE_PREFIX: 'restored' });
    await shop.fillIn(separate(), 'restored');
    await shop.start();
    await shop.pay(id);
    await shop.deliver(id);
    await shop.expectCleanStatus();
  });
});
