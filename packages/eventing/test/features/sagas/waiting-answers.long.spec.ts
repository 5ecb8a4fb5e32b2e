import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { countOf, Services, subjects, transports } from '../../support/services.js';

describe('A saga whose events had to wait', () => {
  let services: Services;
  afterEach(() => services.close());

  const open = () => {
    const shop = services.open({ reportUnrouted: false });
    const saga = shop
      .saga('signup', { steps: ['charging'], concurrency: 2 })
      .start('thing.made', (_, begin) => begin('charging').deadline(3_600_000))
      .on('charging', 'card.charged', (_, running) => running.done());
    return { shop, saga };
  };

  for (const transport of transports)
    for (const gap of transport === 'within a process' ? ['pause'] : ['pause', 'stop'])
      it(`handles the answers before the overdue deadlines after a ${gap}, ${transport}`, async function () {
        services = await Services.create(this, transport);
        const { shop, saga } = open();
        await shop.start();
        await services.publish(shop, [...subjects(20), 'unanswered']);
        await until(async () => (await countOf(services, 'jobs where key is not null')) === 21);
        await (gap === 'pause' ? shop.pause('signup') : shop.stop());
        await services.publish(shop, subjects(20), 'card.charged');
        await services.pool.query('update eventing.jobs set due = now() where key is not null');
        await (gap === 'pause' ? shop.resume('signup') : shop.start());
        await until(async () => (await saga.list({ step: 'charging' })).data.length === 0);
        expect((await saga.list({ step: 'failed' })).data.map(({ subject }) => subject)).to.deep.equal(['unanswered']);
      });

  it('reports an early event that retention deletes', async function () {
    services = await Services.create(this, 'on PostgreSQL');
    const { shop } = open();
    await shop.start();
    await services.publish(shop, ['ada'], 'card.charged');
    await shop.idle();
    await shop.stop();
    await services.pool.query(`update eventing.sagas set since = since - interval '25 hours';
                               update eventing.saga_events set stored_at = stored_at - interval '25 hours'`);
    await shop.start();
    expect((await services.errors.count(1))[0]).to.match(/card\.charged \S+ was deleted.*shop\.signup of "ada"/);
    await until(async () => (await countOf(services, 'sagas')) === 0);
  });

  it('reports an event that finds no saga and is older than the inbox', async function () {
    services = await Services.create(this, 'on PostgreSQL');
    const { shop } = open();
    await shop.prepare();
    await services.publish(shop, ['old', 'new'], 'card.charged');
    await services.pool.query(`update eventing.event_log set time = time - interval '31 days' where subject = 'old'`);
    await shop.start();
    await shop.idle();
    expect(services.errors.all).to.have.length(1);
    expect(services.errors.all[0]).to.include('found no saga shop.signup of "old"');
  });
});
