import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually, programOrSkip, repository, startPgbouncer, until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { atEnd, cleanUp } from './support/clean-up.js';
import { type Client, clientOf } from './support/client.js';
import { life, listenAt } from './support/live-updates.js';
import { ownPostgres, sharedPostgres, startStandalone, tokens } from './support/system.js';

const services = ['order', 'payment', 'voucher', 'event-store', 'gateway'];
const settings = {
  AUTH_STATIC_TOKENS: `${tokens.user}=demo,${tokens.leaver}=ann,${tokens.admin}=admin:admin`,
  DATABASE_POOL_SIZE: '2',
  PAYMENT_POLICY: 'always',
  RATE_LIMIT_PER_MINUTE: '1000000',
  RATE_LIMIT_STORE: 'postgres',
};

/** PgBouncer itself sets the name and the encoding for each client. */
const findLeftovers = `
  select name from pg_settings where source = 'session' and name not in ('application_name', 'client_encoding')
  union all select name from pg_prepared_statements
  union all select pg_listening_channels()
  union all select 'lock ' || objid from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()`;

/** The restrictions of hosted plans: one database, few connections, and a schema `public` that is not the shop's to use. */
const rentDatabase = async (serverUrl: string): Promise<string> => {
  await withClient(serverUrl, 'postgres', async (server) => {
    await server.query(`create role shop login password 'secret' connection limit 20`);
    await server.query('create database shop owner shop');
    await server.query('revoke connect on database postgres, template1 from public');
  });
  const url = `postgres://shop:secret@${new URL(serverUrl).host}/shop`;
  const guide = await readFile(join(repository, 'docs/guides/shop/go-live.md'), 'utf8');
  await withClient(url, 'shop', (client) => client.query(/^```sql\n([^`]*)/m.exec(guide)?.[1] ?? expect.fail('no SQL')));
  return url;
};

export const describeHostedShop = (layout: 'shared' | 'separate', mode: 'direct' | 'session' | 'transaction') =>
  describe(`A shop with the layout ${layout} and pools of two, ${mode === 'direct' ? 'without a pooler' : `behind PgBouncer in ${mode} mode`}`, () => {
    let server: pg.Pool;
    let directUrl: string;
    let databaseUrl: string;
    let shop: Awaited<ReturnType<typeof startStandalone>>;

    before(async function () {
      if (mode !== 'direct') programOrSkip(this, 'pgbouncer');
      const serverUrl = await (layout === 'shared' ? ownPostgres() : sharedPostgres());
      server = new pg.Pool({ connectionString: serverUrl, max: 1, application_name: 'test' });
      // `end` resolves before the connection has closed, so PostgreSQL can still terminate it when it is stopped next.
      server.on('error', () => undefined);
      atEnd(() => server.end());
      directUrl = layout === 'shared' ? await rentDatabase(serverUrl) : serverUrl;
      const pooler = mode === 'direct' ? undefined : await startPgbouncer(directUrl, mode, 'default_pool_size = 18');
      if (pooler) atEnd(pooler.stop);
      databaseUrl = pooler?.url ?? directUrl;
      shop = await startStandalone({ ...settings, DATABASE_LAYOUT: layout, DATABASE_URL: databaseUrl });
    });
    after(cleanUp);

    const databaseOf = (service: string): string => (layout === 'shared' ? 'shop' : `ordermill_${service}`);
    const query = (service: string, text: string) =>
      withClient(
        `${directUrl}?application_name=test`,
        databaseOf(service),
        async (client) => (await client.query<object>(text)).rows,
      );
    const countConnections = async (service = '%'): Promise<number> => {
      const text = `select from pg_stat_activity where backend_type = 'client backend' and application_name <> 'test' and datname like $1`;
      return (await server.query(text, [databaseOf(service)])).rows.length;
    };
    const callAsAdmin = async (path: string, method = 'GET'): Promise<string> =>
      (await clientOf(shop.url, tokens.admin).call(path, { method })).text();

    /** An erasure waits until the user's events are two minutes old. */
    const letTimePass = async (): Promise<void> => {
      for (const service of ['order', 'payment', 'voucher']) {
        await query(service, `update eventing.inbox set handled_at = handled_at - interval '3 minutes'`);
        await query(service, `update eventing.event_log set appended_at = appended_at - interval '3 minutes'`);
      }
      await query('event-store', `update archive set archived_at = archived_at - interval '3 minutes'`);
    };

    it('delivers an order with its voucher and its live updates', async () => {
      const live = await listenAt(shop.url, tokens.user);
      const id = await completeOrder(shop.client);
      const readTypes = () => live.updates.filter(({ orderId }) => orderId === id).map(({ type }) => type);
      await eventually(() => expect(readTypes()).to.include.members([...life, 'voucher.issued']));
      live.close();
    });

    it('keeps sessions and counts requests in the database', async () => {
      const signedIn = await fetch(`${shop.url}/auth/sign-in`, {
        method: 'POST',
        headers: { 'Content-Type': 'application/json', 'Sec-Fetch-Site': 'same-origin' },
        body: JSON.stringify({ name: 'demo' }),
      });
      expect(signedIn.status).to.equal(204);
      const [cookie = ''] = signedIn.headers.getSetCookie().map((each) => each.split(';')[0]);
      await query('gateway', 'delete from rate_limits');
      await eventually(async () => {
        expect(await fetch(`${shop.url}/api/orders`, { headers: { cookie } })).to.have.property('status', 200);
        expect(await query('gateway', 'select from rate_limits')).not.to.have.length(0);
      });
    });

    it('rebuilds, exports and erases under load', async () => {
      const id = await completeOrder(clientOf(shop.url, tokens.leaver));
      const counts: number[] = [];
      const done = new AbortController();
      const keepOrdering = async (): Promise<void> => {
        while (!done.signal.aborted) {
          await completeOrder(shop.client);
          counts.push(await countConnections());
        }
      };
      const operate = async (): Promise<void> => {
        await callAsAdmin('/api/ops/projections/order/rebuild', 'POST');
        await eventually(async () => {
          counts.push(await countConnections());
          expect(await callAsAdmin('/api/ops/projections')).to.include('"done"');
        });
        const paths = ['/api/orders/export', '/api/ops/users/ann'];
        for (const text of await Promise.all(paths.map((path) => callAsAdmin(path)))) expect(text).to.include(id);
        await eventually(async () => {
          await letTimePass();
          expect(await callAsAdmin('/api/ops/users/ann', 'DELETE')).to.equal('{"orders":1}');
        });
      };
      await Promise.all([operate().finally(() => done.abort()), ...Array.from({ length: 8 }, keepOrdering)]);
      // The count includes the rebuild and four connections for wake-ups. A pooler keeps server connections that the shop has closed.
      if (mode === 'direct') expect(Math.max(...counts)).to.be.at.most(layout === 'shared' ? 18 : 20);
      if (mode === 'transaction') for (const service of services) await expectClean(service, await countConnections(service));
    });

    if (layout === 'shared')
      it('creates nothing in the schema public, and no extension', async () => {
        const text = `select relname as name from pg_class where relnamespace = 'public'::regnamespace
                      union all select proname from pg_proc where pronamespace = 'public'::regnamespace
                      union all select extname from pg_extension where extname <> 'plpgsql'`;
        expect(await query('order', text)).to.deep.equal([]);
      });

    /** Each open transaction holds one of the pooler's server connections, so together they see all of them. */
    const expectClean = (service: string, connections: number): Promise<void> =>
      withClient(databaseUrl, databaseOf(service), async (client) => {
        await client.query('begin');
        expect((await client.query(findLeftovers)).rows, `left on a connection of ${service}`).to.deep.equal([]);
        if (connections > 1) await expectClean(service, connections - 1);
      });
  });

const completeOrder = async (client: Client): Promise<string> => {
  const { id } = await client.place({ amount: 207, description: 'a kettle' });
  expect(await client.reaching(id)).to.include({ status: 'delivered' });
  await until(async () => (await client.vouchersOf(id)).some(({ locked }) => !locked));
  return id;
};

const withClient = async <Result>(
  serverUrl: string,
  database: string,
  work: (client: pg.Client) => Promise<Result>,
): Promise<Result> => {
  const url = new URL(serverUrl);
  url.pathname = `/${database}`;
  const client = new pg.Client(url.href);
  await client.connect();
  try {
    return await work(client);
  } finally {
    await client.end();
  }
};
