import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { RefusedEvent } from '../../src/core/ports.js';
import { discardRefusedEvent, listRefusedEvents } from '../../src/outbox/refused-events.js';
import { readRelayProblems, readRelayStatus } from '../../src/outbox/relay-status.js';
import { RecordingBus } from '../support/recording-bus.js';
import { idsOf, TestLog } from '../support/test-log.js';

describe('An event that the broker refuses', () => {
  let log: TestLog;
  let refused: Set<string>;
  let accepted: string[];
  let bus: RecordingBus;
  const list = () => listRefusedEvents(log.database, 'shop');
  const problems = () => readRelayProblems(log.database, 'shop');
  const untilFree = () => until(async () => (await log.sql('select from eventing.refused_subjects')).length === 0);

  beforeEach(async () => {
    log = await (await TestLog.create()).migrate();
    [refused, accepted] = [new Set(['a-1']), []];
    bus = new RecordingBus(({ id }) =>
      refused.has(id) ? Promise.reject(new RefusedEvent('too large\0')) : Promise.resolve(void accepted.push(id)),
    );
    for (const ids of [
      ['a-1', 'b-1'],
      ['a-2', 'b-2', 'a-3'],
    ]) {
      await log.append(...ids);
      await log.relayTo(bus).drain();
    }
  });
  afterEach(() => log.close());

  it('holds only its subject, across leaders, and is named and counted', async () => {
    expect(accepted).to.deep.equal(['b-1', 'b-2']);
    expect(log.errors).to.have.length(1);
    expect(String(log.errors[0])).to.include('a-1 (thing.made, subject "a") was refused: too large');
    expect((await list())[0]).to.include({ id: 'a-1', subject: 'a', waiting: 2 });
    expect(await readRelayStatus(log.database, 'shop')).to.include({ pending: 3 });
    expect((await problems())[0]?.message).to.include('discard --service shop --id a-1');
    await log.append('c-1');
    await log.sql(`update eventing.event_log set appended_at = 'epoch'`);
    expect((await problems()).map(({ code }) => code)).to.deep.equal(['event_refused', 'no_relay']);
  });

  it('outlasts retention, and then leaves in order with the events that keep coming', async () => {
    await log.expire();
    const ids = Array.from({ length: 300 }, (_, n) => `a-${n + 1}`);
    await log.append(...ids.slice(3, 250));
    refused.clear();
    log.relayTo(bus);
    await until(() => accepted.includes('a-1'));
    for (const id of ids.slice(250)) await log.append(id);
    await until(() => accepted.includes('a-300'));
    await untilFree();
    expect(accepted.slice(2)).to.deep.equal(ids);
    expect(await problems()).to.deep.equal([]);
  });

  it('is tried again after a pause that doubles', async () => {
    await log.sql('update eventing.refused_subjects set attempts = 4, due = now()');
    // The database computes the time of the next attempt, and its clock may differ from that of this process.
    const readClock = async (): Promise<number> => Number((await log.sql<{ now: Date }>('select now()'))[0]?.now);
    const before = await readClock();
    await log.relayTo(bus).drain();
    const [event] = await list();
    expect(event).to.include({ attempts: 5 });
    expect(event?.nextAttemptAt.getTime()).to.be.within(before + 16_000, (await readClock()) + 16_000);
    expect(idsOf(bus.published)).not.to.include('a-2');
  });

  it('can be discarded, which frees its subject up to the next refused event', async () => {
    refused.add('a-3');
    expect(await discardRefusedEvent(log.database, 'other', 'a-1')).to.equal(false);
    expect(await discardRefusedEvent(log.database, 'shop', 'a-1')).to.equal(true);
    await log.relayTo(bus).drain();
    expect((await list())[0]).to.include({ id: 'a-3', attempts: 1, waiting: 0 });
    await discardRefusedEvent(log.database, 'shop', 'a-3');
    log.relayTo(bus);
    await untilFree();
    expect(accepted).to.deep.equal(['b-1', 'b-2', 'a-2']);
  });
});
