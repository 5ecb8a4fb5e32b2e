import { until } from '@ordermill/testbed';
import { withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { PermanentError } from '../../src/index.js';
import { discardHeldEvent, retryHeldEvent } from '../../src/queue/ordered.js';
import { countHeld, listHeldSubjects } from '../../src/queue/held-subjects.js';
import { redriveHeaders } from '../../src/transports/rabbitmq/messages.js';
import { peek } from '../support/rabbitmq.js';
import { Services, textOf, type Transport, writeEffect } from '../support/services.js';
import { bySubject, checkOrderUnderFaults } from './order-under-faults.js';

export const describeOrderedConsumer = (transport: Transport) =>
  describe(`An ordered consumer, ${transport}`, () => {
    let services: Services;
    beforeEach(async function () {
      services = await Services.create(this, transport);
    });
    afterEach(() => services.close());

    it('holds the subject of a dead letter until it is redriven or discarded, and no other', async () => {
      const { database, broker, namespace } = services;
      const bad = new Set(['a0', 'b0']);
      const eventing = services.open();
      eventing.consumer('stock', { ordered: true }).on('thing.*', (event, tx) => {
        if (bad.has(textOf(event))) throw new PermanentError('no such article');
        return writeEffect(event, tx);
      });
      await eventing.start();
      await services.publish(eventing, ['a0', 'b0', 'a1', 'b1', 'a2', 'c0']);
      expect(await services.deadLetters('shop.stock', 2)).to.have.members(['a rejected', 'b rejected']);
      await until(async () => (await countHeld(database, 'shop.stock')).events === 5);
      expect(await services.effects(1)).to.deep.equal(['c0']);
      expect((await eventing.status()).problems.map(({ code }) => code)).to.deep.equal(['held_subjects']);

      const unordered = services.open();
      unordered.consumer('stock').on('thing.*', writeEffect);
      expect(await unordered.start().catch(String)).to.include('still holds events');

      bad.clear();
      const held = await listHeldSubjects(database, 'shop.stock', 10);
      const letterOf = (wanted: string) => held.find(({ subject }) => subject === wanted)?.letterId ?? '';
      expect(await discardHeldEvent(database, 'shop.stock', letterOf('b'))).to.equal(true);
      expect(await discardHeldEvent(database, 'shop.stock', letterOf('b'))).to.equal(false);
      if (!broker) await retryHeldEvent(database, 'shop.stock', letterOf('a'));
      else
        await withChannel(broker, async (channel) => {
          const letters = await peek(channel, `${namespace}.shop.stock.dlq`, 2);
          const letterId = letterOf('a');
          const letter =
            letters.find(({ properties }) => properties.headers?.['x-ordermill-letter-id'] === letterId) ?? expect.fail();
          const headers = redriveHeaders(letter, { tries: 1, firstFailedAt: new Date(), letterId });
          channel.sendToQueue(`${namespace}.shop.stock`, letter.content, { headers });
          await channel.waitForConfirms();
        });
      expect(bySubject(await services.effects(5))).to.deep.equal(['a0', 'a1', 'a2', 'b1', 'c0']);
      await until(async () => (await services.pool.query('select from eventing.held_events')).rowCount === 0);
      expect((await eventing.status()).problems).to.deep.equal([]);
    });

    it('keeps the order of each subject over retries, two instances, restarts, lost claims and lost connections (on)', () =>
      checkOrderUnderFaults(services, 'on'));

    if (transport === 'on PostgreSQL') return;
    if (transport === 'within a process') {
      it('ignores the repeat of a discarded event, which would take effect after later ones', async () => {
        const eventing = services.open({ encode: (event) => ({ body: JSON.stringify({ ...event, id: textOf(event) }) }) });
        const bad = new Set(['a0']);
        eventing.consumer('stock', { ordered: true }).on('thing.*', (event, tx) => {
          if (bad.delete(textOf(event))) throw new PermanentError('no such article');
          return writeEffect(event, tx);
        });
        await eventing.start();
        await services.publish(eventing, ['a0', 'a1', 'a0', 'a1']);
        await eventing.idle();
        const [held] = await listHeldSubjects(services.database, 'shop.stock', 1);
        await discardHeldEvent(services.database, 'shop.stock', held?.letterId ?? '');
        await eventing.idle();
        expect(await services.effects()).to.deep.equal(['a1']);
      });
      return;
    }

    it('does not start on a queue that cannot keep order', async () => {
      const [before, after] = [services.open(), services.open()];
      before.consumer('stock').on('thing.*', writeEffect);
      after.consumer('stock', { ordered: true }).on('thing.*', writeEffect);
      await before.start();
      await before.stop();
      expect(await after.start().catch(String))
        .to.include(`${services.namespace}.shop.stock`)
        .and.include('order');
      expect((await services.pool.query('select ordered from eventing.consumers')).rows).to.deep.equal([{ ordered: false }]);
    });
  });
