import { expect } from 'chai';
import { revokesTokens } from '../../src/oidc/sign-in.js';
import { Browser, startGateways } from '../support/gateways.js';
import { consentAt, startProvider } from '../support/provider.js';
import { echoed } from '../support/servers.js';

const publicUrl = 'http://localhost:8000';

const start = async (count = 1, more: Readonly<Record<string, string>> = {}, afterIssuer = '') => {
  const provider = await startProvider(publicUrl);
  const env = {
    AUTH_MODE: 'oidc',
    PUBLIC_URL: publicUrl,
    OIDC_ISSUER: provider.issuer + afterIssuer,
    OIDC_AUDIENCE: 'shop',
    OIDC_CLIENT_ID: 'portal',
    OIDC_CLIENT_SECRET: 'portal-secret',
    ...more,
  };
  return { provider, ...(await startGateways(env, count)) };
};

type Started = Awaited<ReturnType<typeof start>>;

/** Signs in at the provider, and returns the callback to which the provider sends the browser. */
const callbackOf = async ({ provider }: Started, browser: Browser, login = 'ann', returnTo = '/orders?x=1'): Promise<string> => {
  const response = await browser.fetch(`/auth/sign-in?returnTo=${encodeURIComponent(returnTo)}`);
  expect(response.status).to.equal(302);
  const { pathname, search } = await consentAt(response.headers.get('location') ?? '', provider.issuer, login);
  return pathname + search;
};

const signIn = async (started: Started, login?: string, returnTo?: string): Promise<string | null> => {
  const callback = await callbackOf(started, started.browser, login, returnTo);
  expect(callback).to.match(/^\/auth\/callback\?code=/);
  return (await started.browser.fetch(callback)).headers.get('location');
};

describe('Sign-in at an OpenID provider', () => {
  it('begins a session, and services get a token of the user', async () => {
    const started = await start();
    expect(await signIn(started)).to.equal('/orders?x=1');
    expect(await started.browser.user()).to.deep.equal({ id: 'ann', name: 'Name of ann', role: null });
    const { headers } = await echoed(await started.browser.fetch('/api/orders'));
    expect(headers['authorization']).to.match(/^Bearer ey[\w-]+\.[\w-]+\.[\w-]+$/);
    const [row] = await started.database.query({ text: 'select * from sessions' });
    expect(JSON.stringify(row)).to.not.contain(headers['authorization']?.slice(7, 60));
  });

  it('gives users the role of the token', async () => {
    const started = await start(1, { OIDC_WAREHOUSE_ROLE: 'depot' });
    await signIn(started, 'root');
    expect(await started.browser.user()).to.deep.include({ id: 'root', role: 'admin' });
    await signIn(started, 'packer');
    expect(await started.browser.user()).to.deep.include({ id: 'packer', role: 'warehouse' });
  });

  it('names an issuer that differs by a final slash, before the user is sent to the provider', async () => {
    const { browser } = await start(1, {}, '/');
    expect((await browser.fetch('/auth/sign-in')).headers.get('location')).to.match(/^\/sign-in\?problem=issuer/);
  });

  it('ends without revoking the grant at Google, or where that is turned off', async () => {
    expect(revokesTokens('https://accounts.google.com', {})).to.equal(false);
    expect(revokesTokens('https://accounts.google.com', { OIDC_REVOKE_TOKENS: 'true' })).to.equal(true);
    const started = await start(1, { OIDC_REVOKE_TOKENS: 'false' });
    await signIn(started);
    await started.browser.fetch('/auth/sign-out', { method: 'POST', headers: { 'sec-fetch-site': 'same-origin' } });
    expect(await started.browser.user()).to.equal(null);
    expect(started.provider.revoked).to.deep.equal([]);
  });

  it('requests a code with PKCE, state and nonce', async () => {
    const { browser } = await start();
    const { searchParams } = new URL((await browser.fetch('/auth/sign-in')).headers.get('location') ?? '');
    expect(Object.fromEntries(searchParams)).to.include({ response_type: 'code', code_challenge_method: 'S256' });
    for (const name of ['state', 'nonce', 'code_challenge']) expect(searchParams.get(name)).to.match(/^[\w-]{43}$/);
  });

  it('does not redirect to another site', async () => {
    const started = await start();
    expect(await signIn(started, 'ann', '//evil.example/')).to.equal('/');
  });

  it('can be finished once, and only in the browser that began it', async () => {
    const started = await start();
    const callback = await callbackOf(started, started.browser);
    const victim = new Browser(started.url);
    expect((await victim.fetch(callback)).headers.get('location')).to.equal('/sign-in?problem=expired');
    await victim.fetch('/auth/sign-in');
    expect((await victim.fetch(callback)).headers.get('location')).to.equal('/sign-in?problem=expired');
    expect(victim.session).to.equal(undefined);
    expect((await started.browser.fetch(callback)).headers.get('location')).to.equal('/orders?x=1');
    expect((await started.browser.fetch(callback)).headers.get('location')).to.equal('/sign-in?problem=expired');
  });

  it('fails with an invalid code', async () => {
    const started = await start();
    const callback = await callbackOf(started, started.browser);
    const response = await started.browser.fetch(callback.replace(/code=[^&]+/, 'code=guessed'));
    expect(response.headers.get('location')).to.equal('/sign-in?problem=refused&returnTo=%2Forders%3Fx%3D1');
    expect(started.browser.session).to.equal(undefined);
  });

  it('begins again, but only once, if the wrong way to send the secret has used up the code', async () => {
    const started = await start();
    started.provider.tokenErrors.push('invalid_client', 'invalid_grant');
    expect(await signIn(started)).to.equal('/auth/sign-in?returnTo=%2Forders%3Fx%3D1');
    expect(await signIn(started)).to.equal('/orders?x=1');
    started.provider.tokenErrors.push('invalid_client', 'invalid_grant');
    expect(await signIn(started)).to.match(/^\/sign-in\?problem=refused/);
  });

  it('gives the session a new id', async () => {
    const started = await start();
    await signIn(started);
    const previous = started.browser.at(started.url);
    await signIn(started);
    expect(started.browser.session).to.not.equal(previous.session);
    expect(await previous.user()).to.equal(null);
  });

  it('gives services the ID token with OIDC_PASSED_TOKEN=id_token', async () => {
    const started = await start(1, { OIDC_PASSED_TOKEN: 'id_token', OIDC_AUDIENCE: 'portal' });
    await signIn(started);
    expect(await started.browser.user()).to.deep.include({ id: 'ann' });
  });

  it('fails if services would reject the token', async () => {
    const started = await start(1, { OIDC_AUDIENCE: 'another' });
    expect(await signIn(started)).to.match(/^\/sign-in\?problem=refused&/);
    expect(started.browser.session).to.equal(undefined);
  });

  it('ends at sign-out, on every gateway and at the provider', async () => {
    const started = await start(2);
    await signIn(started);
    const other = started.browser.at(started.urls[1] ?? '');
    expect(await other.user()).to.deep.include({ id: 'ann' });
    const response = await started.browser.post('/auth/sign-out');
    const { redirect } = (await response.json()) as { redirect: string };
    expect(redirect).to.match(new RegExp(`^${started.provider.issuer}/session/end\\?.*id_token_hint=ey`));
    expect(await other.user()).to.equal(null);
    expect(started.provider.revoked).to.have.length(1);
  });

  for (const passed of ['id_token', 'access_token'])
    it(`gives the browser no token at sign-out if services accept the ID token, and get the ${passed}`, async () => {
      const started = await start(1, { OIDC_PASSED_TOKEN: passed, OIDC_AUDIENCE: 'portal' });
      started.provider.accessTokens.audience = 'portal';
      expect(await signIn(started, 'root')).to.equal('/orders?x=1');
      const { redirect } = (await (await started.browser.post('/auth/sign-out')).json()) as { redirect: string };
      expect([...new URL(redirect).searchParams.keys()]).to.have.members(['client_id', 'post_logout_redirect_uri', 'logout_uri']);
    });

  it('gives the browser no token at sign-out if services may have the client ID as their audience, unlike the gateway', async () => {
    const started = await start();
    started.provider.accessTokens.otherAudience = 'portal';
    expect(await signIn(started, 'root')).to.equal('/orders?x=1');
    const { redirect } = (await (await started.browser.post('/auth/sign-out')).json()) as { redirect: string };
    expect([...new URL(redirect).searchParams.keys()]).to.have.members(['client_id', 'post_logout_redirect_uri', 'logout_uri']);
  });

  it('ends at sign-out even if the provider is unreachable', async () => {
    const started = await start();
    await signIn(started);
    await started.provider.close();
    expect((await started.browser.post('/auth/sign-out')).status).to.equal(200);
    expect(await started.browser.user()).to.equal(null);
  });

  it('keeps the return path if the provider becomes unreachable before the callback', async () => {
    const started = await start();
    const callback = await callbackOf(started, started.browser);
    await started.provider.close();
    const response = await started.browser.fetch(callback);
    expect(response.headers.get('location')).to.equal('/sign-in?problem=unavailable&returnTo=%2Forders%3Fx%3D1');
  });

  for (const [what, disconnect] of [
    ['provider', ({ provider }) => provider.close()],
    ['database', ({ disconnectDatabase }) => disconnectDatabase()],
  ] as const satisfies readonly (readonly [string, (started: Started) => unknown])[])
    it(`redirects to an error page if the ${what} is unreachable`, async () => {
      const started = await start();
      await disconnect(started);
      const response = await started.browser.fetch('/auth/sign-in?returnTo=%2Fvouchers');
      expect(response.headers.get('location')).to.equal('/sign-in?problem=unavailable&returnTo=%2Fvouchers');
    });
});

describe('Expired token', () => {
  it('is refreshed once for many requests at several gateways', async () => {
    const started = await start(2);
    await signIn(started);
    await started.database.query({ text: "update sessions set tokens_expire_at = now() - interval '1 s'" });
    const browsers = started.urls.map((url) => started.browser.at(url));
    const all = await Promise.all(
      Array.from({ length: 20 }, async (_, n) => echoed(await (browsers[n % 2] as Browser).fetch('/api/orders'))),
    );
    expect(new Set(all.map(({ headers }) => headers['authorization'])).size).to.equal(1);
    expect(started.provider.refreshed).to.have.length(1);
  });

  it('does not end the session if the provider receives too many requests', async () => {
    const started = await start();
    await signIn(started);
    await started.database.query({ text: "update sessions set tokens_expire_at = now() + interval '20 s'" });
    started.provider.rejectRequests();
    expect(await started.browser.user()).to.deep.include({ id: 'ann' });
  });

  it('is refreshed at a provider that did not grant every scope', async () => {
    const started = await start(1, { OIDC_SCOPE: 'openid unknown' });
    await signIn(started);
    await started.database.query({ text: "update sessions set tokens_expire_at = now() - interval '1 s'" });
    expect(await started.browser.user()).to.deep.include({ id: 'ann' });
    expect(started.provider.refreshed).to.have.length(1);
  });

  it('ends the session if the provider rejects the refresh token', async () => {
    const started = await start();
    await signIn(started);
    await started.database.query({ text: "update sessions set tokens_expire_at = now() - interval '1 s'" });
    await useRefreshToken(started);
    expect((await echoed(await started.browser.fetch('/api/orders'))).headers).to.not.have.any.keys('authorization');
    expect(await started.database.query({ text: 'select 1 from sessions' })).to.deep.equal([]);
  });
});

/** Uses the refresh token, which the provider accepts once, and restores it in the session. */
const useRefreshToken = async ({ browser, database, provider }: Started): Promise<void> => {
  const [before] = await database.query<{ tokens: Buffer }>({ text: 'select tokens from sessions' });
  await browser.fetch('/api/orders');
  expect(provider.refreshed).to.have.length(1);
  await database.query({
    text: "update sessions set tokens = $1, tokens_expire_at = now() - interval '1 s'",
    values: [before?.tokens],
  });
};
