import { expect } from 'chai';
import { DomainError } from '@ordermill/kernel';
import { Authenticator, principalOf, requireAdmin } from '../src/authentication.js';
import { type Routes, serve } from './support/serve.js';

const routes: Routes = (router) =>
  router
    .get('/me', (ctx) => {
      ctx.body = principalOf(ctx);
    })
    .post('/admin', (ctx) => {
      requireAdmin(ctx);
      ctx.body = {};
    });

describe('Authentication', () => {
  for (const authorization of ['Bearer secret', 'bearer secret', 'BEARER   secret', 'secret', '  secret'])
    it(`accepts "${authorization}"`, async () => {
      const { call } = await serve(routes);
      const answer = await call('/me', { headers: { Authorization: authorization } });
      expect(await answer.json()).to.deep.equal({ userId: 'alice', roles: [] });
    });

  for (const authorization of [
    '',
    'Bearer',
    'Bearer ',
    'Bearer wrong',
    'wrong',
    'Basic secret',
    'Bearer secret extra',
    'Bearer secre',
    'SECRET',
  ])
    it(`answers 401 to "${authorization}"`, async () => {
      const { url } = await serve(routes);
      const answer = await fetch(`${url}/me`, { headers: authorization ? { Authorization: authorization } : {} });
      expect(answer.status).to.equal(401);
      expect(answer.headers.get('www-authenticate')).to.equal(authorization ? 'Bearer error="invalid_token"' : 'Bearer');
      expect(await answer.json()).to.include({ code: 'unauthenticated', status: 401 });
    });

  it('lets no request pass with a principal that a host got wrong', async () => {
    let principal: unknown;
    const { call } = await serve(routes, { authenticate: () => Promise.resolve(principal as never) });
    for (principal of [true, { roles: [] }, { userId: '', roles: [] }, { userId: 'eve', roles: 'not-admin' }])
      expect((await call('/admin', { method: 'POST' })).status).to.equal(500);
    principal = { userId: 42 };
    expect(await (await call('/me')).json()).to.deep.equal({ userId: '42', roles: [] });
  });

  it('prevents that a proxy stores responses for other users', async () => {
    const { call } = await serve(routes);
    expect((await call('/me')).headers.get('cache-control')).to.equal('private, no-cache');
  });

  it('answers 401 before it reads the body', async () => {
    const { url } = await serve(routes);
    const answer = await fetch(`${url}/admin`, { method: 'POST', body: 'x'.repeat(3_000_000) });
    expect(answer.status).to.equal(401);
  });

  it('answers 403 to a user without the role', async () => {
    const { call } = await serve(routes);
    const refused = await call('/admin', { method: 'POST' });
    expect(refused.status).to.equal(403);
    expect(await refused.json()).to.include({ code: 'forbidden' });
    expect((await call('/admin', { method: 'POST', headers: { Authorization: 'Bearer admin-secret' } })).status).to.equal(200);
  });

  it('logs why tokens are refused, but does not repeat a reason or tell the client', async () => {
    const { call, lines } = await serve(routes, {
      authenticate: (token, onRefusal) => {
        onRefusal?.(token === 'old' ? 'too old' : 'wrong audience');
        return Promise.resolve(undefined);
      },
    });
    for (const token of ['old', 'old', 'other'])
      expect(await (await call('/me', { headers: { Authorization: token } })).text()).to.not.match(/too old|audience/);
    expect(lines.flatMap(({ reason }) => reason ?? [])).to.deep.equal(['too old', 'wrong audience']);
  });

  it('is not needed for health', async () => {
    const { url } = await serve(routes);
    expect((await fetch(`${url}/health/live`)).status).to.equal(200);
    expect((await fetch(`${url}/health/ready`)).status).to.equal(200);
  });

  it('answers 503, not 401, when the token cannot be checked', async () => {
    class Unreachable extends Authenticator {
      override authenticate = () =>
        Promise.reject(new DomainError('unavailable', 'issuer_unavailable', 'the issuer does not answer'));
    }
    const { call } = await serve(routes, new Unreachable());
    expect((await call('/me')).status).to.equal(503);
  });
});
