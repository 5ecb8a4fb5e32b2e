import { until } from '@ordermill/testbed';
import { InMemoryInbox } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import sinon from 'sinon';
import { Timers } from '../../src/consumers/event-sourced-timers.js';
import type { Statement } from '../../src/core/database-client.js';
import { defaultRetryPolicy } from '../../src/engine/retry-policy.js';
import { Lease } from '../../src/outbox/relay-lease.js';
import { readSchemaVersion, schemaVersions } from '../../src/postgres/schema.js';
import { RecordingBus } from '../support/recording-bus.js';
import { TestLog } from '../support/test-log.js';

describe('Locks of other connections', () => {
  let log: TestLog;
  const closing: (() => unknown)[] = [];
  beforeEach(async () => {
    log = await TestLog.create();
  });
  afterEach(async () => {
    sinon.restore();
    for (const close of closing.splice(0)) await close();
    await log.close();
  });

  /** More than the buffers of a socket hold. */
  const large = `jsonb_build_object('text', repeat('x', 16000000))`;
  const untilWaiting = (event: string) =>
    until(async () => {
      const text = 'select from pg_stat_activity where datname = current_database() and wait_event = $1';
      return (await log.sql(text, event)).length > 0;
    });
  /** Sends a statement on a connection that does not read its result. */
  const sendSilently = async ({ text, values = [] }: Statement): Promise<void> => {
    const client = new pg.Client(log.url).on('error', () => undefined);
    await client.connect();
    const { stream } = client.connection;
    closing.push(() => stream.destroy());
    stream.pause();
    void Promise.allSettled([client.query(text, [...values])]);
    await untilWaiting('ClientWrite');
  };

  it('do not stop publishing when a leader never receives its page', async () => {
    await log.migrate();
    await Lease.take(log, 'silent');
    await log.sql(`update eventing.relays set leader_until = 'epoch'`);
    await sendSilently({
      text: `with also as (update eventing.relays set leader_until = now() returning 1) select (select count(*) from also), ${large}`,
    });
    // In place of the 20 seconds for which the library waits.
    const other = new TestLog(`${log.url}?lock_timeout=100`);
    closing.push(() => other.close());
    await log.append('a-1');
    const bus = new RecordingBus();
    other.relayTo(bus);
    await bus.count(1);
    expect(String(other.errors[0])).to.include('lock timeout');
  });

  it('take one connection of a leader, however often it renews its lease', async () => {
    const lease = await Lease.take(await log.migrate(), 'leader');
    const query = sinon.spy(log.database, 'query');
    await Promise.all([lease?.renew(), lease?.renew(), lease?.renew()]);
    await lease?.renew();
    expect(query.callCount).to.equal(2);
  });

  it('do not hold a timer whose claim never reaches its process', async () => {
    await log.migrate();
    await log.sql(`insert into eventing.timers (key, service, id, due, type, subject, data, metadata)
                   values ('a', 'shop', gen_random_uuid(), now(), 'bell.rang', 'a', '{}', '{}')`);
    // Only the first claim is large, because on a busy machine a later one would look silent too.
    const query = log.database.query.bind(log.database);
    let silenced: Promise<void> | undefined;
    sinon.stub(log.database, 'query').callsFake(async (statement) => {
      if (silenced) return silenced.then(() => query(statement));
      silenced = sendSilently({ ...statement, text: `select *, ${large} from (${statement.text}) claimed` });
      await silenced;
      throw new Error('no answer');
    });
    const handle = sinon.fake(() => log.sql('delete from eventing.timers'));
    const begin = () => Promise.resolve(true);
    const timers = new Timers({ log, inbox: new InMemoryInbox(), begin, handle, policy: defaultRetryPolicy, claimMs: 50 });
    closing.push(() => timers.drain());
    timers.start();
    await until(() => handle.called);
    expect(handle.callCount).to.equal(1);
  });

  it('delay a migration, but not the events of other transactions', async () => {
    await log.createVersion2();
    const long = await log.pool.connect();
    closing.push(() => long.release(true));
    await long.query('begin');
    await log.appendIn(long, 'a-1');
    const migrating = log.migrate();
    await untilWaiting('relation');
    await log.append('b-1');
    await long.query('commit');
    await migrating;
    expect(await readSchemaVersion((statement) => log.database.query(statement))).to.equal(schemaVersions.length);
  });
});
