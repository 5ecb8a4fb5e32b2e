import type { RequestListener } from 'node:http';
import { bodyParser } from '@koa/bodyparser';
import { HttpServer } from '@ordermill/http-kit';
import { expect } from 'chai';
import express from 'express';
import Koa from 'koa';
import { OperationsConsole } from '../src/operations-console.js';
import { RabbitMqBroker } from '../src/rabbitmq/broker.js';
import { brokenServer } from './support/broken-server.js';

/** Each application has a body parser, the console, and a page of its own for every other request. */
const hosts: Readonly<Record<string, (operations: OperationsConsole) => RequestListener>> = {
  Koa: (operations) => {
    const app = new Koa()
      .use(bodyParser())
      .use(operations.middleware)
      .use((ctx) => {
        ctx.body = 'the host';
      });
    const answer = app.callback();
    return (request, response) => void answer(request, response);
  },
  Express: (operations) =>
    express()
      .use(express.json())
      .use(operations.handler)
      .use((_request, response) => void response.send('the host')),
};

interface Call {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

for (const [name, createHost] of Object.entries(hosts))
  describe(`The console in an application of ${name}`, () => {
    let operations: OperationsConsole;
    let server: HttpServer;
    let port: number;

    before(async () => {
      operations = new OperationsConsole({
        databases: { billing: `postgres://${brokenServer}/billing` },
        broker: new RabbitMqBroker([`amqp://${brokenServer}`]),
        authenticate: (ctx) => (ctx.get('X-User') === '' ? undefined : { userId: ctx.get('X-User'), roles: ['admin'] }),
        pages: true,
      });
      server = new HttpServer(createHost(operations));
      port = await server.listen('127.0.0.1', 0);
    });
    after(async () => {
      await server.drain(0);
      await operations.close();
    });

    const call = async (path: string, { headers, ...options }: Call = {}) => {
      const answer = await fetch(`http://127.0.0.1:${port}${path}`, {
        ...options,
        headers: { 'X-User': 'ann', 'Content-Type': 'application/json', ...headers },
      });
      return { status: answer.status, type: answer.headers.get('Content-Type'), text: await answer.text() };
    };

    it('serves the pages with their files', async () => {
      const page = await call('/ops/dead-letters?service=billing');
      expect(page).to.include({ status: 200, type: 'text/html; charset=utf-8' });
      const [, script = ''] = /src="(.+?\.js)"/.exec(page.text) ?? [];
      expect(await call(script)).to.include({ status: 200, type: 'text/javascript; charset=utf-8' });
    });

    it('answers the API for the user that the host names', async () => {
      expect(JSON.parse((await call('/auth/session')).text)).to.deep.include({ user: { id: 'ann', name: 'ann', role: 'admin' } });
      expect(await call('/api/ops/dead-letters/redrives')).to.include({ status: 200, text: '{"data":[]}' });
      expect(await call('/api/ops/dead-letters/redrives', { headers: { 'X-User': '' } })).to.include({ status: 401 });
    });

    it('reads a body that the host has parsed', async () => {
      const { status, text } = await call('/api/ops/dead-letters/redrive', { method: 'POST', body: '{"color":"red"}' });
      expect(status).to.equal(400);
      expect(text).to.contain('color');
    });

    it('rejects changes that another site requests', async () => {
      const statusFor = async (headers: Readonly<Record<string, string>>) =>
        (await call('/api/ops/dead-letters/redrive', { method: 'POST', body: '{"all":true}', headers })).status;
      expect(await statusFor({ 'Sec-Fetch-Site': 'cross-site' })).to.equal(403);
      expect(await statusFor({ Origin: 'https://example.com' })).to.equal(403);
      expect(await statusFor({ Origin: 'null' })).to.equal(403);
      expect(await statusFor({ Origin: `http://127.0.0.1:${port}` })).to.equal(503);
    });

    it('passes on all other requests', async () => {
      for (const path of ['/', '/operators', '/api/orders', '/assets/other.js', '/health/live'])
        expect(await call(path), path).to.include({ status: 200, text: 'the host' });
    });
  });
