import { expect } from 'chai';
import { startGateways, staticEnv } from './support/gateways.js';

const as = (token: string, address = '1.1.1.1') => ({ authorization: `Bearer ${token}`, 'x-forwarded-for': address });

const statusOf = async (url: string, headers: Readonly<Record<string, string>>, path = '/api/orders'): Promise<number> =>
  (await fetch(url + path, { headers })).status;

const limited = (more: Readonly<Record<string, string>> = {}, count = 1) =>
  startGateways({ ...staticEnv, RATE_LIMIT_PER_MINUTE: '3', TRUST_PROXY: '1', ...more }, count);

describe('Rate limits', () => {
  for (const store of ['memory', 'postgres'])
    it(`reject a user above the limit at any address, with Retry-After (${store})`, async () => {
      const { url } = await limited({ RATE_LIMIT_STORE: store });
      const ask = (n: number) => fetch(`${url}/api/orders`, { headers: as('user-token', `1.1.1.${n}`) });
      const first = await ask(1);
      expect(first.status).to.equal(200);
      expect(first.headers.get('ratelimit-policy')).to.equal('"address";q=3;w=60, "user";q=3;w=60');
      expect(first.headers.get('ratelimit')).to.match(/^"address";r=2;t=\d+, "user";r=2;t=\d+$/);
      for (const n of [2, 3]) expect((await ask(n)).status).to.equal(200);
      const refused = await ask(4);
      expect(refused.status).to.equal(429);
      expect(Number(refused.headers.get('retry-after'))).to.be.within(1, 60);
      expect(refused.headers.get('content-type')).to.match(/^application\/problem\+json/);
      expect(await refused.json()).to.include({ code: 'rate_limited', status: 429 });
      expect(await statusOf(url, as('admin-token', '1.1.1.9')), 'another user').to.equal(200);
    });

  it('reject an address above the limit, with any token', async () => {
    const { url } = await limited();
    for (const token of ['wrong-1', 'wrong-2', 'user-token']) expect(await statusOf(url, as(token))).to.equal(200);
    expect(await statusOf(url, as('admin-token'))).to.equal(429);
    expect(await statusOf(url, as('admin-token', '2.2.2.2'))).to.equal(200);
  });

  it('ignore X-Forwarded-For if no proxy is trusted', async () => {
    const { url } = await limited({ TRUST_PROXY: '0' });
    for (const address of ['1.1.1.1', '2.2.2.2', '3.3.3.3']) expect(await statusOf(url, as('x', address))).to.equal(200);
    expect(await statusOf(url, as('x', '4.4.4.4'))).to.equal(429);
  });

  it('do not apply to health checks and metrics', async () => {
    const { url } = await limited();
    for (let n = 0; n < 5; n += 1) {
      expect(await statusOf(url, as('x'), '/health/live')).to.equal(200);
      expect(await statusOf(url, as('x'), '/metrics')).to.equal(200);
    }
    expect(await statusOf(url, as('x'))).to.equal(200);
  });

  it('apply to the user of a session, and to sign-ins', async () => {
    const { browser, url } = await limited();
    await browser.post('/auth/sign-in', { name: 'demo' }, { 'x-forwarded-for': '9.9.9.9' });
    for (const n of [1, 2, 3])
      expect((await browser.fetch('/api/orders', { headers: { 'x-forwarded-for': `1.1.1.${n}` } })).status).to.equal(200);
    expect(await statusOf(url, as('user-token', '5.5.5.5'))).to.equal(429);
    for (const n of [1, 2]) expect(await statusOf(url, as('x', '9.9.9.9'), '/auth/session'), `${n}`).to.equal(200);
    expect(await statusOf(url, as('x', '9.9.9.9'), '/auth/session')).to.equal(429);
  });

  it('are off if the limit is 0', async () => {
    const { url } = await limited({ RATE_LIMIT_PER_MINUTE: '0' });
    const responses = await Promise.all(Array.from({ length: 10 }, () => fetch(`${url}/api/orders`)));
    for (const { status, headers } of responses) {
      expect(status).to.equal(200);
      expect(headers.has('ratelimit')).to.equal(false);
    }
  });

  it('apply to all gateways together in PostgreSQL, and to each gateway while PostgreSQL is unreachable', async () => {
    const { urls, disconnectDatabase } = await limited({ RATE_LIMIT_STORE: 'postgres' }, 2);
    const [first = '', second = ''] = urls;
    for (const url of [first, second, first]) expect(await statusOf(url, as('user-token'))).to.equal(200);
    expect(await statusOf(second, as('user-token'))).to.equal(429);
    disconnectDatabase(1);
    expect(await statusOf(second, as('user-token', '8.8.8.8')), 'without the database').to.equal(200);
    expect(await statusOf(first, as('user-token', '8.8.8.8'))).to.equal(429);
  });
});
