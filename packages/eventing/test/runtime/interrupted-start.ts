import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { randomUUID } from 'node:crypto';
import { failEachStatement, type StatementFault, type StatementProxy, until } from '@ordermill/testbed';
import { Arrivals, createEmptyDatabase, testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { createEventing } from '../../src/index.js';

type Timer = NodeJS.Timeout;

/** The timers that were set within `timersOfTrial.run`, and have neither fired nor been cleared. Each connection to RabbitMQ has one. */
const timersOfTrial = new AsyncLocalStorage<Set<Timer>>();
const forgetTimer = new Map<number, () => void>();
const timerHook = createHook({
  init: (id, type, _trigger, timer) => {
    const timers = timersOfTrial.getStore();
    if (type !== 'Timeout' || !timers) return;
    timers.add(timer as Timer);
    forgetTimer.set(id, () => timers.delete(timer as Timer));
  },
  destroy: (id) => forgetTimer.get(id)?.(),
});

/** Interrupts a first start on RabbitMQ at each statement. Resolves with those statements. */
export const interruptEachStart = async (brokerUrl: string, fault: StatementFault, concurrency: number) => {
  timerHook.enable();
  try {
    const options = { serverUrl: testServerUrl(), fault, concurrency };
    return await failEachStatement(options, (proxy) => startTwice(proxy, brokerUrl, fault));
  } finally {
    timerHook.disable();
  }
};

const startTwice = async (proxy: StatementProxy, broker: string, fault: StatementFault): Promise<void> => {
  const connectionString = proxy.through(await createEmptyDatabase());
  const pool = new pg.Pool({ connectionString, max: 3, idleTimeoutMillis: 0, connectionTimeoutMillis: 20_000 });
  const database = fromPg(pool);
  const namespace = `test_${randomUUID().replaceAll('-', '')}`;
  const eventing = createEventing({ service: 'post', namespace, database, broker, onError: () => undefined });
  const handled = new Arrivals<string>();
  eventing.on('parcel.packed', ({ subject }) => handled.add(`post ${subject}`));
  eventing.consumer('mail', { trackJobs: true }).on('parcel.packed', ({ subject }) => handled.add(`mail ${subject}`));
  eventing.cron('sweep', { pattern: '0 0 1 1 *' }, () => undefined);
  const timers = new Set<Timer>();
  const start = () => timersOfTrial.run(timers, () => eventing.start());
  const untilNoTimers = () =>
    until(() => [...timers].every((timer) => !timer.hasRef() && Reflect.get(timer, '_repeat') === null), {
      goal: 'no timer is left',
    });

  try {
    let hasSettled = false;
    const first = Promise.allSettled([start()]).finally(() => (hasSettled = true));
    // The only transaction of a start is its migration, which has no deadline.
    const isBlocked = () => fault === 'silence' && proxy.failedAt?.isInTransaction === true;
    await until(() => hasSettled || isBlocked());
    if (isBlocked()) {
      expect(await eventing.status()).to.include({ ready: false });
      await eventing.stop({ timeoutMs: 0 });
    }
    const [outcome] = await first;
    proxy.disarm();
    if (outcome.status === 'rejected') await untilNoTimers();

    await start();
    await until(async () => (await eventing.status()).ready);
    const events = ['a', 'b'].map((subject) => ({ type: 'parcel.packed', subject, data: {} }));
    await database.transaction((tx) => eventing.publish(tx, events));
    await until(() => handled.all.length >= 4);
    expect(handled.all).to.have.members(['post a', 'post b', 'mail a', 'mail b']);
  } finally {
    await eventing.stop();
    await pool.end();
  }
  await untilNoTimers();
  await until(() => proxy.connections === 0);
};
