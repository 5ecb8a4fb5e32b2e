import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import Router, { type RouterContext } from '@koa/router';
import { Database, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { ConcurrencyConflict } from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import { expect } from 'chai';
import { z } from 'zod';
import { extendService, parseRequestBody, type PrincipalState } from '../../src/index.js';
import { bareService, failureOf, startHost, stopHosts } from '../support/host.js';
import { basics } from '../support/orders.js';

type Answer = (ctx: RouterContext<PrincipalState>) => unknown;

const withBody =
  (body: unknown, status = 200): Answer =>
  (ctx) => {
    ctx.body = body;
    ctx.status = status;
  };

const storable: Readonly<Record<string, Answer>> = {
  'no content': (ctx) => (ctx.status = 204),
  'only a status': (ctx) => (ctx.status = 202),
  'nothing at all': () => undefined,
  'a null body': withBody(null, 201),
  'an empty text': withBody(''),
  'a text': withBody('\uFEFFname,city\nÄda,"Köln"\n'),
  'a text with the character 0': withBody('a\0b'),
  'a blob': withBody(new Blob(['a,b'], { type: 'text/csv' })),
  'a redirect': (ctx) => ctx.redirect('/api/orders/elsewhere'),
  'an error status after a change': withBody({ carrier: 'down' }, 502),
  'a download': (ctx) => {
    ctx.attachment('label.pdf');
    ctx.body = Buffer.from([0x25, 0x50, 0xff, 0x00, 0xfe]);
  },
  'repeated and removed headers': (ctx) => {
    ctx.cookies.set('first', '1').set('second', '2');
    ctx.remove('X-Request-Id');
    ctx.body = {};
  },
  'a conflict with a header': (ctx) => {
    ctx.set('Link', '</api/orders/other>');
    throw new DomainError('conflict', 'taken', 'It is taken.');
  },
};

const unstorable: Readonly<Record<string, Answer>> = {
  'a stream': (ctx) => (ctx.body = Readable.from(['a'])),
  'a web stream': (ctx) => (ctx.body = new Blob(['a']).stream()),
  'a response of fetch': (ctx) => (ctx.body = new Response('a')),
};

describe("An extension's route with an Idempotency-Key", () => {
  let host: Awaited<ReturnType<typeof startHost>>;
  let answer: Answer;
  const echo = new Router<PrincipalState>().post(
    '/api/orders/:id/echo',
    (ctx) => void (ctx.body = parseRequestBody(z.object({ city: z.string() }), ctx)),
  );
  const order = extendService(bareService('order', { router: echo }), {
    adapters: (get) => {
      const unitOfWork = get(PostgresUnitOfWork);
      const change = (subject: string) =>
        unitOfWork.run(async (transaction) => {
          const event = { type: 'order.delivered', data: basics, time: new Date().toISOString(), actor: 'ann' };
          unitOfWork.append(transaction, await unitOfWork.stream(transaction, `order-${subject}`), subject, [event]);
        });
      const router = new Router<PrincipalState>()
        .post('/api/orders/:id/change', async (ctx) => {
          await change(ctx.params['id'] ?? '');
          answer(ctx);
        })
        .post('/api/orders/:id/look', (ctx) => void answer(ctx))
        .post('/api/orders/passed/echo', async (ctx, next) => {
          await next();
          ctx.body = { ...(ctx.body as object), isWrapped: true };
        });
      return { router };
    },
  });

  before(async () => {
    host = await startHost([order]);
  });
  after(stopHosts);

  const post = async (path: string, key?: string) => {
    const headers = {
      user: 'ann',
      'content-type': 'application/json',
      'x-request-id': 'one',
      ...(key && { 'idempotency-key': key }),
    };
    const response = await fetch(`${host.url}/api/orders/${path}`, {
      method: 'POST',
      headers,
      body: '{"city":"Köln"}',
      redirect: 'manual',
    });
    return {
      status: response.status,
      headers: [...response.headers].filter(([name]) => name !== 'date' && name !== 'idempotent-replayed'),
      body: Buffer.from(await response.arrayBuffer()),
      isReplayed: response.headers.has('idempotent-replayed'),
    };
  };
  const countChanges = async (subject: string) =>
    (await host.get(order, Database).query({ text: 'select from eventing.event_log where subject = $1', values: [subject] }))
      .length;

  for (const [name, respond] of Object.entries(storable))
    it(`answers as without a key, and takes effect once: ${name}`, async () => {
      answer = respond;
      const id = randomUUID();
      const plain = await post(`${randomUUID()}/change`);
      expect(await post(`${id}/change`, id)).to.deep.equal(plain);
      expect(await post(`${id}/change`, id)).to.deep.equal({ ...plain, isReplayed: true });
      expect(await countChanges(id)).to.equal(1);
    });

  for (const [name, respond] of Object.entries(unstorable))
    it(`commits nothing, and says why: ${name}`, async () => {
      answer = respond;
      const id = randomUUID();
      const { status, body } = await post(`${id}/change`, id);
      expect([status, await countChanges(id)]).to.deep.equal([500, 0]);
      expect(String(body)).to.include('cannot be stored for an Idempotency-Key');
    });

  it('commits nothing, and sends no success, if it writes to the connection itself', async () => {
    answer = (ctx) => ctx.res.writeHead(200).end('done');
    const id = randomUUID();
    expect(await failureOf(() => post(`${id}/change`, id))).to.equal('fetch failed');
    expect(await countChanges(id)).to.equal(0);
  });

  it('runs again after an error status, if it has changed nothing', async () => {
    answer = withBody('The carrier is down.', 503);
    expect(await post('one/look', 'outage')).to.include({ status: 503 });
    answer = withBody('label');
    expect(await post('one/look', 'outage')).to.include({ status: 200, isReplayed: false });
  });

  it('keeps nothing of an attempt that was rolled back', async () => {
    const second: Answer = (ctx) => (ctx.body = 'second');
    answer = (ctx) => {
      answer = second;
      ctx.set('Location', '/first');
      withBody({ first: true }, 201)(ctx);
      throw new ConcurrencyConflict();
    };
    expect(await post('one/look', 'conflict')).to.deep.equal(await post('one/look'));
  });

  it("can hand the request on to the service's route", async () => {
    const plain = await post('passed/echo');
    expect(String(plain.body)).to.equal('{"city":"Köln","isWrapped":true}');
    expect(await post('passed/echo', 'passed')).to.deep.equal(plain);
    expect(await post('passed/echo', 'passed')).to.deep.equal({ ...plain, isReplayed: true });
  });

  it('stores JSON as 0.4.0 does, so that both releases replay it and erasure can rewrite it', async () => {
    const database = host.get(order, Database);
    answer = withBody({ email: 'ada@example.org' });
    await post('one/look', 'erased');
    const text = `update eventing.answers set body = '{"email":"erased"}' where body = '{"email":"ada@example.org"}' returning headers`;
    expect(await database.query({ text })).to.deep.equal([{ headers: { 'Content-Type': 'application/json; charset=utf-8' } }]);
    expect(String((await post('one/look', 'erased')).body)).to.equal('{"email":"erased"}');
  });
});
