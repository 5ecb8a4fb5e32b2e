import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect } from 'chai';
import { exportJWK, exportSPKI, generateKeyPair, SignJWT, UnsecuredJWT } from 'jose';
import { afterEach } from 'mocha';
import sinon from 'sinon';
import { OidcAuthenticator, rolesIn } from '../../src/auth/oidc.js';

type Provider = Awaited<ReturnType<typeof startProvider>>;

const authenticatorOf = ({ issuer }: Provider) =>
  new OidcAuthenticator({ issuer, audience: 'shop', rolesClaim: 'roles', adminRole: 'shop-admin' });

const stopClock = () => sinon.useFakeTimers({ now: Date.now(), toFake: ['Date'] });

const soon = (seconds: number): number => Math.floor(Date.now() / 1_000) + seconds;

const failureOf = (work: Promise<unknown>): Promise<unknown> =>
  work.then(
    () => undefined,
    (error: unknown) => error,
  );

describe('OidcAuthenticator', () => {
  it('returns the user, the roles of the configured claim and the expiry', async () => {
    const provider = await startProvider();
    const exp = soon(60);
    const token = await provider.sign({ roles: ['shop-admin', 'buyer', 'admin'], exp });
    expect(await authenticatorOf(provider).authenticate(token)).to.deep.equal({
      userId: 'ann',
      roles: ['admin', 'buyer'],
      expiresAt: new Date(exp * 1_000),
    });
  });

  it('returns name and email, but no email that is marked as not verified', async () => {
    const provider = await startProvider();
    const authenticator = authenticatorOf(provider);
    const claims = { name: 'Ann', email: 'ann@example.org' };
    expect(await authenticator.authenticate(await provider.sign(claims))).to.include(claims);
    const read = async (verified: unknown) =>
      authenticator.authenticate(await provider.sign({ ...claims, email_verified: verified }));
    for (const verified of [true, 'true']) expect(await read(verified)).to.include(claims);
    for (const verified of [false, 'false', 'False'])
      expect(await read(verified))
        .to.include({ name: 'Ann' })
        .and.not.have.property('email');
  });

  it('accepts a provider with a path in its issuer', async () => {
    const provider = await startProvider('/realms/shop');
    expect(await authenticatorOf(provider).authenticate(await provider.sign())).to.deep.include({ userId: 'ann' });
  });

  for (const alg of ['RS256', 'PS256', 'EdDSA'])
    it(`accepts ${alg} signatures`, async () => {
      const provider = await startProvider();
      await provider.rotate('other', alg);
      expect(await authenticatorOf(provider).authenticate(await provider.sign())).to.deep.include({ userId: 'ann' });
    });

  const forgeries: Readonly<Record<string, (provider: Provider) => Promise<string> | string>> = {
    'without a signature (alg: none)': ({ claims }) => new UnsecuredJWT(claims).encode(),
    'signed with the key of someone else': async ({ sign }) => sign({}, await makeKey('first')),
    'signed with the public key as a shared secret (HS256)': async ({ claims, publicKeyText }) =>
      new SignJWT(claims)
        .setProtectedHeader({ alg: 'HS256', kid: 'first' })
        .sign(new TextEncoder().encode(await publicKeyText())),
    'that names its own key URL': async ({ sign, issuer }) => {
      const key = await makeKey('own');
      return sign({}, key, { kid: 'own', jku: `${issuer}/keys` });
    },
    'with changed claims': async ({ sign }) => {
      const [header, , signature] = (await sign()).split('.');
      const [, payload] = (await sign({ sub: 'eve' })).split('.');
      return [header, payload, signature].join('.');
    },
    'for another audience': ({ sign }) => sign({ aud: 'bank' }),
    'for no audience': ({ sign }) => sign({ aud: undefined }),
    'from another issuer': ({ sign }) => sign({ iss: 'https://evil.example' }),
    'that has expired': ({ sign }) => sign({ exp: soon(-30) }),
    'without an expiry': ({ sign }) => sign({ exp: undefined }),
    'that is not valid yet': ({ sign }) => sign({ nbf: soon(60) }),
    'without a user': ({ sign }) => sign({ sub: undefined }),
    'with an empty user id': ({ sign }) => sign({ sub: '' }),
    'with a user id of 256 characters': ({ sign }) => sign({ sub: 'x'.repeat(256) }),
    'with a user id that PostgreSQL cannot store': ({ sign }) => sign({ sub: 'a\0b' }),
    'with the user id of an API key': ({ sign }) => sign({ sub: 'key:shop' }),
    'with the user id of a customer of the storefront': ({ sign }) => sign({ sub: 'storefront:7' }),
    'that is opaque': () => 'ya29.a0AfH6SMBx',
    'that is malformed': () => '..',
  };
  const expectedReasons: Readonly<Record<string, string>> = {
    'signed with the key of someone else': 'the signature cannot be verified',
    'for another audience': '"bank", which does not match OIDC_AUDIENCE',
    'for no audience': 'missing required "aud" claim',
    'from another issuer': 'does not match OIDC_ISSUER',
    'that has expired': 'has expired',
    'without a user': 'missing required "sub" claim',
    'with the user id of an API key': 'not begin with key:',
    'that is opaque': 'not a signed JWT',
  };
  for (const [what, forge] of Object.entries(forgeries))
    it(`rejects a token ${what}`, async () => {
      const provider = await startProvider();
      const authenticator = authenticatorOf(provider);
      const token = await forge(provider);
      const reasons: string[] = [];
      expect(await authenticator.authenticate(token, (reason) => void reasons.push(reason))).to.equal(undefined);
      expect(reasons).to.have.length(1);
      expect(reasons[0])
        .to.contain(expectedReasons[what] ?? '')
        .and.not.contain(token);
      expect(await authenticator.authenticate(await provider.sign())).to.deep.include({ userId: 'ann' });
    });
});

describe('The keys of an OpenID provider', () => {
  afterEach(() => sinon.restore());

  it('are fetched once for many requests', async () => {
    const provider = await startProvider();
    const authenticator = authenticatorOf(provider);
    const token = await provider.sign();
    await Promise.all(Array.from({ length: 20 }, () => authenticator.authenticate(token)));
    await authenticator.authenticate(token);
    expect(provider.requests).to.have.length(2);
  });

  it('can be replaced: the new key is accepted after the cooldown of 30 seconds, and the old one is not', async () => {
    const provider = await startProvider();
    const clock = stopClock();
    const authenticator = authenticatorOf(provider);
    const old = await provider.sign({ exp: soon(3_600) });
    expect(await authenticator.authenticate(old)).to.deep.include({ userId: 'ann' });
    await provider.rotate('second');
    clock.tick(30_000);
    expect(await authenticator.authenticate(await provider.sign())).to.deep.include({ userId: 'ann' });
    expect(await authenticator.authenticate(old)).to.equal(undefined);
  });

  it('are not fetched again for every token with an unknown key', async () => {
    const provider = await startProvider();
    const authenticator = authenticatorOf(provider);
    await authenticator.authenticate(await provider.sign());
    const unknown = await provider.sign({}, await makeKey('unknown'));
    for (let count = 0; count < 5; count += 1) expect(await authenticator.authenticate(unknown)).to.equal(undefined);
    expect(provider.requests).to.have.length(2);
  });

  it('stay valid while the provider is unavailable', async () => {
    const provider = await startProvider();
    const clock = stopClock();
    const authenticator = authenticatorOf(provider);
    const token = await provider.sign({ exp: soon(3_600) });
    await authenticator.authenticate(token);
    provider.fail();
    for (let count = 0; count < 3; count += 1) {
      clock.tick(600_001);
      expect(await authenticator.authenticate(token)).to.deep.include({ userId: 'ann' });
    }
  });

  it('cause identity_provider_unavailable when they were never fetched', async () => {
    const provider = await startProvider();
    provider.fail();
    const authenticator = authenticatorOf(provider);
    const token = await provider.sign();
    for (let count = 0; count < 3; count += 1)
      expect(await failureOf(authenticator.authenticate(token))).to.include({
        kind: 'unavailable',
        code: 'identity_provider_unavailable',
      });
    expect(provider.requests, 'requests within a second').to.have.length(1);
  });

  it('are not accepted from a provider with another issuer', async () => {
    const provider = await startProvider();
    const authenticator = authenticatorOf({ ...provider, issuer: `${provider.issuer}/` });
    const failure = await failureOf(authenticator.authenticate(await provider.sign()));
    expect(failure).to.include({ kind: 'unavailable' });
    expect(failure).to.have.property('message').that.contains(`"${provider.issuer}/"`).and.contains(`"${provider.issuer}"`);
  });
});

describe('rolesIn', () => {
  it('takes a list of admins, and email addresses in any letter case', () => {
    const isAdmin = (email: string): boolean =>
      rolesIn({ email, email_verified: true }, 'email', 'ann@example.org, Kim@Example.org,').includes('admin');
    const emails = ['ann@example.org', 'kim@example.org', 'nn@example.org', '\u212Aim@example.org', ''];
    expect(emails.filter(isAdmin)).to.deep.equal(['ann@example.org', 'kim@example.org']);
  });

  it('does not split the name of an LDAP group', () => {
    expect(rolesIn({ roles: 'cn=admins,dc=shop' }, 'roles', 'cn=admins,dc=shop')).to.deep.equal(['admin']);
    expect(rolesIn({ roles: 'dc=shop' }, 'roles', 'cn=admins,dc=shop')).to.deep.equal(['dc=shop']);
  });

  it('gives the role warehouse only to the roles that are named for it, and never to an admin', () => {
    const rolesOf = (...roles: string[]) => rolesIn({ roles }, 'roles', 'boss', 'packers, drivers');
    expect(rolesOf('drivers', 'buyer')).to.deep.equal(['warehouse', 'buyer']);
    expect(rolesOf('packers', 'boss')).to.deep.equal(['admin']);
    expect(rolesOf('warehouse')).to.deep.equal([]);
    expect(rolesIn({ roles: [''] }, 'roles', 'boss')).to.not.include('warehouse');
  });

  it('gives no role of an API key', () => {
    expect(rolesIn({ roles: ['warehouse', 'storefront'] }, 'roles', 'admin')).to.deep.equal([]);
  });

  for (const [claims, path, roles] of [
    [{ roles: ['admin', 'buyer'] }, 'roles', ['admin', 'buyer']],
    [{ roles: 'admin' }, 'roles', ['admin']],
    [{ realm_access: { roles: ['admin'] } }, 'realm_access.roles', ['admin']],
    [{ 'https://shop.example/roles': ['admin'] }, 'https://shop.example/roles', ['admin']],
    [{ roles: [7, null, 'buyer'] }, 'roles', ['buyer']],
    [{ roles: { admin: true } }, 'roles', []],
    [{}, 'realm_access.roles', []],
    [{ roles: 'administrator' }, 'roles', ['administrator']],
    [{}, 'constructor.name', []],
  ] as const)
    it(`reads ${JSON.stringify(roles)} at ${path} of ${JSON.stringify(claims)}`, () => {
      expect(rolesIn(claims, path, 'admin')).to.deep.equal(roles);
    });

  it('makes only the configured role an admin', () => {
    expect(rolesIn({ roles: ['admin'] }, 'roles', 'shop-admin')).to.deep.equal([]);
    expect(rolesIn({ roles: ['shop-admin'] }, 'roles', 'shop-admin')).to.deep.equal(['admin']);
  });

  it('accepts a verified e-mail address as a role', () => {
    const email = 'ann@example.org';
    const rolesWith = (verified: unknown) => rolesIn({ email, email_verified: verified }, 'email', email);
    for (const verified of [true, 'true', 'True']) expect(rolesWith(verified)).to.deep.equal(['admin']);
    for (const verified of [false, 'false', 'yes', 1, ['true']]) expect(rolesWith(verified)).to.deep.equal([]);
    expect(rolesIn({ email }, 'email', email)).to.deep.equal([]);
  });
});

const ends: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

const makeKey = async (kid: string, alg = 'ES256') => ({
  kid,
  alg,
  ...(await generateKeyPair(alg, { extractable: true })),
});

type Key = Awaited<ReturnType<typeof makeKey>>;

/** An OpenID provider with discovery and keys. It can replace its key and fail. */
const startProvider = async (path = '') => {
  let keys = [await makeKey('first')];
  let failing = false;
  const requests: string[] = [];
  const answerOf = async (url: string): Promise<object> =>
    url.endsWith('/keys')
      ? { keys: await Promise.all(keys.map(async ({ kid, alg, publicKey }) => ({ ...(await exportJWK(publicKey)), kid, alg }))) }
      : { issuer, jwks_uri: `${issuer}/keys` };
  const server = createServer((request, response) => {
    requests.push(request.url ?? '');
    if (failing) response.writeHead(500).end();
    else void answerOf(request.url ?? '').then((answer) => response.end(JSON.stringify(answer)));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  ends.push(() => {
    server.close();
    server.closeAllConnections();
  });
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
  const claims = { iss: issuer, aud: 'shop', sub: 'ann', exp: Math.floor(Date.now() / 1_000) + 300 };
  const sign = (changes: Readonly<Record<string, unknown>> = {}, key = keys[0] as Key, header = {}): Promise<string> =>
    new SignJWT({ ...claims, ...changes }).setProtectedHeader({ alg: key.alg, kid: key.kid, ...header }).sign(key.privateKey);
  return {
    issuer,
    requests,
    claims,
    sign,
    publicKeyText: () => exportSPKI((keys[0] as Key).publicKey),
    rotate: async (kid: string, alg?: string): Promise<void> => void (keys = [await makeKey(kid, alg)]),
    fail: () => void (failing = true),
  };
};
