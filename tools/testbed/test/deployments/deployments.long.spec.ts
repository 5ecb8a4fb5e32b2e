import { trialChart, useServers } from './programs.js';

describe('The programs, without containers', () => {
  const { expectShop } = useServers();

  it('deliver an order with the settings and host names of the trial chart at a public address, and refuse a foreign host', async function () {
    const call = await expectShop(await trialChart(this, 'env.all.PUBLIC_URL=https://shop.example'), 'https://shop.example');
    await call('/api/orders', 421, undefined, 'foreign.example');
  });
});
