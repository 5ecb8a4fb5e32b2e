import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { type CronEvent, type CronOptions, InvalidValue } from '../../../src/index.js';
import { Services } from '../../support/services.js';
import { start, stored, writeTime, yearly, yearlyRun } from './report-schedule.js';

describe('A schedule', () => {
  let services: Services;
  afterEach(() => services.close());

  /** As if no instance had run since before this time. */
  const overdueSince = (time: string) => services.pool.query('update eventing.schedules set next_run = $1', [time]);

  describe('on PostgreSQL', () => {
    beforeEach(async function () {
      services = await Services.create(this, 'on PostgreSQL');
    });

    it('refuses bad options at once', () => {
      const shop = services.open().cron('report', yearly, writeTime);
      const refusals: Record<string, object> = {
        'matches no time': { pattern: '0 0 30 2 *' },
        'For one date': { pattern: '2099-01-01T00:00:00' },
        'five or six fields': { pattern: '0 0 0 1 1 * 2099' },
        'pattern: "61': { pattern: '61 * * * *' },
        'pattern: must be text': {},
        'timeZone: "Mars/Olympus" is not known': { ...yearly, timeZone: 'Mars/Olympus' },
        'timeZone: must be text': { ...yearly, timeZone: '' },
        'timezone: is not an option': { ...yearly, timezone: 'UTC' },
        'missed: must be': { ...yearly, missed: 'none' },
      };
      for (const [message, options] of Object.entries(refusals))
        expect(() => shop.cron('other', options as CronOptions, writeTime)).to.throw(InvalidValue, message);
      expect(() => shop.cron('report', yearly, writeTime)).to.throw(InvalidValue, 'already');
      expect(() => shop.cron('other', yearly, undefined as never)).to.throw(InvalidValue, 'handler');
    });

    const expected = { latest: [yearlyRun(0)], all: [yearlyRun(-2), yearlyRun(-1), yearlyRun(0)], skip: [] };
    for (const missed of ['latest', 'all', 'skip'] as const)
      it(`follows missed: '${missed}' after a gap, and runs no time before it existed`, async () => {
        const before = await start(services, { ...yearly, missed });
        await before.idle();
        await before.stop();
        expect(await stored(services)).to.include({ state: 'dormant', nextRun: yearlyRun(1), lastRun: null });
        await overdueSince(yearlyRun(-2));
        await (await start(services, { ...yearly, missed })).idle();
        expect(await services.effects()).to.deep.equal(expected[missed]);
        expect(await stored(services)).to.include({
          state: 'waiting',
          nextRun: yearlyRun(1),
          lastRun: expected[missed].at(-1) ?? null,
        });
      });

    it('reaches only its own handler, with any kind of consumer', async () => {
      const events: CronEvent[] = [];
      const shop = services.open().on('#', () => services.errors.add('a pattern has matched'));
      const decode = () => ({ id: undefined, type: '', data: {} });
      const batches = shop.consumer('batches', { ordered: true, decode }).onBatch('#', () => services.errors.add('a batch'));
      for (const consumer of [shop, batches])
        consumer.cron('report', yearly, (event, tx) => (events.push(event), writeTime(event, tx)));
      batches.cron('other', yearly, writeTime);
      shop
        .consumer('calls', { transaction: false })
        .cron('report', yearly, (event, { transaction }) => transaction((tx) => writeTime(event, tx)));
      await shop.start();
      // The second round repeats the planned time.
      for (let round = 0; round < 2; round += 1) {
        await shop.stop();
        await overdueSince(yearlyRun(0));
        await shop.start();
        await shop.idle();
        expect(await services.effects()).to.deep.equal(Array.from({ length: 4 }, () => yearlyRun(0)));
      }
      expect(events[0]).to.deep.include({ type: 'report', subject: 'report', source: '/schedules', data: {} });
      expect(events[0]?.id).to.not.equal(events[1]?.id);
      expect(services.errors.all).to.deep.equal([]);
    });

    it('is no problem while dormant, and is forgotten after 30 days', async () => {
      await (await start(services)).stop();
      await overdueSince(yearlyRun(-1));
      const without = services.open().on('thing.made', () => undefined);
      await without.start();
      await without.idle();
      expect([(await without.status()).problems, (await stored(services))?.state]).to.deep.equal([[], 'dormant']);
      await without.stop();
      const age = () => services.pool.query(`update eventing.schedules set declared_at = now() - interval '31 days'`);
      await age();
      const again = await start(services);
      await again.idle();
      await again.stop();
      expect(await services.effects()).to.deep.equal([]);
      await age();
      await services.open().start();
      await until(async () => (await stored(services)) === undefined);
    });

    it('ends a failing run as a dead letter, goes on, and takes a redriven run back', async () => {
      const calls: string[] = [];
      const shop = services
        .open({ retry: { attempts: 1, delays: [10] } })
        .cron('report', { ...yearly, missed: 'all' }, (event, tx, { attempt }) => {
          if (calls.push(`${event.time} ${attempt}`) <= 2) throw new Error('no paper');
          return writeTime(event, tx);
        });
      const restart = async (change: () => Promise<unknown>): Promise<void> => {
        await shop.stop();
        await change();
        await shop.start();
        await shop.idle();
      };
      await shop.start();
      await restart(() => overdueSince(yearlyRun(-1)));
      expect(calls).to.deep.equal([`${yearlyRun(-1)} 1`, `${yearlyRun(-1)} 2`, `${yearlyRun(0)} 1`]);
      expect(await services.deadLetters('shop', 1)).to.deep.equal(['report exhausted']);
      await restart(() =>
        services.pool.query(`insert into eventing.jobs (consumer, event_id, type, subject, body, envelope)
                             select service, event_id, type, subject, body, envelope from eventing.dead_letters`),
      );
      expect(await services.effects()).to.deep.equal([yearlyRun(0), yearlyRun(-1)]);
      expect(await stored(services)).to.include({ lastRun: yearlyRun(-1), lastResult: 'succeeded', nextRun: yearlyRun(1) });
    });
  });
});
