import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import { cancelTimer, runTimerNow } from '../../src/event-sourcing/internal.js';
import type { CloudEvent, Eventing } from '../../src/index.js';
import { gate, Services, transports, writeEffect } from '../support/services.js';
import { hour, listNamedTimers, setTimers, timer, timerKeys, withHandler } from './mail-timers.js';

describe('A timer of a named consumer', () => {
  let services: Services;
  let shop: Eventing<pg.PoolClient>;
  const open = async (test: Mocha.Context, transport: (typeof transports)[number] = 'on PostgreSQL'): Promise<void> => {
    services = await Services.create(test, transport);
    shop = services.open();
  };
  afterEach(() => services.close());

  const set = (...timers: ReturnType<typeof timer>[]) => setTimers(services, shop, ...timers);
  const keys = () => timerKeys(services);

  for (const transport of transports)
    it(`goes from a process without handlers to that consumer alone, ${transport}`, async function () {
      await open(this, transport);
      const seen: CloudEvent[] = [];
      const worker = services.open().on('mail.due', writeEffect);
      worker.consumer('other').on('mail.due', writeEffect);
      const decode = () => ({ id: 'own', type: 'own', data: {} });
      worker.consumer('mail', { decode }).on('mail.*', (event, tx) => (seen.push(event), writeEffect(event, tx)));
      await shop.start();
      const at = new Date(Date.now() - hour);
      await services.database.transaction((tx) => shop.schedule(tx, { ...timer('a1'), inMs: undefined, at }));
      await worker.start();
      await set(timer('b1', 100), timer('c1', hour));
      expect(await services.effects(2)).to.have.members(['a1', 'b1']);
      expect(seen.find(({ subject }) => subject === 'a')).to.include({
        source: '/timers',
        timerkey: 'a',
        subject: 'a',
        time: at.toISOString(),
      });
      expect(await keys()).to.deep.equal(['c']);
      expect(services.errors.all).to.deep.equal([]);
    });

  describe('on its own', () => {
    beforeEach(function () {
      return open(this);
    });

    for (const transaction of [true, false] as const) {
      it(`runs again after its running handler, in any instance, with transaction: ${transaction}`, async () => {
        const [steps, { open: go, opened }] = [[] as string[], gate()];
        await withHandler(shop, transaction, steps, opened);
        await set(timer('a1'));
        await until(() => steps.length > 0);
        await set(timer('a2'), timer('a3'));
        await withHandler(services.open(), transaction, steps, opened);
        // The second instance has passed the timer when it has handled a later one.
        for (let count = 0; !steps.some((step) => step.startsWith('end b')); count += 1) {
          await set(timer(`b${count}-`));
          await until(async () => (await listNamedTimers(services)).every(({ isRunning }) => isRunning));
        }
        go();
        await shop.idle();
        expect(steps.filter((step) => step.includes(' a'))).to.deep.equal(['begin a1', 'end a1', 'begin a3', 'end a3']);
        expect((await services.effects()).filter((text) => text.startsWith('a'))).to.deep.equal(['a1', 'a3']);
      });
    }

    it('takes effect once after its process was killed', async () => {
      await shop.start();
      await set(timer('a1'));
      await services.killInHandler('timer');
      await services.pool.query('update eventing.jobs set claimed_until = now()');
      const worker = services.open();
      worker.consumer('mail').on('mail.due', writeEffect);
      await worker.start();
      await worker.idle();
      expect([await services.effects(), await keys()]).to.deep.equal([['a1'], []]);
    });

    it('is run and cancelled by an operator', async () => {
      const { database } = services;
      shop.on('mail.due', writeEffect).consumer('mail').on('mail.due', writeEffect);
      await shop.start();
      await set(timer('a1', 2 * hour), timer('b1', hour, 'sms'), timer('c1', hour, null), timer('d1', hour, null));
      expect(await keys()).to.deep.equal(['b', 'a']);
      for (const key of 'ac') expect(await runTimerNow(database, 'shop', key)).to.equal(true);
      for (const key of 'bd') expect(await cancelTimer(database, 'shop', key)).to.equal(true);
      expect([await runTimerNow(database, 'shop', 'b'), await cancelTimer(database, 'shop', 'd')]).to.deep.equal([false, false]);
      expect(await services.effects(2)).to.have.members(['a1', 'c1']);
    });
  });
});
