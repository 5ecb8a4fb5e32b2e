import { EventEmitter, once } from 'node:events';
import { type Accounts, credit, openAccounts } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { stub } from 'sinon';
import { Relay } from '../../src/event-sourcing/index.js';
import { RecordingBus } from '../support/recording-bus.js';

describe('Relay', () => {
  let service: Accounts;
  const relays: Relay[] = [];
  beforeEach(async () => {
    service = await openAccounts();
  });
  afterEach(async () => {
    await Promise.all(relays.splice(0).map((relay) => relay.drain()));
    await service.database.close();
  });

  const relayTo = (bus: RecordingBus, accounts = service): Relay => {
    const relay = new Relay({ log: accounts.unitOfWork, bus });
    relays.push(relay);
    relay.start();
    return relay;
  };
  const subjects = (bus: RecordingBus) => bus.published.map(({ subject }) => subject);

  it('publishes every event as a CloudEvent, in the order of its stream', async () => {
    for (const amount of [1, 2, 3]) await service.accounts.change('a', () => [credit(amount)]);
    const bus = new RecordingBus();
    relayTo(bus);
    const events = await bus.count(3);
    expect(events.map(({ data }) => data)).to.deep.equal([{ amount: 1 }, { amount: 2 }, { amount: 3 }]);
    expect(events[0]).to.include({
      specversion: '1.0',
      source: '/account',
      type: 'account.credited',
      subject: 'a',
      actor: 'test',
    });
    expect(events.map(({ sequence }) => Number(sequence))).to.deep.equal([1, 2, 3]);
  });

  it('neither waits for an open transaction nor skips its events', async () => {
    const bus = new RecordingBus();
    relayTo(bus);
    const slow = new pg.Client({ connectionString: service.database.url });
    await slow.connect();
    await slow.query('begin');
    await slow.query(
      `insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
       values ('account-slow', 1, gen_random_uuid(), 'account.credited', 1, 'slow', now(), '{}', '{"source": "/account"}', false)`,
    );
    await service.accounts.change('fast', () => [credit(1)]);
    await bus.count(1);
    await slow.query('commit');
    await slow.end();
    await bus.count(2);
    expect(subjects(bus)).to.deep.equal(['fast', 'slow']);
  });

  it('publishes unconfirmed events, and those after them, again after a crash', async () => {
    const confirm = new EventEmitter();
    const stuck = new RecordingBus(async ({ subject }) => {
      if (subject === 'b') await once(confirm, 'late');
    });
    for (const id of ['a', 'b', 'c']) await service.accounts.change(id, () => [credit(1)]);
    const crashing = relayTo(stuck);
    await stuck.count(3);
    await service.accounts.change('d', () => [credit(1)]);
    await stuck.count(4);
    // The leader still waits for a confirm when its lease runs out, as after a crash.
    const ended = crashing.drain();
    await service.database.query({ text: `update eventing.relays set leader_until = now() - interval '1 second'` });
    const bus = new RecordingBus();
    relayTo(bus, await openReplica());
    await bus.count(3);
    expect(subjects(bus)).to.deep.equal(['b', 'c', 'd']);
    confirm.emit('late');
    await ended;
  });

  const replicas: Accounts[] = [];
  const openReplica = async (): Promise<Accounts> => {
    const replica = await openAccounts(service.name);
    replicas.push(replica);
    return replica;
  };
  after(() => Promise.all(replicas.map(({ database }) => database.close())));

  it('continues at its checkpoint after a restore into a cluster with lower transaction ids', async () => {
    for (const id of ['published', 'unpublished']) await service.accounts.change(id, () => [credit(1)]);
    await service.database.query({ text: `update eventing.event_log set transaction_id = (900000000 + position)::text::xid8` });
    await service.database.query({
      text: `insert into eventing.relays (service, last, next, position)
             values ('test', '900000001:900000001:', '900000009:900000009:', 1)`,
    });
    await service.accounts.change('new', () => [credit(1)]);
    const bus = new RecordingBus();
    relayTo(bus);
    await bus.count(2);
    expect(subjects(bus)).to.have.members(['unpublished', 'new']);
  });

  it('publishes an event whose transaction id PostgreSQL had used before it crashed', async () => {
    const bus = new RecordingBus();
    relayTo(bus);
    await service.accounts.change('before', () => [credit(1)]);
    await bus.count(1);
    await service.database.query({
      text: `insert into eventing.event_log (transaction_id, stream, version, id, type, schema_version, subject, time, data, metadata, internal)
             select transaction_id, 'account-after', 1, 'after', type, 1, 'after', now(), data, metadata, false from eventing.event_log`,
    });
    await bus.count(2);
    expect(subjects(bus)).to.deep.equal(['before', 'after']);
  });

  it('publishes an event again after the bus has rejected it', async () => {
    let refusals = 2;
    const bus = new RecordingBus(() => (refusals-- > 0 ? Promise.reject(new Error('refused')) : Promise.resolve()));
    await service.accounts.change('a', () => [credit(1)]);
    relayTo(bus);
    await bus.count(3);
    expect(subjects(bus)).to.deep.equal(['a', 'a', 'a']);
  });

  it('publishes from one process at a time, and from another one after that has stopped', async () => {
    const [first, second] = [new RecordingBus(), new RecordingBus()];
    const leader = relayTo(first);
    await service.accounts.change('a', () => [credit(1)]);
    await first.count(1);
    const successor = relayTo(second, await openReplica());
    await service.accounts.change('b', () => [credit(1)]);
    await first.count(2);
    expect(await Promise.all([leader.status(), successor.status()])).to.have.nested.property('[1].isLeader', false);
    await leader.drain();
    await service.accounts.change('c', () => [credit(1)]);
    await second.count(1);
    expect(subjects(second)).to.deep.equal(['c']);
  });

  it('hands its lease to another process when it cannot reach the broker', async () => {
    const [cut, healthy] = [new RecordingBus(() => new Promise(() => undefined)), new RecordingBus()];
    const first = relayTo(cut);
    await service.accounts.change('a', () => [credit(1)]);
    await cut.count(1);
    cut.isConnected = false;
    relayTo(healthy);
    await healthy.count(1);
    expect(await first.status()).to.include({ isLeader: false });
  });

  it('leaves the lease to another process for a moment after a publication has failed', async () => {
    // The clock stands still, so that the moment lasts however slow the other process is.
    const now = performance.now();
    const clock = stub(performance, 'now').returns(now);
    try {
      const [cut, healthy] = [new RecordingBus(() => Promise.reject(new Error('no confirm'))), new RecordingBus()];
      await service.accounts.change('a', () => [credit(1)]);
      relayTo(cut);
      await cut.count(1);
      relayTo(healthy, await openReplica());
      await Promise.race([healthy.count(1), cut.count(2)]);
      expect(subjects(cut)).to.deep.equal(['a']);
    } finally {
      clock.restore();
    }
  });

  for (const leader of ['has just stopped', 'goes on'])
    it(`stops only when the events of its process have left, while the leader ${leader}`, async () => {
      const bus = new RecordingBus();
      const first = relayTo(bus, await openReplica());
      await service.accounts.change('a', () => [credit(1)]);
      await bus.count(1);
      const second = relayTo(bus);
      await second.status();
      if (leader === 'has just stopped') await first.drain();
      await service.accounts.change('b', () => [credit(1)]);
      await second.drain();
      expect(subjects(bus)).to.deep.equal(['a', 'b']);
    });

  it('counts no internal entry as unpublished', async () => {
    const relay = new Relay({ log: service.unitOfWork, bus: new RecordingBus() });
    const appendInternal = (count: number) =>
      service.unitOfWork.database.query({
        text: `insert into eventing.event_log (service, id, type, schema_version, subject, time, data, metadata, internal)
               select $1, n::text, 'account.noted', 1, 'a', now(), '{}', '{}', true from generate_series(1, ${count}) n`,
        values: [service.unitOfWork.service],
      });
    await appendInternal(3);
    expect(await relay.status()).to.include({ pending: 0, lagSeconds: 0 });
    await service.accounts.change('a', () => [credit(1)]);
    expect(await relay.status()).to.include({ pending: 1 });
    await appendInternal(5_000);
    expect(await relay.status()).to.include({ pending: 1 });
  });

  it('reports the number of unpublished events', async () => {
    await service.accounts.change('a', () => [credit(1), credit(2)]);
    const bus = new RecordingBus();
    const relay = new Relay({ log: service.unitOfWork, bus });
    expect(await relay.status()).to.include({ isLeader: false, pending: 2 });
    relay.start();
    await bus.count(2);
    await relay.drain();
    expect(await relay.status()).to.include({ pending: 0, lagSeconds: 0 });
  });
});
