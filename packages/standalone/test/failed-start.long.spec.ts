import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { promisify } from 'node:util';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { type Environment, eventually, mainOf, type Program, startProgram } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';

const trustAdvice = 'self.signed certificate.*NODE_EXTRA_CA_CERTS';
const warnings = {
  database: new RegExp(`DATABASE_URL.*${trustAdvice}`),
  broker: /certificate is not trusted.*cacertfile/,
  provider: new RegExp(`OIDC_ISSUER.*${trustAdvice}`),
};

const forTokens = ['AUTH_MODE', 'OIDC_ISSUER', 'OIDC_AUDIENCE'];
const forPayments = ['IDEMPOTENCY_SECRET', 'PAYMENT_GATEWAY', 'STRIPE_SECRET_KEY', 'STRIPE_WEBHOOK_SECRET', 'CARD_ENTRY'];
const upstreams = ['ORDER_URL', 'PAYMENT_URL', 'VOUCHER_URL', 'EVENT_STORE_URL', 'OPERATIONS_URL'];

// The webhook service is built like any added service. The console keeps running without a database, so that it can report that.
const programs = [
  {
    name: 'payment-service',
    needs: ['DATABASE_URL', 'AMQP_URL', ...forTokens, ...forPayments],
    waitsFor: ['broker', 'provider'],
  },
  { name: 'webhook', needs: ['DATABASE_URL', 'AMQP_URL', 'WEBHOOK_SECRET'], waitsFor: ['broker'] },
  { name: 'gateway', needs: ['DATABASE_URL', ...upstreams, ...forTokens], waitsFor: ['provider'] },
  { name: 'operations', needs: ['DATABASE_URL', 'AMQP_URL', ...forTokens], waitsFor: ['database', 'broker', 'provider'] },
  {
    name: 'standalone',
    needs: ['DATABASE_URL', 'DATA_DIR', 'ORDER_PLACEMENT', 'FULFILMENT', ...forTokens, ...forPayments, 'WEBHOOK_SECRET'],
    waitsFor: ['broker', 'provider'],
  },
] as const;

const prefix = 'failed_start';

describe('A start that fails', function () {
  this.timeout(120_000);
  const ends: (() => unknown)[] = [];
  let directory: string;
  let settings: Environment;
  let untrustedDatabase: string;
  let program: Program | undefined;

  const listen = async (onConnection: (socket: Socket) => void): Promise<number> => {
    const server = createServer((socket) => onConnection(socket.on('error', ignore))).listen(0, '127.0.0.1');
    ends.push(() => server.close());
    await once(server, 'listening');
    return (server.address() as AddressInfo).port;
  };
  const start = (name: string, env: Environment, ...args: readonly string[]): Program => {
    program = startProgram(mainOf(name), env, args);
    return program;
  };

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'ordermill-failed-start-'));
    ends.push(() => rm(directory, { recursive: true }), dropDatabases);
    const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout key.pem -out ca.pem';
    await promisify(execFile)('openssl', request.split(' '), { cwd: directory });
    const tls = {
      isServer: true,
      key: await readFile(join(directory, 'key.pem')),
      cert: await readFile(join(directory, 'ca.pem')),
    };
    const beginTls = (socket: Socket): TLSSocket => new TLSSocket(socket, tls).on('error', ignore);
    const untrusted = `localhost:${await listen(beginTls)}`;
    const databasePort = await listen((socket) => {
      socket.once('data', () => {
        socket.write('S'); // PostgreSQL's consent to TLS
        const secure = beginTls(socket);
        secure.once('data', () => secure.end(refusedLogin));
      });
    });
    untrustedDatabase = `postgres://shop:hunter2@localhost:${databasePort}/postgres?sslmode=verify-full`;
    settings = {
      ...Object.fromEntries([...upstreams, 'WEBHOOK_URL', 'OIDC_ISSUER'].map((name) => [name, `https://${untrusted}`])),
      PORT: '0',
      DATABASE_URL: testServerUrl(),
      DATABASE_PREFIX: prefix,
      AMQP_URL: `amqps://shop:hunter2@${untrusted}`,
      AUTH_MODE: 'oidc',
      OIDC_AUDIENCE: 'shop',
      WEBHOOK_SECRET: 'whsec_c2VjcmV0',
    };
  });

  afterEach(async () => {
    program?.child.kill('SIGKILL');
    await program?.exited;
  });

  after(async () => {
    for (const end of ends) await end();
  });

  const expectExit = async ({ exited, stderr }: Program, message: RegExp): Promise<void> => {
    expect(await exited, stderr()).to.equal(1);
    expect(stderr())
      .to.match(message)
      .and.not.match(/^ +at |hunter2/m);
  };

  for (const { name, needs, waitsFor } of programs) {
    it(`of ${name} names all settings that production needs`, async () => {
      const { exited, stderr } = start(name, { NODE_ENV: 'production', WEBHOOK_URL: settings['WEBHOOK_URL'] ?? '' });
      expect(await exited).to.equal(1);
      expect(stderr().match(/[A-Z_]+/g), stderr()).to.include.members([...needs]);
    });

    const waitsForDatabase = waitsFor[0] === 'database';
    it(`of ${name} keeps trying its untrusted ${waitsFor.join(' and ')}, and says why`, async () => {
      const { child, exited, stderr } = start(name, {
        ...settings,
        ...(waitsForDatabase && { DATABASE_URL: untrustedDatabase }),
      });
      await eventually(() => {
        const lines = stderr().split('\n');
        for (const server of waitsFor)
          expect(
            lines.filter((line) => warnings[server].test(line)),
            `${server}: ${stderr()}`,
          ).to.not.deep.equal([]);
      });
      child.kill('SIGTERM');
      expect(await exited, stderr()).to.equal(0);
      expect(stderr()).to.not.contain('hunter2');
    });

    if (!waitsForDatabase)
      it(`of ${name} ends if its database is not trusted`, () =>
        expectExit(start(name, { ...settings, DATABASE_URL: untrustedDatabase }), warnings.database));
  }

  it('gets as far as the login with the private CA, and gives the reason of the server', () => {
    const env = { ...settings, DATABASE_URL: untrustedDatabase, NODE_EXTRA_CA_CERTS: join(directory, 'ca.pem') };
    return expectExit(start('gateway', env), /^DATABASE_URL: .*the plan has expired/m);
  });

  it('names a database that the user cannot migrate', async () => {
    await dropDatabases();
    await query(`create role ${prefix} login password 'hunter2'`);
    await query(`create database ${prefix}_voucher`);
    await query('revoke create on schema public from public', `${prefix}_voucher`);
    const { href } = Object.assign(new URL(testServerUrl()), { username: prefix, password: 'hunter2' });
    await expectExit(
      start('voucher-service', { ...settings, DATABASE_URL: href }),
      /^DATABASE_URL: .*voucher.*permission denied/m,
    );
  });

  for (const [name, args, code] of [
    ['payment-service', [], 0],
    ['standalone', [], 0],
    ['payment-service', ['--migrate'], 1],
    ['standalone', ['--migrate'], 1],
  ] as const)
    it(`of ${[name, ...args].join(' ')} ends with ${code} at SIGTERM while a statement gets no answer`, async () => {
      const port = await listen((socket) => {
        socket.once('data', () => {
          socket.once('data', () => child.kill('SIGTERM')).write(acceptedLogin);
        });
      });
      const { child, exited, stderr } = start(
        name,
        { ...settings, DATABASE_URL: `postgres://shop@127.0.0.1:${port}/postgres` },
        ...args,
      );
      expect(await exited, stderr()).to.equal(code);
    });
});

const ignore = (): void => undefined;

/** A short message of PostgreSQL's protocol. */
const message = (type: string, body: string): string => `${type}\0\0\0${String.fromCodePoint(body.length + 4)}${body}`;
const acceptedLogin = message('R', '\0\0\0\0') + message('Z', 'I');
const refusedLogin = message('E', 'SFATAL\0CXX000\0Mthe plan has expired\0\0');

const query = async (text: string, database = 'postgres'): Promise<readonly { name: string }[]> => {
  const client = new pg.Client(new URL(`/${database}`, testServerUrl()).href);
  await client.connect();
  try {
    return (await client.query<{ name: string }>(text)).rows;
  } finally {
    await client.end();
  }
};

const dropDatabases = async (): Promise<void> => {
  for (const { name } of await query(`select datname as name from pg_database where starts_with(datname, '${prefix}_')`))
    await query(`drop database ${pg.escapeIdentifier(name)} with (force)`);
  await query(`drop role if exists ${prefix}`);
};
