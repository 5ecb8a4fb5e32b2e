import { randomUUID, type UUID } from 'node:crypto';
import { Database } from '@ordermill/eventing/event-sourcing';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { bareService, startHost, stopHosts } from '../support/host.js';
import { appendOrderEvent, basics } from '../support/orders.js';

describe('A handler with retries from the settings, without a broker', () => {
  let urls: { order: string; payment: string };
  let failing: UUID | undefined;
  let attempts: number;
  let handled: Set<string>;

  beforeEach(async () => {
    urls = { order: await createEmptyDatabase(), payment: await createEmptyDatabase() };
    attempts = 0;
    handled = new Set();
  });
  afterEach(stopHosts);

  const order = bareService('order');
  const payment = bareService('payment', {
    handlers: {
      'order.delivered': ({ subject }) => {
        if (subject !== failing) return Promise.resolve(handled.add(subject));
        attempts += 1;
        return Promise.reject(new Error('the other system is down'));
      },
    },
  });

  const deploy = async (PAYMENT_HANDLER_DELAYS_MS: string) => {
    await stopHosts();
    const services = [order, payment].map((module) => ({ module, database: module === order ? urls.order : urls.payment }));
    const { get } = await startHost([], { services, env: { PAYMENT_HANDLER_ATTEMPTS: '2', PAYMENT_HANDLER_DELAYS_MS } });
    return { orders: get(order, Database), payments: get(payment, Database) };
  };
  const fail = async (orders: Database) => {
    failing = randomUUID();
    await appendOrderEvent(orders, 'order.delivered', basics, failing);
  };
  const untilRows = (database: Database, text: string) =>
    until(
      () => database.query({ text }),
      (rows) => rows.length > 0,
    );

  it('makes a dead letter after the first delivery with none', async () => {
    const { orders, payments } = await deploy('none');
    await fail(orders);
    expect(await untilRows(payments, 'select tries from eventing.dead_letters')).to.deep.equal([{ tries: 2 }]);
    expect(attempts).to.equal(2);
  });

  it('waits in the database for a long delay, and keeps its count and due time through a deploy that changes the delays', async () => {
    const first = await deploy('10,3600000,3600000');
    await fail(first.orders);
    const readRetry = `select rounds, due, due > now() + interval '40 minutes' as "isLate" from eventing.jobs`;
    const waiting = await untilRows(first.payments, readRetry);
    expect(waiting[0]).to.include({ rounds: 2, isLate: true });

    const { orders, payments } = await deploy('10,10,10');
    const later = await appendOrderEvent(orders, 'order.delivered');
    await until(() => handled.has(later));
    expect([attempts, await payments.query({ text: readRetry })]).to.deep.equal([4, waiting]);
    await payments.query({ text: 'update eventing.jobs set due = now()' });
    expect(await untilRows(payments, 'select tries from eventing.dead_letters')).to.deep.equal([{ tries: 8 }]);
  });

  it('stores no second retry when the event is published again after a restart', async () => {
    const first = await deploy('3600000');
    await fail(first.orders);
    const waiting = await untilRows(first.payments, 'select id, rounds, due from eventing.jobs');
    await stopHosts();
    // As if another event had held the checkpoint back.
    const client = new pg.Client(urls.order);
    await client.connect();
    await client.query('delete from eventing.relays');
    await client.end();

    const { orders, payments } = await deploy('3600000');
    await until(() => attempts === 4);
    await untilRows(orders, 'select from eventing.relays, eventing.event_log where pg_visible_in_snapshot(transaction_id, last)');
    expect(await payments.query({ text: 'select id, rounds, due from eventing.jobs' })).to.deep.equal(waiting);
  });

  it('lets 30,000 later events pass a waiting retry, and then succeeds', async () => {
    const { orders, payments } = await deploy('3600000');
    await fail(orders);
    await orders.query({
      text: `insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata)
             select id, 1, id, 'order.delivered', 1, id, now(), $1, jsonb_build_object('source', '/order', 'actor', 'test', 'correlationid', id)
             from (select gen_random_uuid()::text as id from generate_series(1, 30000)) ids`,
      values: [basics],
    });
    await until(() => handled.size === 30_000, { timeoutMs: 240_000 });
    failing = undefined;
    await payments.query({ text: 'update eventing.jobs set due = now()' });
    await until(() => handled.size === 30_001);
  });
});
