import { expect } from 'chai';
import type pg from 'pg';
import { listSchedules, runScheduleNow, type StoredSchedule } from '../../src/event-sourcing/internal.js';
import { type CronEvent, type CronOptions, InvalidValue, RetryAfter } from '../../src/index.js';
import { withChannel } from '../../src/testing/index.js';
import { gate, Services, transports } from '../support/services.js';
import { until } from '../support/test-log.js';

const yearly = { pattern: '0 0 1 1 *' };
const eachSecond = { pattern: '* * * * * *' };
const thisYear = new Date().getUTCFullYear();
const newYear = (offset: number): string => `${thisYear + offset}-01-01T00:00:00.000Z`;

const writeTime = ({ time }: CronEvent, tx: pg.PoolClient) => tx.query('insert into effect (text) values ($1)', [time]);

describe('A schedule', () => {
  let services: Services;
  afterEach(() => services.close());

  const stored = async (): Promise<StoredSchedule | undefined> => (await listSchedules(services.database, 'shop'))[0];
  const runNow = (consumer = 'shop'): Promise<boolean> => runScheduleNow(services.database, consumer, 'report');
  /** As if no instance had run since before this time. */
  const overdueSince = (time: string) => services.pool.query('update eventing.schedules set next_run = $1', [time]);
  const start = async (options: CronOptions = yearly) => {
    const shop = services.open().cron('report', options, writeTime);
    await shop.start();
    return shop;
  };

  for (const transport of transports)
    it(`takes effect once for each planned time, on two instances ${transport} @long`, async function () {
      services = await Services.create(this, transport);
      const began = Date.now();
      const instances = await Promise.all([1, 2].map(() => start({ ...eachSecond, missed: 'all' })));
      const times = (await services.effects(3)).map(Date.parse);
      const [first = 0] = times;
      expect(times).to.deep.equal(times.map((_, index) => first + index * 1_000));
      expect([first % 1_000, first > began]).to.deep.equal([0, true]);
      expect(await instances[0]?.status()).to.deep.include({ ready: true, attached: true, problems: [] });
      expect(services.errors.all).to.deep.equal([]);
      if (!services.broker) return;
      const queue = withChannel(services.broker, (channel) =>
        channel.on('error', () => undefined).checkQueue(`${services.namespace}.shop`),
      );
      expect(String(await queue.catch((error: unknown) => error))).to.include('NOT_FOUND');
    });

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

    const expected = { latest: [newYear(0)], all: [newYear(-2), newYear(-1), newYear(0)], skip: [] };
    for (const missed of ['latest', 'all', 'skip'] as const)
      it(`follows missed: '${missed}' after a gap, and runs no time before it existed`, async () => {
        const before = await start({ ...yearly, missed });
        await before.idle();
        await before.stop();
        expect(await stored()).to.include({ state: 'dormant', nextRun: newYear(1), lastRun: null });
        await overdueSince(newYear(-2));
        await (await start({ ...yearly, missed })).idle();
        expect(await services.effects()).to.deep.equal(expected[missed]);
        expect(await stored()).to.include({ state: 'waiting', nextRun: newYear(1), lastRun: expected[missed].at(-1) ?? null });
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
        await overdueSince(newYear(0));
        await shop.start();
        await shop.idle();
        expect(await services.effects()).to.deep.equal(Array.from({ length: 4 }, () => newYear(0)));
      }
      expect(events[0]).to.deep.include({ type: 'report', subject: 'report', source: '/schedules', data: {} });
      expect(events[0]?.id).to.not.equal(events[1]?.id);
      expect(services.errors.all).to.deep.equal([]);
    });

    it('has the definition of the instance that started last, and runs only where it is declared @long', async () => {
      await services
        .open()
        .cron('other', yearly, () => undefined)
        .start();
      await start(eachSecond);
      await services.effects(1);
      await start({ ...yearly, timeZone: 'Asia/Tokyo' });
      const report = async () => (await listSchedules(services.database)).find(({ name }) => name === 'report');
      await until(async () => (await report())?.state === 'waiting');
      expect(await report()).to.include({ ...yearly, timeZone: 'Asia/Tokyo' });
      expect((await report())?.nextRun).to.match(/-12-31T15:00:00.000Z$/);
      expect(services.errors.all).to.deep.equal([]);
    });

    it('is no problem while dormant, and is forgotten after 30 days', async () => {
      await (await start()).stop();
      await overdueSince(newYear(-1));
      const without = services.open().on('thing.made', () => undefined);
      await without.start();
      await without.idle();
      expect([(await without.status()).problems, (await stored())?.state]).to.deep.equal([[], 'dormant']);
      await without.stop();
      const age = () => services.pool.query(`update eventing.schedules set declared_at = now() - interval '31 days'`);
      await age();
      const again = await start();
      await again.idle();
      await again.stop();
      expect(await services.effects()).to.deep.equal([]);
      await age();
      await services.open().start();
      await until(async () => (await stored()) === undefined);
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
      await restart(() => overdueSince(newYear(-1)));
      expect(calls).to.deep.equal([`${newYear(-1)} 1`, `${newYear(-1)} 2`, `${newYear(0)} 1`]);
      expect(await services.deadLetters('shop', 1)).to.deep.equal(['report exhausted']);
      await restart(() =>
        services.pool.query(`insert into eventing.jobs (consumer, event_id, type, subject, body, envelope)
                             select service, event_id, type, subject, body, envelope from eventing.dead_letters`),
      );
      expect(await services.effects()).to.deep.equal([newYear(0), newYear(-1)]);
      expect(await stored()).to.include({ lastRun: newYear(-1), lastResult: 'succeeded', nextRun: newYear(1) });
    });

    it('shows its retry and its failure, and an operator can skip the delay @long', async () => {
      await services
        .open({ retry: { attempts: 1, delays: [3_600_000] } })
        .cron('report', yearly, () => Promise.reject(new Error('no paper')))
        .start();
      expect([await runNow(), await runNow('shop.unknown')]).to.deep.equal([true, false]);
      await until(async () => (await stored())?.state === 'retrying');
      expect(await stored()).to.include({ error: 'Error: no paper', lastResult: null });
      await runNow();
      await until(async () => (await stored())?.lastResult === 'failed');
      expect(await stored()).to.include({ state: 'waiting', error: null, lastError: 'Error: no paper', currentRun: null });
    });

    it('never overlaps its runs @long', async () => {
      const { open, opened } = gate();
      const steps: string[] = [];
      for (let instance = 0; instance < 2; instance += 1) {
        const shop = services.open();
        const calls = shop
          .consumer('calls', { transaction: false })
          .cron('tick', eachSecond, ({ time }) => steps.push(`tick ${time}`));
        calls.cron('report', eachSecond, async () => {
          steps.push('begin');
          await opened;
          steps.push('end');
        });
        await shop.start();
      }
      await until(() => steps.includes('begin'));
      await runNow('shop.calls');
      const ticks = steps.length;
      await until(() => steps.length >= ticks + 2);
      expect(await stored()).to.include({ state: 'running' });
      open();
      const own = (): string[] => steps.filter((step) => !step.startsWith('tick'));
      await until(() => own().length >= 4);
      expect(own().slice(0, 4)).to.deep.equal(['begin', 'end', 'begin', 'end']);
    });

    it('finishes the run of a killed process, whatever it does with missed times @long', async () => {
      const time = await services.killInHandler('cron');
      await services.pool.query('update eventing.schedules set claimed_until = now()');
      await start({ ...eachSecond, missed: 'skip' });
      const [first, second = ''] = await services.effects(2);
      expect([first, second > time]).to.deep.equal([time, true]);
    });

    it('waits for the time of a RetryAfter, which is no failure, and for the end of a pause @long', async () => {
      const attempts: number[] = [];
      const shop = services.open({ retry: { attempts: 1, delays: [] } }).cron('report', yearly, (event, tx, { attempt }) => {
        if (attempts.push(attempt) === 1) throw new RetryAfter(3_600_000);
        return writeTime(event, tx);
      });
      await shop.start();
      await runNow();
      await shop.idle();
      expect(await stored()).to.include({ state: 'retrying', error: null });
      await shop.pause();
      await runNow();
      await shop.idle();
      expect(await stored()).to.include({ state: 'due' });
      await shop.resume();
      await shop.idle();
      expect([attempts, (await services.effects()).length]).to.deep.equal([[1, 1], 1]);
    });
  });
});
