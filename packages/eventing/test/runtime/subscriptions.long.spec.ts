import { expect } from 'chai';
import { listConsumers, removeSubscription } from '../../src/runtime/subscriptions.js';
import { bindQueues } from '../../src/transports/postgres/queues.js';
import { countOf, Services } from '../support/services.js';

describe('Removing a subscription', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this);
    await services.pool.query(`insert into eventing.jobs (consumer, due, event_id, type, subject, body, envelope)
                               values ('shop', now(), '1', 'thing.made', 'a', '', '{}')`);
  });
  afterEach(() => services.close());

  const remove = (removal: Parameters<typeof removeSubscription>[2]) =>
    removeSubscription(services.database, 'shop', removal).catch(String);

  it('needs force only for the last pattern that matches a waiting event, and keeps the event', async () => {
    const { database, namespace } = services;
    const queue = { consumer: 'shop', patterns: ['thing.*', 'thing.made'] };
    await bindQueues(database, [queue], { namespace, hasBroker: false, isOwn: true });
    expect(await remove({ pattern: 'thing.*' })).to.equal(0);
    expect(await remove({ pattern: 'thing.made' })).to.include('With --force, they stay, and fail without a handler.');
    expect(await remove({ pattern: 'thing.made', force: true })).to.equal(0);
    expect((await listConsumers(database))[0]).to.deep.include({ patterns: [], waiting: 1 });
  });

  it('deletes the events of a consumer that has no queue', async () => {
    expect(await remove({ pattern: 'thing.made' })).to.include('There is no consumer "shop". Consumers: none');
    expect(await remove({})).to.include('With --force, they are deleted.');
    expect(await remove({ force: true })).to.equal(1);
    expect(await countOf(services, 'jobs')).to.equal(0);
    expect(await remove({})).to.include('There is no consumer "shop"');
  });
});
