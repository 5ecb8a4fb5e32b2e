import { expect } from 'chai';
import { eventsTable } from '../../src/queue/events.js';
import { JobStore } from '../../src/queue/store.js';
import { Services } from '../support/services.js';

describe('A released job', () => {
  let services: Services;
  afterEach(() => services.close());

  it('counts as redelivered only if it did before, so that a release hides no crash', async function () {
    services = await Services.create(this);
    await services.pool.query(`insert into eventing.jobs (consumer, due, claimed_until, event_id, type, subject, body, envelope)
      values ('shop', now() - interval '2 s', now() - interval '1 s', 'crashed', 'thing.made', 'a', '', '{}'),
        ('shop', now() - interval '1 s', null, 'new', 'thing.made', 'b', '', '{}')`);
    const store = new JobStore({ database: services.database, table: eventsTable, consumer: 'shop' });
    const first = await store.claim(10, 1_000);
    await Promise.all(first.jobs.map((job) => store.defer({ job, state: null })));
    store.rewindTo(0);
    const second = await store.claim(10, 1_000);
    expect(second.jobs.map(({ message }) => message?.redelivered)).to.deep.equal([true, false]);
  });
});
