import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { programOrSkip, until } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { LogTail } from '../../src/outbox/log-tail.js';
import { readRelayStatus } from '../../src/outbox/relay-status.js';
import { PostgresCluster } from '../support/postgres-cluster.js';
import { RecordingBus } from '../support/recording-bus.js';
import { idsOf, TestLog } from '../support/test-log.js';

const named = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, n) => `${prefix}-${n}`);
const appendEach = async (log: TestLog, ids: readonly string[]): Promise<void> => {
  for (const id of ids) await log.append(id);
};
const nextId = async (log: TestLog): Promise<number> =>
  Number((await log.sql<{ id: string }>('select pg_current_xact_id()::text as id'))[0]?.id);
/** Uses up transaction ids. */
const advance = (log: TestLog, id: number) =>
  log.sql(`do $$ begin while pg_current_xact_id() < '${id}' loop commit; end loop; end $$`);
const untilPublished = (log: TestLog) => until(async () => (await readRelayStatus(log.database, 'shop')).pending === 0);
/** Sends the statements of `from` to another server without an error in between, as a pooler can. */
const switchOver = (from: TestLog, to: TestLog) =>
  sinon.stub(from.database, 'query').callsFake((statement) => to.database.query(statement));

describe('A database on another PostgreSQL server', () => {
  const clusters: PostgresCluster[] = [];
  const logs: TestLog[] = [];
  let first: PostgresCluster;
  let second: PostgresCluster;
  let bus: RecordingBus;

  const create = async (...args: Parameters<typeof PostgresCluster.create>): Promise<PostgresCluster> => {
    const cluster = await PostgresCluster.create(...args);
    clusters.push(cluster);
    return cluster;
  };
  const closedLater = (log: TestLog): TestLog => {
    logs.push(log);
    return log;
  };
  const as = (username: string, url: string): string => Object.assign(new URL(url), { username }).href;
  /** A database of a role without special rights. */
  const databaseOn = async ({ url }: PostgresCluster) => closedLater(await TestLog.create(as('shop', url)));
  const adminOf = ({ url }: { readonly url: string }) => closedLater(new TestLog(as('postgres', url)));
  const dump = async (from: TestLog, to: TestLog, ...options: readonly string[]): Promise<void> => {
    await first.run('pg_dump', '-Fc', '-f', 'dump', ...options, from.url);
    await first.run('pg_restore', '-d', to.url, 'dump');
  };

  before(async function () {
    programOrSkip(this, 'initdb');
    [first, second] = [await create(), await create()];
    for (const cluster of clusters) await adminOf(await cluster.start()).sql('create role shop login createdb');
  });
  beforeEach(() => {
    bus = new RecordingBus();
  });
  afterEach(async () => {
    for (const log of logs.splice(0)) await log.close();
    sinon.restore();
  });
  after(() => Promise.all(clusters.map((cluster) => cluster.remove())));

  for (const version of [2, 3])
    for (const [ids, distance] of Object.entries({ lower: -1_000, overlapping: -5, higher: 1_000 }))
      it(`continues after pg_restore of schema version ${version} with ${ids} transaction ids, with two instances`, async () => {
        const [old, fresh] = [await databaseOn(first), await databaseOn(second)];
        await (version === 2 ? old.createVersion2() : old.migrate());
        await advance(old, (await nextId(fresh)) + 2_000);
        await appendEach(old, named('published', 10));
        const late = await old.pool.connect();
        await late.query('begin');
        await old.appendIn(late, 'late');
        await old.append('published-last');
        const checkpoint = await nextId(old);
        if (version === 2)
          await old.sql(`insert into eventing.relays values ('shop', pg_current_snapshot(), pg_current_snapshot(), 0)`);
        else await old.relayTo(new RecordingBus()).drain();
        await late.query('commit');
        late.release();
        await appendEach(old, named('waiting', 10));
        await advance(fresh, checkpoint + distance - 500);
        await dump(old, fresh);
        await advance(fresh, checkpoint + distance);
        await appendEach(fresh, named('early', 2));
        await fresh.migrate();
        await appendEach(fresh, named('new', 10));
        await fresh.expire();
        fresh.relayTo(bus);
        fresh.relayTo(bus);
        await untilPublished(fresh);
        expect(idsOf(bus.published)).to.deep.equal(['late', ...named('waiting', 10), ...named('early', 2), ...named('new', 10)]);
        expect(fresh.errors).to.deep.equal([]);
      });

  it('continues after logical replication with a growing sequence, also when the log was empty and the writer may only insert', async () => {
    const [old, fresh] = [await (await databaseOn(first)).migrate(), await databaseOn(second)];
    const [source, target] = [adminOf(old), adminOf(fresh)];
    await advance(old, (await nextId(fresh)) + 2_000);
    await old.append(...named('old', 20));
    old.relayTo(bus);
    await untilPublished(old);
    await old.expire();
    await dump(old, fresh, '--schema-only');
    await source.sql('create publication move for all tables');
    await target.sql(`create subscription move connection '${source.url}' publication move`);
    await until(async () => (await target.sql(`select from pg_subscription_rel where srsubstate <> 'r'`)).length === 0);
    await target.sql('drop subscription move');
    await target.sql('create role web login; grant usage on schema eventing to web; grant insert on eventing.event_log to web');
    switchOver(old, fresh);
    const web = closedLater(new TestLog(as('web', fresh.url)));
    await Promise.all(Array.from({ length: 10 }, (_, n) => web.append(`new${n}`)));
    await untilPublished(fresh);
    expect(bus.published.map(({ sequence }) => Number(sequence))).to.have.members(Array.from({ length: 30 }, (_, n) => n + 1));
  });

  for (const way of ['the promotion of a lagging replica', 'a point-in-time recovery'])
    it(`continues after ${way}, which uses ids and positions again that running readers have seen`, async () => {
      const old = await (await databaseOn(first)).migrate();
      const isReplica = way.includes('replica');
      await old.append('kept');
      const copy = await create(first);
      await writeFile(join(copy.directory, 'data', isReplica ? 'standby.signal' : 'recovery.signal'), '');
      if (isReplica) await copy.start();
      await adminOf(old).sql(`select pg_create_restore_point('before')`);
      const tailed: string[] = [];
      const onNewServer = sinon.fake();
      const tail = new LogTail({
        log: old,
        onNewServer,
        changesOf: (entries) => Promise.resolve(entries.map(({ event }) => event.id)),
      });
      const stop = await tail.listen((ids) => tailed.push(...ids));
      old.relayTo(bus);
      await appendEach(old, named('lost', 60));
      await until(() => bus.published.length === 61 && tailed.length === 60);
      if (isReplica) await copy.run('pg_ctl', 'promote', '-D', 'data');
      else {
        const restore = `cp "${first.directory}/data/pg_wal/%f" %p`;
        await copy.configure({ restore_command: restore, recovery_target_name: 'before', recovery_target_action: 'promote' });
        await copy.start();
      }
      const fresh = closedLater(new TestLog(Object.assign(new URL(old.url), { port: new URL(copy.url).port }).href));
      await until(async () => (await fresh.sql('select where pg_is_in_recovery()')).length === 0);
      await appendEach(fresh, named('new', 20));
      await advance(fresh, (await nextId(old)) + 100);
      switchOver(old, fresh);
      await untilPublished(fresh);
      await until(() => tailed.length >= 80);
      stop();
      expect(idsOf(bus.published.slice(61))).to.deep.equal(['kept', ...named('new', 20)]);
      expect(tailed.slice(60)).to.deep.equal(named('new', 20));
      expect(onNewServer.callCount).to.equal(1);
    });
});
