import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import Router from '@koa/router';
import { createEventing } from '@ordermill/eventing';
import { pauseConsumer, resumeConsumer } from '@ordermill/eventing/internal';
import { fromPg } from '@ordermill/eventing/pg';
import { type Catalog, type CloudEvent, Database, type EventBus } from '@ordermill/eventing/event-sourcing';
import { Arrivals, testServerUrl } from '@ordermill/testbed/eventing';
import { DomainError } from '@ordermill/kernel';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { z } from 'zod';
import { createLogger, HttpServer, type PrincipalState } from '../../src/index.js';
import { createService, defineService, inProcessBus, type Service } from '../../src/internal.js';

const catalog: Catalog = {
  'thing.made': { type: 'thing.made', source: '/order', version: 1, data: z.object({}), upcasters: {}, consumers: ['order'] },
  'thing.lost': { type: 'thing.lost', source: '/order', version: 1, data: z.object({}), upcasters: {}, consumers: ['payment'] },
};

describe('A service', () => {
  let service: Service;
  let bus: EventBus;
  let stop: AbortController;
  let handled: Arrivals<CloudEvent>;

  before(async () => {
    const server = await Database.open({ url: testServerUrl(), name: 'postgres', entities: [], migrations: [] });
    await server.query({ text: 'drop database if exists ordermill_order with (force)' });
    await server.close();
  });

  const create = (): Promise<Service> => {
    stop = new AbortController();
    handled = new Arrivals();
    const handle = (event: CloudEvent) => Promise.resolve(handled.add(event));
    const module = defineService({
      name: 'order',
      catalog,
      settings: z.object({}),
      projections: [],
      migrations: [],
      wire: () => undefined,
      adapters: () => ({
        router: new Router<PrincipalState>().get('/api/orders', (ctx) => void (ctx.body = {})),
        handlers: { 'thing.made': handle },
        timers: {},
      }),
    });
    bus = inProcessBus(() => service.database, createLogger('silent'));
    return createService(module, {
      env: { AUTH_STATIC_TOKENS: 'token=demo' },
      databaseUrl: testServerUrl(),
      bus,
      log: createLogger('silent'),
      stopping: stop.signal,
    });
  };

  beforeEach(async () => {
    service = await create();
  });
  afterEach(async () => {
    sinon.restore();
    await service.drain();
    await bus.close();
    await service.close();
  });

  const appendedAgo = async (seconds: number): Promise<string> => {
    const subject = randomUUID();
    await service.database.query({
      text: `insert into eventing.event_log
               (stream, version, id, type, schema_version, subject, time, data, metadata, internal, appended_at)
             values ($1, 1, $2, 'thing.made', 1, $1, now() - interval '1 year', '{}', $4, false, now() - make_interval(secs => $3))`,
      values: [subject, randomUUID(), seconds, { source: '/order', actor: 'test', correlationid: subject }],
    });
    return subject;
  };

  it('is ready when it is attached, and handles events when it is started', async () => {
    expect(await service.ready())
      .to.deep.include({ ok: false })
      .and.to.have.nested.property('checks.consumer', 'not attached');
    await service.attach();
    service.start();
    const subject = await appendedAgo(0);
    await handled.until((events) => events.some((event) => event.subject === subject));
    expect(await service.ready()).to.deep.equal({
      ok: true,
      checks: { database: 'ok', migrations: 'ok', consumer: 'ok', relay: 'ok' },
    });
  });

  it('is ready while it is paused, and handles its events when it is resumed', async () => {
    const { database } = service;
    await pauseConsumer(database, 'order');
    await service.attach();
    service.start();
    const subject = await appendedAgo(0);
    const stored = { text: 'select from eventing.jobs where subject = $1', values: [subject] };
    await until(async () => (await database.query(stored)).length > 0);
    const whilePaused = [(await service.ready()).ok, [...handled.all]];
    await resumeConsumer(database, 'order');
    expect(whilePaused).to.deep.equal([true, []]);
    await handled.until((events) => events.some((event) => event.subject === subject));
  });

  it('shares the bus and the metrics of its process with createEventing', async () => {
    const heard = new Arrivals<string>();
    const eventing = createEventing({ service: 'mail', database: fromPg(service.database.pool), broker: 'memory' });
    eventing.on('thing.*', ({ subject }) => heard.add(subject));
    await service.attach();
    service.start();
    const subject = await appendedAgo(0);
    await eventing.start();
    await eventing.idle();
    const server = new HttpServer(service.listener);
    const url = `http://127.0.0.1:${await server.listen('127.0.0.1', 0)}`;
    const metrics = async () => (await (await fetch(`${url}/metrics`)).text()).split('\n');
    const lines = await metrics();
    await eventing.stop();
    const linesAfterStop = await metrics();
    await server.drain(0);
    expect(heard.all).to.include(subject);
    for (const name of ['order', 'mail'])
      expect(lines).to.include.members([
        ...['relay_lag_seconds', 'relay_pending_events', 'queue_messages', 'timers_late_seconds', 'timers_failing'].map(
          (gauge) => `ordermill_${gauge}{service="${name}"} 0`,
        ),
        `ordermill_consumer_attached{service="${name}"} 1`,
        `ordermill_messages_total{service="${name}",outcome="park"} 0`,
      ]);
    expect(linesAfterStop.filter((line) => /^ordermill_(relay|consumer).*"mail"/.test(line))).to.deep.equal([]);
  });

  it('waits for a database that cannot be reached after its migrations', async () => {
    await service.close();
    const query = sinon.stub(Database.prototype, 'query').callThrough();
    const registration = query.withArgs(sinon.match({ text: sinon.match('into eventing.streams') }));
    registration
      .callThrough()
      .onFirstCall()
      .rejects(new DomainError('unavailable', 'store_unavailable', 'away'));
    service = await create();
    expect(registration.callCount).to.equal(2);
  });

  it('is not ready while an event waits longer than 10 s for its publication', async () => {
    await service.attach();
    await appendedAgo(20);
    const { ok, checks } = await service.ready();
    expect(ok).to.equal(false);
    expect(checks['relay']).to.match(/^\d+ s behind$/);
  });

  it('accepts development tokens only at its own host name', async () => {
    const server = createServer(service.listener).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const statusFor = async (host: string): Promise<number | undefined> => {
      const headers = { host, authorization: 'Bearer token' };
      const [answer] = (await once(get({ port, path: '/api/orders', headers }), 'response')) as [IncomingMessage];
      answer.resume();
      return answer.statusCode;
    };
    const statuses = [await statusFor(`localhost:${port}`), await statusFor(`evil.example:${port}`)];
    server.close();
    server.closeAllConnections();
    expect(statuses).to.deep.equal([200, 421]);
  });

  it('reports a lock on a table that requests write to', async () => {
    await service.attach();
    const server = new HttpServer(service.listener);
    const port = await server.listen('127.0.0.1', 0);
    const readLinks = async (): Promise<unknown> => (await fetch(`http://127.0.0.1:${port}/health/links`)).json();
    const client = await service.database.pool.connect();
    try {
      expect(await readLinks()).to.deep.equal({ service: 'order', problems: [] });
      await client.query('begin; lock table eventing.answers in share mode');
      expect(await readLinks())
        .to.have.nested.property('problems[0].message')
        .that.includes('lock timeout');
    } finally {
      client.release(true);
      await server.drain(0);
    }
  });

  it('is not ready while a migration is missing', async () => {
    await service.attach();
    await service.database.revert();
    try {
      expect((await service.ready()).checks).to.include({ database: 'ok', migrations: 'pending' });
    } finally {
      await service.database.migrate();
    }
  });

  it('is not ready when it is asked to stop', async () => {
    await service.attach();
    service.start();
    stop.abort();
    expect(await service.ready()).to.deep.equal({ ok: false, checks: { service: 'draining' } });
  });

  it('handles and publishes nothing after it is drained', async () => {
    await service.attach();
    service.start();
    const subject = await appendedAgo(0);
    await handled.until((events) => events.some((event) => event.subject === subject));
    await service.drain();
    expect((await service.ready()).checks['consumer']).to.equal('not attached');
    expect(await service.database.query({ text: `select leader from eventing.relays where service = 'order'` })).to.deep.equal([
      { leader: null },
    ]);
  });
});
