import { createHash, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { openAccounts } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { Relay } from '../../src/event-sourcing/index.js';
import { fromPg } from '../../src/clients/pg.js';
import { appendToOutbox } from '../../src/outbox/outbox.js';
import { RecordingBus } from '../support/recording-bus.js';

const writers = 8;
const transactionsOfEach = 120;

/** Each writer has its own sequence of numbers, so that its choices do not depend on the timing of the others. */
const seededRandom = (seed: number) => {
  let count = 0;
  return (below: number): number => {
    count += 1;
    return createHash('sha256').update(`${seed} ${count}`).digest().readUInt32BE() % below;
  };
};

describe('Overlapping transactions', () => {
  it('publish each event once, in commit order of its subject, while another transaction stays open', async () => {
    const { name, database, unitOfWork } = await openAccounts();
    const pool = new pg.Pool({ connectionString: database.url, max: writers + 1 });
    const client = fromPg(pool);
    const bus = new RecordingBus();
    const relay = new Relay({ log: unitOfWork, bus });
    relay.start();
    /** Numbers by subject, in commit order. */
    const committed = new Map<string, number[]>();
    const metadata = { source: '/test', correlationid: 'flow' };

    const open = await pool.connect();
    await open.query('begin');
    await open.query('select pg_current_xact_id()');

    const write = async (seed: number): Promise<void> => {
      const random = seededRandom(seed);
      const tx = await pool.connect();
      for (let count = 0; count < transactionsOfEach; count += 1) {
        await tx.query('begin');
        // Some transactions get their id long before their first event.
        if (random(3) === 0) await tx.query('select pg_current_xact_id()');
        const subjects = [...new Set(Array.from({ length: 1 + random(3) }, () => `s${random(12)}`))];
        const events = subjects.map((subject) => ({ subject, n: random(1_000_000) }));
        const time = new Date().toISOString();
        await appendToOutbox(
          client,
          tx,
          'test',
          events.map(({ subject, n }) => ({ id: randomUUID(), type: 'test.written', subject, time, data: { n }, metadata })),
        );
        if (random(4) === 0) await sleep(random(5));
        if (random(6) === 0) {
          await tx.query('rollback');
          continue;
        }
        // The subjects are locked until the commit, so this order is the commit order.
        for (const { subject, n } of events) committed.set(subject, [...(committed.get(subject) ?? []), n]);
        await tx.query('commit');
      }
      tx.release();
    };
    await Promise.all(Array.from({ length: writers }, (_, seed) => write(seed)));
    const total = [...committed.values()].flat().length;
    await bus.count(total);
    await open.query('rollback');
    open.release();
    await relay.drain();

    expect(bus.published).to.have.length(total);
    for (const [subject, numbers] of committed)
      expect(
        bus.published.flatMap((event) => (event.subject === subject ? [(event.data as { n: number }).n] : [])),
        `${name} ${subject}`,
      ).to.deep.equal(numbers);
    await pool.end();
    await database.close();
  });
});
