import { dataSchemaOf, InProcessEventBus, type Processor, Relay } from '@ordermill/eventing/event-sourcing';
import { Arrivals, InMemoryDeadLetterStore } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { PostgresEventArchive } from '../../../src/adapters/postgres/event-archive.js';
import { anEvent, everything, type OpenArchive, openArchive, subject } from '../../support/archives.js';
import { aReplay } from '../../support/replays.js';

describe('The archive', () => {
  let opened: OpenArchive;

  beforeEach(async () => {
    opened = await openArchive();
  });
  afterEach(() => opened.database.close());

  const idsOf = async (query: object = {}): Promise<readonly string[]> =>
    (await opened.archive.page({ ...everything, ...query })).data.map(({ id }) => id);

  const posted = (id: string, but: object = {}) => ({
    ...anEvent(id, { source: '/warehouse', type: 'parcel.packed' }),
    dataschema: dataSchemaOf('parcel.packed', 1),
    actor: 'admin',
    ...but,
  });

  it('does not replay events from a source that does not own their type', async () => {
    await opened.inbox.once([anEvent('own'), anEvent('foreign', { source: '/till' })]);
    for (const range of [aReplay(), aReplay({ subject })]) {
      expect(await opened.archive.count(range)).to.equal(1);
      expect((await opened.archive.next(range, 0, 10)).map(({ id }) => id)).to.deep.equal(['own']);
    }
  });

  it('ends a page at about 1 MiB, and returns where the next page begins', async () => {
    const data = { text: 'x'.repeat(600_000) };
    await opened.inbox.once(['a', 'b', 'c', 'd', 'e'].map((id) => anEvent(id, { data })));
    const first = await opened.archive.page(everything);
    expect(first.data.map(({ id }) => id)).to.deep.equal(['a', 'b']);
    const second = await opened.archive.page({ ...everything, after: first.nextAfter ?? 0 });
    const last = await opened.archive.page({ ...everything, after: second.nextAfter ?? 0 });
    expect([...second.data, ...last.data].map(({ id }) => id)).to.deep.equal(['c', 'd', 'e']);
    expect(last.nextAfter).to.equal(null);
  });

  it('reads hardly any rows for an empty page by type or period', async () => {
    const { database, unitOfWork } = opened;
    await database.pool.query(`
      insert into archive (id, source, type, subject, time, event)
      select n, '/order', 'order.step-' || n % 8, n / 8, timestamptz '2026-01-01Z' + n * interval '1 minute', '{}'
      from generate_series(1, 5000) n;
      analyze archive`);
    // The statistics of a transaction count only its own statements, so all of them must use this connection.
    const client = await database.pool.connect();
    const query = async ({ text, values }: { text: string; values: unknown[] }) =>
      (await client.query<object>(text, values)).rows;
    const archive = new PostgresEventArchive(Object.create(unitOfWork, { database: { value: { query } } }) as typeof unitOfWork);
    const countRead = async (): Promise<number> => {
      const text = `select (seq_tup_read + idx_tup_fetch)::integer as read from pg_stat_xact_user_tables where relname = 'archive'`;
      return Number((await client.query<{ read: number }>(text)).rows[0]?.read);
    };
    const filters = [
      { type: 'order.cancelled' },
      { type: 'order.cancelled', timeFrom: '2020-01-01T00:00:00Z' },
      { type: 'order.step-1', timeTo: '2020-01-01T00:00:00Z' },
      { type: 'order.step-1', subject: 'unknown' },
    ];
    try {
      await client.query('begin');
      for (const filter of filters) {
        const before = await countRead();
        expect((await archive.page({ after: 0, limit: 100, ...filter })).data).to.deep.equal([]);
        expect((await countRead()) - before, JSON.stringify(filter)).to.be.below(20);
      }
    } finally {
      await client.query('rollback');
      client.release();
    }
  });

  it('stores a repeated event once, unchanged', async () => {
    const data = { text: '\u0000 \ud800', list: [1, null] };
    const odd = { ...anEvent('odd', { type: 'till.opened', source: '/till', data }), partnerid: 7 };
    await opened.inbox.once([anEvent('a'), odd, anEvent('a')]);
    await opened.inbox.once([odd, anEvent('b'), anEvent('a', { source: '/till' })]);
    const page = await opened.archive.page(everything);
    expect(page.data.map(({ position: _position, ...event }) => event)).to.deep.equal([
      anEvent('a'),
      odd,
      anEvent('b'),
      anEvent('a', { source: '/till' }),
    ]);
    expect(page.nextAfter).to.equal(null);
  });

  it('stores an event of the year 0, which PostgreSQL does not know', async () => {
    await opened.inbox.once([anEvent('zero', { time: '0000-01-01T00:00:00Z' })]);
    expect((await opened.archive.page(everything)).data[0]).to.include({ time: '0000-01-01T00:00:00Z' });
  });

  it('stores an event with the deepest nesting that is allowed', async () => {
    const data: unknown = JSON.parse('['.repeat(999) + ']'.repeat(999));
    await opened.inbox.once([anEvent('deep', { data })]);
    expect((await opened.archive.page(everything)).data[0]).to.deep.include({ id: 'deep', data });
  });

  it('filters by position, subject, type and time, and by all of them', async () => {
    const events = Array.from({ length: 20 }, (_, index) =>
      anEvent(`e${index}`, {
        subject: index % 2 ? subject : 'another',
        type: index % 3 ? 'order.sent' : 'order.confirmed',
        time: `2026-11-${String(index + 1).padStart(2, '0')}T00:00:00Z`,
      }),
    );
    await opened.inbox.once(events);
    const first = await opened.archive.page({ after: 0, limit: 15 });
    const second = await opened.archive.page({ after: first.nextAfter ?? 0, limit: 15 });
    expect([...first.data, ...second.data].map(({ id }) => id)).to.deep.equal(events.map(({ id }) => id));
    expect([first.data.at(-1)?.position === first.nextAfter, second.nextAfter]).to.deep.equal([true, null]);
    expect(await idsOf({ subject, type: 'order.confirmed' })).to.deep.equal(['e3', 'e9', 'e15']);
    expect(await idsOf({ subject, limit: 2 })).to.deep.equal(['e1', 'e3']);
    expect(await idsOf({ timeFrom: '0000-01-01' })).to.deep.equal(await idsOf({}));
    expect(await idsOf({ type: 'order.confirmed', timeFrom: '2026-11-10', timeTo: '2026-11-16T00:00:00Z' })).to.deep.equal([
      'e9',
      'e12',
    ]);
    expect(await idsOf({ after: (await opened.archive.head()) - 1 })).to.deep.equal(['e19']);
    expect(await idsOf({ subject: 'nobody' })).to.deep.equal([]);
  });

  it('shows every event of parallel writers to a reader that continues after its last position', async () => {
    const replicas = [opened, ...(await Promise.all([openArchive(opened.name), openArchive(opened.name)]))];
    const batches = 60;
    const writing = Promise.all(
      replicas.flatMap((replica, writer) =>
        [0, 1].map(async (half) => {
          for (let batch = 0; batch < batches; batch += 1)
            await replica.inbox.once(
              Array.from({ length: 1 + (batch % 7) }, (_, index) => anEvent(`${writer} ${half} ${batch} ${index}`)),
            );
        }),
      ),
    ).then(() => true);
    const seen: string[] = [];
    let after = 0;
    for (let over = false; ;) {
      const { data } = await opened.archive.page({ after, limit: 50 });
      seen.push(...data.map(({ id }) => id));
      after = data.at(-1)?.position ?? after;
      if (data.length === 0 && over) break;
      over = await Promise.race([writing, Promise.resolve(over)]);
    }
    for (const { database } of replicas.slice(1)) await database.close();
    const all = (await opened.database.query<{ id: string }>({ text: 'select id from archive order by position' })).map(
      ({ id }) => id,
    );
    expect(all)
      .to.have.length(new Set(all).size)
      .and.to.be.greaterThan(batches * 6);
    expect(seen).to.deep.equal(all);
  });

  it('appends an event and its outbox entry in one transaction, once', async () => {
    const event = posted('posted by hand', { dataschema: 'https://warehouse.example/packed.json' });
    const outcomes = await Promise.all([1, 2, 3].map(() => opened.archive.append(event)));
    expect(outcomes.filter(({ isNew }) => isNew)).to.have.length(1);
    expect(new Set(outcomes.map((outcome) => JSON.stringify(outcome.event)))).to.have.property('size', 1);
    const bus = new InProcessEventBus(new InMemoryDeadLetterStore());
    const published = new Arrivals<unknown>();
    const process: Processor = (messages) => {
      for (const { body } of messages) published.add(JSON.parse(Buffer.from(body).toString()));
      return Promise.resolve(messages.map(() => ({ type: 'done' })));
    };
    await bus.subscribe({ service: 'listener', patterns: ['#'], process, batchSize: 1 });
    const relay = new Relay({ log: opened.unitOfWork, bus });
    relay.start();
    const [heard] = await published.count(1);
    await relay.drain();
    await bus.close();
    const [archived] = (await opened.archive.page(everything)).data;
    expect({ position: archived?.position, ...Object(heard) }).to.deep.equal(archived);
    expect(await opened.database.query({ text: 'select id from eventing.event_log' })).to.have.length(1);
    const audit = await opened.database.query({ text: 'select actor, action, letter_id, event_id from eventing.operations' });
    expect(audit).to.deep.equal([{ actor: 'admin', action: 'append', letter_id: null, event_id: event.id }]);
  });

  it('stores an event once when it arrives over the bus and over HTTP, in either order', async () => {
    await opened.inbox.once([posted('bus')]);
    expect((await opened.archive.append(posted('bus'))).isNew).to.equal(false);
    await opened.archive.append(posted('post'));
    await opened.inbox.once([posted('post', { sequence: '0000000001' }), anEvent('more')]);
    expect(await idsOf()).to.deep.equal(['bus', 'post', 'more']);
    const logged = await opened.database.query({ text: 'select id from eventing.event_log' });
    expect(logged).to.deep.equal([{ id: 'post' }]);
  });
});
