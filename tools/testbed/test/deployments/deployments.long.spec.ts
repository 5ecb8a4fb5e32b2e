import { trialChart, useServers } from './programs.js';

describe('The programs, without containers', () => {
  const { expectShop } = useServers();

  it('deliver an order with the settings and host names of the trial chart behind an Ingress, and refuse a foreign host', async function () {
    const call = await expectShop(await trialChart(this, 'ingress.host=shop.example'), 'https://shop.example');
    await call('/api/orders', 421, undefined, 'foreign.example');
  });
});
