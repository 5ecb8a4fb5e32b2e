import { checkEnvironment, ConfigurationError, type Environment, readEnvironment } from '@ordermill/http-kit';
import { expect } from 'chai';
import pg from 'pg';
import { z } from 'zod';
import { authSettings } from '../../src/auth/settings.js';
import {
  idempotencySettings,
  listenSettings,
  retentionSettings,
  runnerSettings,
  wakeupSettings,
} from '../../src/config/settings.js';

const servers = { DATABASE_URL: 'postgres://localhost/postgres', AMQP_URL: 'amqp://localhost' };

describe('readEnvironment', () => {
  it('returns defaults for variables that are unset or empty', () => {
    expect(readEnvironment({ PORT: '' }, listenSettings)).to.deep.equal({ HOST: '127.0.0.1', PORT: 8000 });
    expect(readEnvironment({ PORT: '0', HOST: '::' }, listenSettings)).to.deep.equal({ HOST: '::', PORT: 0 });
  });

  it('ignores spaces, line ends and byte-order marks around names and values', () => {
    const env = { '\uFEFFHOST': '::\r', PORT: ' 80\u00A0', LOG_LEVEL: ' ', ...servers };
    expect(readEnvironment(env, runnerSettings)).to.include({ HOST: '::', PORT: 80, LOG_LEVEL: 'info' });
  });

  it('takes a decimal comma in days', () => {
    expect(readEnvironment({ REDRIVE_WINDOW_DAYS: '0,5' }, retentionSettings)).to.include({ REDRIVE_WINDOW_DAYS: 0.5 });
  });

  it('knows production in any spelling, and keeps the key of stored fingerprints as it is', () => {
    const settings = readEnvironment({ NODE_ENV: 'Production\r', IDEMPOTENCY_SECRET: 'key\n' }, idempotencySettings);
    expect(settings).to.deep.equal({ NODE_ENV: 'production', IDEMPOTENCY_SECRET: 'key\n' });
  });

  it('accepts several brokers of one cluster', () => {
    const env = { ...servers, AMQP_URL: 'amqp://a:5672, amqps://b' };
    expect(readEnvironment(env, runnerSettings).AMQP_URL).to.deep.equal(['amqp://a:5672', 'amqps://b']);
  });

  for (const [name, bad] of Object.entries({
    PORT: ['x', '-1', '65536', '80.5', '0x50', '80 80'],
    DATABASE_URL: ['x', 'mysql://localhost', 'localhost:5432'],
    AMQP_URL: ['x', 'http://localhost', 'amqp://a,x', 'amqp://a,'],
    LOG_LEVEL: ['loud', 'in fo'],
  }))
    for (const value of bad)
      it(`rejects ${name}=${value}, with the name and the expected value`, () => {
        const [problem, ...others] = problemsOf({ ...servers, [name]: value }, runnerSettings);
        const given = name.endsWith('_URL') ? 'the value given is not shown' : `"${value}" was given`;
        expect(problem)
          .to.match(new RegExp(`^${name}: must be .+; `))
          .and.to.contain(given);
        expect(others).to.deep.equal([]);
      });

  it('lists every invalid variable of all schemas once', () => {
    const own = z.object({ VOUCHER_VALUE: z.string().regex(/^\d+$/, 'must be a number') });
    const problems = problemsOf(
      { PORT: 'x', VOUCHER_VALUE: 'y', AUTH_MODE: 'none' },
      runnerSettings,
      authSettings,
      own,
      listenSettings,
    );
    const names = problems.map((problem) => problem.split(':')[0]);
    expect(names).to.have.members(['PORT', 'DATABASE_URL', 'AMQP_URL', 'AUTH_MODE', 'VOUCHER_VALUE']);
    expect(problems.find((problem) => problem.startsWith('AMQP_URL'))).to.contain('it is not set');
  });

  it('never shows a password, even of a malformed URL', () => {
    for (const password of ['hunter2', 'hunter/2', 'hunter#2', 'hunter?2', '12/hunter', '@/hunter', 'hunter%2'])
      for (const url of [`mysql://user:${password}@host`, `amqp:/user:${password}@host,x`, `user:${password}@host`]) {
        const problems = problemsOf({ DATABASE_URL: url, AMQP_URL: url }, runnerSettings);
        expect(problems, url).to.have.length(2);
        expect(problems.join(), url).to.not.contain('hunter');
      }
  });

  it('rejects a URL whose password a driver would read as the host', () => {
    const env = { DATABASE_URL: 'postgres://user:12/34@host/db', AMQP_URL: 'amqp://user:12#34@host' };
    expect(problemsOf(env, runnerSettings)).to.have.length(2);
    expect(
      problemsOf({ DATABASE_URL: 'postgres://user:12%2F34@host/db', AMQP_URL: 'amqp://u:%23@host/v' }, runnerSettings),
    ).to.deep.equal([]);
  });

  for (const [url, meant] of Object.entries({
    'postgres://ada:secret@/shop?host=/cloudsql/a:b:c': { host: '/cloudsql/a:b:c', password: 'secret', database: 'shop' },
    'postgresql://ada@:5433?host=/run/postgresql': { host: '/run/postgresql', port: 5433, user: 'ada' },
    'postgres:///shop?host=/run/postgresql&user=ada@project.iam': { host: '/run/postgresql', user: 'ada@project.iam' },
    'postgres://ada@%2Frun%2Fpostgresql/shop': { host: '/run/postgresql' },
    'postgres://ada:100%@db/shop': { password: '100%' },
    'postgres://a%da:%zz%2F%be%40%4@db/shop': { user: 'a%da', password: '%zz/%be@%4' },
    'postgres://ada:%C3%A4%25 %2F@db/shop\r': { password: 'ä% /', database: 'shop' },
    'postgres://ada:a@b&user=c@db/shop': { password: 'a@b&user=c', host: 'db' },
  }))
    it(`accepts the database URL ${JSON.stringify(url)}`, () => {
      const { DATABASE_URL } = readEnvironment({ ...servers, DATABASE_URL: url }, runnerSettings);
      expect(new pg.Client(new URL(DATABASE_URL).href)).to.include(meant);
      for (const DATABASE_LISTEN_URL of [url, DATABASE_URL])
        expect(readEnvironment({ DATABASE_LISTEN_URL }, wakeupSettings).DATABASE_LISTEN_URL).to.equal(DATABASE_URL);
    });

  // With `{}` or `true`, Node.js checks the certificate and the host name against its own CAs.
  for (const [parameters, ssl] of Object.entries({
    'sslmode=verify-full&sslrootcert=system': {},
    'sslrootcert=system': {},
    'sslrootcert=system&sslmode=no-verify': {},
    'uselibpqcompat=true&sslmode=require&sslrootcert=system': {},
    'requiressl=1': true,
    'requiressl=0': false,
    'ssl=require&sslmode=verify-full&channel_binding=require': {},
  }))
    it(`gives the driver the TLS settings for ${parameters}`, () => {
      const { DATABASE_URL } = readEnvironment({ ...servers, DATABASE_URL: `postgres://db/shop?${parameters}` }, runnerSettings);
      expect(new pg.Client(DATABASE_URL).ssl).to.deep.equal(ssl);
    });

  for (const [url, cause] of Object.entries({
    "'postgres://db/shop'": 'remove the quotes',
    'jdbc:postgresql://db/shop': 'does not begin with postgres://',
    'postgres://ada:1?a=b@db/shop': 'in a password',
    'postgres://ada:secret@/shop': 'needs one host',
    'postgres://one:5432,two:5432/shop': 'needs one host',
    'postgres://db/shop?ssl=false': 'replace the parameter ssl',
    'postgres://db/shop?ssl=require': 'replace the parameter ssl',
    'postgres://db/shop?sslkey=client.key&sslpassword=secret': 'sslpassword is not supported',
  }))
    it(`says what is wrong with the database URL ${url}`, () => {
      expect(problemsOf({ ...servers, DATABASE_URL: url }, runnerSettings).join()).to.contain(cause);
    });

  it('requires IDEMPOTENCY_SECRET in production', () => {
    const production = { NODE_ENV: 'production' };
    expect(problemsOf(production, idempotencySettings)[0]).to.match(/^IDEMPOTENCY_SECRET: must be a random text/);
    for (const env of [{}, { ...production, IDEMPOTENCY_SECRET: 'x' }])
      expect(problemsOf(env, idempotencySettings)).to.deep.equal([]);
  });
});

describe('retentionSettings', () => {
  it('keeps the inbox for 30 days and allows redrives for 14', () => {
    expect(readEnvironment({}, retentionSettings)).to.deep.equal({ INBOX_RETENTION_DAYS: 30, REDRIVE_WINDOW_DAYS: 14 });
  });

  it('rejects an inbox retention that ends before the redrive window', () => {
    const env = { INBOX_RETENTION_DAYS: '14', REDRIVE_WINDOW_DAYS: '14' };
    expect(() => readEnvironment(env, retentionSettings)).to.throw(
      /INBOX_RETENTION_DAYS: must be more than REDRIVE_WINDOW_DAYS plus all retries/,
    );
  });

  it('rejects an inbox retention that ends before the last retry', () => {
    const env = { INBOX_RETENTION_DAYS: '1.0005', REDRIVE_WINDOW_DAYS: '1' };
    expect(() => readEnvironment(env, retentionSettings)).to.throw(/INBOX_RETENTION_DAYS/);
  });

  for (const value of ['0', '-1', 'a month', '1e3', '12345', '1,000'])
    it(`rejects "${value}" days`, () => {
      expect(() => readEnvironment({ INBOX_RETENTION_DAYS: value }, retentionSettings)).to.throw(
        /INBOX_RETENTION_DAYS: must be a number of days/,
      );
    });
});

describe('authSettings', () => {
  const tokens = (value: string) => {
    const settings = readEnvironment({ AUTH_STATIC_TOKENS: value }, authSettings);
    return settings.mode === 'static' ? settings.tokens : [];
  };

  it('reads tokens with users and roles', () => {
    expect(tokens('t1=demo,t2=admin:admin, dG9rZW4==ann@example.org')).to.deep.equal([
      { token: 't1', principal: { userId: 'demo', roles: [] } },
      { token: 't2', principal: { userId: 'admin', roles: ['admin'] } },
      { token: 'dG9rZW4=', principal: { userId: 'ann@example.org', roles: [] } },
    ]);
  });

  for (const bad of [
    'x',
    '=demo',
    't=',
    't=demo:',
    't=a:b:c',
    't=demo,',
    't=demo,,u=x',
    'a b=demo',
    't=a,t=b',
    `t=${'x'.repeat(256)}`,
  ])
    it(`rejects the tokens "${bad.slice(0, 20)}" without showing them`, () => {
      const [problem] = problemsOf({ AUTH_STATIC_TOKENS: bad }, authSettings);
      expect(problem).to.match(/^AUTH_STATIC_TOKENS: must .*; the value given is not shown$/);
    });

  it('names the malformed entry', () => {
    expect(problemsOf({ AUTH_STATIC_TOKENS: 'a=b,c' }, authSettings)[0]).to.contain('entry 2');
  });

  it('requires a token, and rejects static tokens in production', () => {
    expect(problemsOf({}, authSettings)[0]).to.match(/^AUTH_STATIC_TOKENS: must be token=user/);
    const names = problemsOf({ NODE_ENV: 'production' }, authSettings).map((problem) => problem.split(':')[0]);
    expect(names).to.deep.equal(['AUTH_MODE', 'OIDC_ISSUER', 'OIDC_AUDIENCE']);
    expect(problemsOf({ NODE_ENV: 'production', AUTH_STATIC_TOKENS: 't=u' }, authSettings)[0]).to.match(
      /^AUTH_MODE: must not be static.*NODE_ENV is production/,
    );
  });

  it('rejects static tokens where other machines can connect, unless ALLOW_STATIC_AUTH is set', () => {
    const at = (HOST: string, more = {}) => problemsOf({ AUTH_STATIC_TOKENS: 't=u', HOST, ...more }, authSettings);
    for (const host of ['127.0.0.1', '127.1.2.3', '::1', 'localhost']) expect(at(host), host).to.deep.equal([]);
    for (const host of ['0.0.0.0', '::', '192.168.1.5', 'shop.example', 'localhost.example'])
      expect(at(host)[0], host).to.match(/^AUTH_MODE: must not be static.*HOST is.*ALLOW_STATIC_AUTH=true/);
    expect(at('0.0.0.0', { ALLOW_STATIC_AUTH: 'true' })).to.deep.equal([]);
    expect(at('0.0.0.0', { ALLOW_STATIC_AUTH: 'true', NODE_ENV: 'production' })[0]).to.match(/^AUTH_MODE: must not be static/);
  });

  it('rejects static tokens at a public address, unless ALLOW_STATIC_AUTH is set', () => {
    const at = (PUBLIC_URL: string, more = {}) => problemsOf({ AUTH_STATIC_TOKENS: 't=u', PUBLIC_URL, ...more }, authSettings);
    for (const url of ['http://localhost:8000', 'http://127.0.0.1', 'http://[::1]:80', 'https://shop.localhost', '/of-a-host'])
      expect(at(url), url).to.deep.equal([]);
    for (const url of [
      'https://shop.example',
      'HTTPS://localhost.example/',
      'https://192.168.1.5',
      'https://localhost@shop.example',
    ])
      expect(at(url)[0], url).to.match(/^AUTH_MODE: must not be static.*PUBLIC_URL names.*ALLOW_STATIC_AUTH=true/);
    expect(at('https://shop.example', { ALLOW_STATIC_AUTH: 'true' })).to.deep.equal([]);
  });

  it('requires an HTTPS issuer and an audience for oidc, and no static token', () => {
    const oidc = { AUTH_MODE: 'oidc', OIDC_ISSUER: 'https://accounts.google.com', OIDC_AUDIENCE: 'shop' };
    expect(readEnvironment({ ...oidc, NODE_ENV: 'production' }, authSettings)).to.deep.equal({
      mode: 'oidc',
      issuer: 'https://accounts.google.com',
      audience: 'shop',
      rolesClaim: 'roles',
      adminRole: 'admin',
    });
    const names = problemsOf({ AUTH_MODE: 'oidc' }, authSettings).map((problem) => problem.split(':')[0]);
    expect(names).to.deep.equal(['OIDC_ISSUER', 'OIDC_AUDIENCE']);
    for (const issuer of ['http://localhost:4000', 'http://127.0.0.1/realms/shop', 'http://[::1]:4000'])
      expect(problemsOf({ ...oidc, OIDC_ISSUER: issuer }, authSettings), issuer).to.deep.equal([]);
    for (const issuer of [
      'http://accounts.example',
      'accounts.google.com',
      'https://a.example?x=1',
      'http://localhost.evil.example',
    ])
      expect(problemsOf({ ...oidc, OIDC_ISSUER: issuer }, authSettings).join(), issuer).to.match(/^OIDC_ISSUER: must be/);
  });

  it('rejects an unknown mode', () => {
    expect(problemsOf({ AUTH_MODE: 'none', AUTH_STATIC_TOKENS: 't=u' }, authSettings)).to.deep.equal([
      'AUTH_MODE: must be static, for development, or oidc; "none" was given',
    ]);
  });
});

/** The lines of the ConfigurationError, one for each invalid variable. */
const problemsOf = (env: Environment, ...schemas: z.ZodType[]): readonly string[] => {
  try {
    checkEnvironment(env, schemas);
  } catch (error) {
    if (error instanceof ConfigurationError) return error.problems;
    throw error;
  }
  return [];
};
