import { type Accounts, credit, openAccounts } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { Relay } from '../../src/event-sourcing/index.js';
import { RecordingBus } from '../support/recording-bus.js';

describe('Relay', () => {
  let service: Accounts;
  let relay: Relay;
  beforeEach(async () => {
    service = await openAccounts();
  });
  afterEach(async () => {
    await relay.drain();
    await service.database.close();
  });

  const relayTo = (bus: RecordingBus): void => {
    relay = new Relay({ log: service.unitOfWork, bus });
    relay.start();
  };

  it('holds only some large events in memory', async () => {
    const text = `insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
      select 'account-' || n, 1, n, 'account.credited', 1, n, now(), jsonb_build_object('text', repeat('x', 700000)), '{"source": "/account"}', false
      from generate_series(1, 120) n`;
    await service.database.query({ text });
    const confirms: (() => void)[] = [];
    const bus = new RecordingBus(() => new Promise((resolve) => confirms.push(resolve)));
    relayTo(bus);
    for (let confirmed = 0; confirmed < 120;) {
      await bus.count(confirmed + 1);
      await new Promise((resolve) => setTimeout(resolve, 50));
      expect(confirms.length).to.be.below(60);
      confirmed += confirms.length;
      for (const confirm of confirms.splice(0)) confirm();
    }
    expect(bus.published).to.have.length(120);
  });

  it('publishes an event that is larger than all that it holds otherwise, and those after it', async () => {
    const bus = new RecordingBus();
    relayTo(bus);
    for (const text of [`repeat('x', 40000000)`, `'small'`]) {
      await service.database.query({
        text: `insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
               select id, 1, id, 'account.credited', 1, 'a', now(), jsonb_build_object('text', ${text}), '{"source": "/account"}', false
               from gen_random_uuid() as id`,
      });
      await bus.count(text === `'small'` ? 2 : 1);
    }
    await service.accounts.change('b', () => [credit(1)]);
    await bus.count(3);
  });
});
