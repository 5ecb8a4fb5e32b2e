import { until } from '@ordermill/testbed';
import { withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { listSchedules, runScheduleNow } from '../../../src/event-sourcing/internal.js';
import { RetryAfter } from '../../../src/index.js';
import { gate, Services, transports } from '../../support/services.js';
import { start, stored, writeTime, yearly, yearlyRun } from './report-schedule.js';

const eachSecond = { pattern: '* * * * * *' };

describe('A schedule', () => {
  let services: Services;
  afterEach(() => services.close());

  const runNow = (consumer = 'shop'): Promise<boolean> => runScheduleNow(services.database, consumer, 'report');

  for (const transport of transports)
    it(`takes effect once for each planned time, on two instances ${transport}`, async function () {
      services = await Services.create(this, transport);
      const began = Date.now();
      const instances = await Promise.all([1, 2].map(() => start(services, { ...eachSecond, missed: 'all' })));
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

    it('has the definition of the instance that started last, and runs only where it is declared', async () => {
      await services
        .open()
        .cron('other', yearly, () => undefined)
        .start();
      await start(services, eachSecond);
      await services.effects(1);
      await start(services, { ...yearly, timeZone: 'Asia/Tokyo' });
      const report = async () => (await listSchedules(services.database)).find(({ name }) => name === 'report');
      await until(async () => (await report())?.state === 'waiting');
      expect(await report()).to.include({ ...yearly, timeZone: 'Asia/Tokyo' });
      const midnightInTokyo = new Date(Date.parse(yearlyRun(1)) - 9 * 3_600_000);
      expect((await report())?.nextRun).to.equal(midnightInTokyo.toISOString());
      expect(services.errors.all).to.deep.equal([]);
    });

    it('shows its retry and its failure, and an operator can skip the delay', async () => {
      await services
        .open({ retry: { attempts: 1, delays: [3_600_000] } })
        .cron('report', yearly, () => Promise.reject(new Error('no paper')))
        .start();
      expect([await runNow(), await runNow('shop.unknown')]).to.deep.equal([true, false]);
      await until(async () => (await stored(services))?.state === 'retrying');
      expect(await stored(services)).to.include({ error: 'Error: no paper', lastResult: null });
      await runNow();
      await until(async () => (await stored(services))?.lastResult === 'failed');
      expect(await stored(services)).to.include({
        state: 'waiting',
        error: null,
        lastError: 'Error: no paper',
        currentRun: null,
      });
    });

    it('never overlaps its runs', async () => {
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
      expect(await stored(services)).to.include({ state: 'running' });
      open();
      const own = (): string[] => steps.filter((step) => !step.startsWith('tick'));
      await until(() => own().length >= 4);
      expect(own().slice(0, 4)).to.deep.equal(['begin', 'end', 'begin', 'end']);
    });

    it('finishes the run of a killed process, whatever it does with missed times', async () => {
      const time = await services.killInHandler('cron');
      await services.pool.query('update eventing.schedules set claimed_until = now()');
      await start(services, { ...eachSecond, missed: 'skip' });
      const [first, second = ''] = await services.effects(2);
      expect([first, second > time]).to.deep.equal([time, true]);
    });

    it('waits for the time of a RetryAfter, which is no failure, and for the end of a pause', async () => {
      const attempts: number[] = [];
      const shop = services.open({ retry: { attempts: 1, delays: [] } }).cron('report', yearly, (event, tx, { attempt }) => {
        if (attempts.push(attempt) === 1) throw new RetryAfter(3_600_000);
        return writeTime(event, tx);
      });
      await shop.start();
      await runNow();
      await shop.idle();
      expect(await stored(services)).to.include({ state: 'retrying', error: null });
      await shop.pause();
      await runNow();
      await shop.idle();
      expect(await stored(services)).to.include({ state: 'due' });
      await shop.resume();
      await shop.idle();
      expect([attempts, (await services.effects()).length]).to.deep.equal([[1, 1], 1]);
    });
  });
});
