import { createLogger } from '@ordermill/service-kit';
import { expect } from 'chai';
import type { AccessControl } from '../src/access-control.js';
import { createHttpUpstream, type Upstream } from '../src/upstream.js';
import { echo, echoed, gatewayOf, gatewayTo, listening, withoutAccessControl } from './support/servers.js';

const service = (name: string, checks: Record<string, string> = { database: 'ok' }): Upstream => ({
  listener: (_request, response) => void response.end(name),
  ready: () => Promise.resolve({ ok: Object.values(checks).every((result) => result === 'ok'), checks }),
});

describe('Gateway', () => {
  for (const [path, name] of [
    ['/api/orders', 'order'],
    ['/api/orders/', 'order'],
    ['/api/orders/1/status?x=/api/vouchers', 'order'],
    ['/api/payments/1', 'payment'],
    ['/api/vouchers', 'voucher'],
    ['/api/events/replays/1', 'event-store'],
  ] as const)
    it(`forwards ${path} to the ${name} service`, async () => {
      const { url } = await gatewayOf(service('order'), service('payment'), service('voucher'), service('event-store'));
      expect(await (await fetch(url + path)).text()).to.equal(name);
    });

  for (const path of ['/api', '/api/ordersx', '/api/other', '/orders', '/API/orders'])
    it(`returns 404 problem details for ${path}`, async () => {
      const { url } = await gatewayOf(service('order'));
      const response = await fetch(url + path);
      expect(response.status).to.equal(404);
      expect(response.headers.get('content-type')).to.match(/^application\/problem\+json/);
      expect(await response.json()).to.include({
        code: 'not_found',
        detail: `There is nothing at ${path}. The API is described at /docs.`,
      });
    });

  it('is always live, and ready while the order service has its database', async () => {
    const withoutBroker = service('order', { database: 'ok', migrations: 'ok', consumer: 'not attached' });
    const silent = { ...service('event-store'), ready: () => new Promise<never>(() => undefined) };
    const open = await gatewayOf(withoutBroker, service('payment', { relay: '12 s behind' }), service('voucher'), silent);
    expect(await (await fetch(`${open.url}/health/ready`)).json()).to.deep.equal({
      status: 'ready',
      checks: { order: 'ok', payment: 'relay 12 s behind', voucher: 'ok', 'event-store': 'no answer' },
    });
    const closed = await gatewayOf(service('order', { database: 'read-only', migrations: 'ok' }));
    expect((await fetch(`${closed.url}/health/live`)).status).to.equal(200);
    expect((await fetch(`${closed.url}/health/ready`)).status).to.equal(503);
  });

  it('is not ready while it stops', async () => {
    const { url } = await gatewayOf(service('order'), undefined, undefined, undefined, { stopping: AbortSignal.abort() });
    expect((await fetch(`${url}/health/ready`)).status).to.equal(503);
  });

  it('removes the proxy headers that a client sends, and the session cookie', async () => {
    const { url } = await gatewayTo([await listening(echo)]);
    const forged = { 'X-Forwarded-For': '1.2.3.4', 'X-Forwarded-User': 'root', Forwarded: 'for=1.2.3.4', Cookie: 'ordermill=b' };
    const { headers } = await echoed(await fetch(`${url}/api/orders`, { headers: { ...forged, 'X-Real-IP': '1.2.3.4' } }));
    expect(headers).to.not.have.any.keys('x-forwarded-for', 'x-forwarded-user', 'forwarded', 'cookie', 'x-real-ip');
  });

  it("forwards the cookies that are not the gateway's", async () => {
    const { url } = await gatewayTo([await listening(echo)]);
    const Cookie = '__Host-ordermill=a; basket=1; ordermill-sign-in=b; ordermill=c; __Host-ordermill-sign-in=d; theme=dark';
    const { headers } = await echoed(await fetch(`${url}/api/orders`, { headers: { Cookie } }));
    expect(headers['cookie']).to.equal('basket=1; theme=dark');
  });

  it('forwards a valid trace context, and removes an invalid one', async () => {
    const { url } = await gatewayTo([await listening(echo)]);
    const parent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
    const forwarded = async (traceparent: string) =>
      (await echoed(await fetch(`${url}/api/orders`, { headers: { traceparent, tracestate: 'a=1' } }))).headers;
    expect(await forwarded(parent)).to.include({ traceparent: parent, tracestate: 'a=1' });
    const zeroId = parent.replace(/^00-[\da-f]{32}/, `00-${'0'.repeat(32)}`);
    for (const invalid of ['x', parent.toUpperCase(), zeroId, `ff${parent.slice(2)}`])
      expect(await forwarded(invalid), invalid).to.not.have.any.keys('traceparent', 'tracestate');
  });
});

const gatewayWith = async (accessControl: Partial<AccessControl> = {}) => {
  const url = await listening((_request, response) => void response.setHeader('X-Own', '1').end('fine'));
  const order = createHttpUpstream({ name: 'order', urls: [url], log: createLogger('silent') });
  const options = { accessControl: { ...withoutAccessControl, ...accessControl } };
  return gatewayOf(order, undefined, undefined, undefined, options);
};

describe('Security headers', () => {
  for (const path of ['/api/orders', '/health/live', '/nothing'])
    it(`are in the response of ${path}`, async () => {
      const { url } = await gatewayWith();
      const { headers } = await fetch(url + path);
      const policy = headers.get('content-security-policy') ?? '';
      expect(policy).to.contain("default-src 'self'").and.contain("script-src 'self';").and.contain("frame-ancestors 'none'");
      expect(policy).to.not.contain('upgrade-insecure-requests');
      expect(headers.get('x-content-type-options')).to.equal('nosniff');
      expect(headers.get('x-frame-options')).to.equal('DENY');
      expect(headers.get('referrer-policy')).to.equal('no-referrer');
      expect(headers.has('strict-transport-security')).to.equal(false);
    });

  it('do not replace the headers of the service', async () => {
    const { url } = await gatewayWith();
    expect((await fetch(`${url}/api/orders`)).headers.get('x-own')).to.equal('1');
  });

  it('require HTTPS if the public URL is https', async () => {
    const { headers } = await fetch((await gatewayWith({ https: true })).url);
    expect(headers.get('strict-transport-security')).to.match(/^max-age=\d{8,}/);
    expect(headers.get('content-security-policy')).to.contain('upgrade-insecure-requests');
  });

  it('allow no cross-origin requests', async () => {
    const { url } = await gatewayWith();
    const preflight = { Origin: 'https://evil.example', 'Access-Control-Request-Method': 'POST' };
    for (const method of ['GET', 'OPTIONS', 'POST']) {
      const response = await fetch(`${url}/api/orders`, { method, headers: preflight });
      expect([...response.headers.keys()].filter((name) => name.startsWith('access-control-'))).to.deep.equal([]);
    }
  });
});

describe('Metrics', () => {
  it('return 404 if access control turns them off', async () => {
    expect((await fetch(`${(await gatewayWith()).url}/metrics`)).status).to.equal(200);
    expect((await fetch(`${(await gatewayWith({ metrics: false })).url}/metrics`)).status).to.equal(404);
  });
});
