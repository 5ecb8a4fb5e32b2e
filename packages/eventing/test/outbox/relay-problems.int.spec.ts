import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { restore, stub } from 'sinon';
import { readRelayProblems } from '../../src/outbox/relay-status.js';
import { Relay } from '../../src/outbox/relay.js';
import { RecordingBus } from '../support/recording-bus.js';
import { TestLog } from '../support/test-log.js';

describe('Problems of the relay', () => {
  afterEach(() => restore());

  const skipSeconds = (seconds: number): void => {
    const now = performance.now.bind(performance);
    stub(performance, 'now').callsFake(() => now() + seconds * 1_000);
  };

  it('say `stalled` with the last error while the database is read-only, and nothing when it works again', async () => {
    const log = await (await TestLog.create()).migrate();
    await log.append('a-1');
    const readOnly = new TestLog(`${log.url}?options=-c%20default_transaction_read_only%3Don`);
    let { database } = readOnly;
    const bus = new RecordingBus();
    const relay = new Relay({
      log: { service: 'shop', onCommit: () => undefined, database: { query: (statement) => database.query(statement) } },
      bus,
      onError: (error) => log.errors.push(error),
    });
    relay.start();
    try {
      await until(() => log.errors.length > 0);
      expect(relay.problems()).to.deep.equal([]);
      skipSeconds(31);
      expect(
        relay
          .problems()
          .map(({ code, message }) => `${code} ${message}`)
          .join(),
      ).to.match(/^stalled .* read-only transaction/);
      ({ database } = log);
      await bus.count(1);
      await until(() => relay.problems().length === 0);
    } finally {
      await relay.drain();
      await Promise.all([log.close(), readOnly.close()]);
    }
  });

  it('say `stalled` when a confirm does not come, and name no broker', async () => {
    const log = await (await TestLog.create()).migrate();
    await log.append('a-1');
    await log.sql(`update eventing.event_log set appended_at = now() - interval '2 minutes'`);
    const stored = async () =>
      (await readRelayProblems(log.database, 'shop')).map(({ code, message }) => `${code} ${message}`).join();
    expect(await stored()).to.match(/^no_relay (?!.*broker)/);
    let confirm = (): void => undefined;
    const bus = new RecordingBus(() => new Promise((resolve) => (confirm = resolve)));
    const relay = log.relayTo(bus);
    await bus.count(1);
    skipSeconds(31);
    expect(await stored()).to.match(/^relay_behind (?!.*broker)/);
    expect(relay.problems().map(({ code }) => code)).to.deep.equal(['stalled']);
    confirm();
    await log.close();
  });
});
