import { InProcessEventBus, PostgresDeadLetterStore } from '@ordermill/eventing/event-sourcing';
import { openTestDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { InProcessBroker } from '../../src/queues/in-process.js';
import { deadLettersConformance } from '../support/conformance.js';

describe('InProcessBroker', () => {
  const closing: (() => Promise<unknown>)[] = [];
  afterEach(async () => {
    for (const close of closing.splice(0)) await close();
  });

  it('has no queues for a service without handlers, but keeps those of a service that has stopped', async () => {
    const { database } = await openTestDatabase({ catalog: {}, projections: [], migrations: [] });
    closing.push(() => database.close());
    const databaseOf = () => database;
    const bus = new InProcessEventBus(new PostgresDeadLetterStore(databaseOf));
    await bus.subscribe({ service: 'stopped', patterns: ['#'], batchSize: 1, process: () => Promise.resolve([]) });
    await bus.close();

    const queues = await new InProcessBroker({ bus, databaseOf, onError: () => undefined }).queues(['catalogue', 'stopped']);
    expect(queues.get('catalogue')).to.deep.equal([]);
    expect(queues.get('stopped')?.[0]).to.include({ role: 'events', consumers: 0 });
  });

  deadLettersConformance('InProcessBroker', async () => {
    const { database } = await openTestDatabase({ catalog: {}, projections: [], migrations: [] });
    const databaseOf = () => database;
    const bus = new InProcessEventBus(new PostgresDeadLetterStore(databaseOf));
    const { deadLetters } = new InProcessBroker({ bus, databaseOf, onError: () => undefined });
    closing.push(
      () => bus.close(),
      () => database.close(),
    );
    return { bus, deadLetters, inject: (body) => bus.deliver('one', body) };
  });
});
