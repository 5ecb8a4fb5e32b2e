import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'chai';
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
import { type FakeStripe, loadStripeSupport, oidcClient, serveOpenId } from '../support/providers.js';

const publicUrl = 'https://shop.example.org';
const owner = 'owner@example.org';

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

describe('A production shop that follows "Go live", behind a pooler with a private CA', () => {
  const closers: (() => unknown)[] = [];
  let cwd: string;
  let env: Environment;
  let settings: Environment;
  let stripe: FakeStripe;
  let shop: ShellCommand;
  let url: string;
  let keys: Readonly<Record<'storefront' | 'warehouse' | 'admin', string>>;

  const run = async (script: string, more: Environment = {}): Promise<string> =>
    (await promisify(execFile)('sh', ['-ec', script], { cwd, env: { ...env, ...more } })).stdout;

  /** Node reads the CA only when it starts, so the browser's part runs in another process. */
  const browse = (code: string): Promise<string> =>
    run('node --input-type=module -e "$CODE"', { CODE: code, NODE_EXTRA_CA_CERTS: join(cwd, 'ca.pem') });

  before('rent the servers', async function () {
    programOrSkip(this, 'pgbouncer');
    const bin = dirname(programOrSkip(this, 'initdb'));
    cwd = await temporaryDirectory('ordermill-go-live-');
    closers.push(() => rm(cwd, { recursive: true }));
    const postgres = await startPostgres(join(cwd, 'database'), { bin });
    closers.push(postgres.stop);
    const account = { PGHOST: '127.0.0.1', PGPORT: String(postgres.port), PGUSER: 'shop', PGPASSWORD: 'secret' };
    env = { ...npmSettings, ...account, PATH: `${bin}:${process.env['PATH']}` };
    await run(`psql -c "create role shop login createdb password 'secret'" '${postgres.url}'`);
    await run(createCertificates);
    const pooler = await startPgbouncer(
      `postgres://shop:secret@127.0.0.1:${postgres.port}/postgres`,
      'transaction',
      `client_tls_sslmode = allow\nclient_tls_key_file = ${cwd}/server.key\nclient_tls_cert_file = ${cwd}/server.pem`,
    );
    closers.push(pooler.stop);

    const tls = { key: await readFile(join(cwd, 'server.key')), cert: await readFile(join(cwd, 'server.pem')) };
    const support = await loadStripeSupport();
    stripe = await support.FakeStripe.listen(tls);
    closers.push(() => stripe.close());
    const port = await freePort();
    const provider = createServer(tls).listen(port, '127.0.0.1');
    await once(provider, 'listening');
    closers.push(() => provider.close());
    serveOpenId(provider, `https://127.0.0.1:${port}`, publicUrl);
    settings = {
      DATABASE_URL: `${pooler.url.replace('127.0.0.1', 'localhost')}?sslmode=verify-full`,
      NODE_EXTRA_CA_CERTS: join(cwd, 'ca.pem'),
      STRIPE_SECRET_KEY: support.secretKey,
      STRIPE_WEBHOOK_SECRET: support.webhookSecret,
      OIDC_ISSUER: `https://127.0.0.1:${port}`,
      OIDC_CLIENT_ID: oidcClient.id,
      OIDC_CLIENT_SECRET: oidcClient.secret,
      OIDC_AUDIENCE: oidcClient.id,
      OIDC_ADMIN_ROLE: owner,
    };
  });

  before('follow the page', async () => {
    await run(install, { CLONE: repository });
    const printed = await run(await readBlock('shop/go-live.md', 'keys new'));
    const [storefront = '', warehouse = '', admin = ''] = printed.match(/omk_\w+/g) ?? [];
    keys = { storefront, warehouse, admin };
    const port = String(await freePort());
    url = `http://127.0.0.1:${port}`;
    stripe.webhooks.shopUrl = url;
    const entries = printed.match(/\w+:\w+:\w{64}/g) ?? [];
    settings = { ...settings, PORT: port, API_KEYS: entries.join(','), IDEMPOTENCY_SECRET: 'a'.repeat(64) };
    await fillIn(settings);
    shop = await start();
  });

  after(async () => {
    for (const close of closers.toReversed()) await close();
  });

  const fillIn = async (values: Environment): Promise<void> => {
    let file = await readGuide('shop/shop.env');
    for (const [name, value] of Object.entries(values)) {
      expect(file).to.include(`\n${name}=`);
      file = file.replace(new RegExp(`^${name}=.*`, 'm'), `${name}='${value}'`);
    }
    await writeFile(join(cwd, 'shop.env'), `${file}STRIPE_API_URL=${stripe.url.origin}\n`);
  };

  /** The shop gets none of the tests' settings. */
  const start = async (): Promise<ShellCommand> => {
    const SCRIPT = await readBlock('shop/go-live.md', 'ordermill start');
    const command = new ShellCommand('env -i PATH="$PATH" sh -ec "$SCRIPT"', { cwd, env: { SCRIPT } });
    closers.push(() => command.end('SIGTERM'));
    await command.printed('ordermill ready');
    return command;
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

  const payAndDeliver = async (id: string): Promise<void> => {
    const page = await eventually(() => call(keys.storefront, `/api/payments/${id}/checkout`, {}));
    await browse(`await fetch('${page.url}', { method: 'POST', body: 'number=4242424242424242', redirect: 'manual' })`);
    await stripe.webhooks.deliver();
    await eventually(() => call(keys.warehouse, `/api/orders/${id}/send`, {}));
    expect(await call(keys.warehouse, `/api/orders/${id}/deliver`, {})).to.include({ status: 'delivered' });
  };

  const expectCleanStatus = async (): Promise<void> => {
    const script = await readBlock('shop/go-live.md', 'ordermill status');
    expect(await eventually(() => run(script, { ADMIN_KEY: keys.admin }))).to.include('No problems.');
  };

  it('delivers an order that was paid at Stripe', async () => {
    await payAndDeliver(await place());
    await expectCleanStatus();
  });

  it('signs in its admin', async () => {
    const session = await browse(`
      import { signInWithOpenId } from '${import.meta.resolve('../support/providers.js')}';
      console.log(JSON.stringify(await signInWithOpenId('${publicUrl}', '${url}', '${owner}')));`);
    const headers = JSON.parse(session) as Environment;
    expect(await fetch(`${url}/api/ops/projections`, { headers })).to.have.property('status', 200);
  });

  it('migrates the databases of a staging shop, with the CA in the URL', async () => {
    const DATABASE_URL = `${settings['DATABASE_URL']}&sslrootcert=${cwd}/ca.pem`;
    await fillIn({ ...settings, DATABASE_PREFIX: 'staging', DATABASE_URL, NODE_EXTRA_CA_CERTS: '' });
    const printed = await run('set -a; . ./shop.env; node_modules/.bin/ordermill start --migrate');
    expect(printed.match(/migrated .* staging_/g)).to.have.length(5);
  });

  it('completes an open order after a restore from dumps', async () => {
    const id = await place();
    await shop.end('SIGTERM');
    await run(await readBlock('operating/back-up-and-restore.md', 'pg_dump'));
    await run(await readBlock('operating/back-up-and-restore.md', 'pg_restore'), { DATABASE_PREFIX: 'restored' });
    await fillIn({ ...settings, DATABASE_PREFIX: 'restored' });
    shop = await start();
    await payAndDeliver(id);
    await expectCleanStatus();
  });
});

const readGuide = (path: string): Promise<string> => readFile(join(repository, 'docs/guides', path), 'utf8');

const readBlock = async (path: string, words: string): Promise<string> => {
  const block = [...(await readGuide(path)).matchAll(/^```sh\n([^]*?)^```$/gm)].find(([code]) => code.includes(words))?.[1];
  if (!block) throw new Error(`${path} has no commands with "${words}"`);
  return block;
};
