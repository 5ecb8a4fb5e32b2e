import { DomainError, invalidField } from '@ordermill/kernel';
import { expect } from 'chai';
import Koa, { type Context } from 'koa';
import { domainErrors, HttpProblem, HttpServer } from '../src/index.js';
import { serve } from './support/serve.js';

const conflict = new DomainError('conflict', 'already_paid', 'paid already');
const outage = new DomainError('unavailable', 'store_unavailable', 'away');

const summarize = async (response: Response) => ({
  status: response.status,
  headers: ['content-type', 'retry-after', 'www-authenticate'].map((name) => response.headers.get(name)),
  body: await response.text(),
});

describe('domainErrors', () => {
  let server: HttpServer;
  afterEach(() => server.drain(0));

  const callHost = async (route: (ctx: Context) => unknown) => {
    const emitted: unknown[] = [];
    const app = new Koa().use(domainErrors).use(route);
    app.on('error', (error) => emitted.push(error));
    const handle = app.callback();
    server = new HttpServer((request, response) => void handle(request, response));
    return { emitted, response: await fetch(`http://127.0.0.1:${await server.listen('127.0.0.1', 0)}`) };
  };

  const unknownUser = new DomainError('unauthenticated', 'unauthenticated', 'who?');
  for (const error of [invalidField('amount', 'is missing'), unknownUser, outage, new HttpProblem(413, 'too_large', 'large')]) {
    it(`answers ${error.code} as our routes do, and emits only server errors`, async () => {
      const fail = () => Promise.reject(error);
      const { call } = await serve((router) => router.get('/fail', fail));
      const { response, emitted } = await callHost(fail);
      expect(await summarize(response)).to.deep.equal(await summarize(await call('/fail')));
      expect(emitted).to.deep.equal(error === outage ? [error] : []);
    });
  }

  it("leaves the host's errors to the host", async () => {
    const { response, emitted } = await callHost((ctx) => ctx.throw(418, 'tea only'));
    expect([response.status, await response.text(), emitted.length]).to.deep.equal([418, 'tea only', 1]);
  });

  it("leaves the host's responses alone", async () => {
    const { response } = await callHost(() => undefined);
    expect([response.status, await response.text()]).to.deep.equal([404, 'Not Found']);
  });

  it('replaces a prepared download, and keeps CORS headers', async () => {
    const { response } = await callHost((ctx) => {
      ctx.attachment('orders.csv');
      ctx.set({ 'Access-Control-Allow-Origin': '*', 'Content-Encoding': 'gzip' });
      ctx.body = 'short';
      ctx.respond = false;
      throw conflict;
    });
    expect(await response.json()).to.include({ code: 'already_paid' });
    expect(response.headers.get('access-control-allow-origin')).to.equal('*');
    expect(response.headers.get('content-disposition')).to.equal(null);
  });

  it('keeps the ETag with which a route names the current version', async () => {
    const { response } = await callHost((ctx) => {
      ctx.set('ETag', '"2"');
      throw conflict;
    });
    expect(response.headers.get('etag')).to.equal('"2"');
  });

  it('aborts a response that has begun, and tells the host why', async () => {
    const { response, emitted } = await callHost((ctx) => {
      ctx.flushHeaders();
      throw conflict;
    });
    expect(await response.text().catch(() => 'aborted')).to.equal('aborted');
    expect(emitted).to.deep.equal([conflict]);
  });
});
