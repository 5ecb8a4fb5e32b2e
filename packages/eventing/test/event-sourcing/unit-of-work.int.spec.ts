import { until } from '@ordermill/testbed';
import { accountCatalog as catalog, type Accounts, credit, message, openAccounts } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { type CloudEvent, type Database, dataSchemaOf, readEvents, Relay } from '../../src/event-sourcing/index.js';
import type { TimerId } from '../../src/queue/timers.js';
import { RecordingBus } from '../support/recording-bus.js';

describe('PostgresUnitOfWork', () => {
  let service: Accounts;
  let replica: Accounts;
  beforeEach(async () => {
    service = await openAccounts();
    replica = await openAccounts(service.name);
  });
  afterEach(() => Promise.all([service.database.close(), replica.database.close()]));

  const creditingOne =
    ({ accounts }: Accounts) =>
    ({ subject }: { subject: string }) =>
      accounts.change(subject, () => [credit(1)]);

  it('handles a repeated message once, in one batch, in several batches and on several replicas', async () => {
    const twice = message('a', 'same');
    await service.unitOfWork.once([twice, twice, message('b')], creditingOne(service));
    await service.unitOfWork.once([twice], creditingOne(service));
    const raced = message('c');
    await Promise.all([service, replica, service, replica].map((each) => each.unitOfWork.once([raced], creditingOne(each))));
    expect(await service.balances()).to.deep.equal(['a', 'b', 'c'].map((id) => ({ id, balance: 1 })));
  });

  it('rejects a change that a handler has not awaited, instead of dropping it silently', async () => {
    const outcomes: Promise<unknown>[] = [];
    const credit1 = () => creditingOne(service)({ subject: 'a' });
    await service.unitOfWork.once([message('a')], async () => {
      const afterwards = new Promise((resolve) => setImmediate(resolve)).then(credit1);
      outcomes.push(credit1().catch(String), afterwards.catch(String));
    });
    for (const outcome of await Promise.all(outcomes)) expect(outcome).to.contain('Await the call');
    expect(await service.balances()).to.deep.equal([]);
  });

  it('handles messages with the same id from different sources', async () => {
    await service.unitOfWork.once([message('a', '1'), { ...message('a', '1'), source: '/third' }], creditingOne(service));
    expect(await service.balances()).to.deep.equal([{ id: 'a', balance: 2 }]);
  });

  it('handles a message and keeps a timer although another service in the database did the same', async () => {
    const event = message('a');
    await service.database.query({
      text: `with other as (insert into eventing.timers (key, service, id, due, type, subject, metadata)
               values ('reminder', 'other', gen_random_uuid(), now(), 't', 's', '{}'))
             insert into eventing.inbox (source, id, service) values ($1, $2, 'other')`,
      values: [event.source, event.id],
    });
    let attempts = 0;
    const failingOnce = async (handled: CloudEvent) => {
      if ((attempts += 1) === 1) throw new Error('no');
      await creditingOne(service)(handled);
    };
    expect(await service.unitOfWork.once([event, message('b')], failingOnce)).to.deep.equal([event]);
    expect(await service.unitOfWork.once([event], failingOnce)).to.deep.equal([]);
    expect(await service.balances()).to.have.length(2);
    await service.unitOfWork.run(async (transaction) => {
      const stream = await service.unitOfWork.stream(transaction, 'account-a');
      service.unitOfWork.changeTimer(transaction, stream, { cancel: 'reminder' });
    });
    expect(await service.database.query({ text: 'select service from eventing.timers' })).to.deep.equal([{ service: 'other' }]);
  });

  it('commits the successful events of a batch together, without changes of failed events', async () => {
    const [first, second, third] = [message('b'), message('b'), message('b')];
    const batch = [message('a'), first, second, message('c'), third];
    const tried: CloudEvent[] = [];
    const failing = async (event: CloudEvent) => {
      tried.push(event);
      await service.accounts.change(event.subject, () => [credit(1)]);
      if (event === second) throw new Error('no');
    };
    expect(await service.unitOfWork.once(batch, failing)).to.deep.equal([second, third]);
    expect((await service.balances()).map(({ balance }) => balance)).to.deep.equal([1, 1, 1]);
    const text = 'select count(distinct transaction_id)::integer as transactions from eventing.event_log';
    expect(await service.database.query({ text })).to.deep.equal([{ transactions: 1 }]);
    expect(tried.filter((event) => event === second)).to.have.length(1);
    expect(await service.unitOfWork.once([second], failing).catch((error: unknown) => error)).to.have.property('message', 'no');
    expect(await service.unitOfWork.once(batch, creditingOne(service))).to.deep.equal([]);
    expect((await service.balances()).map(({ balance }) => balance)).to.deep.equal([1, 3, 1]);
  });

  it('has no deadlock when replicas handle the same messages in different orders', async () => {
    for (let round = 0; round < 20; round += 1) {
      const batch = Array.from({ length: 20 }, (_, index) => message(`${round}-${index}`));
      const handle = (each: Accounts, messages: CloudEvent[]) => each.unitOfWork.once(messages, creditingOne(each));
      await Promise.all([
        handle(service, batch),
        handle(replica, batch.toReversed()),
        handle(service, batch.toReversed()),
        handle(replica, batch),
      ]);
    }
    const balances = await service.balances();
    expect(balances).to.have.length(400);
    expect(new Set(balances.map(({ balance }) => balance))).to.deep.equal(new Set([1]));
    expect(await deadlocks()).to.equal('0');
  });

  it('has no deadlock when a timer fires while another replica cancels it', async () => {
    await service.accounts.change('a', () => [credit(1, new Date().toISOString())]);
    const [timer] = await service.database.query<TimerId>({ text: 'select key, id::text as id from eventing.timers' });
    const other = await replica.database.pool.connect();
    await other.query('begin');
    await other.query('select 1 from accounts for update');
    const waiting = `select 1 from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`;
    const untilWaiting = async (count: number): Promise<void> => {
      await until(async () => (await service.database.query({ text: waiting })).length >= count);
    };
    const cancelled = replica.accounts.change('a', () => [credit(1)]);
    await untilWaiting(1);
    const fired = service.unitOfWork.run(async () => {
      if (timer && (await service.unitOfWork.completeTimer(timer))) await service.accounts.change('a', () => [credit(5)]);
    });
    await untilWaiting(2);
    await other.query('commit');
    other.release();
    await Promise.all([cancelled, fired]);
    expect(await service.balances()).to.deep.equal([{ id: 'a', balance: 2 }]);
    expect(await deadlocks()).to.equal('0');
  });

  const deadlocks = async (): Promise<string | undefined> => {
    const { name } = service;
    await Promise.all([service.database.close(), replica.database.close()]); // sessions count their deadlocks when they end
    service = await openAccounts();
    replica = await openAccounts();
    const [row] = await service.database.query<{ deadlocks: string }>({
      text: 'select deadlocks from pg_stat_database where datname = $1',
      values: [name],
    });
    return row?.deadlocks;
  };

  it('locks streams in the same order in every transaction, which prevents deadlocks', async () => {
    const { unitOfWork, database } = service;
    const other = await replica.database.pool.connect();
    const insert = (stream: string) =>
      other.query(`insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
                   values ('${stream}', 1, '${stream}', 'account.credited', 1, 'x', now(), '{}', '{}', false)`);
    await other.query(`begin; set local lock_timeout = '500ms'`);
    await insert('plain-a');
    const written = unitOfWork.run(async (transaction) => {
      for (const name of ['plain-b', 'plain-a'])
        unitOfWork.append(transaction, await unitOfWork.stream(transaction, name), 'x', [credit(1)]);
    });
    const waiting = `select 1 from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`;
    await until(async () => (await database.query({ text: waiting })).length > 0);
    const second = await insert('plain-b').catch((error: unknown) => error);
    await other.query('commit');
    other.release();
    await written;
    expect(second).not.to.be.instanceOf(Error);
    expect((await service.log()).map(({ stream, version }) => `${stream} ${version}`)).to.deep.equal([
      'plain-a 1',
      'plain-b 1',
      'plain-b 2',
      'plain-a 2',
    ]);
  });

  it('handles messages of one subject in order, each with the changes of the earlier ones', async () => {
    const seen: number[] = [];
    const batch = Array.from({ length: 5 }, () => message('a'));
    await service.unitOfWork.once(batch, ({ subject }) =>
      service.accounts.change(subject, (balance) => {
        seen.push(balance);
        return [credit(1)];
      }),
    );
    expect(seen).to.deep.equal([0, 1, 2, 3, 4]);
  });

  it('logs the events of a transaction in the order in which they were appended', async () => {
    await service.unitOfWork.run(async () => {
      for (const id of ['b', 'a', 'c']) await service.accounts.change(id, () => [credit(1)]);
    });
    expect((await service.log()).map(({ stream }) => stream)).to.deep.equal(['account-b', 'account-a', 'account-c']);
  });

  it('adds correlation and cause to each event', async () => {
    const cause = message('a');
    await service.unitOfWork.once([cause], creditingOne(service));
    await service.accounts.change('a', () => [credit(1)]);
    await service.accounts.change('b', () => [credit(1)]);
    const [caused, later, uncaused] = (await service.log()).map(({ metadata }) => metadata);
    expect(caused).to.include({ correlationid: 'flow-of-a', causationid: cause.id, source: '/account', actor: 'test' });
    expect(later).to.include({ correlationid: 'flow-of-a' });
    expect(uncaused).to.not.have.property('causationid');
    expect(uncaused?.['correlationid']).to.be.a('string').and.not.equal('flow-of-a');
  });

  it('rejects with `store_unavailable` while its connections are lost, without any effect', async () => {
    const terminate = `select pg_terminate_backend(pid) from pg_stat_activity where datname = $1 and pid <> pg_backend_pid()`;
    let failures = 0;
    for (let round = 0; round < 5 || failures === 0; round += 1) {
      const changes = Promise.allSettled(['a', 'b', 'c'].map((id) => service.accounts.change(id, () => [credit(1)])));
      await replica.database.query({ text: terminate, values: [service.name] });
      for (const change of await changes)
        if (change.status === 'rejected') {
          failures += 1;
          expect(change.reason).to.include({ kind: 'unavailable', code: 'store_unavailable' });
        }
    }
    const before = (await replica.balances()).find(({ id }) => id === 'a')?.balance ?? 0;
    expect(await replica.accounts.change('a', () => [credit(1)])).to.equal(before + 1);
  });
});

describe('Concurrent changes', () => {
  let service: Accounts;
  let replica: Accounts;
  beforeEach(async () => {
    service = await openAccounts();
    replica = await openAccounts(service.name);
  });
  afterEach(() => Promise.all([service.database.close(), replica.database.close()]));

  const change = (id: string) => service.accounts.change(id, () => [credit(1)]);
  const ids = Array.from({ length: 30 }, (_, index) => `account ${index}`);

  it('share a transaction', async () => {
    await Promise.all(ids.map(change));
    const text = 'select count(distinct transaction_id)::integer as transactions from eventing.event_log';
    expect(await service.database.query({ text })).to.deep.equal([{ transactions: 1 }]);
  });

  it('fail independently', async () => {
    const results = await Promise.allSettled([...ids, 'cannot be stored: \0'].map(change));
    expect(results.filter(({ status }) => status === 'rejected')).to.have.length(1);
    expect(results.at(-1)).to.have.nested.property('reason.code', 'unstorable_text');
    expect(await service.balances()).to.have.length(ids.length);
  });

  it('do not fail with a change whose row another transaction has locked', async () => {
    await change('locked');
    const client = await replica.database.pool.connect();
    try {
      await client.query('begin');
      await client.query(`select from accounts where id = 'locked' for update`);
      const [locked, ...others] = await Promise.allSettled(['locked', ...ids].map(change));
      expect(locked).to.have.nested.property('reason.code', 'store_unavailable');
      expect(new Set(others.map(({ status }) => status))).to.deep.equal(new Set(['fulfilled']));
    } finally {
      await client.query('rollback');
      client.release();
    }
    await change('locked');
  });

  it('use the newest state after a change by another replica', async () => {
    await change('a');
    await replica.accounts.change('a', () => [credit(1)]);
    const creditIfTwo = (balance: number) => (balance === 2 ? [credit(1)] : []);
    expect(await service.accounts.change('a', creditIfTwo)).to.equal(3);
    await replica.accounts.change('a', () => [credit(1)]);
    expect(await service.accounts.change('a', () => [credit(1)])).to.equal(5);
  });
});

const paid: CloudEvent = {
  specversion: '1.0',
  id: 'partner/2024#0017',
  source: '/partner/north',
  type: 'partner.paid',
  subject: 'a',
  time: '2024-02-29T12:00:00.123Z',
  datacontenttype: 'application/json',
  dataschema: dataSchemaOf('partner.paid', 1),
  data: { euros: 1.99 },
  correlationid: 'flow of the partner',
  causationid: 'an order of theirs',
  sequence: '17',
  actor: 'a partner',
  traceparent: '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01',
};

describe('A recorded event of another service', () => {
  let service: Accounts;
  beforeEach(async () => {
    service = await openAccounts();
  });
  afterEach(() => service.database.close());

  const record = ({ unitOfWork }: Accounts, event: CloudEvent) =>
    unitOfWork.run(async (transaction) => unitOfWork.record(transaction, 'partner-a', event));

  const published = async (count: number): Promise<readonly CloudEvent[]> => {
    const bus = new RecordingBus();
    const relay = new Relay({ log: service.unitOfWork, bus });
    relay.start();
    try {
      return await bus.count(count);
    } finally {
      await relay.drain();
    }
  };

  it('is not published, and does not stop later events', async () => {
    await record(service, paid);
    await service.accounts.change('b', () => [credit(1)]);
    expect((await published(1)).map(({ subject }) => subject)).to.deep.equal(['b']);
    expect((await service.log())[0]).to.deep.include({ stream: 'partner-a', id: paid.id });
  });

  it('keeps the sequence of its source', async () => {
    await record(service, paid);
    expect((await service.log())[0]?.metadata).to.include({ sequence: '17' });
  });

  it('is stored once, with its own id and in its own version', async () => {
    await record(service, paid);
    await record(service, paid);
    const stored = await service.database.query({ text: 'select id, schema_version, data from eventing.event_log' });
    expect(stored).to.deep.equal([{ id: paid.id, schema_version: 1, data: { euros: 1.99 } }]);
  });

  it('causes no conflict between replicas', async () => {
    const replica = await openAccounts(service.name);
    try {
      const ids = Array.from({ length: 8 }, (_, index) => `id-${index}`);
      let runs = 0;
      await Promise.all(
        ids.map((id, index) => {
          const { unitOfWork } = index % 2 ? service : replica;
          return unitOfWork.run(async (transaction) => {
            runs += 1;
            unitOfWork.record(transaction, 'partner-a', { ...paid, id });
          });
        }),
      );
      expect(runs).to.equal(ids.length);
      expect((await service.log()).map(({ id }) => id)).to.have.members(ids);
    } finally {
      await replica.database.close();
    }
  });

  it('is rejected when the catalog does not define its type', async () => {
    const refusal = (event: CloudEvent) => record(service, event).catch((error: unknown) => error);
    expect(await refusal({ ...paid, type: 'partner.unknown' })).to.be.instanceOf(TypeError);
    expect(await service.log()).to.deep.equal([]);
  });

  it('is read as its source published it, in the newest version and in the order of the log', async () => {
    await record(service, paid);
    await service.accounts.change('a', () => [credit(1), credit(2)]);
    await record(service, { ...paid, id: 'later' });
    const streams = ['account-a', 'partner-a'];
    const [foreign, first, ...others] = await readEvents(service.database, catalog, streams, 10);
    expect(foreign).to.deep.equal({ ...paid, dataschema: dataSchemaOf('partner.paid', 2), data: { cents: 199 } });
    expect(first).to.include({ source: '/account', type: 'account.credited', sequence: '0000000001' });
    expect(others.map(({ id }) => id))
      .to.include('later')
      .and.to.have.length(2);
    expect(await readEvents(service.database, catalog, streams, 2)).to.deep.equal([foreign, first]);
  });

  it('is read without reading other streams, also in a new database', async () => {
    await service.accounts.change('a', () => [credit(1)]);
    const client = await service.database.pool.connect();
    const database = {
      query: async <Row extends object>({ text, values = [] }: Parameters<Database['query']>[0]) =>
        (await client.query<Row>(text, [...values])).rows,
    };
    await client.query(
      `insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata)
       select 'account-' || n, 1, n, 'account.credited', 1, n, now(), '{}', '{}' from generate_series(1, 5000) n`,
    );
    await client.query('begin');
    const rowsRead = async () =>
      (
        await client.query<{ count: number }>(
          `select (seq_tup_read + idx_tup_fetch)::int as count from pg_stat_xact_user_tables where relname = 'event_log'`,
        )
      ).rows[0]?.count ?? 0;
    const before = await rowsRead(); // may include earlier statements of this connection
    expect(await readEvents(database, catalog, ['account-a'], 1_000)).to.have.length(1);
    const after = await rowsRead();
    await client.query('rollback');
    client.release();
    expect(after - before).to.be.below(100);
  });

  it('is read without events that are internal in the catalog', async () => {
    await record(service, paid);
    await service.accounts.change('a', () => [credit(1)]);
    const credited = catalog['account.credited'];
    if (!credited) throw new Error('the catalog has no account.credited');
    const withInternal = { ...catalog, 'account.credited': { ...credited, internal: true as const } };
    const read = await readEvents(service.database, withInternal, ['account-a', 'partner-a'], 10);
    expect(read.map(({ type }) => type)).to.deep.equal(['partner.paid']);
  });
});
