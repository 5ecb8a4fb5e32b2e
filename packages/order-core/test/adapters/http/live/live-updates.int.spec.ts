import { once } from 'node:events';
import { createServer, request as send, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { openTestDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import sinon from 'sinon';
import { LiveUpdates } from '../../../../src/adapters/http/live/live-updates.js';
import { PostgresOrderChanges } from '../../../../src/adapters/postgres/changes/order-changes.js';
import { recordedStreamOf } from '../../../../src/adapters/postgres/recorded-streams.js';
import { orderModule } from '../../../../src/order.module.js';

const ada = { userId: 'ada', roles: [] };

describe('Live updates', () => {
  let database: Database;
  let live: LiveUpdates;
  let server: Server;

  beforeEach(async () => {
    const opened = await openTestDatabase(orderModule);
    database = opened.database;
    live = new LiveUpdates(new PostgresOrderChanges(opened.unitOfWork));
    server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
  });
  afterEach(async () => {
    sinon.restore();
    server.close();
    await database.close();
  });

  const ask = async (method = 'GET') => {
    const { port } = server.address() as AddressInfo;
    const request = send({ port, host: '127.0.0.1', method })
      .on('error', () => undefined)
      .end();
    const [, response] = (await once(server, 'request')) as [unknown, ServerResponse];
    return { request, response, closed: once(response, 'close') };
  };

  const place = async (): Promise<string> => {
    const [order] = await database.query<{ id: string }>({
      text: `with placed as (
               insert into orders (id, user_id, amount, currency, description, items, status, payment_mode, discount, created_at, updated_at, version)
               values (gen_random_uuid(), 'ada', 1, 'EUR', '', '[]', 'created', 'auto', 0, now(), now(), 1) returning id)
             insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
             select 'order-' || id, 1, gen_random_uuid(), 'order.created', 1, id, now(), '{}', '{}', false from placed returning subject as id`,
    });
    return order?.id ?? '';
  };

  it('end at once if the client has already disconnected', async () => {
    const { request, response, closed } = await ask();
    const stream = await live.open(ada, undefined);
    request.destroy();
    await closed;
    await stream.sendTo(response);
    expect(response.headersSent).to.equal(false);
  });

  it('send a heartbeat at least every 15 seconds', async () => {
    const clock = sinon.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const { request, response } = await ask();
    const answered = once(request, 'response') as Promise<[IncomingMessage]>;
    const sent = (await live.open(ada, undefined)).sendTo(response);
    clock.tick(15_000);
    response.end();
    await sent;
    expect((await text((await answered)[0])).match(/^id:/gm)).to.have.length(2);
  });

  it('send no heartbeat after the server has ended the response', async () => {
    const clock = sinon.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const { response, closed } = await ask();
    const stream = await live.open(ada, undefined);
    const sent = stream.sendTo(response);
    const failure = sinon.fake();
    response.on('error', failure);
    response.end();
    clock.tick(60_000);
    await closed;
    await sent;
    expect(failure.callCount).to.equal(0);
  });

  it('end when the token expires', async () => {
    const { request, response } = await ask();
    const answered = once(request, 'response') as Promise<[IncomingMessage]>;
    const stream = await live.open({ ...ada, expiresAt: new Date(Date.now() + 50) }, undefined);
    await stream.sendTo(response);
    expect(await text((await answered)[0])).to.match(/^retry:1000/);
  });

  it('return only headers to HEAD', async () => {
    const { request, response } = await ask('HEAD');
    const answered = once(request, 'response') as Promise<[IncomingMessage]>;
    await (await live.open(ada, undefined)).sendTo(response);
    const [answer] = await answered;
    expect(answer.headers).to.include({ 'content-type': 'text/event-stream' });
    expect(await text(answer)).to.equal('');
  });

  it('are at most 20 for a user, until one ends', async () => {
    const { request, response } = await ask();
    const first = (await live.open(ada, undefined)).sendTo(response);
    const others = await Promise.all(Array.from({ length: 19 }, () => live.open(ada, undefined)));
    const refusal = await live.open(ada, undefined).catch((error: unknown) => error);
    expect(refusal).to.include({ status: 429, code: 'too_many_streams' });
    others.push(await live.open({ ...ada, userId: 'bob' }, undefined));
    request.destroy();
    await first;
    others.push(await live.open(ada, undefined));
    for (const stream of others) await stream.sendTo(response);
  });

  it('do not repeat an event that another replica has sent, while this one is behind', async () => {
    const open = await live.open(ada, undefined); // keeps this replica reading
    const reading = sinon.stub(database, 'query').callThrough();
    reading.withArgs(sinon.match({ name: sinon.match('read-log') })).rejects(new Error('away'));
    const first = await place();
    const [now] = await database.query<{ snapshot: string }>({ text: 'select pg_current_snapshot()::text as snapshot' });
    const second = await place();
    const { request, response } = await ask();
    const answered = once(request, 'response') as Promise<[IncomingMessage]>;
    const sent = (await live.open(ada, now?.snapshot)).sendTo(response);
    let received = '';
    for await (const chunk of (await answered)[0].setEncoding('utf8')) {
      received += String(chunk);
      if (received.includes(second)) break;
    }
    expect(received).not.to.include(first);
    await sent;
    await open.sendTo(response);
  });

  /** Resumes a stream until an order arrives. Resolves with the orders and ids that it has sent. */
  const resumeUntil = async (lastEventId: string, orderId: string) => {
    const { request, response } = await ask();
    const answered = once(request, 'response') as Promise<[IncomingMessage]>;
    const sent = (await live.open(ada, lastEventId)).sendTo(response);
    let received = '';
    for await (const chunk of (await answered)[0].setEncoding('utf8')) {
      received += String(chunk);
      if (received.includes(orderId)) break;
    }
    await sent;
    return { orders: received.match(/(?<="orderId":")[^"]+/g), ids: received.match(/(?<=^id:).+/gm) ?? [] };
  };

  for (const [ids, shift] of Object.entries({ lower: -500, overlapping: 3, higher: 9_000_000_000 }))
    it(`send each missed change once after a move from a server with ${ids} transaction ids`, async () => {
      const [, late, , unsent] = [await place(), await place(), await place(), await place()];
      const moved = await database.query<{ id: string }>({
        text: `with moved as (
                 update eventing.event_log set origin = '2020-01-01Z', transaction_id = (transaction_id::text::bigint + $1)::text::xid8 returning *)
               select transaction_id::text as id from moved order by position`,
        values: [shift],
      });
      await database.query({ text: `update eventing.schema_versions set origin = '2020-01-01Z'` });
      const fresh = await place();
      const resumed = await resumeUntil(`${moved[1]?.id}:${moved[3]?.id}:${moved[1]?.id}`, fresh);
      expect(resumed.orders).to.deep.equal([late, unsent, fresh]);
      const next = await place();
      expect((await resumeUntil(resumed.ids.at(-2) ?? '', next)).orders).to.deep.equal([fresh, next]);
    });

  for (const type of ['payment.confirmed', 'payment.refund-failed'])
    it(`send a missed ${type} after a restart of the database server`, async () => {
      const orderId = await place();
      const { ids } = await resumeUntil('0-0', orderId);
      await database.query({
        text: `insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
               values ($1, 1, gen_random_uuid(), $2, 1, $3, now(), '{}', '{}', true)`,
        values: [recordedStreamOf({ type, subject: orderId }), type, orderId],
      });
      await database.query({ text: `update eventing.event_log set origin = '2020-01-01Z'` });
      await database.query({ text: `update eventing.schema_versions set origin = '2020-01-01Z'` });
      const fresh = await place();
      expect((await resumeUntil(ids.at(-1) ?? '', fresh)).orders).to.deep.equal([orderId, fresh]);
    });

  it('end when another database server answers', async () => {
    const { response } = await ask();
    const sent = (await live.open(ada, undefined)).sendTo(response);
    const query = database.query.bind(database);
    sinon
      .stub(database, 'query')
      .callsFake(async (statement) => (await query(statement)).map((row) => ({ ...row, origin: '2020-01-01Z' })));
    await sent;
    expect(response.writableEnded).to.equal(true);
  });

  it('write ids that earlier releases accept, and refuse an id with an impossible origin', async () => {
    const { ids } = await resumeUntil('0-0', await place());
    expect(ids.at(-1)).to.match(/^[\d:,-]+$/);
    for (const origin of ['', '2026-02-30T00:00:00.000000Z', '2026-13-01T00:00:00.000000Z'])
      expect(await live.open(ada, `1:1:@${origin}`).catch((error: unknown) => error)).to.include({ code: 'invalid_request' });
  });

  it('report an error when the log cannot be read, and continue', async () => {
    const told = new Promise<unknown>((resolve) => live.start(resolve));
    const { request, response } = await ask();
    const stream = await live.open(ada, undefined);
    const failure = new Error('away');
    const reading = sinon
      .stub(database, 'query')
      .callThrough()
      .withArgs(sinon.match({ name: sinon.match('read-log') }));
    reading.callThrough().onFirstCall().rejects(failure);
    const sent = stream.sendTo(response).catch((error: unknown) => error);
    expect(await told).to.equal(failure);
    request.destroy();
    await sent;
  });
});
