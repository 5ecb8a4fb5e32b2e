import type { Problem } from '@ordermill/eventing';
import { expect } from 'chai';
import { checkHistory } from '../../src/library/checks.js';
import type { PastFault } from '../../src/library/faults.js';
import type { DeadLetter } from '../../src/library/broker.js';
import type { Call, Effect, History, Sent, Status } from '../../src/library/history.js';
import { keyOfRun, type PlannedConsumer } from '../../src/library/instance/settings.js';
import type { Process } from '../../src/library/instances.js';

const seconds = (count: number): number => count * 1_000;

const consumer = (options: Partial<PlannedConsumer['options']> = {}, ...extras: readonly string[]): PlannedConsumer => ({
  name: 'books',
  takesBatches: false,
  options: { concurrency: 2, retry: { attempts: 1, delays: [500] }, timeoutMs: 2_000, ...options },
  handlers: [{ name: 'main', pattern: 'entry.*' }, ...extras.map((pattern) => ({ name: 'extra', pattern }))],
});

const versions = (...consumers: readonly PlannedConsumer[]) => consumers.map((one) => ({ consumers: [one], changes: [] }));

const processOf = (name: string, changes: Partial<Process> = {}): Process => ({
  name,
  instance: name.replace(/#.*/, ''),
  version: 0,
  client: 'pg',
  began: 0,
  ended: Infinity,
  wasKilled: false,
  ...changes,
});

const event = (key: string, changes: Partial<Sent> = {}): Sent => ({
  key,
  type: 'entry.added',
  source: 'shop',
  subject: 'a',
  at: seconds(5),
  due: null,
  ...changes,
});

const effect = (key: string, changes: Partial<Effect> = {}): Effect => ({
  consumer: 'books',
  handler: 'main',
  key,
  call: 'ledger-1#1/1',
  isLate: false,
  at: seconds(6),
  ...changes,
});

const call = (at: number, changes: Partial<Call> = {}): Call => ({
  process: 'ledger-1#1',
  consumer: 'books',
  handler: 'main',
  keys: ['e1'],
  began: seconds(at),
  ended: seconds(at + 0.1),
  ...changes,
});

const failure = { key: 'e1', isPermanent: false };
const letter: DeadLetter = { consumer: 'books', key: 'e1', reason: 'exhausted', error: 'Error', at: seconds(20) };

const fault = (kind: PastFault['kind'], from: number, to: number, instances = ['ledger-1']): PastFault => ({
  kind,
  instances,
  began: seconds(from),
  ended: seconds(to),
});

const statuses = (process: string, problems: readonly Problem[] = [], { from = 1, every = 2 } = {}): readonly Status[] =>
  Array.from({ length: (100 - from) / every }, (_, index) => ({
    process,
    at: seconds(from + index * every),
    attached: true,
    problems,
  }));

/** By default, one process has handled one event. */
const found = (changes: Partial<History>): readonly string[] =>
  checkHistory({
    now: seconds(100),
    versions: versions(consumer()),
    processes: [processOf('ledger-1#1')],
    faults: [],
    pauses: [],
    sent: [event('e1')],
    calls: [],
    effects: [effect('e1')],
    sagaEffects: [],
    renewalEffects: [],
    cancellations: [],
    deadLetters: [],
    statuses: statuses('ledger-1#1'),
    storing: [],
    ...changes,
  }).map(({ kind, about }) => `${kind}: ${about}`);

/** The second version starts after 10 seconds, and the first one ends after 20. */
const deploy = (before: PlannedConsumer, after: PlannedConsumer): Partial<History> => ({
  now: seconds(30),
  versions: versions(before, after),
  processes: [processOf('ledger-1#1', { ended: seconds(20) }), processOf('ledger-2#1', { version: 1, began: seconds(10) })],
  statuses: [...statuses('ledger-1#1').slice(0, 9), ...statuses('ledger-2#1', [], { from: 11 })],
});

describe('checks of the library', () => {
  it('find nothing in a flawless history', () => {
    expect(found({})).to.deep.equal([]);
  });

  describe('jobs', () => {
    const group = { by: 'tenant', concurrency: 2, rateLimit: { max: 1, perMs: 1_000 } };
    const foundFor = (calls: readonly Call[], faults: readonly PastFault[] = []) =>
      found({ versions: versions(consumer({ group })), calls, faults });
    const running = (key: string, at: number) => call(at, { keys: [key], ended: seconds(20) });

    it('have no effect and no dead letter after a cancellation', () => {
      const cancellations = [{ consumer: 'books', key: 'e1', at: seconds(6) }];
      expect(found({ cancellations, effects: [] })).to.deep.equal([]);
      expect(found({ cancellations })).to.deep.equal(['cancelled: books e1']);
      expect(found({ cancellations, effects: [], deadLetters: [letter] })).to.include('cancelled: books e1');
    });

    it('keep the concurrency of their group, unless an instance may have lost its claims', () => {
      const two = [running('big-1', 10), running('big-2', 12)];
      expect(foundFor([...two, running('small-1', 14)])).to.deep.equal([]);
      expect(foundFor([...two, running('big-3', 14)])).to.deep.equal(['group limit: books big']);
      expect(foundFor([...two, running('big-3', 14)], [fault('frozen', 11, 19)])).to.deep.equal([]);
    });

    it('keep the rate of their group', () => {
      const every = (gap: number) => [0, 1, 2, 3, 4].map((index) => call(10 + index * gap, { keys: [`big-${index}`] }));
      expect(foundFor(every(1))).to.deep.equal([]);
      expect(foundFor(every(0.2))).to.deep.equal(['group limit: books big']);
    });
  });

  describe('timers that renew themselves', () => {
    const rounds = (request: string, last = 6) => Array.from({ length: last + 1 }, (_, round) => `${request} ${round}`);
    /** A row is `REQUEST ROUND`, and words for what is special about it. */
    const foundFor = (rows: readonly string[], changes: Partial<History> = {}) =>
      found({
        renewalEffects: rows.map((row) => {
          const [request = '', round] = row.split(' ');
          const marks = {
            isCancel: row.includes('cancel'),
            isSuperseded: row.includes('superseded'),
            shiftMs: row.includes('late') ? 500 : 0,
          };
          return { subject: 'plan', request, round: Number(round), process: 'ledger-1#1', at: seconds(6), ...marks };
        }),
        ...changes,
      });

    it('may finish the round that runs when they are replaced or cancelled, but set no other', () => {
      expect(foundFor([...rounds('a', 1), 'b 0 cancel', 'a 2 superseded'])).to.deep.equal([]);
      expect(foundFor([...rounds('a', 1), ...rounds('b')])).to.deep.equal([]);
      expect(foundFor([...rounds('a', 1), 'b 0 cancel', 'a 2 superseded', 'a 3 superseded'])).to.deep.equal(['revived: timer a']);
    });

    it('run each round of the last request once, with its planned time', () => {
      expect(foundFor([...rounds('a', 1), ...rounds('b', 5)])).to.deep.equal(['lost: timer b']);
      expect(foundFor([...rounds('a'), 'a 6'])).to.deep.equal(['repeated: timer a']);
      expect(foundFor([...rounds('a', 5), 'a 6 late'])).to.deep.equal(['wrong time: timer a']);
      expect(foundFor([], { sent: [event('a', { type: 'renewal.requested' })] })).to.deep.equal(['lost: request a']);
    });
  });

  describe('slow and frozen workers', () => {
    const both = {
      processes: [processOf('ledger-1#1'), processOf('ledger-2#1')],
      statuses: [...statuses('ledger-1#1'), ...statuses('ledger-2#1')],
      effects: [],
    };

    it('must leave a job to an instance with a free slot, unless a fault excuses them', () => {
      const waitingUntil = (second: number, faults: readonly PastFault[] = []) =>
        found({
          ...both,
          faults,
          sent: ['a', 'b', 'c'].map((key) => event(key, { type: 'export.requested' })),
          calls: [5, 5, second].map((at, index) =>
            call(at, { consumer: 'export', keys: ['abc'.charAt(index)], ended: seconds(at + 40) }),
          ),
        });
      expect(waitingUntil(45)).to.deep.equal(['blocked: export c']);
      expect([waitingUntil(26), waitingUntil(45, [fault('broker cut', 4, 30)])]).to.deep.equal([[], []]);
    });

    it('must block neither new jobs nor, after a minute, their own', () => {
      const sent = Array.from({ length: 90 }, (_, second) =>
        event(`i${second}`, { type: 'invoice.requested', at: seconds(second + 5) }),
      );
      const others = sent.map(({ key, at }) => call(at / 1_000, { consumer: 'invoice', process: 'ledger-2#1', keys: [key] }));
      const held = call(2, { consumer: 'invoice', keys: ['held'], ended: seconds(98) });
      const foundFor = (calls: readonly Call[], takenOverAt: number, by = 'ledger-2#1') =>
        found({
          ...both,
          sent,
          calls,
          faults: [fault('frozen', 3, 98)],
          effects: [effect('held', { consumer: 'invoice', call: `${by}/1`, at: seconds(takenOverAt) })],
        });
      expect(foundFor([held, ...others], 70)).to.deep.equal([]);
      expect(foundFor([held, ...others], 2, 'ledger-1#1')).to.deep.equal(['blocked: invoice held']);
      expect(foundFor([held, ...others], 99)).to.deep.equal(['blocked: invoice held']);
      expect(foundFor([held, ...others.slice(0, 15)], 70)).to.deep.equal(['blocked: ledger-2#1']);
    });
  });

  describe('sagas', () => {
    const sent = ['card.charged', 'trip.requested', 'seat.reserved'].map((type) => event(type, { type }));
    /** A step is `STEP TYPE COUNT`, and a command is its type. */
    const kindsFor = (lines: readonly string[], changes: Partial<History> = {}): readonly string[] => {
      const sagaEffects = lines.map((line) => {
        const [first = '', type, count] = line.split(' ');
        const step = { step: type ? first : null, type: type ?? first, count: count ? Number(count) : null };
        return { ...step, subject: 'a', process: 'ledger-1#1', at: seconds(6) };
      });
      return found({ sent, effects: [], sagaEffects, ...changes }).map((violation) => violation.replace(': saga a', ''));
    };
    const charging = ['none trip.requested 0', 'seat.reserve', 'reserving seat.reserved 1', 'card.charge'];
    const done = [...charging, 'charging card.charged 2', 'trip.confirm'];
    const failed = [...charging, 'charging deadline 2', 'failed card.charged', 'seat.release', 'trip.cancel', 'card.refund'];

    it('accept either end of the race with the deadline, and answers that wait for a start', () => {
      expect([kindsFor(done), kindsFor(failed), kindsFor([], { sent: sent.slice(0, 1) })]).to.deep.equal([[], [], []]);
    });

    it('find any step, command or compensation that is missing or repeated', () => {
      for (const lines of [done, failed])
        for (const [index, line] of lines.entries()) {
          expect(kindsFor(lines.toSpliced(index, 0, line)), line).to.deep.equal(['repeated']);
          expect(kindsFor(lines.toSpliced(index, 1)), line).not.to.be.empty;
        }
    });

    it('find a saga that never ends, a deadline after the end, and an old state', () => {
      expect(kindsFor(charging, { sent: sent.slice(1) })).to.deep.equal(['lost']);
      expect(kindsFor([...done, 'charging deadline 2'])).to.deep.equal(['disorder']);
      expect(kindsFor([...charging, 'charging card.charged 1', 'trip.confirm'])).to.deep.equal(['disorder']);
    });
  });

  describe('each effect once', () => {
    it('finds an effect that is missing, repeated or late', () => {
      expect(found({ effects: [], now: seconds(10) })).to.deep.equal(['lost: books e1']);
      expect(found({ effects: [effect('e1'), effect('e1')] })).to.deep.equal(['repeated: books e1']);
      expect(found({ effects: [effect('e1'), effect('e1', { isLate: true })] })).to.deep.equal(['late write: books e1']);
    });

    it('expects an effect of every handler that matches', () => {
      expect(found({ versions: versions(consumer({}, '*.added')), now: seconds(10) })).to.deep.equal(['lost: books e1']);
      expect(found({ versions: versions(consumer({}, '*.changed')) })).to.deep.equal([]);
    });

    it('expects a handler only when all versions that could get the event have it', () => {
      const added = deploy(consumer(), consumer({}, '*.added'));
      expect(found({ ...added, sent: [event('e1', { at: seconds(15) })] })).to.deep.equal([]);
      expect(found({ ...added, sent: [event('e1', { at: seconds(25) })] })).to.deep.equal(['lost: books e1']);
      expect(found(deploy(consumer({}, '*.added'), consumer()))).to.deep.equal([]);
    });

    it('expects an event of a new type as soon as one instance has bound it', () => {
      const sentAt = (at: number) => ({
        ...deploy(consumer(), consumer({}, 'news.v1')),
        sent: [event('e1', { type: 'news.v1', at: seconds(at) })],
        effects: [],
      });
      expect(found(sentAt(10.5))).to.deep.equal([]);
      expect(found(sentAt(12))).to.deep.equal(['lost: books e1']);
    });

    it('finds a handler without a transaction that an outage calls again and again', () => {
      const called = (times: readonly number[], changes: Partial<Call> = {}) =>
        found({
          versions: versions(consumer({ transaction: false })),
          calls: times.map((at) => call(at, { error: 'read-only', ...changes })),
        });
      expect(called([6, 7, 8, 9])).to.deep.equal(['repeated call: books e1']);
      expect(called([6, 21, 36, 51])).to.deep.equal([]);
      expect(called([6, 7, 8, 9], { failure })).to.deep.equal([]);
    });
  });

  describe('order', () => {
    const ordered = versions(consumer({ ordered: true }));
    const swapped = { sent: [event('e1'), event('e2')], effects: [effect('e2'), effect('e1')] };

    it('is checked within one source and subject of an ordered consumer', () => {
      expect(found({ ...swapped, versions: ordered })).to.deep.equal(['disorder: books e2']);
      expect(found(swapped)).to.deep.equal([]);
      for (const other of [{ subject: 'b' }, { source: 'ledger' }])
        expect(found({ ...swapped, versions: ordered, sent: [event('e1'), event('e2', other)] })).to.deep.equal([]);
    });

    it('is checked across the change to RabbitMQ', () => {
      const after = (change: PastFault) => found({ ...swapped, versions: ordered, faults: [change] });
      for (const change of [fault('change', 4, 8), fault('rolling change', 4, 8)])
        expect(after(change)).to.deep.equal(['disorder: books e2']);
    });

    it('lets a dead letter hold its subject, and finds an event that passes it', () => {
      const held = { ...swapped, versions: ordered, deadLetters: [letter], calls: [call(6, { failure }), call(7, { failure })] };
      expect(found({ ...held, effects: [] })).to.deep.equal([]);
      expect(found({ ...held, effects: [effect('e2')] })).to.deep.equal(['disorder: books e2']);
    });
  });

  describe('timing', () => {
    it('expects a named timer in its consumer only, and not before its time', () => {
      const timer = (name: string) => [event('e1', { due: seconds(6), consumer: name })];
      expect(found({ sent: timer('books'), calls: [call(6)] })).to.deep.equal([]);
      expect(found({ sent: timer('books'), calls: [call(5.9)] })).to.deep.equal(['early: books e1']);
      expect(found({ sent: timer('books'), effects: [], statuses: statuses('ledger-1#1').slice(0, 1) })).to.deep.equal([
        'lost: books e1',
      ]);
      expect(found({ sent: timer('mail'), effects: [] })).to.deep.equal([]);
    });

    it('expects the runs of a schedule in their order', () => {
      const after = (...times: readonly number[]) => found({ sent: [], effects: times.map((time) => effect(keyOfRun(time))) });
      expect(after(9_000, 12_000)).to.deep.equal([]);
      expect(after(12_000, 9_000)).to.deep.equal(['disorder: books run-9000']);
    });

    it('counts the calls of all processes for a rate limit', () => {
      const limited = versions(consumer({ rateLimit: { max: 2, perMs: 4_000 } }));
      const withThirdAt = (at: number) =>
        found({ versions: limited, calls: [call(6), call(7), call(at, { process: 'ledger-2#1' })] });
      expect(withThirdAt(10)).to.deep.equal([]);
      expect(withThirdAt(8)).to.deep.equal(['early: books e1']);
    });

    it('finds a call during a pause, once its process could know of it', () => {
      const pauses = [{ consumer: 'books', began: seconds(10), ended: seconds(20) }];
      expect(found({ pauses, calls: [call(16)] })).to.deep.equal(['early: books e1']);
      for (const at of [12, 21]) expect(found({ pauses, calls: [call(at)] })).to.deep.equal([]);
      expect(found({ pauses, calls: [call(16)], faults: [fault('database silent', 9, 15)] })).to.deep.equal([]);
    });
  });

  describe('a dead letter', () => {
    const after = (calls: readonly Call[], changes: Partial<History> = {}) =>
      found({ effects: [], deadLetters: [letter], calls, ...changes });
    const unfounded = ['dead letter: books e1'];

    it('needs as many own failures as the options allow, or a PermanentError', () => {
      expect(after([call(6, { failure }), call(7, { timeout: { isWaiting: false } })])).to.deep.equal([]);
      expect(after([call(6, { failure: { ...failure, isPermanent: true } })])).to.deep.equal([]);
      expect(after([call(6, { failure }), call(7, { error: 'connection lost' })])).to.deep.equal(unfounded);
    });

    it('does not pay for another event of its batch', () => {
      const batch = { keys: ['e1', 'e2'], failure: { key: 'e2', isPermanent: true } };
      expect(after([call(6, batch), call(7, batch)])).to.deep.equal(unfounded);
    });

    it('does not count the wait for a database that refuses transactions', () => {
      const calls = [6, 9].map((at) => call(at, { timeout: { isWaiting: true } }));
      expect(after(calls, { faults: [fault('read-only', 5, 15)] })).to.deep.equal(unfounded);
      expect(after(calls, { faults: [fault('read-only', 5, 15, ['ledger-2'])] })).to.deep.equal([]);
    });

    it('can follow from kills, but not from stops', () => {
      const ended = (wasKilled: boolean) => ({
        deadLetters: [{ ...letter, reason: 'crashed' }],
        processes: [
          processOf('ledger-1#1'),
          ...[6, 8, 10, 12].map((at) => processOf(`ledger-2#${at}`, { ended: seconds(at), wasKilled })),
        ],
      });
      expect(after([], ended(true))).to.deep.equal([]);
      expect(after([], ended(false))).to.deep.equal(unfounded);
    });
  });

  describe('work that waits', () => {
    const stall = { effects: [effect('e1', { at: seconds(61) })], calls: [call(61)], faults: [fault('read-only', 4, 60)] };
    const stalled = [{ code: 'stalled', message: 'ledger.books has stalled.' }];

    it('must show in a status', () => {
      expect(found(stall)).to.deep.equal(['hidden: books e1']);
      expect(found({ ...stall, statuses: statuses('ledger-1#1', stalled) })).to.deep.equal([]);
    });

    it('is not explained by a problem of other work', () => {
      for (const code of ['held_subjects', 'timers_late', 'no_relay'])
        expect(found({ ...stall, statuses: statuses('ledger-1#1', [{ code, message: '' }]) }), code).to.deep.equal([
          'hidden: books e1',
        ]);
    });

    it('need not show while handlers run, before a timer is due, after a restart, or on a machine that is too slow to tell', () => {
      expect(found({ ...stall, calls: [call(30), call(61)] })).to.deep.equal([]);
      expect(found({ ...stall, sent: [event('e1', { due: seconds(30) })] })).to.deep.equal([]);
      expect(
        found({ ...stall, processes: [processOf('ledger-1#1'), processOf('ledger-2#1', { began: seconds(30) })] }),
      ).to.deep.equal([]);
      expect(found({ ...stall, statuses: statuses('ledger-1#1', [], { every: 4 }) })).to.deep.equal([]);
    });

    it('must go to an instance that is healthy', () => {
      const two = {
        ...stall,
        processes: [processOf('ledger-1#1'), processOf('ledger-2#1')],
        statuses: [...statuses('ledger-1#1', stalled), ...statuses('ledger-2#1')],
      };
      expect(found(two)).to.deep.equal(['blocked: books e1']);
      expect(found({ ...two, faults: [fault('read-only', 4, 60, ['ledger-1', 'ledger-2'])] })).to.deep.equal([]);
    });

    it('must be named when it is stored for a consumer', () => {
      const saying = (message: string) =>
        found({ storing: ['books'], statuses: statuses('ledger-1#1', [{ code: 'any', message }]) });
      expect(saying('No instance runs ledger.books.')).to.deep.equal([]);
      expect(saying('No instance runs ledger.books-copy1.')).to.deep.equal(['hidden: books']);
    });
  });
});
