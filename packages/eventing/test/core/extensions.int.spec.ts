import { AsyncLocalStorage } from 'node:async_hooks';
import { expect } from 'chai';
import type pg from 'pg';
import { type ConsumerOptions, InvalidValue, type NewEvent } from '../../src/index.js';
import { countOf, Services, writeEffect } from '../support/services.js';
import { eventOf } from './thing-events.js';

describe('Extensions and ids', () => {
  let services: Services;
  afterEach(() => services.close());
  const inTransaction = (work: (tx: pg.PoolClient) => Promise<unknown>) => services.database.transaction(work);

  describe('on their own', () => {
    beforeEach(async function () {
      services = await Services.create(this);
    });

    it('fill batches although tenants take turns', async () => {
      const shop = services.open();
      const batches: string[] = [];
      const options = { batchBy: ['tenant'], concurrency: 1 };
      shop
        .consumer('report', options)
        .onBatch('thing.made', (events) => batches.push(events.map(({ subject }) => subject).join('')));
      const events = Array.from('abcdefg').map((subject, n) => eventOf(subject, { tenant: n % 3 }));
      await shop.start();
      await inTransaction((tx) => shop.publish(tx, events));
      await shop.idle();
      expect(batches).to.deep.equal(['adg', 'be', 'cf']);
    });

    const batchings: Record<string, [options: Pick<ConsumerOptions, 'group' | 'batchBy'>, batches: string[]]> = {
      'divide batches by default': [{}, ['ab', 'c', 'd', 'ef']],
      'divide the batches of a group by default': [{ group: { by: 'carrier' } }, ['ab', 'c', 'd', 'ef']],
      'divide batches only as batchBy says': [{ batchBy: ['tenant'] }, ['abd', 'c', 'ef']],
      'share a batch with an empty batchBy': [{ batchBy: [] }, ['abcdef']],
    };
    for (const [name, [options, expected]] of Object.entries(batchings))
      it(name, async () => {
        const shop = services.open();
        const batches: string[] = [];
        shop.consumer('report', { ...options, concurrency: 1 }).onBatch('thing.made', (events) => {
          batches.push(
            Array.from(events, ({ subject }) => subject)
              .toSorted()
              .join(''),
          );
        });
        const events = [
          eventOf('a', { tenant: 'north', carrier: 'ship' }),
          { ...eventOf('b', { carrier: 'ship', tenant: 'north' }), correlationId: 'another-flow' },
          eventOf('c', { tenant: 'south', carrier: 'ship' }),
          eventOf('d', { tenant: 'north' }),
          eventOf('e'),
          eventOf('f'),
        ];
        await shop.start();
        await inTransaction((tx) => shop.publish(tx, events));
        await shop.idle();
        expect(batches.toSorted()).to.deep.equal(expected);
      });

    it('are not inherited, nor is the context of the publisher', async () => {
      const tenants = new AsyncLocalStorage<string>();
      const shop = services.open({ extensions: () => ({ tenant: tenants.getStore() }) });
      const seen: unknown[][] = [];
      shop.on('thing.*', async (event, tx) => {
        seen.push([event.type, event['tenant'], event.correlationid]);
        if (event.type !== 'thing.followed') await shop.publish(tx, { ...eventOf('b'), type: 'thing.followed' });
      });
      await shop.start();
      const event = { ...eventOf('a'), correlationId: 'flow' };
      await tenants.run('acme', async () => {
        await inTransaction((tx) => shop.publish(tx, event));
        await inTransaction((tx) => shop.schedule(tx, { ...event, key: 'a', inMs: 0 }));
        await shop.idle();
      });
      tenants.disable();
      const expected = [
        ['thing.made', 'acme', 'flow'],
        ['thing.followed', undefined, 'flow'],
      ];
      expect(seen).to.have.deep.members([...expected, ...expected]);
    });

    it('do not come from the request that has started the service or its publisher', async () => {
      const tenants = new AsyncLocalStorage<string>();
      const world = services.open({ service: 'world' });
      const seen: unknown[] = [];
      const shop = await tenants.run('acme', async () => {
        const opened = services.open({ extensions: () => ({ tenant: tenants.getStore() }) });
        opened.on('thing.*', async (event, tx) => {
          seen.push(event['tenant'], tenants.getStore());
          if (event.type === 'thing.made') await opened.publish(tx, { ...eventOf('b'), type: 'thing.followed' });
        });
        await opened.start();
        await world.start();
        return opened;
      });
      await inTransaction((tx) => world.publish(tx, eventOf('a')));
      await shop.idle();
      tenants.disable();
      expect(seen).to.deep.equal([undefined, undefined, undefined, undefined]);
    });

    it('let an event with the same eventId take effect once, and a timer each time', async () => {
      const shop = services.open().on('thing.made', writeEffect);
      shop.consumer('mail').on('thing.due', writeEffect);
      await shop.start();
      for (const round of '12') {
        await inTransaction(async (tx) => {
          await shop.publish(tx, [
            { ...eventOf(`event${round}`), eventId: 'same' },
            { ...eventOf(`ignored${round}`), id: 'other' } as NewEvent,
          ]);
          await shop.schedule(tx, { ...eventOf(`timer${round}`), eventId: 'same', key: 'a', inMs: 0 });
          await shop.schedule(tx, {
            ...eventOf(`named${round}`),
            eventId: 'same',
            key: 'b',
            inMs: 0,
            consumer: 'mail',
            type: 'thing.due',
          });
        });
        await shop.idle();
      }
      expect(await services.effects()).to.have.members([
        'event1',
        'ignored1',
        'timer1',
        'named1',
        'ignored2',
        'timer2',
        'named2',
      ]);
    });

    it('pass through a format of your own', async () => {
      const shop = services.open({
        encode: (event) => ({ body: event.id, properties: { headers: { tenant: Reflect.get(event, 'tenant') as string } } }),
      });
      const seen: unknown[] = [];
      shop
        .consumer('legacy', {
          decode: ({ body, properties: { headers } }) => ({
            id: String(body),
            type: 'thing.made',
            data: {},
            extensions: { tenant: String(headers['tenant']) },
          }),
        })
        .on('thing.made', (event) => seen.push(event['tenant']));
      await shop.start();
      await inTransaction((tx) => shop.publish(tx, eventOf('a', { tenant: 'acme' })));
      await shop.idle();
      expect(seen).to.deep.equal(['acme']);
    });

    it('are refused with their cause when they are bad, and nothing is written', async () => {
      const common: { value?: unknown } = {};
      const shop = services.open({ extensions: () => common.value as undefined });
      await shop.start();
      const expectRefused = async (fields: object, message: string): Promise<void> => {
        const event = { ...eventOf('a'), ...fields };
        await inTransaction(async (tx) => {
          for (const write of [
            () => shop.publish(tx, [eventOf('b'), event]),
            () => shop.schedule(tx, { ...event, key: 'a', inMs: 0 }),
          ])
            expect(await write().catch(String)).to.include(`InvalidValue: ${message}`);
        });
      };
      for (const name of ['tenantId', 'tenant_id', '', 'x'.repeat(21), '__proto__'])
        await expectRefused({ extensions: { [name]: 'a' } }, `extensions.${name}: the name of an extension must`);
      for (const name of ['id', 'data', 'source', 'correlationid', 'timerkey', 'eventid'])
        await expectRefused({ extensions: { [name]: 'a' } }, `extensions.${name}: "${name}" is reserved`);
      for (const tenant of [null, {}, 1.5, 2 ** 31, 1n, NaN, 'a\0', '\ud800', 'é'.repeat(513)])
        await expectRefused({ extensions: { tenant } }, 'extensions.tenant: must be a boolean');
      for (const extensions of [null, 'acme', ['acme'], new Map()])
        await expectRefused({ extensions }, 'extensions: must be a plain');
      const many = Object.fromEntries(Array.from({ length: 33 }, (_, n) => [`e${n}`, n]));
      await expectRefused({ extensions: many }, 'extensions: an event can have at most 32');
      for (const field of ['eventId', 'correlationId'])
        for (const value of ['', 7, null, 'x'.repeat(256)]) await expectRefused({ [field]: value }, `${field}: must be text`);
      common.value = Promise.resolve({ tenant: 'acme' });
      await expectRefused({}, 'extensions(): must be a plain');
      expect([await countOf(services, 'event_log'), await countOf(services, 'timers')]).to.deep.equal([0, 0]);
      expect(() => services.open().consumer('a', { batchBy: ['tenantId'] })).to.throw(InvalidValue, 'batchBy[0]: the name');
      expect(() => services.open({ extensions: {} as never })).to.throw(InvalidValue, 'extensions: must be a function');
    });
  });
});
