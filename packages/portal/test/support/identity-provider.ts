import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { freePort } from '@ordermill/testbed';
import { Provider } from 'oidc-provider';

const client = { id: 'portal', secret: 'secret-of-the-portal' };

const servers: Server[] = [];

after('close the identity providers', () => {
  for (const server of servers) {
    server.close();
    server.closeAllConnections();
  }
});

/** Starts an OpenID provider that accepts every login, and returns the environment of a shop that uses it. */
export const startIdentityProvider = async ({ hasOwnAudience = true } = {}) => {
  const audience = hasOwnAudience ? 'shop' : client.id;
  const port = await freePort();
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening');
  const shopPort = String(await freePort());
  const issuer = `http://localhost:${port}`;
  const shopUrl = `http://localhost:${shopPort}`;
  const provider = new Provider(issuer, {
    clients: [
      {
        client_id: client.id,
        client_secret: client.secret,
        redirect_uris: [`${shopUrl}/auth/callback`],
        post_logout_redirect_uris: [`${shopUrl}/`],
        grant_types: ['authorization_code', 'refresh_token'],
      },
    ],
    cookies: { keys: ['for tests'] },
    claims: { openid: ['sub', 'name'] },
    findAccount: (_ctx, id) => ({ accountId: id, claims: () => ({ sub: id, name: `Name of ${id}` }) }),
    conformIdTokenClaims: false,
    features: {
      resourceIndicators: {
        enabled: true,
        defaultResource: () => 'urn:shop',
        useGrantedResource: () => true,
        getResourceServerInfo: () => ({ scope: '', audience, accessTokenFormat: 'jwt', accessTokenTTL: 600 }),
      },
    },
  });
  const handle = provider.callback();
  server.on('request', (request, response) => void handle(request, response));
  servers.push(server);
  const env = {
    AUTH_MODE: 'oidc',
    PORT: shopPort,
    PUBLIC_URL: shopUrl,
    OIDC_ISSUER: issuer,
    OIDC_AUDIENCE: audience,
    OIDC_CLIENT_ID: client.id,
    OIDC_CLIENT_SECRET: client.secret,
  };
  return { issuer, env };
};
