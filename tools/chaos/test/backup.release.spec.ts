import { type PrivateRabbitmq, startRabbitmq } from '@ordermill/testbed';
import { startServices, useBackup } from './backup.js';

describe('A backup that is made while orders are placed', () => {
  const { restore } = useBackup();
  let newBroker: PrivateRabbitmq | undefined;
  after(() => newBroker?.kill());

  it('is restored with a new broker: each order in it is paid and delivered once', async () => {
    newBroker = await startRabbitmq();
    await restore(startServices, newBroker);
  });
});
