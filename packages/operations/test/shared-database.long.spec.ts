import { randomUUID } from 'node:crypto';
import type { AuditEntry, JourneyResponse, SystemProblem } from '@ordermill/contracts/library';
import { eventStoreModule } from '@ordermill/event-store-core';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { orderModule } from '@ordermill/order-core';
import { paymentModule } from '@ordermill/payment-core';
import { createLogger, type ServiceModule } from '@ordermill/service-kit';
import { createService, inProcessBus } from '@ordermill/service-kit/internal';
import { until } from '@ordermill/testbed';
import { voucherModule } from '@ordermill/voucher-core';
import { expect } from 'chai';
import pg from 'pg';
import { openShopConsole, type ShopConsole } from './support.js';

/** The tables and views that have no column `service` or `consumer`, with the reason why services cannot mix up their rows. */
const separatedOtherwise: Readonly<Record<string, string>> = {
  answers: 'The id begins with the service.',
  answers_secret: 'Common on purpose: one secret for all fingerprints.',
  clock: 'Common on purpose: tests move the time of the whole database.',
  held_events: 'A row belongs to its row in held_subjects.',
  lag_samples: 'No release that can share a database writes it.',
  operations: 'letter_id begins with the service. Entries without one belong to the event store.',
  rebuilds: 'A row belongs to the row of its projection in streams.',
  schema_versions: 'Common on purpose: the schema has one version.',
  shared_shop: 'Common on purpose: it describes the whole shop.',
};

describe('A database that all services share', () => {
  const modules = [orderModule, paymentModule, voucherModule, eventStoreModule] as readonly ServiceModule[];
  let url: string;
  let client: pg.Client;
  let ops: ShopConsole;

  const open = (more: readonly string[] = []): Promise<ShopConsole> => {
    const names = [...modules.map(({ name }) => name), ...more];
    return openShopConsole({ databases: Object.fromEntries(names.map((name) => [name, url])), broker: 'none', poolSize: 1 });
  };

  before(async () => {
    url = await createEmptyDatabase();
    // Other specs may have left the separate databases of the default prefix on this server.
    const env = { DATABASE_LAYOUT: 'shared', DATABASE_PREFIX: 'one', AUTH_STATIC_TOKENS: 'token=demo' };
    const log = createLogger('silent');
    const bus = inProcessBus(() => expect.fail('no message is sent'), log);
    for (const module of modules) {
      const service = await createService(module, { env, databaseUrl: url, bus, log, stopping: new AbortController().signal });
      await service.close();
    }
    client = new pg.Client(url);
    await client.connect();
    ops = await open();
  });
  after(() => Promise.all([ops.close(), client.end()]));

  const select = async (text: string, ...values: unknown[]) => (await client.query<Record<string, unknown>>(text, values)).rows;

  /** A voucher is enough for the erasure to find a finished order. */
  const addOrderOf = async (userId: string): Promise<string> => {
    const id = randomUUID();
    await select(
      `insert into vouchers (order_id, code, user_id, amount, currency, status, locked, expires_at, created_at, updated_at, version)
       values ($1, $2, $2, 5, 'EUR', 'issued', false, now(), now(), now(), 1)`,
      id,
      userId,
    );
    return id;
  };
  const addEvent = (service: string, stream: string | null, type: string, subject: string) =>
    select(
      `insert into eventing.event_log (service, stream, version, id, type, schema_version, subject, time, data, metadata)
       values ($1, $2, 1, $4, $3, 1, $4, now(), '{}', jsonb_build_object('source', '/' || $1, 'correlationid', $4::text))`,
      service,
      stream,
      type,
      subject,
    );
  const erase = async (userId: string, through = ops) => (await through.call('DELETE', `/users/${userId}`)).body;

  it('has no table in the schema eventing that is not known to be separated by service', async () => {
    const tables = await select(
      `select table_name as name from information_schema.columns where table_schema = 'eventing'
       group by table_name having not bool_or(column_name in ('service', 'consumer'))`,
    );
    const names = tables.map(({ name }) => String(name));
    expect(names).to.include('answers');
    const unknown = names.filter((name) => !Object.hasOwn(separatedOtherwise, name));
    expect(unknown, 'Give these a column service or consumer, or list them here with a reason').to.deep.equal([]);
  });

  it('gets only as many connections from the console as one pool has, also during an erasure', async () => {
    await addOrderOf('ada');
    const [erased] = await Promise.all([erase('ada'), ops.list('/problems'), ops.list('/activity')]);
    expect(erased).to.deep.equal({ orders: 1 });
    const connections = `select from pg_stat_activity where datname = current_database() and application_name = 'ordermill operations'`;
    expect(await select(connections)).to.have.length(1);
  });

  it('shows each audit entry once, under its own service, also across pages', async () => {
    await select(`
      truncate eventing.operations;
      insert into eventing.operations (id, at, actor, action, letter_id)
      values (gen_random_uuid(), '2026-01-01', 'ann', 'append', null), (gen_random_uuid(), '2026-01-02', 'ann', 'pause', 'order:order')`);
    await addOrderOf('ben');
    await erase('ben');
    const readPages = async (query: string): Promise<readonly string[]> => {
      const { body } = await ops.call<{ data: AuditEntry[]; nextCursor: string | null }>('GET', `/audit?limit=1&${query}`);
      const rest = body.nextCursor === null ? [] : await readPages(`cursor=${body.nextCursor}`);
      return [...body.data.map(({ service, action }) => `${service} ${action}`), ...rest];
    };
    expect(await readPages('')).to.deep.equal(['event-store erase', 'order pause', 'event-store append']);
    expect(await ops.list('/audit?service=payment')).to.deep.equal([]);
  });

  it('shows each projection under its own service, and names a running rebuild once', async () => {
    const projections = await ops.list<{ service: string; name: string }>('/projections');
    expect(projections.map(({ service, name }) => `${service} ${name}`)).to.deep.equal([
      'order order',
      'payment payment',
      'voucher voucher',
    ]);
    await addOrderOf('cleo');
    await ops.call('POST', '/projections/payment/rebuild');
    const { detail } = await erase('cleo');
    await select('truncate eventing.rebuilds');
    expect(detail).to.include('Views are being rebuilt: payment.');
  });

  it('shows in a journey what the inbox and the archive have handled', async () => {
    const id = randomUUID();
    await addEvent('order', `order-${id}`, 'order.created', id);
    await select(`insert into eventing.inbox (service, source, id) values ('payment', '/order', $1)`, id);
    await select(`insert into archive (id, source, type, subject, time, event) values ($1, '/order', '', $1, now(), '{}')`, id);
    const { events } = (await ops.call<JourneyResponse>('GET', `/journeys/${id}`)).body;
    const handlers = events.flatMap(({ deliveries }) => deliveries).filter(({ status }) => status === 'handled');
    expect(handlers.map(({ service }) => service)).to.deep.equal(['payment', 'event-store']);
  });

  it('names an event of an added service once, if it blocks an erasure', async () => {
    const id = await addOrderOf('dan');
    await addEvent('invoice', null, 'invoice.issued', id);
    expect((await erase('dan'))['detail']).to.include(`only just now: invoice.issued of ${id}. `);
  });

  it("keeps the erasure rules of one service away from another service's stored responses", async () => {
    const id = await addOrderOf('eve');
    const response = { id, subject: id, name: 'Eve', reference: '17' };
    await select(
      `insert into eventing.answers (id, fingerprint, status, headers, body)
       select service || ' key', '', 200, '{}', $1 from unnest(array['invoice', 'order', 'payment']) service`,
      JSON.stringify(response),
    );
    await erase('eve');
    expect(await select('select id, body::json from eventing.answers order by id')).to.deep.equal([
      { id: 'invoice key', body: response },
      { id: 'order key', body: { ...response, name: 'erased', reference: null } },
      { id: 'payment key', body: { ...response, name: 'erased' } },
    ]);
  });

  it('refuses an erasure until the webhook service has started, whose queue may hold the events', async () => {
    await addOrderOf('finn');
    const withWebhook = await open(['webhook']);
    try {
      expect((await erase('finn', withWebhook))['detail']).to.include('The webhook service has never started');
      await select(`insert into eventing.consumers values ('webhook.deliveries', 'webhook', 'ordermill', '[]', '[]', true)`);
      expect(await erase('finn', withWebhook)).to.deep.equal({ orders: 1 });
    } finally {
      await withWebhook.close();
    }
  });

  it('refuses an erasure while webhooks that are turned off have a dead letter', async () => {
    await addOrderOf('gil');
    await select(`
      insert into eventing.consumers values ('webhook.deliveries', 'webhook', 'ordermill', '[]', '[]', true) on conflict do nothing;
      insert into eventing.dead_letters (service, body, reason, error, stack, tries) values ('webhook.deliveries', 'x', 'rejected', 'no', '', 1)`);
    expect((await erase('gil'))['detail']).to.include('undelivered ones may be about the user: webhook.deliveries.dlq');
    await select('truncate eventing.dead_letters');
    expect(await erase('gil')).to.deep.equal({ orders: 1 });
  });

  it('reports an old transaction once', async () => {
    // A role that may not see the times of other roles' transactions takes their age from the samples, which a test can set.
    const role = `reader_${randomUUID().slice(0, 8)}`;
    await select(`create role ${role} login password 'secret' in role pg_read_all_data`);
    const readerUrl = Object.assign(new URL(url), { username: role, password: 'secret' }).href;
    const reader = await openShopConsole({ databases: { order: readerUrl, payment: readerUrl }, broker: 'none' });
    const holder = new pg.Client(url);
    await holder.connect();
    try {
      await holder.query('begin; select pg_current_xact_id()');
      await select(`
        insert into eventing.samples values ('order', now() - interval '10 minutes', 'order', 0, 0, 0, 0, 0, 0);
        insert into eventing.timers (service, key, id, due, type, subject, metadata)
        select 'order', n, gen_random_uuid(), now(), '', '', '{}' from generate_series(1, 10000) n;
        delete from eventing.timers`);
      const readProblems = async () =>
        (await reader.list<SystemProblem>('/problems')).filter(({ code }) => code === 'old_transaction');
      expect(await until(readProblems, ({ length }) => length > 0)).to.have.length(1);
    } finally {
      await Promise.all([holder.end(), reader.close()]);
    }
  });
});
