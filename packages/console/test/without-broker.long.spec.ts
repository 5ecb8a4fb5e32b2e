import type { HeldSubjectResponse, JourneyResponse } from '@ordermill/contracts/library';
import { createEventing, PermanentError } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { openConsole } from './support/console.js';

describe('The console for a service without RabbitMQ', () => {
  it('frees held subjects by a redrive or a discard, and redrives other dead letters through the tables', async () => {
    const url = await createEmptyDatabase();
    const pool = new pg.Pool({ connectionString: url });
    const database = fromPg(pool);
    const namespace = 'unbrokered';
    const eventing = createEventing({ service: 'depot', namespace, database, broker: 'memory', onError: () => undefined });
    const broken = new Set(['a', 'b']);
    const handled: string[] = [];
    eventing.consumer('stock', { ordered: true }).on('stock.*', ({ subject, type }) => {
      if (broken.delete(subject)) throw new PermanentError('unknown article');
      handled.push(`${subject} ${type}`);
    });
    let isRepaired = false;
    eventing.on('stock.added', ({ subject }) => {
      if (!isRepaired) throw new PermanentError('no');
      handled.push(`default ${subject}`);
    });
    const ops = await openConsole({ databases: { depot: url }, broker: 'none', namespace });
    try {
      await eventing.start();
      const events = ['a', 'b'].flatMap((subject) => ['stock.added', 'stock.taken'].map((type) => ({ type, subject, data: {} })));
      await database.transaction((tx) => eventing.publish(tx, events));
      await eventing.idle();
      expect((await ops.list('/queues')).map(({ queue, ready, consumers }) => [queue, ready, consumers])).to.deep.equal([
        ['depot', 0, 1],
        ['depot.dlq', 2, 0],
        ['depot.stock', 0, 1],
        ['depot.stock.dlq', 2, 0],
      ]);

      const held = await ops.list<HeldSubjectResponse>('/held-subjects');
      const pathOf = (wanted: string) => `/dead-letters/${held.find(({ subject }) => subject === wanted)?.deadLetterId}`;
      expect(await ops.call('POST', `${pathOf('a')}/redrive`)).to.include({ status: 200 });
      expect(await ops.call('DELETE', pathOf('b'))).to.include({ status: 204 });
      await eventing.idle();
      expect(handled.filter((text) => text.startsWith('a'))).to.deep.equal(['a stock.added', 'a stock.taken']);
      expect(handled.filter((text) => text.startsWith('b'))).to.deep.equal(['b stock.taken']);

      const letters = await ops.list<{ id: string; service: string }>('/dead-letters');
      expect(letters.map(({ service }) => service)).to.deep.equal(['depot', 'depot']);
      isRepaired = true;
      expect((await ops.call('POST', '/dead-letters/redrive', { reason: 'rejected' })).body).to.include({
        redriven: 2,
        remaining: 0,
      });
      await eventing.idle();
      expect(handled.filter((text) => text.startsWith('default'))).to.have.members(['default a', 'default b']);
      expect(await ops.list('/dead-letters')).to.deep.equal([]);
      expect(await ops.list('/audit')).to.have.length(4);
    } finally {
      await Promise.all([ops.close(), eventing.stop()]);
      await pool.end();
    }
  });

  it('leaves large data out of a journey after a mebibyte, and finds all large dead letters', async () => {
    const url = await createEmptyDatabase();
    const pool = new pg.Pool({ connectionString: url });
    const database = fromPg(pool);
    const eventing = createEventing({ service: 'depot', database, broker: 'memory', onError: () => undefined });
    eventing.on('stock.added', () => Promise.reject(new PermanentError('no')));
    const ops = await openConsole({ databases: { depot: url }, broker: 'none' });
    try {
      await eventing.start();
      const text = 'x'.repeat(600_000);
      const events = [{ text }, { text }, { text }, { count: 1 }].map((data) => ({ type: 'stock.added', subject: 'a', data }));
      await database.transaction((tx) => eventing.publish(tx, events));
      await eventing.idle();
      // The archive of a shop accepts data that is not an object.
      await pool.query(`update eventing.event_log set data = data -> 'text' where position = 1`);
      const journey = (await ops.call('GET', '/journeys/a')).body as unknown as JourneyResponse;
      expect(journey.events.map(({ data, dataOmitted }) => dataOmitted ?? Object.keys(data))).to.deep.equal([
        ['value'],
        ['text'],
        true,
        ['count'],
      ]);
      expect(journey.events[2]?.data).to.deep.equal({});
      expect(journey.deadLetters).to.have.length(4);
    } finally {
      await Promise.all([ops.close(), eventing.stop()]);
      await pool.end();
    }
  });
});
