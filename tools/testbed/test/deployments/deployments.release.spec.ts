import { trialChart, useServers, withoutDelays } from './programs.js';
import { composeDeployment } from './settings.js';

describe('The programs, without containers', () => {
  const { expectShop } = useServers();

  it('deliver an order with the settings and host names of Compose, and refuse a foreign host', async () => {
    const call = await expectShop(composeDeployment(withoutDelays), 'http://localhost:8000');
    await call('/api/orders', 421, undefined, 'foreign.example:8000');
  });

  it('deliver an order with the settings of the trial chart behind a forwarded port', async function () {
    await expectShop(await trialChart(this), 'http://localhost:8000');
  });
});
