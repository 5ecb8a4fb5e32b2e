import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { defaultTimersTable, namedTimersTable } from '../../src/queue/timers.js';
import { countOf, gate, Services } from '../support/services.js';

const claimMs = 2_000;
const timerOf = (key: string, consumer: 'slow' | undefined, inMs = 0) => ({
  type: 'thing.due',
  subject: key,
  data: {},
  key,
  inMs,
  ...(consumer && { consumer }),
});

describe('a running timer whose row a transaction has locked', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on PostgreSQL');
    for (const table of [defaultTimersTable, namedTimersTable]) sinon.stub(table, 'claimMs').value(claimMs);
  });
  afterEach(async () => {
    await services.close();
    sinon.restore();
  });

  /** Resolves when no claim on a timer with one of these keys is valid any more. */
  const untilExpired = (keys: string) =>
    until(async () => {
      const isClaimed = `where key in (${keys}) and claimed_until > now()`;
      return (await countOf(services, `jobs ${isClaimed}`)) + (await countOf(services, `timers ${isClaimed}`)) === 0;
    });

  it('aborts its signal before another run can start, and leaves other timers running', async () => {
    const signals = new Map<string, AbortSignal>();
    const end = gate();
    const handle = async (subject: string, signal: AbortSignal): Promise<void> => {
      if (signals.has(subject)) return;
      signals.set(subject, signal);
      await Promise.race([end.opened, once(signal, 'abort')]);
    };
    const shop = services.open().on('thing.due', ({ subject }, _, { signal }) => handle(subject, signal));
    shop.consumer('slow', { transaction: false }).on('thing.due', ({ subject }, { signal }) => handle(subject, signal));
    await shop.start();
    const locked = [timerOf('default', undefined), timerOf('named', 'slow')];
    for (const timer of [...locked, timerOf('other', 'slow')])
      await services.database.transaction((tx) => shop.schedule(tx, timer));
    await until(() => signals.size === 3);

    const aborted = await services.database.transaction(async (tx) => {
      for (const timer of locked) await shop.schedule(tx, timer);
      await untilExpired(`'default', 'named'`);
      // The instance's timeout and the database's clock can differ by a moment.
      await sleep(50);
      return [...signals].flatMap(([key, signal]) => (signal.aborted ? key : []));
    });
    const reason = String(signals.get('named')?.reason);
    end.open();
    await shop.idle();
    expect(aborted).to.have.members(['default', 'named']);
    expect(reason).to.include('another transaction has locked the timer');
    expect(services.errors.all).to.deep.equal([]);
  });

  it("continues if that is its handler's own transaction", async () => {
    const runs: boolean[] = [];
    const shop = services.open();
    shop.on('thing.due', async (_, tx, { signal }) => {
      await shop.schedule(tx, timerOf('own', undefined, 3_600_000));
      await untilExpired(`'own'`);
      await sleep(50);
      runs.push(signal.aborted);
    });
    await shop.start();
    await services.database.transaction((tx) => shop.schedule(tx, timerOf('own', undefined)));
    await until(async () => (await countOf(services, 'fired_timers')) === 1);
    expect([runs, services.errors.all]).to.deep.equal([[false], []]);
  });
});
