import { shopThroughKills, useStorefront } from './storefront-visit.js';

describe('The example storefront and its guide', function () {
  this.timeout(600_000);
  const { open } = useStorefront();

  it('charges and refunds once in development, with a kill -9 at each step', async () => {
    await shopThroughKills(await open('development'));
  });
});
