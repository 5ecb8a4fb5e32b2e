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
  until,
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

/** What a small hosting plan gives: a role that owns its databases, and may open no others. */
const rentDatabases = [
  `create role shop login password 'secret' connection limit 20`,
  'create database live owner shop',
  'create database restored owner shop',
  'revoke connect on database postgres, template1 from public',
];

const backupGuide = 'operating/back-up-and-restore.md';

describe('A production shop that follows "Go live", with a private CA', () => {
  const closers: (() => unknown)[] = [];
  /** The types of the webhooks that the shop has sent, by order. */
  const received = new Map<string, string[]>();
  let cwd: string;
  let env: Environment;
  let settings: Environment;
  let serverUrl: string;
  let server: pg.Pool;
  let directUrl: (database: string) => string;
  let pooledUrl: (database: string) => string;
  let stripe: FakeStripe;
  let shop: ShellCommand;
  let url: string;
  let keys: Readonly<Record<'storefront' | 'warehouse' | 'admin', string>>;

  const run = async (script: string, more: Environment = {}): Promise<string> =>
    (await promisify(execFile)('sh', ['-ec', script], { cwd, env: { ...env, ...more } })).stdout;

  const runWithSettings = (script: string, more?: Environment): Promise<string> =>
    run(`set -a; . ./shop.env; PATH="$PWD/node_modules/.bin:$PATH"\n${script}`, more);

  before('rent the servers', async function () {
    programOrSkip(this, 'pgbouncer');
    const bin = dirname(programOrSkip(this, 'initdb'));
    cwd = await temporaryDirectory('ordermill-go-live-');
    closers.push(() => rm(cwd, { recursive: true }));
    const postgres = await startPostgres(join(cwd, 'database'), { bin });
    closers.push(postgres.stop);
    serverUrl = postgres.url;
    server = new pg.Pool({ connectionString: serverUrl, max: 1 }).on('error', () => undefined);
    closers.push(() => server.end());
    const account = { PGHOST: '127.0.0.1', PGPORT: String(postgres.port), PGUSER: 'shop', PGPASSWORD: 'secret' };
    env = { ...npmSettings, ...account, PATH: `${bin}:${process.env['PATH']}` };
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
    directUrl = (database) => `postgres://shop:secret@localhost:${postgres.port}/${database}?sslmode=verify-full`;
    pooledUrl = (database) => `postgres://shop@localhost:${new URL(pooler.url).port}/${database}?sslmode=verify-full`;

    const support = await loadStripeSupport();
    stripe = await support.FakeStripe.listen(tls);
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
    const receiver = await listen();
    receiver.listener.on('request', (webhook, response) => {
      const record = (body: unknown): void => {
        const { subject, type } = body as Record<'subject' | 'type', string>;
        received.set(subject, [...(received.get(subject) ?? []), type]);
        response.end();
      };
      json(webhook).then(record, () => response.destroy());
    });
    settings = {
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
  });

  before('install the shop', async () => {
    await run(install, { CLONE: repository });
    const printed = await run(await readBlock('shop/go-live.md', 'keys new'));
    const [storefront = '', warehouse = '', admin = ''] = printed.match(/omk_\w+/g) ?? [];
    keys = { storefront, warehouse, admin };
    const port = String(await freePort());
    url = `http://127.0.0.1:${port}`;
    stripe.webhooks.shopUrl = url;
    const entries = printed.match(/\w+:\w+:\w{64}/g) ?? [];
    settings = { ...settings, PORT: port, API_KEYS: entries.join(','), IDEMPOTENCY_SECRET: 'a'.repeat(64) };
  });

  after(async () => {
    for (const close of closers.toReversed()) await close();
  });

  const fillIn = async (values: Environment, prefix = ''): Promise<void> => {
    let file = await readGuide('shop/shop.env');
    for (const [name, value] of Object.entries({ ...settings, ...values })) {
      expect(file).to.include(`\n${name}=`);
      file = file.replace(new RegExp(`^${name}=.*`, 'm'), `${name}='${value}'`);
    }
    const added = `DATABASE_PREFIX=${prefix}\nSTRIPE_API_URL=${stripe.url.origin}\nRATE_LIMIT_PER_MINUTE=0\n`;
    await writeFile(join(cwd, 'shop.env'), file + added);
  };

  /** The shop gets none of the tests' settings. */
  const start = async (): Promise<void> => {
    const SCRIPT = await readBlock('shop/go-live.md', 'ordermill start');
    const command = new ShellCommand('env -i PATH="$PATH" sh -ec "$SCRIPT"', { cwd, env: { SCRIPT } });
    closers.push(() => command.end('SIGTERM'));
    shop = command;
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

  const completeOrder = async (): Promise<string> => {
    const id = await place();
    await pay(id);
    await deliver(id);
    return id;
  };

  const expectCleanStatus = async (): Promise<void> => {
    const script = await readBlock('shop/go-live.md', 'ordermill status');
    expect(await eventually(() => run(script, { ADMIN_KEY: keys.admin }))).to.include('No problems.');
  };

  describe('in one database, with 20 connections', () => {
    before(async () => {
      await fillIn({ DATABASE_URL: directUrl('live') });
      await start();
    });
    after(() => shop.end('SIGTERM'));

    const countConnections = async (): Promise<number> =>
      (await server.query(`select from pg_stat_activity where usename = 'shop' and application_name <> 'pg_dump'`)).rows.length;

    const listPaidPages = (id: string) => stripe.sessions.of(id).filter(({ status }) => status === 'complete');

    /** The types of the events in the restored log, by order. */
    const readHistories = async (): Promise<readonly { id: string; types: string[] }[]> => {
      const restored = new pg.Pool({ connectionString: new URL('restored', serverUrl).href });
      const { rows } = await restored.query<{ id: string; types: string[] }>(
        `select subject as id, array_agg(type) as types from eventing.event_log
         where starts_with(type, service || '.') group by subject having bool_or(type = 'order.created')`,
      );
      await restored.end();
      return rows;
    };

    it('delivers an order that was paid at Stripe, and sends its webhooks', async () => {
      const id = await completeOrder();
      await eventually(() => expect(received.get(id)).to.include.members(['order.delivered', 'voucher.issued']));
      await expectCleanStatus();
    });

    it('signs in its admin', async () => {
      // Node reads the CA only when it starts, so the browser's part runs in another process.
      const CODE = `
        import { signInWithOpenId } from '${import.meta.resolve('../support/providers.js')}';
        console.log(JSON.stringify(await signInWithOpenId('${publicUrl}', '${url}', '${owner}')));`;
      const headers = JSON.parse(await runWithSettings('node --input-type=module -e "$CODE"', { CODE })) as Environment;
      expect(await fetch(`${url}/api/ops/projections`, { headers })).to.have.property('status', 200);
    });

    it('restores a backup that was made under traffic, and each order gets its money and its voucher once', async () => {
      const open = await place();
      const counts: number[] = [];
      const done = new AbortController();
      const keepOrdering = async (): Promise<void> => {
        while (!done.signal.aborted) await completeOrder();
      };
      const keepCounting = () =>
        until(async () => {
          counts.push(await countConnections());
          return done.signal.aborted;
        });
      const backUp = async (): Promise<void> => {
        await completeOrder();
        await runWithSettings(await readBlock(backupGuide, 'ordermill backup'));
      };
      await Promise.all([backUp().finally(() => done.abort()), keepCounting(), ...Array.from({ length: 8 }, keepOrdering)]);
      expect(Math.max(...counts)).to.be.within(6, 18);
      await shop.end('SIGTERM');

      await fillIn({ DATABASE_URL: directUrl('restored') });
      await runWithSettings(await readBlock(backupGuide, 'pg_restore'), { PGSSLROOTCERT: join(cwd, 'ca.pem') });
      const orders = (await readHistories()).map(({ id }) => id);
      expect(orders).to.include(open).and.have.length.above(9);
      await fillIn({ DATABASE_URL: pooledUrl('restored') });
      await start();

      // After five minutes, the shop would find these payments by itself.
      for (const page of orders.flatMap(listPaidPages)) stripe.webhooks.announce('checkout.session.completed', page);
      await eventually(() => Promise.all(orders.map((id) => call(keys.admin, `/api/payments/${id}`))));
      await stripe.webhooks.deliver();
      for (const id of orders) if (listPaidPages(id).length === 0) await pay(id);
      await Promise.all(orders.map(deliver));

      await until(readHistories, (histories) => histories.every(({ types }) => types.includes('voucher.unlocked')));
      await expectCleanStatus();
      for (const { id, types } of await readHistories()) {
        expect(listPaidPages(id), id).to.have.length(1);
        const effects = types.filter((type) => /^payment\.(confirmed|refund)|^voucher\.issued/.test(type));
        expect(effects, id).to.have.members(['payment.confirmed', 'voucher.issued']);
      }
    });
  });

  describe('with separate databases, behind a pooler @release', () => {
    const separate = (): Environment => ({ DATABASE_LAYOUT: '', DATABASE_URL: pooledUrl('postgres'), WEBHOOK_URL: '' });

    before(async () => {
      await server.query('alter role shop createdb connection limit -1; grant connect on database postgres to shop');
      await fillIn(separate());
      await start();
    });

    it('migrates the databases of a staging shop, with the CA in the URL', async () => {
      const DATABASE_URL = `${pooledUrl('postgres')}&sslrootcert=${cwd}/ca.pem`;
      await fillIn({ ...separate(), DATABASE_URL, NODE_EXTRA_CA_CERTS: '' }, 'staging');
      const printed = await runWithSettings('ordermill start --migrate');
      expect(printed.match(/migrated .* staging_/g)).to.have.length(5);
    });

    it('completes an open order after a restore from dumps', async () => {
      const id = await place();
      await shop.end('SIGTERM');
      await run(`mkdir dumps; cd dumps\n${await readBlock(backupGuide, 'pg_dump')}`);
      await run(`cd dumps\n${await readBlock(backupGuide, 'createdb')}`, { DATABASE_PREFIX: 'restored' });
      await fillIn(separate(), 'restored');
      await start();
      await pay(id);
      await deliver(id);
      await expectCleanStatus();
    });
  });
});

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

const readBlock = async (path: string, words: string): Promise<string> => {
  const block = [...(await readGuide(path)).matchAll(/^```sh\n([^]*?)^```$/gm)].find(([code]) => code.includes(words))?.[1];
  if (!block) throw new Error(`${path} has no commands with "${words}"`);
  return block;
};
