import { until } from '@ordermill/testbed';
import { type Accounts, credit, openAccounts } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { Relay } from '../../src/event-sourcing/index.js';
import { republish } from '../../src/outbox/republish.js';
import { RecordingBus } from '../support/recording-bus.js';

const hour = 3_600_000;

describe('republish', () => {
  let service: Accounts;
  let bus: RecordingBus;
  let relay: Relay;
  beforeEach(async () => {
    service = await openAccounts();
    bus = new RecordingBus();
    relay = new Relay({ log: service.unitOfWork, bus });
  });
  afterEach(async () => {
    await relay.drain();
    await service.database.close();
  });

  const append = async (subject: string, age = '0 hours'): Promise<void> => {
    await service.accounts.change(subject, () => [credit(1)]);
    await service.database.query({
      text: `update eventing.event_log set appended_at = now() - $2::text::interval where subject = $1::text`,
      values: [subject, age],
    });
  };
  const ids = (subject: string) => bus.published.filter((event) => event.subject === subject).map(({ id }) => id);

  it('makes a running relay publish the events since a time again, with their ids', async () => {
    await append('old', '2 hours');
    await append('recent');
    relay.start();
    await bus.count(2);
    await until(async () => (await relay.status()).pending === 0); // until the checkpoint is written
    expect(await republish(service.database, new Date(Date.now() - hour))).to.deep.equal([{ service: 'test', events: 1 }]);
    await bus.count(3);
    await append('new');
    await bus.count(4);
    expect(bus.published.map(({ subject }) => subject)).to.deep.equal(['old', 'recent', 'recent', 'new']);
    expect(new Set(ids('recent'))).to.have.property('size', 1);
  });

  it('keeps events that were never published, however old they are', async () => {
    relay.start();
    await append('published', '2 hours');
    await bus.count(1);
    await relay.drain();
    await append('unpublished', '2 hours');
    await republish(service.database, new Date());
    relay = new Relay({ log: service.unitOfWork, bus });
    relay.start();
    await bus.count(2);
    expect(bus.published.map(({ subject }) => subject)).to.deep.equal(['published', 'unpublished']);
  });

  it('publishes events again that came from a dump of another server', async () => {
    for (const subject of ['a', 'b']) await append(subject);
    await service.database.query({ text: `update eventing.event_log set transaction_id = '0'` });
    relay.start();
    await append('c');
    await bus.count(1);
    await republish(service.database, new Date(Date.now() - hour));
    await bus.count(4);
    expect(bus.published.map(({ subject }) => subject)).to.deep.equal(['c', 'a', 'b', 'c']);
  });
});
