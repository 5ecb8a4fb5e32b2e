import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { RabbitMqBroker } from '@ordermill/console';
import { LossChecker, ServiceDatabase } from '@ordermill/console/internal';
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { until } from '@ordermill/testbed';
import { type Bench, compare, type Suite } from '../run.js';
import { createDatabase } from '../services.js';
import { atMost, figuresOf, ratios } from '../statistics.js';

/** One check for lost events after 2,000 new events, and one while idle. The logs have 50 and 500 times as many old events. */
export const account: Suite = async (bench) => {
  const count = bench.size ?? 2_000;
  const small = await startService(bench, count, 50 * count);
  const large = await startService(bench, count, 500 * count);
  try {
    const results = await compare(bench, { small: small.measure, large: large.measure });
    return [
      ...figuresOf(small.name, results.small),
      ...figuresOf(large.name, results.large),
      atMost(1.25, '× the time with ten times the old events', ratios(results.large.ms, results.small.ms)),
      atMost(1.25, '× the memory', ratios(results.large['MB of heap'], results.small['MB of heap'])),
    ];
  } finally {
    await Promise.all([small.stop(), large.stop()]);
  }
};

const startService = async (bench: Bench, newEvents: number, oldEvents: number) => {
  const namespace = `account-${oldEvents}`;
  const { url, pool } = await createDatabase(bench, `account_${oldEvents}`);
  const client = fromPg(pool);
  const eventing = createEventing({ service: 'crm', namespace, database: client, broker: bench.brokerUrl });
  let handled = 0;
  eventing.consumer('mail').onBatch('user.created', (events) => void (handled += events.length));
  await eventing.start();
  await eventing.stop();
  await pool.query(addHandledEvents, [oldEvents]);
  await pool.query(markAsPublished);
  await pool.query('vacuum analyze');
  await eventing.start();

  const database = new ServiceDatabase('crm', url);
  const checker = new LossChecker({
    databases: [database],
    broker: new RabbitMqBroker([bench.brokerUrl], namespace),
    namespace,
    intervalMs: 0,
  });
  /** Resolves with whether the check has reached the end of the log, and lacks no event. */
  const check = async (): Promise<boolean> => {
    await checker.check();
    const [store] = await checker.storesOf(database);
    const stored = (await store?.load())?.account;
    return stored?.entries.length === 0 && Number(stored.cursors['crm']?.last.newest) === oldEvents + handled;
  };
  const timeCheck = async (): Promise<number> => {
    const began = performance.now();
    if (!(await check())) throw new Error(`the check did not finish: ${JSON.stringify([...checker.failures])}`);
    return performance.now() - began;
  };
  await until(check, { goal: 'the old events are checked', timeoutMs: 300_000 });

  const measure = async () => {
    const expected = handled + newEvents;
    const events = Array.from({ length: newEvents }, (_, index) => ({
      type: 'user.created',
      subject: `${index % 100}`,
      data: {},
    }));
    await client.transaction((tx) => eventing.publish(tx, events));
    await until(
      async () => (await pool.query('select from eventing.inbox offset $1', [oldEvents + expected - 1])).rows.length > 0,
    );
    await until(async () => (await database.relay()).pending === 0);
    collectGarbage();
    const { heapUsed } = process.memoryUsage();
    const ms = await timeCheck();
    return { ms, 'MB of heap': (process.memoryUsage().heapUsed - heapUsed) / 2 ** 20, 'ms while idle': await timeCheck() };
  };
  const stop = async (): Promise<void> => {
    await eventing.stop();
    await Promise.all([database.close(), pool.end()]);
  };
  return { name: `${oldEvents.toLocaleString('en')} old events`, measure, stop };
};

const collectGarbage = (): void => {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
};

const addHandledEvents = `
  with logged as (
    insert into eventing.event_log (service, id, type, schema_version, subject, time, data, metadata)
    select 'crm', 'old ' || number, 'user.created', 1, number, now(), '{}', '{"source": "/crm"}' from generate_series(1, $1::int) number
    returning id)
  insert into eventing.inbox (source, id, service) select '/crm', id, 'crm.mail' from logged`;

const markAsPublished = `
  insert into eventing.relays (service, last, next, position) values ('crm', pg_current_snapshot(), pg_current_snapshot(), 0)
  on conflict (service) do update set last = excluded.last, next = excluded.next, position = 0, marks = null`;
