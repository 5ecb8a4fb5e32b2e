import { cleanUp } from '../support/clean-up.js';
import { expectWebhooksAfterRestart, startShop } from './shop.js';

describe('Webhooks of the standalone', () => {
  after(cleanUp);

  it('delivers 1500 orders while the receiver hangs, and posts their events after SIGKILL', async () => {
    await expectWebhooksAfterRestart(await startShop(), 1_500, 'SIGKILL');
  });
});
