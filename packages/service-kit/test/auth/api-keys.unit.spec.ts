import { createHash } from 'node:crypto';
import { type Authenticator, type Environment, readEnvironment } from '@ordermill/http-kit';
import { expect } from 'chai';
import { authSettings, createAuthenticator } from '../../src/auth/settings.js';

const digestOf = (key: string): string => createHash('sha256').update(key).digest('hex');

const modes = {
  static: { AUTH_STATIC_TOKENS: 'omk_token=ann' },
  oidc: { AUTH_MODE: 'oidc', OIDC_ISSUER: 'https://id.example.org', OIDC_AUDIENCE: 'shop' },
};

const authenticatorOf = (keys: string, env: Environment = modes.static): Authenticator =>
  createAuthenticator(readEnvironment({ ...env, API_KEYS: keys }, authSettings));

describe('API keys', () => {
  const entry = `shop:storefront:${digestOf('omk_old')}`;

  for (const [mode, env] of Object.entries(modes))
    it(`act as key:NAME with AUTH_MODE=${mode}, also two of one name`, async () => {
      const authenticator = authenticatorOf(`${entry},\r\n shop: Storefront :${digestOf('omk_new').toUpperCase()},`, env);
      for (const key of ['omk_old', 'omk_new'])
        expect(await authenticator.authenticate(key)).to.deep.equal({ userId: 'key:shop', roles: ['storefront'] });
      for (const wrong of ['omk_other', digestOf('omk_old'), entry])
        expect(await authenticator.authenticate(wrong)).to.equal(undefined);
    });

  it('leave other tokens working', async () => {
    expect(await authenticatorOf(entry).authenticate('omk_token')).to.include({ userId: 'ann' });
  });

  for (const [second, cause] of [
    ['omk_secret', 'entry 2 must be name:role:sha256'],
    ['a b:admin:omk_secret', 'the name in entry 2'],
    ['till:boss:omk_secret', 'the role in entry 2'],
    ['till:admin:omk_secret', 'not with the key'],
    [`till:admin:${digestOf('omk_old')}`, 'same key'],
  ] as const)
    it(`are refused without showing the entry: ${cause}`, () => {
      expect(() => authenticatorOf(`${entry},${second}`))
        .to.throw(cause)
        .with.property('message')
        .that.does.not.contain('omk_secret');
    });
});
