import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { readLog } from '../../src/outbox/log.js';
import { firstCheckpoint, readMark } from '../../src/outbox/log-mark.js';
import { readStoredRelay } from '../../src/outbox/relay-checkpoint.js';
import { countHeld } from '../../src/queue/held-subjects.js';
import { RecordingBus } from '../support/recording-bus.js';
import type { TestLog } from '../support/test-log.js';
import { counting, insert, record, recordsOf, startRetention, useTestLog } from './large-database.js';

describe('Work on a large database', () => {
  let log: TestLog;
  const running = useTestLog((created) => (log = created));

  it('stores how far it has passed the rows of other services', async () => {
    const bus = new RecordingBus();
    await log.append('a-1');
    log.relayTo(bus);
    await bus.count(1);
    await log.sql(insert('other', 3_000));
    const { newest } = await readMark(log.database);
    const since = performance.now();
    await until(async () => (await readStoredRelay(log.database, 'shop')).checkpoint.last.newest === newest);
    expect(performance.now() - since, 'sooner than an idle relay stores it anyway').to.be.below(55_000);
  });

  it('ends a page at 1 MiB, also after small events, and goes on behind it', async () => {
    await log.sql(insert('shop', 9, `jsonb_build_object('text', repeat('x', case when n > 3 then 400000 else 1 end))`));
    const first = await readLog(log.database, { service: 'shop', after: firstCheckpoint, limit: 500 });
    const second = await readLog(log.database, { service: 'shop', after: first.reached, limit: 500 });
    expect([first, second].map(({ entries }) => entries.map(({ position }) => position).join())).to.deep.equal([
      '1,2,3,4,5,6',
      '7,8,9',
    ]);
    expect(second.reached.next).to.equal(undefined);
  });

  it('publishes another subject while more events of one subject wait than the window of the bus holds', async () => {
    await log.sql(insert('shop', 1_200));
    await log.append('other-1');
    let confirm = (): void => undefined;
    const confirmed = new Promise<void>((resolve) => (confirm = resolve));
    const bus = Object.defineProperty(new RecordingBus(() => confirmed), 'window', { value: 100 });
    log.relayTo(bus);
    expect((await bus.count(1_201)).at(-1)).to.include({ id: 'other-1' });
    confirm();
  });

  it('keeps the record of an event whose repeat is held, and reads held events once for all batches', async () => {
    await record(log, 'shop.stock', 3_500, '1 day');
    await log.sql(`
      with held as (
        insert into eventing.held_subjects (consumer, source, subject, tail, error) values ('shop.stock', '/shop', 'a', 4500, 'no') returning id)
      insert into eventing.held_events (subject_id, position, event_id, type, body, envelope)
      select id, n, case when n = 4400 then '7' else 'new-' || n end, 'thing.made', '', '{}' from held, generate_series(1, 4500) n`);
    const database = counting(log, 'held_events');
    running.push(startRetention(database));
    await until(async () => (await recordsOf(log, 'shop.stock')).length < 2);
    expect(await recordsOf(log, 'shop.stock')).to.deep.equal(['7']);
    expect(database.counts.reduce((sum, count) => sum + count)).to.be.below(9_000);
  });

  it('counts up to 5,000 held subjects, first those that a dead letter holds', async () => {
    await log.sql(`insert into eventing.held_subjects (consumer, source, subject, tail, error, letter_id)
                   select 'shop.stock', '/shop', n, 1, 'no', case when n > 5098 then gen_random_uuid() end from generate_series(1, 5100) n`);
    expect(await countHeld(log.database, 'shop.stock')).to.deep.equal({ subjects: 5_000, events: 5_000, parked: 2 });
  });
});
