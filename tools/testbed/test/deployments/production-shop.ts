import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { chown, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { createServer, request } from 'node:https';
import { dirname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { expect } from 'chai';
import pg from 'pg';
import {
  type Environment,
  eventually,
  freePort,
  programOrSkip,
  repository,
  ShellCommand,
  startPgbouncer,
  startPostgres,
  temporaryDirectory,
} from '../../src/index.js';
import { npmSettings } from '../support/newcomer.js';
import { loadStripeSupport, oidcClient, serveOpenId } from '../support/providers.js';

export const publicUrl = 'https://shop.example.org';
export const owner = 'owner@example.org';

/** The layout of the installed package, with links to the finished build. */
const install = `
  mkdir -p package/dist node_modules/.bin
  cp -R "$CLONE/scripts" "$CLONE/package.json" "$CLONE/.env-cmdrc" package
  ln -s "$CLONE/node_modules" package
  ln -s "$CLONE/node_modules" package/dist
  chmod +x package/scripts/ordermill.mjs
  ln -s ../../package/scripts/ordermill.mjs node_modules/.bin/ordermill`;

const createCertificates = `
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=CA -keyout ca.key -out ca.pem
  openssl req -newkey rsa:2048 -nodes -subj /CN=localhost -keyout server.key -out server.csr
  echo subjectAltName=DNS:localhost,IP:127.0.0.1 > names
  openssl x509 -req -sha256 -in server.csr -CA ca.pem -CAkey ca.key -set_serial 1 -extfile names -out server.pem
  chmod a+r server.key server.pem`;

/** What a small hosting plan gives: a role that owns its databases, and may open no others. */
const rentDatabases = [
  `create role shop login password 'secret' connection limit 20`,
  'create database live owner shop',
  'create database restored owner shop',
  'revoke connect on database postgres, template1 from public',
];

export const backupGuide = 'operating/back-up-and-restore.md';

export type Closers = (() => unknown)[];
export type ProductionShop = Awaited<ReturnType<typeof installShop>>;

/** Installs a shop as the guide "Go live" says, but does not start it. The caller must run the `closers` in reverse order, also if this fails. */
export const installShop = async (test: Mocha.Context, closers: Closers) => {
  const rented = await rentServers(test, closers);
  const { cwd, run, stripe } = rented;
  await run(install, { CLONE: repository });
  const printed = await run(await readBlock('shop/go-live.md', 'keys new'));
  const [storefront = '', warehouse = '', admin = ''] = printed.match(/omk_\w+/g) ?? [];
  const keys = { storefront, warehouse, admin };
  const port = String(await freePort());
  const url = `http://127.0.0.1:${port}`;
  stripe.webhooks.shopUrl = url;
  const entries = printed.match(/\w+:\w+:\w{64}/g) ?? [];
  const settings = { ...rented.settings, PORT: port, API_KEYS: entries.join(','), IDEMPOTENCY_SECRET: 'a'.repeat(64) };

  const runWithSettings = (script: string, more?: Environment): Promise<string> =>
    run(`set -a; . ./shop.env; PATH="$PWD/node_modules/.bin:$PATH"\n${script}`, more);

  const fillIn = async (values: Environment, prefix = ''): Promise<void> => {
    let file = await readGuide('shop/shop.env');
    for (const [name, value] of Object.entries({ ...settings, ...values })) {
      expect(file).to.include(`\n${name}=`);
      file = file.replace(new RegExp(`^${name}=.*`, 'm'), `${name}='${value}'`);
    }
    const added = `DATABASE_PREFIX=${prefix}\nSTRIPE_API_URL=${stripe.url.origin}\nRATE_LIMIT_PER_MINUTE=0\n`;
    await writeFile(join(cwd, 'shop.env'), file + added);
  };

  let running: ShellCommand | undefined;
  const stop = async (): Promise<void> => running?.end('SIGTERM');
  closers.push(stop);

  /** The shop gets none of the tests' settings. */
  const start = async (): Promise<void> => {
    const SCRIPT = await readBlock('shop/go-live.md', 'ordermill start');
    const command = new ShellCommand('env -i PATH="$PATH" sh -ec "$SCRIPT"', { cwd, env: { SCRIPT } });
    running = command;
    await command.printed('ordermill ready');
  };

  const call = async (key: string, path: string, body?: object): Promise<Record<'id' | 'url' | 'status', string>> => {
    const headers = { Authorization: `Bearer ${key}`, 'Content-Type': 'application/json' };
    const response = await fetch(url + path, { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) });
    expect(response.ok, await response.clone().text()).to.equal(true);
    return (await response.json()) as Record<'id' | 'url' | 'status', string>;
  };

  const place = async (): Promise<string> =>
    (await call(keys.storefront, '/api/orders', { amount: '207.00', description: 'Kettle', customer: { id: 'storefront:1' } }))
      .id;

  const pay = async (id: string): Promise<void> => {
    const page = await eventually(() => call(keys.storefront, `/api/payments/${id}/checkout`, {}));
    const ca = await readFile(join(cwd, 'ca.pem'));
    await once(
      request(page.url, { method: 'POST', ca }, (response) => response.resume()).end('number=4242424242424242'),
      'close',
    );
    await stripe.webhooks.deliver();
  };

  const deliver = async (id: string): Promise<void> => {
    const { status } = await call(keys.warehouse, `/api/orders/${id}`);
    if (status === 'delivered') return;
    if (status !== 'sent') await eventually(() => call(keys.warehouse, `/api/orders/${id}/send`, {}));
    expect(await call(keys.warehouse, `/api/orders/${id}/deliver`, {})).to.include({ status: 'delivered' });
  };

  const expectCleanStatus = async (): Promise<void> => {
    const script = await readBlock('shop/go-live.md', 'ordermill status');
    expect(await eventually(() => run(script, { ADMIN_KEY: keys.admin }))).to.include('No problems.');
  };

  return { ...rented, keys, url, runWithSettings, fillIn, start, stop, call, place, pay, deliver, expectCleanStatus };
};

/** Starts PostgreSQL, a pooler, and fakes of Stripe, of an OpenID provider and of a receiver of webhooks. All use TLS with a private CA. */
const rentServers = async (test: Mocha.Context, closers: Closers) => {
  programOrSkip(test, 'pgbouncer');
  const bin = dirname(programOrSkip(test, 'initdb'));
  const cwd = await temporaryDirectory('ordermill-go-live-');
  closers.push(() => rm(cwd, { recursive: true }));
  const postgres = await startPostgres(join(cwd, 'database'), { bin });
  closers.push(postgres.stop);
  const server = new pg.Pool({ connectionString: postgres.url, max: 1 }).on('error', () => undefined);
  closers.push(() => server.end());
  const account = { PGHOST: '127.0.0.1', PGPORT: String(postgres.port), PGUSER: 'shop', PGPASSWORD: 'secret' };
  const env = { ...npmSettings, ...account, PATH: `${bin}:${process.env['PATH']}` };
  const run = async (script: string, more: Environment = {}): Promise<string> =>
    (await promisify(execFile)('sh', ['-ec', script], { cwd, env: { ...env, ...more } })).stdout;
  for (const statement of rentDatabases) await server.query(statement);
  await run(createCertificates);
  const tls = { key: await readFile(join(cwd, 'server.key')), cert: await readFile(join(cwd, 'server.pem')) };
  await turnOnTls(server, tls);
  const pooler = await startPgbouncer(
    `postgres://shop:secret@127.0.0.1:${postgres.port}/live`,
    'transaction',
    `client_tls_sslmode = allow\nclient_tls_key_file = ${cwd}/server.key\nclient_tls_cert_file = ${cwd}/server.pem`,
  );
  closers.push(pooler.stop);
  const directUrl = (database: string) => `postgres://shop:secret@localhost:${postgres.port}/${database}?sslmode=verify-full`;
  const pooledUrl = (database: string) => `postgres://shop@localhost:${new URL(pooler.url).port}/${database}?sslmode=verify-full`;

  const support = await loadStripeSupport();
  const stripe = await support.FakeStripe.listen(tls);
  closers.push(() => stripe.close());
  const listen = async () => {
    const port = await freePort();
    const listener = createServer(tls).listen(port, '127.0.0.1');
    await once(listener, 'listening');
    closers.push(() => listener.close());
    return { listener, origin: `https://127.0.0.1:${port}` };
  };
  const provider = await listen();
  serveOpenId(provider.listener, provider.origin, publicUrl);
  /** The types of the webhooks that the shop has sent, by order. */
  const received = new Map<string, string[]>();
  const receiver = await listen();
  receiver.listener.on('request', (webhook, response) => {
    const record = (body: unknown): void => {
      const { subject, type } = body as Record<'subject' | 'type', string>;
      received.set(subject, [...(received.get(subject) ?? []), type]);
      response.end();
    };
    json(webhook).then(record, () => response.destroy());
  });
  const settings = {
    NODE_EXTRA_CA_CERTS: join(cwd, 'ca.pem'),
    STRIPE_SECRET_KEY: support.secretKey,
    STRIPE_WEBHOOK_SECRET: support.webhookSecret,
    OIDC_ISSUER: provider.origin,
    OIDC_CLIENT_ID: oidcClient.id,
    OIDC_CLIENT_SECRET: oidcClient.secret,
    OIDC_AUDIENCE: oidcClient.id,
    OIDC_ADMIN_ROLE: owner,
    WEBHOOK_URL: receiver.origin,
    WEBHOOK_SECRET: `whsec_${Buffer.alloc(32).toString('base64')}`,
  };
  return { cwd, run, server, serverUrl: postgres.url, directUrl, pooledUrl, stripe, received, settings };
};

/** PostgreSQL looks for these two files in its data directory, and accepts only a key that no other user can read. */
const turnOnTls = async (server: pg.Pool, { key, cert }: Readonly<Record<'key' | 'cert', Buffer>>): Promise<void> => {
  const { rows } = await server.query<{ data_directory: string }>('show data_directory');
  const directory = rows[0]?.data_directory ?? expect.fail('no data directory');
  const { uid, gid } = await stat(directory);
  for (const [name, content] of Object.entries({ 'server.key': key, 'server.crt': cert })) {
    await writeFile(join(directory, name), content, { mode: 0o600 });
    await chown(join(directory, name), uid, gid);
  }
  await server.query('alter system set ssl = on');
  await server.query('select pg_reload_conf()');
};

const readGuide = (path: string): Promise<string> => readFile(join(repository, 'docs/guides', path), 'utf8');

export const readBlock = async (path: string, words: string): Promise<string> => {
  const block = [...(await readGuide(path)).matchAll(/^```sh\n([^]*?)^```$/gm)].find(([code]) => code.includes(words))?.[1];
  if (!block) throw new Error(`${path} has no commands with "${words}"`);
  return block;
};
