import { randomUUID } from 'node:crypto';
import { catalog, type ReplayResponse } from '@ordermill/contracts';
import type { EventPage } from '@ordermill/contracts/internal';
import { isSharedLayout, until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import { cleanUp } from '../support/clean-up.js';
import type { CallOptions, Client } from '../support/client.js';
import { skipWithoutBroker, startSystem, type TestSystem } from '../support/system.js';
import { joinBroker } from '../support/foreign-program.js';
import { deliveredWithVoucher, expectDelivered, withDatabase } from '../support/histories.js';

interface Answer<Body> {
  readonly status: number;
  readonly body: Body;
}

const lifecycle = Object.values(deliveredWithVoucher).flat();

describe('The archive', () => {
  let system: TestSystem;

  before(async function () {
    skipWithoutBroker(this);
    system = await startSystem();
  });
  after(cleanUp);

  const read = async <Body>(client: Client, path: string, options: CallOptions = {}): Promise<Answer<Body>> => {
    const answer = await client.call(`/api/events${path}`, options);
    return { status: answer.status, body: (await answer.json()) as Body };
  };
  const post = <Body>(path: string, body: object): Promise<Answer<Body>> =>
    read<Body>(system.admin, path, { method: 'POST', body: JSON.stringify(body) });
  const archived = async (query: string): Promise<EventPage> => (await read<EventPage>(system.admin, query)).body;
  const replayOf = async (id: string): Promise<ReplayResponse> =>
    (await read<ReplayResponse>(system.admin, `/replays/${id}`)).body;
  const ended = (id: string) =>
    until(
      () => replayOf(id),
      ({ status }) => status === 'done',
    );
  const faultsOf = (body: unknown): readonly string[] =>
    (body as { errors?: readonly { path: string }[] }).errors?.map(({ path }) => path) ?? [];

  it('has every event of an order once, oldest first, and only for admins', async () => {
    const { id } = await system.client.place({ amount: 207, description: 'test' });
    await system.client.reaching(id);
    const { data } = await until(
      () => archived(`?subject=${id}`),
      (page) => page.data.length >= lifecycle.length,
    );
    expect(data.map(({ type }) => type)).to.have.members(lifecycle);
    expect(data.map(({ position }) => position)).to.deep.equal(data.map(({ position }) => position).toSorted((a, b) => a - b));
    expect((await archived(`?subject=${id}&type=order.sent`)).data.map(({ type }) => type)).to.deep.equal(['order.sent']);
    const { body } = await read(system.client, '');
    expect(body).to.include({ status: 403, code: 'forbidden' });
    expect((await fetch(`${system.url}/api/events`)).status).to.equal(401);
  });

  for (const [query, field] of [
    ['?limit=0', 'limit'],
    ['?limit=1001', 'limit'],
    ['?after=-1', 'after'],
    ['?after=x', 'after'],
    ['?timeFrom=yesterday', 'timeFrom'],
    ['?color=red', 'color'],
    ['/replays?limit=x', 'limit'],
    ['/replays/7', 'id'],
  ] as const)
    it(`names the wrong parameter of GET /api/events${query}`, async () => {
      const { status, body } = await read(system.admin, query);
      expect([status, faultsOf(body)]).to.deep.equal([400, [field]]);
    });

  const parcel = (but: object = {}) => ({
    specversion: '1.0',
    id: `parcel ${randomUUID()}`,
    source: '/warehouse',
    type: 'parcel.packed',
    subject: randomUUID(),
    data: { weight: 7 },
    ...but,
  });

  it('stores and publishes an event of another producer once, with the user who posted it', async () => {
    const foreign = await joinBroker(system.brokerUrl);
    const heard = await foreign.listen('parcel.*');
    const event = parcel({ actor: 'somebody else', dataschema: 'https://warehouse.example/packed.json' });
    const first = await post<object>('', event);
    expect(first.status).to.equal(201);
    expect(first.body).to.deep.include({ ...event, actor: 'admin', correlationid: event.id });
    expect(await post('', event)).to.deep.equal({ ...first, status: 200 });
    expect(await post('', first.body)).to.deep.equal({ ...first, status: 200 });
    const other = await post('', { ...event, data: { weight: 8 } });
    expect(other.body).to.include({ status: 409, code: 'event_id_taken' });

    const page = await archived(`?subject=${event.subject}`);
    expect(page.data).to.deep.equal([{ ...first.body, position: page.data[0]?.position }]);
    const last = parcel();
    await post('', last);
    await until(
      () => heard,
      ({ length }) => length > 1,
    );
    const published = heard.map(({ content }) => JSON.parse(content.toString()) as object);
    expect(published[0]).to.deep.equal(first.body);
    expect(published[1]).to.include({ id: last.id });
    const audit = (await (await system.admin.call('/api/ops/audit')).json()) as { data: readonly object[] };
    expect(audit.data[1]).to.include({ service: 'event-store', actor: 'admin', action: 'append', eventId: event.id });
  });

  it('stores and publishes any JSON value as data', async () => {
    const heard = await (await joinBroker(system.brokerUrl)).listen('parcel.weighed');
    const values = [[1, { a: 2 }], 'text', '', 0, false, null];
    const subject = randomUUID();
    for (const data of values) {
      const event = parcel({ type: 'parcel.weighed', subject, data });
      expect([(await post('', event)).status, (await post('', event)).status]).to.deep.equal([201, 200]);
    }
    expect((await archived(`?subject=${subject}`)).data.map(({ data }) => data)).to.deep.equal(values);
    await until(
      () => heard,
      ({ length }) => length >= values.length,
    );
    expect(heard.map(({ content }) => (JSON.parse(content.toString()) as { data: unknown }).data)).to.deep.equal(values);
  });

  it('publishes an event after 201, also when it is killed in between', async () => {
    const foreign = await joinBroker(system.brokerUrl);
    const heard = await foreign.listen('parcel.*');
    const event = parcel();
    await withDatabase(system.databaseUrl, 'event-store', async (client) => {
      // Its relay stops publishing once another process leads.
      await client.query(`update eventing.relays set leader = 'test', leader_until = 'infinity' where service = 'event-store'`);
      await until(
        async () => (await fetch(`${system.urlOf('event-store')}/metrics`)).text(),
        (metrics) => /^ordermill_relay_leading\{.*\} 0$/m.test(metrics),
      );
      expect((await post('', event)).status).to.equal(201);
      await system.kill('event-store');
      await client.query(`update eventing.relays set leader = null where service = 'event-store'`);
    });
    expect(heard).to.deep.equal([]);
    await system.restart('event-store');
    await until(
      () => heard,
      ({ length }) => length > 0,
    );
    expect(heard[0]?.properties).to.include({ messageId: event.id });
  });

  for (const reserved of [
    { type: 'payment.confirmed' },
    { type: 'payment.confirmed', source: '/payment' },
    { type: 'order.frobbed' },
    { source: '/voucher' },
    { source: '/event-store' },
  ])
    it(`refuses an event of Ordermill's own: ${JSON.stringify(reserved)}`, async () => {
      const event = parcel(reserved);
      expect((await post('', event)).body).to.include({ status: 403, code: 'source_reserved' });
      expect((await archived(`?subject=${event.subject}`)).data).to.deep.equal([]);
    });

  const invalid = {
    specversion: { specversion: '0.3' },
    type: { type: 'é'.repeat(128) },
    data: { data: undefined },
    id: { id: '' },
    time: { time: '0000-01-01T00:00:00Z' },
    color: { color: 'red' },
  };
  for (const [field, but] of Object.entries(invalid))
    it(`refuses an event with a wrong ${field}, and names the field`, async () => {
      const event = parcel(but);
      const { status, body } = await post('', event);
      expect([status, faultsOf(body)]).to.deep.equal([400, [field]]);
      expect((await archived(`?subject=${event.subject}`)).data).to.deep.equal([]);
    });

  const wrong = {
    service: { service: 'event-store' },
    'types.0': { service: 'voucher', types: ['payment.confirmed'] },
    types: { service: 'voucher', types: [] },
    from: { service: 'voucher', from: -1 },
    to: { service: 'voucher', from: 7, to: 6 },
    all: { service: 'voucher', all: true },
  };
  for (const [field, body] of Object.entries(wrong))
    it(`starts no replay with a wrong ${field}, and names the field`, async () => {
      const answer = await post('/replays', body);
      expect([answer.status, faultsOf(answer.body)]).to.deep.equal([400, [field]]);
    });

  it('replays all earlier events to a new service', async () => {
    const placed = await Promise.all(Array.from({ length: 5 }, () => system.client.place({ amount: 207, description: 'test' })));
    const ids = placed.map(({ id }) => id);
    await expectDelivered(system, ids);
    await system.kill('voucher');
    const forgetVouchers = isSharedLayout
      ? `truncate vouchers, known_orders;
         delete from eventing.event_log where service = 'voucher';
         delete from eventing.inbox where service = 'voucher';
         delete from eventing.timers where service = 'voucher'`
      : 'drop database ordermill_voucher with (force)';
    await withDatabase(system.databaseUrl, 'order', (client: pg.Client) => client.query(forgetVouchers));
    await system.restart('voucher');
    const { status, body } = await post<ReplayResponse>('/replays', { service: 'voucher' });
    const types = Object.values(catalog).flatMap(({ type, consumers }) =>
      consumers.some((name) => name === 'voucher') ? [type] : [],
    );
    expect(status).to.equal(202);
    expect(body).to.deep.include({ status: 'waiting', sent: 0, types });
    await ended(body.id);
    await expectDelivered(system, ids);
  });

  it('needs force for an event that the inbox may have forgotten, and then overrides its discard', async () => {
    const subject = randomUUID();
    const data = { userId: 'demo', amount: '1.00', currency: 'EUR', discount: '0.00', reason: 'cancelled_by_user' };
    const event = { specversion: '1.0', id: randomUUID(), source: '/order', type: 'order.cancelled', subject, data };
    const archive = `insert into archive (id, source, type, subject, time, event)
                     values ($1, '/order', 'order.cancelled', $2, now() - interval '31 days', $3)`;
    await withDatabase(system.databaseUrl, 'event-store', (client) => client.query(archive, [event.id, subject, event]));
    const inVoucher = (text: string) =>
      withDatabase(
        system.databaseUrl,
        'voucher',
        async (client) => (await client.query<{ tries: number }>(text, [event.id])).rows,
      );
    await inVoucher(`insert into eventing.inbox (service, source, id, tries) values ('voucher', '/order', $1, 0)`);
    const readRecord = () => inVoucher(`select tries from eventing.inbox where service = 'voucher' and id = $1`);

    const refused = await post('/replays', { service: 'voucher', subject });
    expect([refused.status, faultsOf(refused.body)]).to.deep.equal([400, ['from']]);
    expect((await post('/replays', { service: 'voucher', subject, force: true })).status).to.equal(202);
    await until(readRecord, ([record]) => record?.tries === 1);
    // The next tests replay all events of this type.
    await withDatabase(system.databaseUrl, 'event-store', (client) =>
      client.query('delete from archive where subject = $1', [subject]),
    );
  });

  describe('with a long replay', () => {
    const count = 1_000;

    /** Adds events of unknown orders, and returns the ids of these orders. */
    const fillArchive = async (): Promise<readonly string[]> => {
      const { rows } = await withDatabase(system.databaseUrl, 'event-store', (client) =>
        client.query<{ subject: string }>(
          `insert into archive (id, source, type, subject, time, event)
           select id, '/order', 'order.cancelled', subject, now(), json_build_object('specversion', '1.0', 'id', id, 'source', '/order',
             'type', 'order.cancelled', 'subject', subject, 'time', '2026-01-01T00:00:00Z',
             'dataschema', 'https://ordermill.dev/schemas/order.cancelled/v2', 'correlationid', id, 'sequence', '0000000002', 'data',
             json_build_object('userId', 'demo', 'amount', '1.00', 'currency', 'EUR', 'discount', '0.00', 'reason', 'cancelled_by_user'))
           from (select gen_random_uuid() as id, gen_random_uuid()::text as subject from generate_series(1, ${count})) as made
           returning subject`,
        ),
      );
      return rows.map(({ subject }) => subject);
    };
    const start = async () => (await post<ReplayResponse>('/replays', { service: 'voucher', types: ['order.cancelled'] })).body;
    const begun = (id: string) =>
      until(
        () => replayOf(id),
        ({ sent }) => sent > 0,
      );
    /** Counts only these orders, because the voucher service may still have events of an earlier replay in its queue. */
    const countWithheld = (ids: readonly string[]) =>
      withDatabase(system.databaseUrl, 'voucher', async (client) => {
        const { rows } = await client.query<{ n: number }>(
          `select count(*)::int as n from eventing.event_log where service = 'voucher' and type = 'voucher.withheld' and subject = any ($1)`,
          [ids],
        );
        return rows[0]?.n ?? 0;
      });

    it('continues after kill -9, keeps the queue short, and can be cancelled', async () => {
      const ids = await fillArchive();
      await system.kill('voucher');
      const whole = await start();
      const { total } = whole;
      await begun(whole.id);
      // Only now, because the first replay to fill the queue stops all others until the service is back.
      const cancelled = await start();
      const stopped = await read<ReplayResponse>(system.admin, `/replays/${cancelled.id}`, { method: 'DELETE' });
      expect(stopped.body).to.include({ status: 'cancelled', total });
      expect(await read(system.admin, `/replays/${cancelled.id}`, { method: 'DELETE' })).to.deep.equal(stopped);
      await system.restart('event-store');
      expect(await replayOf(whole.id))
        .to.include({ status: 'running', total })
        .and.to.have.property('sent')
        .that.is.lessThan(total / 2);
      await system.restart('voucher');
      expect(await ended(whole.id)).to.include({ sent: total, total, error: null });
      await until(async () => (await countWithheld(ids)) >= count);
      expect(await countWithheld(ids)).to.equal(count);
      expect(await replayOf(cancelled.id)).to.deep.equal(stopped.body);
      expect((await read(system.admin, `/replays/${randomUUID()}`, { method: 'DELETE' })).status).to.equal(404);
      const { body } = await read<{ data: readonly ReplayResponse[] }>(system.admin, '/replays?limit=2');
      expect(body.data.map(({ id }) => id)).to.deep.equal([cancelled.id, whole.id]);
    });
  });
});
