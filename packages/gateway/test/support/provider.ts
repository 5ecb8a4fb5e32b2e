import { once } from 'node:events';
import { createServer } from 'node:http';
import { Provider } from 'oidc-provider';
import { Browser } from './gateways.js';
import { endAfterTest, urlOf } from './servers.js';

/** Starts an OpenID provider. Its access tokens have the audience `shop`, unless a test changes `accessTokens`. */
export const startProvider = async (publicUrl: string) => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const close = async (): Promise<void> => {
    if (!server.listening) return;
    server.close();
    server.closeAllConnections();
    await once(server, 'close');
  };
  endAfterTest(close);
  const issuer = urlOf(server);
  const roles: Record<string, string[]> = { root: ['admin'], packer: ['depot'] };
  const accessTokens: { audience: string; otherAudience?: string } = { audience: 'shop' };
  const provider = new Provider(issuer, {
    clients: [
      {
        client_id: 'portal',
        client_secret: 'portal-secret',
        redirect_uris: [`${publicUrl}/auth/callback`],
        post_logout_redirect_uris: [`${publicUrl}/`],
        grant_types: ['authorization_code', 'refresh_token'],
      },
    ],
    cookies: { keys: ['for tests'] },
    claims: { openid: ['sub', 'name'] },
    rotateRefreshToken: true,
    findAccount: (_ctx, id) => ({ accountId: id, claims: () => ({ sub: id, name: `Name of ${id}` }) }),
    extraTokenClaims: (_ctx, token) => ({ roles: 'accountId' in token ? roles[token.accountId] : undefined }),
    formats: {
      customizers: {
        jwt: (_ctx, _token, jwt) => {
          const { audience, otherAudience } = accessTokens;
          if (otherAudience !== undefined) jwt.payload['aud'] = [audience, otherAudience];
        },
      },
    },
    conformIdTokenClaims: false,
    issueRefreshToken: () => Promise.resolve(true),
    features: {
      revocation: { enabled: true },
      resourceIndicators: {
        enabled: true,
        defaultResource: () => 'urn:shop',
        useGrantedResource: () => true,
        getResourceServerInfo: () => ({
          scope: '',
          audience: accessTokens.audience,
          accessTokenFormat: 'jwt',
          accessTokenTTL: 600,
        }),
      },
    },
  });
  const refreshed: string[] = [];
  provider.on('grant.success', ({ oidc }) => {
    if (oidc.params?.['grant_type'] === 'refresh_token') refreshed.push(String(oidc.params['refresh_token']));
  });
  const revoked: string[] = [];
  provider.on('grant.revoked', (_ctx, grantId) => revoked.push(grantId));
  const handle = provider.callback();
  let isBusy = false;
  /** The OAuth errors with which the next requests for tokens are answered. */
  const tokenErrors: string[] = [];
  server.on('request', (request, response) => {
    const error = request.url === '/token' ? tokenErrors.shift() : undefined;
    if (error) return void response.writeHead(400, { 'Content-Type': 'application/json' }).end(JSON.stringify({ error }));
    if (!isBusy) return void handle(request, response);
    response.writeHead(429, { 'Content-Type': 'application/json' }).end('{"error":"too_many_requests"}');
  });
  const rejectRequests = (): void => void (isBusy = true);
  return { issuer, accessTokens, refreshed, revoked, tokenErrors, close, rejectRequests };
};

/** Signs in and consents at the provider. Returns the URL to which the provider sends the browser back. */
export const consentAt = async (url: string, issuer: string, login: string): Promise<URL> => {
  const browser = new Browser(issuer);
  let at = new URL(url);
  for (const prompt of ['login', 'consent', 'login', 'consent']) {
    while (at.origin === issuer && !at.pathname.startsWith('/interaction/')) {
      const response = await browser.fetch(at.href);
      at = new URL(response.headers.get('location') ?? `about:${response.status}`, at);
    }
    if (at.origin !== issuer) return at;
    const body = new URLSearchParams({ prompt, login, password: 'any' }).toString();
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    const response = await browser.fetch(at.href, { method: 'POST', headers, body });
    at = new URL(response.headers.get('location') ?? at.href, at);
  }
  return at;
};
