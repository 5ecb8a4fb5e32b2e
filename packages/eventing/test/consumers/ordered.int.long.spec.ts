import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'chai';
import fc from 'fast-check';
import { PermanentError } from '../../src/index.js';
import { discardHeldEvent, retryHeldEvent } from '../../src/queue/ordered.js';
import { countHeld, listHeldSubjects } from '../../src/queue/held-subjects.js';
import { redriveHeaders } from '../../src/transports/rabbitmq/messages.js';
import { TcpProxy, urlThrough, withChannel } from '../../src/testing/index.js';
import { peek } from '../support/rabbitmq.js';
import { Services, textOf, transports, writeEffect } from '../support/services.js';
import { until } from '../support/test-log.js';

const bySubject = (texts: readonly string[]) => texts.toSorted((a, b) => a.charCodeAt(0) - b.charCodeAt(0));

for (const transport of transports)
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

    for (const mode of ['on', 'onBatch', 'without a transaction'])
      it(`keeps the order of each subject over retries, two instances, restarts, lost claims and lost connections (${mode})${mode === 'on' ? '' : ' @long'}`, async () => {
        const proxy = services.broker && (await TcpProxy.listen(Number(new URL(services.broker).port)));
        const failures = new Map<string, number>();
        const handle: typeof writeEffect = async (event, tx) => {
          const left = failures.get(textOf(event)) ?? 0;
          failures.set(textOf(event), left - 1);
          await sleep(Math.abs(left));
          if (left > 0) throw new Error('not yet');
          return writeEffect(event, tx);
        };
        const options = { ordered: true, retry: { attempts: 1, delays: [5, 5, 5, 5, 5, 5] } };
        const instances = [0, 1].map(() => {
          const instance = services.open({
            service: 'depot',
            broker: proxy ? urlThrough(proxy, { url: services.broker ?? '' }) : services.transport,
          });
          if (mode === 'on') instance.consumer('stock', options).on('thing.*', handle);
          else if (mode === 'onBatch')
            instance.consumer('stock', options).onBatch('thing.*', async (events, tx) => {
              for (const event of events) await handle(event, tx);
            });
          else
            instance
              .consumer('stock', { ...options, transaction: false })
              .on('thing.*', (event, { transaction }) => transaction((tx) => handle(event, tx)));
          return instance;
        });
        const shop = services.open();
        for (const eventing of [...instances, shop]) await eventing.start();
        const faults = [
          ...instances.map((instance) => () => instance.stop().then(() => instance.start())),
          () =>
            services.pool.query(
              `update eventing.held_subjects set due = now() where id in (select id from eventing.held_subjects for update skip locked)`,
            ),
          async () => proxy && proxy.cut(),
        ];
        const events = fc.array(fc.tuple(fc.constantFrom('a', 'b', 'c', 'd', 'e'), fc.constantFrom(0, 0, 0, 1, 3)), {
          minLength: 10,
          maxLength: 25,
        });
        const published: string[] = [];
        const keepsOrder = fc.asyncProperty(fc.shuffledSubarray(faults, { minLength: 2 }), events, async (chosen, planned) => {
          for (const fault of chosen) {
            for (const [subject, count] of planned) {
              failures.set(`${subject}${published.length}`, count);
              published.push(`${subject}${published.length}`);
            }
            await services.publish(shop, published.slice(-planned.length));
            await services.effects(published.length - planned.length + 1);
            await fault();
          }
          expect(bySubject(await services.effects(published.length))).to.deep.equal(bySubject(published));
        });
        try {
          await fc.assert(keepsOrder, { seed: mode.length, numRuns: 3, endOnFailure: true });
        } finally {
          for (const eventing of [shop, ...instances]) await eventing.stop();
          if (proxy) await proxy.close();
        }
      });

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
