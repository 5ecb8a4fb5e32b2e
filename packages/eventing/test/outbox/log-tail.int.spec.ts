import { until } from '@ordermill/testbed';
import { type Accounts, credit, openAccounts } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import sinon from 'sinon';
import { isRead, type LogCursor, LogTail } from '../../src/event-sourcing/index.js';
import type { LogEntry } from '../../src/outbox/log.js';

describe('LogTail', () => {
  let replicas: readonly [Accounts, Accounts];
  let tail: LogTail<LogEntry>;
  let seen: LogEntry[];
  let reached: LogCursor[];
  let leave: () => void;

  const listen = async () =>
    (leave = await tail.listen((entries, cursor) => {
      seen.push(...entries);
      reached.push(cursor);
    }));
  const subjects = () => seen.map(({ event }) => event.subject);

  beforeEach(async () => {
    const service = await openAccounts();
    replicas = [service, await openAccounts(service.name)];
    tail = new LogTail({ log: service.unitOfWork, changesOf: (entries) => Promise.resolve(entries) });
    [seen, reached] = [[], []];
  });
  afterEach(async () => {
    sinon.restore();
    leave();
    await Promise.all(replicas.map(({ database }) => database.close()));
  });

  it('passes on each new event of every replica once, in the order of its subject', async () => {
    await replicas[0].accounts.change('before', () => [credit(1)]);
    await listen();
    const changes = Array.from({ length: 300 }, (_, index) =>
      replicas[index % 2 ? 0 : 1].accounts.change(`${index}`, () => [credit(1), credit(2)]),
    );
    await Promise.all(changes);
    await until(() => seen.length >= 600);
    expect(new Set(seen.map(({ position }) => position)).size).to.equal(600);
    expect(subjects()).not.to.include('before');
    for (let index = 0; index < 300; index += 1)
      expect(seen.flatMap(({ event }) => (event.subject === `${index}` ? event.data : []))).to.deep.equal([
        { amount: 1 },
        { amount: 2 },
      ]);
    for (const entry of seen) expect(isRead(tail.head, entry)).to.equal(true);
  });

  it('does not wait for an open transaction, and passes on its events after the commit', async () => {
    await listen();
    const slow = await replicas[1].database.pool.connect();
    await slow.query('begin');
    await slow.query(`insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
                      values ('account-slow', 1, 'slow', 'account.credited', 1, 'slow', now(), '{}', '{}', false)`);
    await replicas[0].accounts.change('fast', () => [credit(1)]);
    await until(() => seen.length === 1);
    await slow.query('commit');
    slow.release();
    await until(() => seen.length === 2);
    expect(subjects()).to.deep.equal(['fast', 'slow']);
  });

  it('continues at its cursor after a failed read', async () => {
    await listen();
    await until(() => reached.length > 0);
    const query = sinon.stub(replicas[0].database, 'query').callThrough();
    query.onFirstCall().rejects(new Error('first')).onSecondCall().rejects(new Error('second'));
    await replicas[1].accounts.change('a', () => [credit(1)]);
    await until(() => seen.length > 0);
    expect(subjects()).to.deep.equal(['a']);
    expect(query.callCount).to.be.above(2);
  });

  it('reads nothing without listeners, and starts at the end of the log for the next one', async () => {
    await listen();
    leave();
    await replicas[0].accounts.change('unheard', () => [credit(1)]);
    await listen();
    await replicas[0].accounts.change('heard', () => [credit(1)]);
    await until(() => seen.length > 0);
    expect(subjects()).to.deep.equal(['heard']);
  });
});
