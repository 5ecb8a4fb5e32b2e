import { metrics } from '@opentelemetry/api';
import { MeterProvider, MetricReader } from '@opentelemetry/sdk-metrics';
import { until } from '@ordermill/testbed';
import { withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import sinon from 'sinon';
import { fromPg } from '../../src/clients/pg.js';
import { PermanentError } from '../../src/index.js';
import { peek } from '../support/rabbitmq.js';
import { gate, Services, textOf, writeEffect } from '../support/services.js';

describe('The runtime of createEventing', () => {
  let services: Services;
  beforeEach(async function () {
    const transport = this.currentTest?.title.endsWith('on RabbitMQ') ? 'on RabbitMQ' : undefined;
    services = await Services.create(this, transport, { isMigrated: false });
  });
  afterEach(async () => {
    sinon.restore();
    metrics.disable();
    await services.close();
  });
  const codesOf = async (eventing: ReturnType<Services['open']>) => (await eventing.status()).problems.map(({ code }) => code);

  it('keeps events for subscribers that have never run, and reports each other type once, on RabbitMQ', async () => {
    const order = services.open({ service: 'order', subscribers: { mail: ['order.created'] } });
    await order.start();
    await services.publish(order, ['a', 'b'], 'order.lost');
    await services.publish(order, ['c'], 'order.created');
    await order.stop();
    await services.open({ service: 'mail' }).on('order.*', writeEffect).start();
    expect(await services.effects(1)).to.deep.equal(['c']);
    expect(services.errors.all).to.have.length(1);
    expect(services.errors.all[0]).to.include('order.lost').and.include('republish --service order --since');
    expect((await services.pool.query('select sum(unrouted)::int as count from eventing.samples')).rows).to.deep.equal([
      { count: 2 },
    ]);
  });

  it("reports a rounded number, and keeps the sender's headers in a dead letter, on RabbitMQ", async () => {
    const { broker = '', namespace } = services;
    await services.open().on('thing.*', writeEffect).start();
    const headers = { tenant: 'north', nested: { list: [1, 2.5, true] } };
    const body = '{"specversion":"1.0","id":"1","source":"/a","type":"thing.made","data":{"text":"a","id":1234567890123456789}}';
    const [letter] = await withChannel(broker, (channel) => {
      for (const text of [body, '?']) channel.sendToQueue(`${namespace}.shop`, Buffer.from(text), { headers, appId: 'till' });
      return peek(channel, `${namespace}.shop.dlq`, 1);
    });
    expect(letter?.properties.headers).to.deep.include(headers);
    expect(letter?.properties.appId).to.equal('till');
    expect(await services.effects(1)).to.deep.equal(['a']);
    expect(services.errors.all.join()).to.include('1234567890123456789');
  });

  it('keeps namespaces apart, and reports an event without a handler unless that is turned off', async () => {
    await services
      .open({ service: 'other', namespace: `${services.namespace}-2` })
      .on('#', writeEffect)
      .start();
    for (const reportUnrouted of [false, true]) {
      const eventing = services.open({ reportUnrouted });
      await eventing.start();
      await services.publish(eventing, ['a']);
      await eventing.idle();
      await eventing.stop();
      expect(services.errors.all).to.have.length(Number(reportUnrouted));
    }
    expect(await services.effects()).to.deep.equal([]);
  });

  it('is idle after events that other services, timers and retries have caused', async () => {
    const shop = services.open();
    const mail = services.open({ service: 'mail', retry: { attempts: 1, delays: [100] } });
    mail.on('thing.made', async ({ subject }, tx) => {
      for (const ms of [0, 3_600_000])
        await mail.schedule(tx, { key: `${ms}`, at: new Date(Date.now() + ms), type: 'mail.due', subject, data: {} });
    });
    mail.on('mail.due', async ({ subject }, tx, { attempt }) => {
      if (attempt === 1) throw new Error('not yet');
      await mail.publish(tx, { type: 'mail.sent', subject, data: { text: 'sent' } });
    });
    shop.consumer('log', { ordered: true }).on('mail.sent', writeEffect);
    expect(await shop.idle().catch(String)).to.include('start()');
    await Promise.all([shop.start(), mail.start()]);
    await services.publish(shop, ['a']);
    await shop.idle();
    expect(await services.effects()).to.deep.equal(['sent']);
  });

  it('has a true status without start(), without a schema and with a closed client', async () => {
    const pool = new pg.Pool({ connectionString: services.url });
    const eventing = services.open({ database: fromPg(pool) });
    expect(await codesOf(eventing)).to.deep.equal(['schema_incomplete']);
    await services.open({ service: 'other' }).start();
    await services.publish(eventing, ['a', 'b']);
    expect(await eventing.status()).to.include({ attached: false, pending: 2 });
    await pool.end();
    expect(await codesOf(eventing)).to.deep.equal(['database_unavailable']);
  });

  it('names a handler that has run for over a minute', async () => {
    const [begun, end] = [gate(), gate()];
    const eventing = services.open().on('thing.*', () => {
      begun.open();
      return end.opened;
    });
    await eventing.start();
    await services.publish(eventing, ['A-1-']);
    await begun.opened;
    expect(await codesOf(eventing)).to.deep.equal([]);
    const now = performance.now.bind(performance);
    sinon.stub(performance, 'now').callsFake(() => now() + 61_000);
    const [problem] = (await eventing.status()).problems;
    end.open();
    expect(problem)
      .to.include({ code: 'slow_handler' })
      .and.have.property('message')
      .that.matches(/shop .*thing\.made .*A-1/);
  });

  it('shows a stopped timer when no other timer remains', async () => {
    const eventing = services.open().on('mail.due', () => Promise.reject(new PermanentError('no')));
    await eventing.start();
    await services.database.transaction((tx) =>
      eventing.schedule(tx, { key: 'a', at: new Date(), type: 'mail.due', subject: 'a', data: {} }),
    );
    await eventing.idle();
    expect(await codesOf(eventing)).to.deep.equal(['timers_failing']);
  });

  it('deletes events and the inbox records of all consumers after their retention', async () => {
    const eventing = services.open({ retention: { eventsMs: 1, inboxMs: 1 } }).on('thing.*', writeEffect);
    eventing.consumer('named').on('thing.*', writeEffect);
    await eventing.start();
    await services.publish(eventing, ['a']);
    await eventing.idle();
    await eventing.stop();
    await eventing.start();
    await until(
      async () =>
        (await services.pool.query('select from eventing.inbox union all select from eventing.event_log')).rowCount === 0,
    );
    expect(await services.effects()).to.deep.equal(['a', 'a']);
  });

  it('keeps the inbox record of an event whose repeat waits behind a dead letter', async () => {
    const eventing = services.open({
      retention: { inboxMs: 3_600_000 },
      encode: (event) => ({ body: JSON.stringify({ ...event, id: textOf(event) }) }),
    });
    eventing
      .consumer('stock', { ordered: true })
      .on('thing.*', ({ id }) => id === 'a2' && Promise.reject(new PermanentError('no')));
    await eventing.start();
    await services.publish(eventing, ['a0', 'a1', 'a2', 'a1']);
    await eventing.idle();
    await eventing.stop();
    await services.pool.query(`update eventing.inbox set handled_at = now() - interval '1 day'`);
    await eventing.start();
    const records = async () => (await services.pool.query<{ id: string }>('select id from eventing.inbox')).rows;
    await until(async () => (await records()).length < 2);
    expect(await records()).to.deep.equal([{ id: 'a1' }]);
  });

  it('gives its metrics to OpenTelemetry, and omits what a service without its database does not know', async () => {
    const reader = new (class extends MetricReader {
      protected onShutdown = () => Promise.resolve();
      protected onForceFlush = () => Promise.resolve();
    })();
    metrics.setGlobalMeterProvider(new MeterProvider({ readers: [reader] }));
    const pool = new pg.Pool({ connectionString: services.url });
    await services.open({ service: 'away', database: fromPg(pool) }).start();
    await pool.end();
    const eventing = services.open({ service: 'near' });
    eventing.consumer('stock', { ordered: true }).on('thing.*', () => Promise.reject(new PermanentError('no')));
    await eventing.start();
    await services.publish(eventing, ['a1', 'a2']);
    await eventing.idle();
    const lines = (await reader.collect()).resourceMetrics.scopeMetrics
      .flatMap((scope) => scope.metrics)
      .flatMap(({ descriptor, dataPoints }) =>
        dataPoints.map(({ attributes, value }) =>
          [descriptor.name, ...Object.values(attributes), typeof value === 'number' ? value : value.count].join(' '),
        ),
      );
    expect(lines).to.include.members([
      'ordermill_messages_total near near.stock park 1',
      'ordermill_messages_total near near.stock done 0',
      'ordermill_batch_duration_seconds near near.stock 1',
      'ordermill_held_events near near.stock 2',
      'ordermill_consumer_attached near near.stock 1',
      'ordermill_problems near held_subjects 1',
      'ordermill_relay_leading near 1',
      'ordermill_problems away database_unavailable 1',
    ]);
    expect(lines.filter((line) => /(relay|timers|queue)_.*away/.test(line))).to.deep.equal([]);
  });
});
