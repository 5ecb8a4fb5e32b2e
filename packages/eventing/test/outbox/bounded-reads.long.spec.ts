import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { RefusedEvent } from '../../src/core/ports.js';
import { readLog } from '../../src/outbox/log.js';
import { checkpointAt, readMark } from '../../src/outbox/log-mark.js';
import { Relay } from '../../src/outbox/relay.js';
import { readRelayStatus } from '../../src/outbox/relay-status.js';
import { republish } from '../../src/outbox/republish.js';
import { RecordingBus } from '../support/recording-bus.js';
import { idsOf, type TestLog } from '../support/test-log.js';
import { counting, insert, record, recordsOf, startRetention, useTestLog } from './large-database.js';

describe('Work on a large database', () => {
  let log: TestLog;
  const running = useTestLog((created) => (log = created));

  it('finds each event among the rows of other services, and no statement reads them all', async () => {
    const database = counting(log, 'event_log');
    const [open, later] = [await log.pool.connect(), await log.pool.connect()];
    for (const tx of [open, later]) await tx.query('begin');
    await log.appendIn(open, 'open-1');
    await log.append('first-1');
    await log.appendIn(later, 'later-1');
    const first = new RecordingBus();
    const leader = log.relayTo(first);
    await first.count(1);
    await leader.drain();
    for (const tx of [open, later]) await tx.query('commit').finally(() => tx.release());
    for (const id of ['open-2', 'later-2']) {
      await log.sql(insert('other', 45_000));
      await log.append(id);
    }
    expect(await readRelayStatus(database, 'shop')).to.include({ pending: 4 });

    const bus = new RecordingBus();
    const relay = new Relay({ log: { database, service: 'shop', onCommit: () => undefined }, bus });
    running.push(relay);
    relay.start();
    await bus.count(4);
    await relay.drain();
    expect(idsOf(bus.published)).to.deep.equal(['open-1', 'later-1', 'open-2', 'later-2']);
    expect(await republish(database, new Date(0), 'shop')).to.deep.equal([{ service: 'shop', events: 5 }]);
    expect(Math.max(...database.counts)).to.be.below(65_000);
  });

  it('finds a late event whose transaction id comes after those of many other rows', async () => {
    const [other, late] = [await log.pool.connect(), await log.pool.connect()];
    for (const tx of [other, late]) await tx.query('begin');
    await other.query('select pg_current_xact_id()');
    await log.appendIn(late, 'late-1');
    await log.sql(insert('other', 1));
    const mark = await readMark(log.database);
    const xmin = (await other.query<{ id: string }>('select pg_current_xact_id()::text as id')).rows[0]?.id;
    await other.query(insert('other', 25_000));
    for (const tx of [other, late]) await tx.query('commit').finally(() => tx.release());
    // As if no later transaction had ended when the mark was taken.
    let after = checkpointAt({ ...mark, snapshot: `${xmin}:${xmin}:` });
    const ids: string[] = [];
    do {
      const page = await readLog(log.database, { service: 'shop', after, limit: 500 });
      ids.push(...page.entries.map(({ event }) => event.id));
      after = page.reached;
    } while (after.next);
    expect(ids).to.deep.equal(['late-1']);
  });

  it('publishes large refused events in their order', async () => {
    let isRefusing = true;
    const confirmed: string[] = [];
    await log.sql(insert('shop', 7, `jsonb_build_object('text', repeat('x', 400000))`));
    log.relayTo(
      new RecordingBus(async ({ id }) => void (isRefusing ? await Promise.reject(new RefusedEvent('full')) : confirmed.push(id))),
    );
    await until(async () => (await log.sql('select from eventing.refused_events')).length === 7);
    isRefusing = false;
    await until(() => confirmed.length >= 7);
    expect(confirmed.join()).to.equal('n-1,n-2,n-3,n-4,n-5,n-6,n-7');
  });

  it('deletes expired rows behind those of other services, which it passes once', async () => {
    await record(log, 'other', 40_000, '2 days');
    await record(log, 'shop', 3_500, '1 day');
    const database = counting(log, 'inbox');
    running.push(startRetention(database));
    await until(async () => (await recordsOf(log, 'shop')).length === 0);
    expect(Math.max(...database.counts)).to.be.below(30_000);
    expect(await log.sql('select count(*)::integer from eventing.inbox')).to.deep.equal([{ count: 40_000 }]);
  });
});
