import { text } from 'node:stream/consumers';
import { expect } from 'chai';
import { ProviderRefusal } from '../../src/oidc/failures.js';
import { Provider } from '../../src/oidc/provider.js';
import { listening } from '../support/servers.js';

type Method = 'basic' | 'post';
type Answer = readonly [status: number, body: object, headers?: Readonly<Record<string, string>>];
/** With `withScope`, a request that has a scope gets that answer instead. */
type Answers = Readonly<Record<Method, Answer> & { withScope?: Answer }>;

const granted: Answer = [200, { token_type: 'Bearer', access_token: 'new' }];
const invalidClient: Answer = [401, { error: 'invalid_client' }];

/** A provider that lists both methods, and gives each its own answer. */
const start = async (answers: Answers, ofRevocation = answers) => {
  const methods: Method[] = [];
  const scopes: (string | null)[] = [];
  const issuer: string = await listening((request, response) => {
    const send = ([status, body, headers]: Answer): void =>
      void response.writeHead(status, { 'Content-Type': 'application/json', ...headers }).end(JSON.stringify(body));
    if (request.method === 'GET') {
      const endpoints = {
        token_endpoint: `${issuer}/token`,
        revocation_endpoint: `${issuer}/revoke`,
        end_session_endpoint: `${issuer}/logout`,
      };
      send([200, { issuer, ...endpoints, token_endpoint_auth_methods_supported: ['client_secret_basic', 'client_secret_post'] }]);
      return;
    }
    const method = request.headers.authorization === `Basic ${btoa('my-shop:hunter_2%2B')}` ? 'basic' : 'post';
    methods.push(method);
    const chosen = request.url === '/token' ? answers : ofRevocation;
    void text(request).then((form) => {
      const scope = new URLSearchParams(form).get('scope');
      scopes.push(scope);
      return send(scope !== null && chosen.withScope ? chosen.withScope : chosen[method]);
    });
  });
  const options = { issuer, clientId: 'my-shop', clientSecret: 'hunter_2+', scope: 'openid', parameters: '' };
  const provider = new Provider({ ...options, callbackUrl: 'http://localhost:8000/auth/callback' });
  return { provider, methods, scopes, refresh: () => provider.refresh('old-token').catch((error: unknown) => error) };
};

describe('The client at an OpenID provider', () => {
  it('sends its secret in the body if that works', async () => {
    const { refresh, methods } = await start({ post: granted, basic: invalidClient });
    expect(await refresh()).to.include({ access_token: 'new' });
    expect(methods).to.deep.equal(['post']);
  });

  const refusals: Readonly<Record<string, Answer>> = {
    invalid_client: [400, { error: 'invalid_client' }],
    unauthorized_client: [400, { error: 'unauthorized_client' }],
    'a challenge': [401, {}, { 'WWW-Authenticate': 'Basic realm="id"' }],
    'a bare 403': [403, {}],
  };
  for (const [name, post] of Object.entries(refusals))
    it(`switches to Basic after ${name}, and stays with it`, async () => {
      const { refresh, methods } = await start({ post, basic: granted });
      expect(await refresh()).to.include({ access_token: 'new' });
      await refresh();
      expect(methods).to.deep.equal(['post', 'basic', 'basic']);
    });

  it('stays with Basic if the first attempt used up the grant, and gives both answers because the secret may be wrong', async () => {
    const { refresh, methods } = await start({ post: invalidClient, basic: [400, { error: 'invalid_grant' }] });
    expect(String(await refresh())).to.match(/invalid_client; check .*OIDC_CLIENT_SECRET.*invalid_grant/);
    await refresh();
    expect(methods).to.deep.equal(['post', 'basic', 'basic']);
  });

  it('keeps its method for tokens if only a revocation needs the other', async () => {
    const ofTokens = { post: granted, basic: [400, { error: 'invalid_request' }] } as const;
    const { provider, refresh } = await start(ofTokens, { post: invalidClient, basic: [200, {}] });
    await provider.revoke('old-token');
    expect(await refresh()).to.include({ access_token: 'new' });
  });

  it('reports an outage during the second attempt as an outage, so that the session stays', async () => {
    const { refresh } = await start({ post: invalidClient, basic: [502, {}] });
    expect(await refresh()).to.nested.include({ kind: 'unavailable', 'cause.message': 'the provider answered 502' });
  });

  it('names the settings if both methods are refused', async () => {
    const body = { error: 'invalid_client', error_description: 'hunter_2+ has expired' };
    const { refresh } = await start({ post: [401, body, { 'WWW-Authenticate': 'Basic realm="id"' }], basic: invalidClient });
    expect(await refresh())
      .to.be.instanceOf(ProviderRefusal)
      .and.include({
        message: 'the provider answered 401, invalid_client, [hidden] has expired; check OIDC_CLIENT_ID and OIDC_CLIENT_SECRET',
      });
  });

  it('sends a refused token only once, and gives the reason without the token', async () => {
    const { refresh, methods } = await start({
      post: [403, { error: 'invalid_grant', error_description: 'old-token was revoked' }],
      basic: granted,
    });
    expect(await refresh()).to.include({ message: 'the provider answered 403, invalid_grant, [hidden] was revoked' });
    expect(methods).to.deep.equal(['post']);
  });

  it('repeats a refresh with the scope if the provider needs one, as Entra ID does', async () => {
    const post: Answer = [400, { error: 'invalid_request', error_description: 'AADSTS90009' }];
    const { refresh, scopes } = await start({ post, basic: invalidClient, withScope: granted });
    expect(await refresh()).to.include({ access_token: 'new' });
    expect(scopes).to.deep.equal([null, 'openid']);
  });

  it('reports a refusal if the scope does not help', async () => {
    const { refresh, scopes } = await start({ post: [400, { error: 'invalid_request' }], basic: invalidClient });
    expect(await refresh()).to.be.instanceOf(ProviderRefusal);
    expect(scopes).to.have.length(2);
  });

  for (const [status, error] of [
    [400, 'temporarily_unavailable'],
    [400, 'server_error'],
    [400, 'slow_down'],
    [403, 'temporarily_unavailable'],
    [408, 'request_timeout'],
  ] as const)
    it(`reports ${status} ${error} as an outage, so that the session stays`, async () => {
      const { refresh, methods } = await start({ post: [status, { error }], basic: invalidClient });
      expect(await refresh()).to.include({ kind: 'unavailable' });
      expect(methods).to.deep.equal(['post']);
    });

  it('signs out with the parameters of the standard and of Amazon Cognito', async () => {
    const { provider } = await start({ post: granted, basic: granted });
    const { searchParams } = new URL((await provider.endSessionUrl('id-token')) ?? '');
    const home = 'http://localhost:8000/';
    expect(Object.fromEntries(searchParams)).to.deep.equal({
      client_id: 'my-shop',
      id_token_hint: 'id-token',
      post_logout_redirect_uri: home,
      logout_uri: home,
    });
  });
});
