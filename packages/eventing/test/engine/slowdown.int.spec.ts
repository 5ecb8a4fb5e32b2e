import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { countQueues } from '../../src/queue/counts.js';
import { countOf, Services, subjects, transports, writeEffect } from '../support/services.js';

describe('an event type whose handler keeps failing', () => {
  let services: Services;
  afterEach(() => services.close());

  for (const transport of transports)
    it(`waits in the database without holding up other types, ${transport}`, async function () {
      services = await Services.create(this, transport);
      let isBroken = true;
      const shop = services.open().on('thing.sold', writeEffect);
      shop.on('thing.made', (event, tx) => (isBroken ? Promise.reject(new Error('no code')) : writeEffect(event, tx)));
      await shop.start();
      await services.publish(shop, subjects(150));
      await until(async () => (await countOf(services, `jobs where postponed like '%isSlowedDown%'`)) > 0);

      await services.publish(shop, subjects(20, 'sold'), 'thing.sold');
      expect(await services.effects(20)).to.have.length(20);
      const { problems, ready } = await shop.status();
      expect([ready, ...problems.map(({ code }) => code)]).to.deep.equal([true, 'slowed_down']);

      // The pause keeps the events in their rows, so that the counts can be compared.
      await shop.pause();
      const isSlowedDown = `postponed like '%isSlowedDown%' and error is null`;
      await until(async () => (await countOf(services, 'jobs where claim is not null')) === 0);
      await services.pool.query(`update eventing.jobs set due = now() + interval '4 minutes' where ${isSlowedDown}`);
      const [counts] = await countQueues(services.database, ['shop']);
      expect(counts?.waiting).to.be.at.least(
        await countOf(services, `jobs where ${isSlowedDown} and due > now() + interval '30 seconds'`),
      );
      // An event that the pause has caught between two attempts counts as postponed for a moment.
      await until(async () => (await countQueues(services.database, ['shop']))[0]?.postponed === 0);

      isBroken = false;
      await services.pool.query(`update eventing.jobs set due = now() + interval '300 ms' where ${isSlowedDown}`);
      await shop.resume();
      if (!services.broker) {
        await shop.idle();
        expect(await services.effects(), 'after idle()').to.have.length(170);
      }
      expect(await services.effects(170)).to.have.length(170);
      expect((await shop.status()).problems).to.deep.equal([]);
    });
});
