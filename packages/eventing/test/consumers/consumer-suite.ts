import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@ordermill/testbed';
import { Arrivals, withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { PermanentError, type ReceivedMessage } from '../../src/index.js';
import { republish } from '../../src/outbox/republish.js';
import { gate, Services, subjects, textOf, type Transport, writeEffect } from '../support/services.js';

export const describeConsumers = (transport: Transport) =>
  describe(`Consumers, ${transport}`, () => {
    let services: Services;
    beforeEach(async function () {
      services = await Services.create(this, transport);
    });
    afterEach(() => services.close());
    const noRetry = { attempts: 1, delays: [] };

    it('handle more than a prefetch of other subjects while a handler hangs, and hold only its subject', async () => {
      const { open, opened } = gate();
      const eventing = services.open().on('thing.*', async (event, tx) => {
        if (textOf(event) === 'slow1') await opened;
        await writeEffect(event, tx);
      });
      await eventing.start();
      await services.publish(eventing, ['slow1', 'slow2', ...subjects(250)]);
      expect(await services.effects(250)).to.have.members(subjects(250));
      open();
      expect((await services.effects(252)).slice(-2)).to.deep.equal(['slow1', 'slow2']);
    });

    it('retry and park by themselves, and count attempts over all deliveries', async () => {
      const calls: (number | string)[] = [];
      const eventing = services.open().on('thing.*', () => calls.push('default'));
      eventing.consumer('mail', { retry: { attempts: 2, delays: [20, 0] } }).on('thing.*', (_event, _tx, { attempt }) => {
        calls.push(attempt);
        throw new Error('no mail server');
      });
      await eventing.start();
      await services.publish(eventing, ['a']);
      expect(await services.deadLetters('shop.mail', 1)).to.deep.equal(['a exhausted']);
      await until(() => calls.includes('default'));
      await eventing.stop();
      expect(calls).to.have.members(['default', 1, 2, 3, 4, 5, 6]);
      const { rows } = await services.pool.query(
        'select consumer, sum(failed)::int as failed, sum(dead_letters)::int as parked from eventing.samples group by 1 order by 1',
      );
      expect(rows).to.deep.equal([
        { consumer: 'shop', failed: 0, parked: 0 },
        { consumer: 'shop.mail', failed: 3, parked: 1 },
      ]);
    });

    it('run more handlers without a transaction than the pool has connections, and pass no event twice', async () => {
      const { open, opened } = gate();
      const calls = new Arrivals<string>();
      const eventing = services.open();
      eventing
        .consumer('labels', { transaction: false, concurrency: 50, retry: noRetry })
        .on('thing.*', async (event, { transaction }) => {
          calls.add(textOf(event));
          await opened;
          if (event.subject.startsWith('s')) await transaction((tx) => writeEffect(event, tx));
        });
      await eventing.start();
      const all = [...subjects(30, 'plain'), ...subjects(30)];
      await services.publish(eventing, all);
      await calls.count(50);
      await eventing.status();
      expect(calls.all).to.have.length(50);
      open();
      await services.effects(30);
      await eventing.stop();
      await republish(services.database, new Date(0));
      await eventing.start();
      const later = all.map((subject) => `${subject}2`);
      await services.publish(eventing, later);
      await services.effects(60);
      expect(await calls.count(120)).to.have.members([...all, ...later]);
    });

    it('split a failing batch, and park only the bad event', async () => {
      const sizes: number[] = [];
      const eventing = services.open();
      eventing.consumer('search', { batchSize: 20, concurrency: 1, retry: noRetry }).onBatch('thing.*', async (events, tx) => {
        sizes.push(events.length);
        for (const event of events) await writeEffect(event, tx);
        if (events.some(({ subject }) => subject === 'bad')) throw new Error('no');
      });
      await eventing.start();
      const good = [...subjects(50), ...subjects(50, 't')];
      await services.publish(eventing, good.toSpliced(50, 0, 'bad'));
      expect(await services.effects(100)).to.have.members(good);
      expect(await services.deadLetters('shop.search', 1)).to.deep.equal(['bad exhausted']);
      expect(Math.max(...sizes)).to.be.within(2, 20);
    });

    for (const ordered of [false, true])
      it(`read a format of their own, with its routing key and headers after a retry (ordered: ${ordered})`, async () => {
        const legacy = `${services.namespace}.legacy`;
        const exchange = transport === 'on PostgreSQL' ? undefined : legacy;
        if (services.broker) await withChannel(services.broker, (channel) => channel.assertExchange(legacy, 'topic'));
        const headers = { tenant: 'north', bytes: Buffer.from([0, 255]) };
        const eventing = services.open({
          encode: (event) => ({ exchange, routingKey: 'old.key', body: textOf(event), properties: { headers } }),
        });
        const decode = ({ body, routingKey, properties }: ReceivedMessage) => {
          if (body.toString() === 'garbled') throw new Error('cannot read this');
          return { id: properties.messageId, type: 'Made', data: { text: body.toString(), routingKey, ...properties.headers } };
        };
        const seen = new Arrivals<unknown>();
        eventing
          .consumer('old', { exchange, decode, ordered, retry: { attempts: 1, delays: [10] } })
          .on('old.*', ({ data }, _tx, { attempt }) => {
            if (attempt === 1) throw new Error('not yet');
            seen.add(data);
          })
          .on('#', () => undefined);
        await eventing.start();
        await services.publish(eventing, ['garbled', 'a']);
        expect(await seen.count(1)).to.deep.equal([{ text: 'a', routingKey: 'old.key', ...headers }]);
        expect(await services.deadLetters('shop.old', 1)).to.deep.equal(['? invalid']);
      });

    if (transport === 'on RabbitMQ') return;

    it('try each event alone after a batch has timed out', async () => {
      const sizes: number[] = [];
      const eventing = services.open();
      eventing
        .consumer('search', { timeoutMs: 50 })
        .onBatch('thing.*', ({ length }) => sizes.push(length) === 1 && gate().opened);
      await eventing.start();
      await services.publish(eventing, subjects(4));
      await eventing.idle();
      expect(sizes).to.deep.equal([4, 1, 1, 1, 1]);
    });

    it('pass unchanged data to every attempt, and to both halves of a batch', async () => {
      const eventing = services.open().on('thing.*', async (event, tx, { attempt }) => {
        Object.assign(event.data as object, { text: `${textOf(event)} alone` });
        if (attempt === 1) throw new Error('not yet');
        await writeEffect(event, tx);
      });
      eventing.consumer('search', { retry: noRetry }).onBatch('thing.*', async (events, tx) => {
        for (const event of events)
          await writeEffect({ data: Object.assign(event.data as object, { text: `${textOf(event)}!` }) }, tx);
        if (events.length > 1) throw new Error('too many');
      });
      await eventing.start();
      await services.publish(eventing, ['a', 'b']);
      await eventing.idle();
      expect(await services.effects()).to.have.members(['a alone', 'b alone', 'a!', 'b!']);
    });

    it('get events and timers as they were when they were passed', async () => {
      const eventing = services.open().on('thing.*', writeEffect);
      await eventing.start();
      const event = { type: 'thing.made', subject: 's', data: { text: 'a' } };
      await services.database.transaction(async (tx) => {
        const list = [event];
        const publishing = eventing.publish(tx, list);
        [list.length, event.data.text] = [0, 'b'];
        await publishing;
        const scheduling = eventing.schedule(tx, { ...event, key: 'k', at: new Date() });
        event.data.text = 'c';
        await scheduling;
      });
      await eventing.idle();
      expect(await services.effects()).to.have.members(['a', 'b']);
    });

    it('fill every place of an ordered consumer whose prefetch is its concurrency', async () => {
      const begun = new Arrivals<string>();
      const { open, opened } = gate();
      const eventing = services.open();
      eventing
        .consumer('stock', { ordered: true, concurrency: 3, prefetch: 3 })
        .on('thing.*', (event) => (begun.add(event.subject), opened));
      await eventing.start();
      await services.publish(eventing, ['a', 'b']);
      await begun.count(2);
      await services.publish(eventing, ['c']);
      expect(await begun.count(3)).to.have.members(['a', 'b', 'c']);
      open();
    });

    it('pass a repeated event to a batch once', async () => {
      const eventing = services.open({ encode: (event) => ({ body: JSON.stringify({ ...event, id: textOf(event) }) }) });
      const seen: string[] = [];
      eventing.consumer('search').onBatch('thing.*', (events) => seen.push(...events.map(textOf)));
      await eventing.start();
      for (const texts of ['aab', 'bcc']) {
        await services.publish(eventing, texts.split(''));
        await eventing.idle();
      }
      expect(seen).to.have.members(['a', 'b', 'c']);
    });

    it('refuse what RabbitMQ would refuse from encode', async () => {
      const results: Record<string, () => unknown> = {
        null: () => null,
        list: () => ({ body: [1] }),
        async: () => Promise.reject(new Error('late')),
        key: () => ({ body: '', routingKey: 5 }),
      };
      const eventing = services.open({ encode: ({ subject }) => results[subject]?.() as never });
      await eventing.start();
      await services.publish(eventing, Object.keys(results));
      const causeOf = (subject: string) => services.errors.all.find((error) => error.includes(`subject "${subject}"`));
      await services.errors.until(() => Object.keys(results).every(causeOf));
      for (const subject of ['null', 'list', 'async']) expect(causeOf(subject)).to.include('must return undefined, or { body }');
      expect(causeOf('key')).to.include('routingKey: must be text');
    });

    // The engine does the rest, in the same way for every transport.
    if (transport === 'within a process') return;

    it('abort a handler after its timeout, and give its place to the next event', async () => {
      const eventing = services.open();
      eventing
        .consumer('labels', { transaction: false, concurrency: 1, timeoutMs: 1_000, retry: noRetry })
        .on('thing.*', async (event, context) => {
          if (event.subject === 'hangs') await once(context.signal, 'abort');
          await context.transaction((tx) => writeEffect(event, tx));
        });
      await eventing.start();
      await services.publish(eventing, ['hangs', 'next']);
      await eventing.idle();
      expect(await services.effects()).to.deep.equal(['next']);
      expect(await services.deadLetters('shop.labels', 1)).to.deep.equal(['hangs exhausted']);
      expect(services.errors.all.join()).to.include('timed out after 1000 ms');
    });

    it('do not park an event whose handler times out after its transaction has committed', async () => {
      const eventing = services.open();
      const options = { transaction: false, ordered: true, timeoutMs: 1_500, retry: noRetry } as const;
      eventing.consumer('labels', options).on('thing.*', async (event, { transaction }) => {
        await transaction((tx) => writeEffect(event, tx));
        if (textOf(event) === 'a1') await gate().opened;
      });
      await eventing.start();
      await services.publish(eventing, ['a1', 'a2']);
      await eventing.idle();
      expect(await services.effects()).to.deep.equal(['a1', 'a2']);
    });

    it('let the result of transaction() decide, whatever the handler does with it', async () => {
      const eventing = services.open();
      eventing.consumer('labels', { transaction: false, retry: noRetry }).on('thing.*', async (event, { transaction }) => {
        const write = () => transaction((tx) => writeEffect(event, tx));
        if (event.subject === 'not awaited') void write();
        if (event.subject === 'twice') await write().then(write);
        if (event.subject === 'caught') await transaction(() => Promise.reject(new PermanentError('no'))).catch(() => undefined);
      });
      await eventing.start();
      await services.publish(eventing, ['not awaited', 'twice', 'caught']);
      await eventing.idle();
      expect(await services.effects()).to.have.members(['not awaited', 'twice']);
      expect(await services.deadLetters('shop.labels', 1)).to.deep.equal(['caught rejected']);
      expect(services.errors.all.join()).to.include('at most once');
    });

    it('repeat only the failed one of two handlers without a transaction', async () => {
      const calls: string[] = [];
      const eventing = services.open();
      eventing
        .consumer('labels', { transaction: false })
        .on('thing.*', (_event, { transaction }) => transaction(() => calls.push('first')))
        .on('#', (_event, { attempt }) => {
          calls.push('second');
          if (attempt === 1) throw new Error('not yet');
        });
      await eventing.start();
      await services.publish(eventing, ['a']);
      await eventing.idle();
      expect(calls).to.deep.equal(['first', 'second', 'second']);
    });

    it('share maxTransactions', async () => {
      const open = { now: 0, most: 0 };
      const eventing = services.open({ maxTransactions: 2 });
      for (const name of ['one', 'two'])
        eventing.consumer(name).on('thing.*', async () => {
          open.most = Math.max(open.most, (open.now += 1));
          await sleep(20);
          open.now -= 1;
        });
      await eventing.start();
      await services.publish(eventing, subjects(10));
      await eventing.idle();
      expect(open.most).to.be.within(1, 2);
    });
  });
