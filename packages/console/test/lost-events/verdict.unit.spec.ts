import { expect } from 'chai';
import type { Entry } from '../../src/lost-events/missing-events.js';
import { judge, type Sighting, type Situation } from '../../src/lost-events/verdict.js';

/** The event was published at 100, three checks have found it gone, and the consumer has passed 1,000. */
const suspect: Entry = { publisher: 'crm', position: '1', time: 0, state: 'suspect', checks: 3, overdueChecks: 3, since: 100 };
const nowhere: Sighting = { place: undefined, appendedAt: 90, retryDueAt: undefined, isOvertaken: false, isReplaying: false };
const calm: Situation = {
  now: 1_000,
  passedAt: 1_000,
  isQueueEmpty: false,
  disturbedAt: 0,
  unrecordedUntil: 0,
  maxRetryMs: 600,
  hiddenMs: 200,
  hasUnidentified: false,
};

const gone = 'suspect, 4 checks, 4 overdue';
const underWay = 'suspect, 0 checks, 0 overdue';
const doubted = (doubt: string) => `suspect, 3 checks, 4 overdue, ${doubt}`;

const cases: readonly (readonly [string, Partial<Entry>, Partial<Sighting>, Partial<Situation>, string])[] = [
  ['counts a check once the consumer has passed the event', {}, {}, { passedAt: 100 }, gone],
  ['reports the loss at the sixth check', { checks: 5 }, {}, {}, 'lost, 0 checks, 0 overdue'],
  ['starts again when the event is seen', {}, { place: 'in flight' }, {}, 'in flight, 0 checks, 0 overdue'],
  ['starts again when the event has left its place', { state: 'in flight' }, {}, {}, underWay],
  ['waits for a consumer that has not passed the event', {}, {}, { passedAt: 99 }, underWay],
  ['doubts an event that a later one has overtaken', {}, { isOvertaken: true }, { passedAt: 99 }, doubted('overtaken')],
  ['waits for a backlog after a disturbance', {}, {}, { disturbedAt: 1_001 }, underWay],
  [
    'keeps its counts at a disturbance with an empty queue',
    {},
    {},
    { disturbedAt: 1_001, isQueueEmpty: true },
    doubted('overtaken'),
  ],
  [
    'needs two more checks after a doubt',
    { checks: 5 },
    {},
    { hasUnidentified: true },
    'suspect, 4 checks, 4 overdue, unidentified messages',
  ],
  ['waits for a retry that is not due', {}, { retryDueAt: 1_001 }, {}, underWay],
  ['waits for a retry that a deploy has requeued', {}, { retryDueAt: 801, isOvertaken: true }, { disturbedAt: 1_001 }, underWay],
  ['doubts a retry that RabbitMQ may hide', {}, { retryDueAt: 801 }, {}, doubted('hidden retry')],
  ['doubts a retry after a disturbance', {}, { retryDueAt: 100 }, { disturbedAt: 801 }, doubted('hidden retry')],
  ['counts a check for a retry that cannot be hidden any more', {}, { retryDueAt: 800 }, { disturbedAt: 800 }, gone],
  ['doubts an event that may be a retry without a row', {}, {}, { unrecordedUntil: 201 }, doubted('unrecorded retry')],
  ['counts a check once every retry without a row was due', {}, {}, { unrecordedUntil: 200 }, gone],
  ['counts a check for an event from after the retries without a row', {}, { appendedAt: 901 }, { unrecordedUntil: 900 }, gone],
  ['keeps a loss through a disturbance', { state: 'lost' }, {}, { disturbedAt: 1_001 }, 'lost, 3 checks, 3 overdue'],
  ['waits for a replay that runs', { state: 'resent' }, { isReplaying: true }, {}, 'resent, 0 checks, 0 overdue'],
  ['waits until the consumer has passed a replay', { state: 'resent' }, {}, { passedAt: 99 }, 'resent, 3 checks, 3 overdue'],
  ['reports a resent event that is lost again', { state: 'resent' }, {}, { passedAt: 100 }, 'lost, 0 checks, 0 overdue'],
];

describe('The verdict on a missing event', () => {
  for (const [title, entry, sighting, situation, expected] of cases)
    it(title, () => {
      const judged = judge({ ...suspect, ...entry }, { ...nowhere, ...sighting }, { ...calm, ...situation });
      const parts = [judged.state, `${judged.checks} checks`, `${judged.overdueChecks ?? 0} overdue`, judged.doubt];
      expect(parts.filter(Boolean).join(', ')).to.equal(expected);
    });
});
