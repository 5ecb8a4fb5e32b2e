import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { createLogger } from '@ordermill/service-kit';
import { expect } from 'chai';
import { GatewayDatabase } from '../../src/database.js';
import { Sessions, type SignedInUser } from '../../src/sessions/sessions.js';
import { Browser, startGateways, staticEnv } from '../support/gateways.js';
import { echoed, endAfterTest } from '../support/servers.js';

const accounts = [
  { name: 'demo', role: null },
  { name: 'admin', role: 'admin' },
];

const signedIn = async (name = 'demo', env: Readonly<Record<string, string>> = {}, count = 1) => {
  const gateways = await startGateways({ ...staticEnv, ...env }, count);
  expect((await gateways.browser.post('/auth/sign-in', { name })).status).to.equal(204);
  return gateways;
};

/** Sends a request as it is written: fetch would replace the Host header and normalize the path. */
const statusFor = async (url: string, host: string, method = 'GET', path = '/auth/session'): Promise<number | undefined> => {
  const { hostname, port } = new URL(url);
  const headers = { host, 'sec-fetch-site': 'same-origin', 'content-type': 'application/json' };
  const outgoing = request({ hostname, port, method, path, headers }).end(method === 'POST' ? '{"name":"admin"}' : undefined);
  const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
  response.resume();
  return response.statusCode;
};

describe('Sign-in with static tokens', () => {
  it('lists the accounts, but not their tokens', async () => {
    const { browser } = await startGateways();
    const response = await browser.fetch('/auth/session');
    expect(response.headers.get('cache-control')).to.equal('no-store');
    const text = await response.text();
    const shop = { orderPlacement: 'customer', fulfilment: 'timer', cardEntry: 'direct', warnings: [] };
    expect(JSON.parse(text)).to.deep.equal({ mode: 'static', user: null, accounts, shop });
    expect(text).to.not.contain('token');
  });

  it('begins a session, and services get a token in place of the cookie', async () => {
    const { browser } = await signedIn('admin');
    expect(await browser.user()).to.deep.equal({ id: 'admin', name: 'admin', role: 'admin' });
    const { headers } = await echoed(await browser.fetch('/api/orders'));
    expect(headers).to.include({ authorization: 'Bearer admin-token' }).and.to.not.have.any.keys('cookie');
  });

  it('knows the role warehouse, and gives only staff the address on packing slips', async () => {
    const env = { AUTH_STATIC_TOKENS: 'a=demo,b=packer:warehouse', SHOP_NAME: 'Mill Lane Tea', SHOP_ADDRESS: 'Leeds' };
    const { browser } = await signedIn('packer', env);
    const shop = async () => ((await (await browser.fetch('/auth/session')).json()) as { shop: object }).shop;
    expect(await browser.user()).to.deep.equal({ id: 'packer', name: 'packer', role: 'warehouse' });
    expect(await shop()).to.include({ name: 'Mill Lane Tea', address: 'Leeds' });
    await browser.post('/auth/sign-in', { name: 'demo' });
    expect(await shop())
      .to.include({ name: 'Mill Lane Tea' })
      .and.to.not.have.any.keys('address');
  });

  it('gives users only the links for their roles, and visitors none', async () => {
    const invoice = { on: 'order', label: 'Invoice', href: '/api/invoices/{orderId}' };
    const books = { on: 'menu', label: 'Books', href: 'https://books.example' };
    const PORTAL_LINKS = JSON.stringify([invoice, { ...books, roles: ['warehouse', 'accountant'] }]);
    const { browser } = await signedIn('ann', { AUTH_STATIC_TOKENS: 'a=ann:accountant,b=admin:admin', PORTAL_LINKS });
    const links = async (headers = {}) =>
      ((await (await browser.fetch('/auth/session', { headers })).json()) as { shop: { links?: object } }).shop.links;
    expect(await links()).to.deep.equal([invoice, books]);
    await browser.post('/auth/sign-in', { name: 'admin' });
    expect(await links()).to.deep.equal([invoice]);
    expect(await links({ Authorization: 'Bearer a' })).to.deep.equal([invoice, books]);
    expect(await links({ Authorization: 'Bearer wrong' })).to.equal(undefined);
  });

  it('sets a cookie that scripts and other sites cannot use', async () => {
    const { browser } = await signedIn();
    expect(browser.setCookies[0]).to.match(/^ordermill=[\w-]{43}; Path=\/; HttpOnly; SameSite=Lax; Max-Age=43200$/);
  });

  it('restricts the cookie to HTTPS if the public URL is https', async () => {
    const { browser } = await signedIn('demo', { PUBLIC_URL: 'https://shop.example', ALLOW_STATIC_AUTH: 'true' });
    expect(browser.setCookies[0]).to.match(/^__Host-ordermill=[\w-]{43}; Path=\/; HttpOnly; SameSite=Lax; Secure;/);
  });

  it('accepts only loopback names in the Host header', async () => {
    const { browser } = await startGateways();
    const [own, others] = [
      ['localhost:8000', '127.0.0.1', '[::1]:8000'],
      ['evil.example:8000', 'localhost.evil.example', '127.0.0.1.evil.example'],
    ];
    for (const host of own) expect(await statusFor(browser.url, host), host).to.equal(200);
    for (const host of others) expect(await statusFor(browser.url, host), host).to.equal(421);
  });

  it('accepts only the public URL in the Host header if other machines can connect', async () => {
    const shared = { HOST: '0.0.0.0', ALLOW_STATIC_AUTH: 'true', PUBLIC_URL: 'http://localhost:8000' };
    const { browser } = await startGateways({ ...staticEnv, ...shared });
    expect(await statusFor(browser.url, 'localhost:8000')).to.equal(200);
    expect(await statusFor(browser.url, 'evil.example:8000')).to.equal(421);
  });

  for (const [what, env] of [
    ['the host of its public URL', { PUBLIC_URL: 'https://shop.example', ALLOW_STATIC_AUTH: 'true' }],
    ['any host if other machines can connect and there is no public URL', { HOST: '0.0.0.0', ALLOW_STATIC_AUTH: 'true' }],
  ] as const)
    it(`accepts ${what}`, async () => {
      const { browser } = await startGateways({ ...staticEnv, ...env });
      expect(await statusFor(browser.url, 'shop.example')).to.equal(200);
    });

  it('accepts one spelling of a path, and also checks and limits requests to the others', async () => {
    const { browser } = await startGateways({ ...staticEnv, RATE_LIMIT_PER_MINUTE: '10' });
    const spellings = [
      '/AUTH/sign-in',
      '/auth/Sign-In?x',
      '//auth/sign-in',
      '/%61uth/sign-in',
      '/auth%2Fsign-in',
      '/auth/sign-in;x',
    ];
    for (const path of spellings) {
      expect(await statusFor(browser.url, 'evil.example', 'POST', path), path).to.equal(421);
      expect(await statusFor(browser.url, 'localhost', 'POST', path), path).to.equal(404);
    }
    for (const status of [204, 204, 204, 204, 429])
      expect(await statusFor(browser.url, 'localhost', 'POST', '/auth/sign-in')).to.equal(status);
    expect(await statusFor(browser.url, 'localhost', 'POST', '/AUTH/sign-in')).to.equal(429);
  });

  it('rejects unknown names', async () => {
    const { browser } = await startGateways();
    const response = await browser.post('/auth/sign-in', { name: 'eve' });
    expect(response.status).to.equal(400);
    expect(browser.session).to.equal(undefined);
    expect((await browser.fetch('/auth/sign-in')).status).to.equal(405);
  });
});

describe('Session', () => {
  it('is stored under the digest of its id', async () => {
    const { browser, database } = await signedIn();
    const rows = await database.query({ text: 'select * from sessions' });
    expect(rows).to.have.length(1);
    expect(JSON.stringify(rows)).to.not.contain(browser.session);
  });

  it('gets a new id at every sign-in, and the previous one becomes invalid', async () => {
    const { browser, url } = await signedIn();
    const previous = browser.at(url);
    await browser.post('/auth/sign-in', { name: 'admin' });
    expect(browser.session).to.not.equal(previous.session);
    expect(await previous.user()).to.equal(null);
  });

  it('never gets an id that an attacker has chosen', async () => {
    const { browser } = await startGateways();
    const planted = 'A'.repeat(43);
    browser.setCookie('ordermill', planted);
    const attacker = browser.at(browser.url);
    await browser.post('/auth/sign-in', { name: 'demo' });
    expect(browser.session).to.not.equal(planted);
    expect(await attacker.user()).to.equal(null);
  });

  it('rejects a changed, shortened or invented cookie', async () => {
    const { browser, url } = await signedIn();
    const id = browser.session ?? '';
    for (const forged of [id.slice(0, -1) + (id.endsWith('A') ? 'B' : 'A'), id.slice(1), 'x'.repeat(43), '%00"']) {
      const thief = new Browser(url);
      thief.setCookie('ordermill', forged);
      expect(await thief.user(), forged).to.equal(null);
      expect((await echoed(await thief.fetch('/api/orders'))).headers).to.not.have.any.keys('authorization', 'cookie');
    }
  });

  it('is ignored if the request has an Authorization header', async () => {
    const { browser } = await signedIn('admin');
    const headers = { authorization: 'Bearer user-token', 'sec-fetch-site': 'cross-site' };
    const response = await browser.fetch('/api/orders', { method: 'POST', headers, body: '{}' });
    expect((await echoed(response)).headers).to.include({ authorization: 'Bearer user-token' });
  });

  it('ends at sign-out, on every gateway', async () => {
    const { browser, urls } = await signedIn('demo', {}, 2);
    const other = browser.at(urls[1] ?? '');
    expect(await other.user()).to.deep.include({ id: 'demo' });
    expect((await browser.post('/auth/sign-out')).status).to.equal(204);
    expect(browser.session).to.equal(undefined);
    expect(await other.user()).to.equal(null);
  });

  it('ends its own event streams at sign-out, on every gateway', async () => {
    const { browser, urls } = await signedIn('demo', {}, 2);
    const open = (from: Browser, headers = {}) => from.fetch('/api/orders/stream', { headers });
    const streams = await Promise.all(urls.map((url) => open(browser.at(url))));
    const other = await open(browser, { authorization: 'Bearer user-token' });
    expect((await browser.post('/auth/sign-out')).status).to.equal(204);
    for (const stream of streams) expect(await stream.text()).to.equal('id: 1\n\n');
    const reader = other.body?.getReader();
    await reader?.read();
    expect(await Promise.race([reader?.read(), Promise.resolve('open')])).to.equal('open');
    await reader?.cancel();
  });

  it('ends when it is idle for too long, and at the end of its lifetime', async () => {
    const { browser, database } = await signedIn();
    await database.query({ text: "update sessions set used_at = now() - interval '119 min'" });
    expect(await browser.user()).to.deep.include({ id: 'demo' });
    const [row] = await database.query<{ fresh: boolean }>({
      text: "select used_at > now() - interval '1 min' as fresh from sessions",
    });
    expect(row, 'updates the last use').to.deep.equal({ fresh: true });
    await database.query({ text: "update sessions set created_at = now() - interval '13 h'" });
    expect(await browser.user()).to.equal(null);
    await database.query({ text: "update sessions set created_at = now(), used_at = now() - interval '121 min'" });
    expect(await browser.user()).to.equal(null);
  });

  it('returns 503 without the database, while bearer tokens still work', async () => {
    const { browser, disconnectDatabase, reconnectDatabase, url } = await signedIn();
    disconnectDatabase();
    for (const path of ['/api/orders', '/auth/session']) {
      const response = await browser.fetch(path);
      expect(response.status, path).to.equal(503);
      expect(response.headers.get('retry-after')).to.match(/^\d+$/);
    }
    expect((await fetch(`${url}/api/orders`, { headers: { authorization: 'Bearer user-token' } })).status).to.equal(200);
    reconnectDatabase();
    expect(await browser.user()).to.deep.include({ id: 'demo' });
  });
});

describe('Request with a session cookie', () => {
  const evil = 'https://evil.example';
  const attempts: Readonly<Record<string, Readonly<Record<string, string>>>> = {
    'from another site': { 'sec-fetch-site': 'cross-site' },
    'from a sibling site': { 'sec-fetch-site': 'same-site' },
    'from another origin, in an older browser': { 'sec-fetch-site': '', origin: evil },
    'from a sandboxed page': { 'sec-fetch-site': '', origin: 'null' },
    'from an unknown place': { 'sec-fetch-site': '' },
  };
  it('is rejected if it changes something and does not come from a page of this site', async () => {
    const { browser } = await signedIn();
    for (const [what, headers] of Object.entries(attempts)) {
      for (const [method, path] of [
        ['POST', '/api/orders'],
        ['DELETE', '/api/orders/1'],
        ['PUT', '/api/orders/1'],
        ['POST', '/auth/sign-out'],
        ['POST', '/auth/sign-in'],
      ] as const) {
        const response = await browser.fetch(path, { method, headers });
        expect(response.status, `${path} ${what}`).to.equal(403);
        expect(await response.json()).to.include({ code: 'csrf' });
      }
      expect((await browser.fetch('/api/orders', { headers })).status, what).to.equal(200);
    }
  });

  it('is forwarded if it comes from a page of this site', async () => {
    const { browser, url } = await signedIn();
    const headers = [{}, { 'sec-fetch-site': '', origin: url }];
    for (const each of headers) expect((await browser.post('/api/orders', {}, each)).status).to.equal(200);
  });

  it('must come from the public URL if there is one', async () => {
    const { browser, url } = await signedIn('demo', { PUBLIC_URL: 'http://localhost:8000' });
    expect((await browser.post('/api/orders', {}, { 'sec-fetch-site': '', origin: url })).status).to.equal(403);
    expect((await browser.post('/api/orders', {}, { 'sec-fetch-site': '', origin: 'http://localhost:8000' })).status).to.equal(
      200,
    );
  });
});

describe('Sessions', () => {
  it('return the latest tokens of a session that ends, and then accept no others', async () => {
    const userWith = (refresh: string): SignedInUser => ({
      userId: 'ann',
      name: 'Ann',
      role: null,
      tokens: { passed: `for ${refresh}`, refresh, id: null },
      expiresAt: null,
    });
    const stopping = new AbortController().signal;
    const database = new GatewayDatabase({ env: {}, databaseUrl: testServerUrl(), log: createLogger('silent'), stopping });
    endAfterTest(() => database.close());
    await database.connected;
    const sessions = new Sessions(database, { idleMs: 60_000, lifetimeMs: 60_000 });
    const id = await sessions.begin(userWith('old'));
    expect(await sessions.replaceTokens(id, userWith('new'))).to.equal(true);
    expect(await sessions.end(id)).to.include({ refresh: 'new' });
    expect(await sessions.end(id)).to.equal(undefined);
    expect(await sessions.replaceTokens(id, userWith('late'))).to.equal(false);
  });
});
