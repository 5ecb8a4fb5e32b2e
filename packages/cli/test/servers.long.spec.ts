import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Environment, freePort, mainOf, ShellCommand, startProgram, temporaryDirectory, until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
// Commands load this module late, and Mocha would then report the globals of TypeORM as leaks.
import '../src/shop-databases.js';
import { useFakeApi } from './support/api.js';

describe('The commands beside a production shop without DATABASE_URL', () => {
  let cwd: string;
  let shop: ShellCommand;
  let settings: Environment = {};
  let serverUrl: string;
  const inProcess = useFakeApi();

  const run = async (words: string, env: Environment = {}) => {
    const started = startProgram(mainOf('cli'), { ...settings, DATA_DIR: join(cwd, '.data'), ...env }, words.split(' '));
    return { code: await started.exited, output: started.stdout() + started.stderr() };
  };

  const sql = async (database: string, text: string): Promise<void> => {
    const pool = new pg.Pool({ connectionString: new URL(database, serverUrl).href });
    await pool.query(text);
    await pool.end();
  };

  before(async () => {
    cwd = await temporaryDirectory('ordermill-commands-');
    const { output: keys } = await run('keys new ops admin');
    const absentProvider = `https://127.0.0.1:${await freePort()}`;
    settings = {
      NODE_ENV: 'production',
      PORT: String(await freePort()),
      DATA_DIR: join(cwd, '.data'),
      DATABASE_PREFIX: 'shop',
      ORDER_PLACEMENT: 'storefront',
      FULFILMENT: 'manual',
      CARD_ENTRY: 'hosted',
      PUBLIC_URL: 'https://shop.example.org',
      AUTH_MODE: 'oidc',
      OIDC_ISSUER: absentProvider,
      OIDC_AUDIENCE: 'shop',
      API_KEYS: /ops:admin:\w+/.exec(keys)?.[0] ?? '',
      ORDERMILL_TOKEN: /omk_\w+/.exec(keys)?.[0] ?? '',
      IDEMPOTENCY_SECRET: 'a'.repeat(64),
      PAYMENT_GATEWAY: 'stripe',
      STRIPE_SECRET_KEY: 'sk_test_x',
      STRIPE_WEBHOOK_SECRET: 'whsec_x',
      STRIPE_API_URL: absentProvider,
    };
    shop = new ShellCommand(`exec node '${mainOf('standalone')}'`, { cwd, env: settings });
    await shop.printed('ordermill ready');
    const read = (file: string): Promise<string> => readFile(join(cwd, '.data/postgres', file), 'utf8');
    const port = (await read('cluster/postmaster.pid')).split('\n')[3];
    serverUrl = `postgres://postgres:${await read('password')}@127.0.0.1:${port}/postgres`;
  });
  after(async () => {
    await shop.end('SIGTERM');
    await rm(cwd, { recursive: true });
  });

  it('report a role that would get the tables of a service', async () => {
    await sql('shop_voucher', 'create role anon; alter default privileges grant select on tables to anon');
    const { code, output } = await run('status');
    await sql('shop_voucher', /alter default privileges.* from anon/.exec(output.replaceAll(/\s+/g, ' '))?.[0] ?? '');
    expect(code).to.equal(1);
    expect(output).to.match(/voucher: .*grants the shop's tables to anon.*DATABASE_ALLOWED_ROLES/);
    expect((await run('status')).output).not.to.contain('anon');
  });

  it('include an added service, but no other shop and no unrelated database', async () => {
    for (const name of ['shop_gift-cards', 'shop_staging_order', 'shop_notes'])
      await sql('postgres', `create database "${name}"`);
    await sql('shop_staging_order', 'create schema eventing');
    expect(await run('eventing migrate --service gift-cards')).to.include({ code: 0 });

    const { code, output } = await run(`eventing republish --since ${new Date().toISOString()}`);
    expect(code, output).to.equal(0);
    expect(output.match(/(?<=^shop_)\S+/gm)).to.have.members(['event-store', 'gift-cards', 'order', 'payment', 'voucher']);
  });

  it("check the types of a replay against the handlers in the consumer's own database", async () => {
    const replay = (type: string) =>
      run(`eventing republish --service order --to voucher --type ${type} --since ${new Date().toISOString()}`);
    const { code, output } = await replay('order.held');
    expect(output).to.include('voucher has no handler for "order.held"');
    expect(code).to.equal(1);
    expect(await replay('order.sent')).to.include({ code: 0 });
  });

  it('send events again with the command that status prints', async () => {
    await sql(
      'shop_order',
      `insert into eventing.samples (consumer, at, service, pending, lag_seconds, failed, dead_letters, unrouted)
       values ('order', now() - interval '1 hour', 'order', 0, 0, 0, 0, 1)`,
    );
    const { output } = await run('status');
    const advice = /reached no queue.* run: ordermill (.*)/.exec(output)?.[1] ?? expect.fail(output);
    expect(await run(advice, { DATABASE_URL: serverUrl })).to.deep.equal({
      code: 0,
      output: 'shop_order | order: 0 events will be published again.\n',
    });
  });

  it('end with 130 when they are interrupted while they wait for a lock', async () => {
    const client = new pg.Client(new URL('shop_order', serverUrl).href);
    await client.connect();
    try {
      await client.query('begin; lock table eventing.replays');
      const started = startProgram(mainOf('cli'), { ...settings, PGAPPNAME: 'waiter' }, [
        'eventing',
        'replays',
        '--service',
        'order',
      ]);
      const waiting = `select from pg_stat_activity where wait_event_type = 'Lock' and application_name = 'waiter'`;
      const observer = new pg.Pool({ connectionString: serverUrl });
      await until(async () => (await observer.query(waiting)).rowCount !== 0);
      await observer.end();
      started.child.kill('SIGINT');
      expect(await started.exited, started.stderr()).to.equal(130);
    } finally {
      await client.end();
    }
  });

  it('name DATABASE_LAYOUT if it says that the databases are shared', async () => {
    const { code, output } = await run('eventing migrate', { DATABASE_LAYOUT: 'shared' });
    expect(code).to.equal(1);
    expect(output).to.contain('DATABASE_LAYOUT is shared');
  });

  for (const [words, reason] of [
    ['eventing consumers remove mail.orders', 'no database shop_mail.'],
    ['eventing discard --service order --id 1', 'run: ordermill eventing refused'],
    ['eventing discard --id 1', 'Name its service with --service'],
    ['eventing --id 1 discard', 'Name its service with --service'],
    ['eventing migrate --url postgres://localhost/other', 'does not use --url'],
    ['restore-queues --since 2026-11-30T02:00Z', 'AMQP_URL'],
    ['backup copy', 'DATABASE_URL'],
  ] as const)
    it(`refuse "${words}"`, async () => {
      const env = { ...settings, DATA_DIR: join(cwd, '.data') };
      const { code, stdout, stderr } = await inProcess.ordermill(words.split(' '), { env });
      expect(code).to.equal(1);
      expect(stdout + stderr).to.contain(reason);
    });
});
