import { until } from '@ordermill/testbed';
import { withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import type pg from 'pg';
import type { CloudEvent, ErrorContext } from '../../src/index.js';
import { republish } from '../../src/outbox/republish.js';
import { moveLettersToJobs } from '../../src/queue/dead-letters.js';
import { redriveHeaders } from '../../src/transports/rabbitmq/messages.js';
import { peek } from '../support/rabbitmq.js';
import { countOf, Services, transports, writeEffect } from '../support/services.js';
import { eventOf } from './thing-events.js';

describe('Extensions and ids', () => {
  let services: Services;
  afterEach(() => services.close());
  const inTransaction = (work: (tx: pg.PoolClient) => Promise<unknown>) => services.database.transaction(work);

  /** Waits for the dead letters of an event and a timer. That of the timer is in the database with every broker. */
  const untilParked = async (): Promise<void> => {
    await services.deadLetters('shop.mail', 1);
    await until(async () => (await countOf(services, 'dead_letters')) === (services.broker ? 1 : 2));
  };

  const redrive = async (consumer: string): Promise<void> => {
    const { rows } = await services.pool.query<{ id: string }>('select letter_id as id from eventing.dead_letters');
    const ids = rows.map(({ id }) => id);
    await moveLettersToJobs(services.database, consumer, ids);
    if (!services.broker) return;
    const queue = `${services.namespace}.${consumer}`;
    await withChannel(services.broker, async (channel) => {
      const [letter] = await peek(channel, `${queue}.dlq`, 1);
      if (!letter) throw new Error('no dead letter');
      const headers = redriveHeaders(letter, { tries: 2, firstFailedAt: new Date() });
      channel.sendToQueue(queue, letter.content, { ...letter.properties, headers });
      await channel.waitForConfirms();
    });
  };

  for (const transport of transports)
    it(`survive timers, retries, redrives and republish, and name the event in errors, ${transport}`, async function () {
      services = await Services.create(this, transport);
      const contexts: ErrorContext[] = [];
      const retry = { attempts: 1, delays: [10] };
      const extensions = () => ({ tenant: 'usual', region: 'é"\\', plan: undefined });
      const shop = services.open({ retry, extensions, onError: (_, context) => contexts.push(context) });
      const seen: CloudEvent[] = [];
      let isMended = false;
      const handler = (event: CloudEvent, tx: pg.PoolClient) => {
        seen.push(event);
        if (!isMended) throw new Error('no');
        return writeEffect(event, tx);
      };
      shop.on('thing.due', handler).consumer('mail', { retry }).on('thing.*', handler);
      await shop.start();
      const own = { tenant: 'acme', level: -3, trial: false, region: undefined };
      const withIds = (subject: string) => ({ ...eventOf(subject, own), eventId: `id of ${subject}`, correlationId: 'flow' });
      await inTransaction(async (tx) => {
        await shop.publish(tx, withIds('event'));
        await shop.schedule(tx, { ...withIds('timer'), type: 'thing.due', key: 'a', inMs: 0 });
        await shop.schedule(tx, { ...withIds('named'), type: 'thing.due', key: 'b', inMs: 0, consumer: 'mail' });
      });
      await untilParked();
      await until(() => contexts.some(({ event }) => event?.subject === 'timer'));
      isMended = true;
      await redrive('shop.mail');
      expect(await services.effects(3)).to.have.members(['event', 'timer', 'named']);
      await services.open({ service: 'late' }).on('thing.made', handler).start();
      await republish(services.database, new Date(0), 'shop');
      expect((await services.effects(4)).at(-1)).to.equal('event');

      expect(seen).to.have.length.above(8);
      for (const event of seen) {
        expect(event).to.include({ ...own, region: 'é"\\', id: `id of ${event.subject}`, correlationid: 'flow' });
        expect(event).not.to.have.any.keys('plan', 'extensions', 'eventid');
      }
      const contextOf = (consumer: string, attempt: number, subject: string, type: string, source: string) => ({
        part: 'handler',
        consumer,
        attempt,
        event: { id: `id of ${subject}`, type, source, subject },
        extensions: { ...own, region: 'é"\\' },
      });
      expect(contexts).to.deep.include.members([
        contextOf('shop.mail', 1, 'event', 'thing.made', '/shop'),
        contextOf('shop.mail', 2, 'named', 'thing.due', '/timers'),
        contextOf('shop', 1, 'timer', 'thing.due', '/timers'),
      ]);
    });

  for (const transport of transports)
    for (const ordered of [false, true])
      it(`keep batches apart, and each subject in order, ${ordered ? 'ordered ' : ''}${transport}`, async function () {
        services = await Services.create(this, transport);
        const shop = services.open();
        const tenants: unknown[][] = [];
        const options = { batchBy: ['tenant'], batchSize: 8, concurrency: 2, ordered };
        shop.consumer('report', options).onBatch('thing.made', async (events, tx) => {
          tenants.push([...new Set(events.map((event) => event['tenant']))]);
          for (const event of events) await writeEffect(event, tx);
        });
        await shop.start();
        const values = ['1', 1, 'null', undefined];
        const events = Array.from({ length: 60 }, (_, n) => ({
          ...eventOf(`${n % 7}:${n}`, { tenant: values[n % 4] }),
          subject: `${n % 7}`,
        }));
        await inTransaction((tx) => shop.publish(tx, events));
        const bySubject = (texts: readonly string[]) => texts.toSorted((a, b) => a.charCodeAt(0) - b.charCodeAt(0));
        expect(bySubject(await services.effects(60))).to.deep.equal(bySubject(events.map(({ subject }, n) => `${subject}:${n}`)));
        expect(tenants.filter(({ length }) => length > 1)).to.deep.equal([]);
      });
});
