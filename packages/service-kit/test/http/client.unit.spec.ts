import type { Database } from '@ordermill/eventing/event-sourcing';
import { type AppMiddleware, createLogger, type Environment, HttpServer } from '@ordermill/http-kit';
import { expect } from 'chai';
import { clientHeader, createClientSigner } from '../../src/http/client.js';
import { createCommonParts } from '../../src/service/service-parts.js';

const client = { ip: '2001:db8::7', protocol: 'https' };
const connection = { ip: '127.0.0.1', protocol: 'http', cookie: null };

const describeClient: AppMiddleware = (ctx) => {
  if (ctx.secure) ctx.cookies.set('basket', '1', { secure: true });
  ctx.body = { ip: ctx.ip, protocol: ctx.protocol, signature: ctx.headers[clientHeader] };
};

const askService = async (env: Environment, headers: Record<string, string>) => {
  const health = { ready: () => Promise.resolve({ ok: true, checks: {} }), links: describeClient, description: describeClient };
  const database = { service: 'labels', pool: {}, close: () => Promise.resolve() } as Database;
  const service = createCommonParts(database, [], health, { env, log: createLogger('silent') });
  const server = new HttpServer(service.listener);
  const port = await server.listen('127.0.0.1', 0);
  try {
    const response = await fetch(`http://127.0.0.1:${port}/api/labels`, { headers });
    return { ...((await response.json()) as object), cookie: response.headers.get('set-cookie') };
  } finally {
    await server.drain(0);
    await service.close();
  }
};

const signedWith = (env: Environment) => ({ [clientHeader]: createClientSigner(env)(client) });

describe('The client, as a route of a service sees it', () => {
  const production = { NODE_ENV: 'production', IDEMPOTENCY_SECRET: 'shared' };

  for (const [name, env] of Object.entries({ production, development: { DATABASE_URL: 'postgres://db' }, 'one process': {} }))
    it(`is the one that the gateway has signed, in ${name}`, async () => {
      expect(await askService(env, signedWith(env))).to.deep.equal({ ...client, cookie: 'basket=1; path=/; secure; httponly' });
    });

  it('is the connection if the request has no valid signature', async () => {
    for (const headers of [
      { 'X-Forwarded-For': '203.0.113.7', 'X-Forwarded-Proto': 'https' },
      { [clientHeader]: '203.0.113.7 https' },
      { [clientHeader]: signedWith(production)[clientHeader].replace('::7', '::8') },
      signedWith({ IDEMPOTENCY_SECRET: 'another' }),
    ])
      expect(await askService({ ...production, TRUST_PROXY: '1' }, headers)).to.deep.equal(connection);
  });

  it('is not signed with the URL of the database in production', async () => {
    const env = { DATABASE_URL: 'postgres://db' };
    expect(await askService({ ...env, NODE_ENV: 'production' }, signedWith(env))).to.deep.equal(connection);
  });
});
