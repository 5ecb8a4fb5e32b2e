import { EventEmitter, once } from 'node:events';
import { until } from '@ordermill/testbed';
import { type Accounts, credit, openAccounts } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { Timers, type TimersOptions } from '../../src/consumers/event-sourced-timers.js';
import type { RetryPolicy } from '../../src/core/ports.js';
import { byType, type FiredTimer } from '../../src/event-sourcing/index.js';
import { readTimersStatus } from '../../src/queue/timer-status.js';

const policy: RetryPolicy = { immediateTries: 1, delays: [20], jitter: 0 };
const soon = (ms = 0): string => new Date(Date.now() + ms).toISOString();

describe('Timers', () => {
  let service: Accounts;
  let replica: Accounts;
  const running: Timers[] = [];
  const fired: { readonly subject: string; readonly at: number }[] = [];
  const firing = new EventEmitter();

  beforeEach(async () => {
    service = await openAccounts();
    replica = await openAccounts(service.name);
    fired.length = 0;
  });
  afterEach(async () => {
    await drainAll();
    await Promise.all([service.database.close(), replica.database.close()]);
  });

  const start = (
    on: Accounts,
    handle: (event: FiredTimer) => Promise<unknown> = () => Promise.resolve(),
    options: Partial<TimersOptions> = {},
  ): void => {
    const handler = async (event: FiredTimer) => {
      await handle(event);
      fired.push({ subject: event.subject, at: Date.now() });
      firing.emit('fired');
    };
    const timers = new Timers({
      log: on.unitOfWork,
      inbox: on.unitOfWork,
      begin: (timer) => on.unitOfWork.completeTimer(timer),
      handle: byType({ 'account.reminder-due': handler }),
      policy,
      ...options,
    });
    running.push(timers);
    timers.start();
  };
  const firedTimes = async (least: number): Promise<readonly string[]> => {
    while (fired.length < least) await once(firing, 'fired');
    return fired.map(({ subject }) => subject);
  };
  const drainAll = () => Promise.all(running.splice(0).map((timers) => timers.drain()));
  const rows = () =>
    service.database.query<{ key: string; rounds: number; error: string | null }>({
      text: 'select key, rounds, error from eventing.timers',
    });

  it('fire once, not before they are due', async () => {
    start(service);
    const due = Date.now() + 150;
    await service.accounts.change('a', () => [credit(1, new Date(due).toISOString())]);
    await firedTimes(1);
    expect(fired[0]?.at).to.be.at.least(due);
    await drainAll();
    expect(await rows()).to.deep.equal([]);
  });

  it('fire once on two replicas, because a timer is deleted in the transaction of its handler', async () => {
    const creditOne = (on: Accounts) => (event: FiredTimer) => on.accounts.change(event.subject, () => [credit(1)]);
    for (const id of ['a', 'b', 'c', 'd']) await service.accounts.change(id, () => [credit(1, soon(50))]);
    start(service, creditOne(service));
    start(replica, creditOne(replica));
    await firedTimes(4);
    await drainAll();
    expect((await service.balances()).map(({ balance }) => balance)).to.deep.equal([2, 2, 2, 2]);
  });

  it('fire although they are set long after they were due, while others fire all the time', async () => {
    const repeat = async ({ subject }: FiredTimer): Promise<unknown> =>
      subject === 'others' && service.accounts.change(subject, () => [credit(1, soon())]);
    start(service, repeat);
    await service.accounts.change('others', () => [credit(1, soon())]);
    await firedTimes(1);
    await service.accounts.change('late', () => [credit(1, soon(-3_600_000))]);
    while (!fired.some(({ subject }) => subject === 'late')) await once(firing, 'fired');
  });

  it('pass their key to the handler', async () => {
    const keys: string[] = [];
    start(service, async ({ data }) => void keys.push(data.key));
    await service.accounts.change('a', () => [credit(1, soon())]);
    await firedTimes(1);
    expect(keys).to.deep.equal(['a']);
  });

  it('fire once when the handler takes longer than a claim', async () => {
    // Long enough that a busy machine still renews the claim in time.
    const claimMs = 2_000;
    const begun: Date[] = [];
    const isOver = async (): Promise<boolean> => {
      const text = `select 1 where now() > $1::timestamptz + interval '${2 * claimMs} milliseconds'`;
      return begun.length > 1 || (await service.database.query({ text, values: [begun[0]] })).length > 0;
    };
    const wait = async (): Promise<void> => {
      begun.push(new Date());
      await until(isOver);
    };
    await service.accounts.change('a', () => [credit(1, soon())]);
    start(service, wait, { claimMs });
    start(replica, wait, { claimMs });
    await firedTimes(1);
    await drainAll();
    expect(begun).to.have.length(1);
  });

  it('do not wait for a slow handler of another timer', async () => {
    let release: () => void = () => undefined;
    const released = new Promise<void>((resolve) => (release = resolve));
    for (const id of ['slow', 'a', 'b']) await service.accounts.change(id, () => [credit(1, soon())]);
    start(service, ({ subject }) => (subject === 'slow' ? released : Promise.resolve()), { isSlow: () => true });
    await firedTimes(2);
    await service.accounts.change('c', () => [credit(1, soon())]);
    expect((await firedTimes(3)).toSorted()).to.deep.equal(['a', 'b', 'c']);
    release();
    expect(await firedTimes(4)).to.include('slow');
  });

  it('have no effect when they are cancelled while they are handled', async () => {
    await service.accounts.change('a', () => [credit(1, soon())]);
    let cancelled: () => void = () => undefined;
    const isCancelled = new Promise<void>((resolve) => (cancelled = resolve));
    start(service, async ({ subject }) => {
      await replica.accounts.change(subject, () => [credit(5)]);
      await service.accounts.change('other', () => [credit(1)]);
      cancelled();
    });
    await isCancelled;
    await drainAll();
    expect(await service.balances()).to.deep.equal([{ id: 'a', balance: 6 }]);
  });

  it('do not fire after a cancellation, and fire at the new time when they are set again', async () => {
    await service.accounts.change('cancelled', () => [credit(1, soon(100))]);
    await service.accounts.change('cancelled', () => [credit(1)]);
    await service.accounts.change('moved', () => [credit(1, soon(60_000))]);
    await service.accounts.change('moved', () => [credit(1, soon(150))]);
    start(service);
    expect(await firedTimes(1)).to.deep.equal(['moved']);
    await drainAll();
    expect(await rows()).to.deep.equal([]);
  });

  it('are retried after a failure, whose changes are rolled back', async () => {
    let failures = 2;
    await service.accounts.change('a', () => [credit(1, soon())]);
    start(service, async ({ subject }) => {
      await service.accounts.change(subject, () => [credit(1)]);
      if (failures-- > 0) throw new Error('not yet');
    });
    await firedTimes(1);
    await drainAll();
    expect(await service.balances()).to.deep.equal([{ id: 'a', balance: 2 }]);
  });

  it('are counted while they fail, because they are not late then', async () => {
    await service.accounts.change('a', () => [credit(1, soon())]);
    await new Promise((failed) => start(service, () => Promise.reject(new Error('not yet')), { onFailure: failed }));
    expect(await readTimersStatus(service.unitOfWork, policy)).to.include({ failing: 1 });
  });

  it('are kept until they have fired', async () => {
    await service.accounts.change('later', () => [credit(1, soon(60_000))]);
    await service.accounts.change('now', () => [credit(1, soon())]);
    start(service);
    await firedTimes(1);
    await drainAll();
    expect((await rows()).map(({ key }) => key)).to.deep.equal(['later']);
  });

  it('fire when their claim has expired, because the process that claimed them has crashed', async () => {
    await service.accounts.change('a', () => [credit(1, soon())]);
    await service.database.query({ text: `update eventing.timers set claimed_until = now() + interval '200 milliseconds'` });
    start(replica);
    expect(await firedTimes(1)).to.deep.equal(['a']);
  });
});
