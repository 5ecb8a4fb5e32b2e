import { expect } from 'chai';
import { republish } from '../../src/outbox/republish.js';
import { RecordingBus } from '../support/recording-bus.js';
import { idsOf, TestLog } from '../support/test-log.js';
import { checkRandomHistories, empty, History } from './histories.js';

describe('A log that moves between servers', () => {
  let log: TestLog;
  before(async () => {
    log = await (await TestLog.create()).migrate();
  });
  beforeEach(() => empty(log));
  after(() => log.close());

  it('has each event counted and published once, in the order of its subject, in 25 random histories', () =>
    checkRandomHistories(log, 25));

  it('has a backlog of many pages published, and a part of it again on request', async () => {
    const history = new History(log);
    const ids = Array.from({ length: 6_000 }, (_, n) => `a-${n}`);
    await log.append('published');
    await history.relay(Infinity);
    await log.append(...ids);
    await log.sql(`update eventing.event_log set appended_at = 'epoch', time = 'epoch' where id <> 'a-5999'`);
    await history.move(9_000_000_000, false);
    await log.append('new');
    const bus = new RecordingBus();
    const relay = log.relayTo(bus);
    await bus.count(6_001);
    await relay.drain();
    expect(await republish(log.database, new Date(1_000))).to.deep.equal([{ service: 'shop', events: 2 }]);
    await log.relayTo(bus).drain();
    expect(idsOf(bus.published)).to.deep.equal([...ids, 'new', 'a-5999', 'new']);
  });
});
