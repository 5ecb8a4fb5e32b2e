import { expect } from 'chai';
import {
  type MissingEvents,
  checksUntilLost,
  nothingMissing,
  type Entry,
  type Sample,
} from '../../src/lost-events/missing-events.js';
import { addSample, findNewLosses } from '../../src/lost-events/verdict.js';

describe('An event that was found nowhere', () => {
  const intervalMs = 20_000;
  const [minute, hour] = [60, 3_600];
  const suspect: Entry = { publisher: 'order', position: '1', time: 0, state: 'suspect', checks: 0, since: 0 };

  /** All times are in seconds since the event was first missed. */
  interface History {
    /** The length of each retry queue at a time, by its delay. */
    readonly retries?: (now: number) => Readonly<Record<number, number>>;
    /** How long a message waits in the consumer's queue. */
    readonly lag?: number;
    readonly letters?: (now: number) => number;
    readonly disturbedAt?: number;
    readonly returned?: 'never' | 'unknown';
    /** How often a check is conclusive. */
    readonly spacing?: number;
  }

  /** When the event is called lost, if that happens within three hours. */
  const findVerdictTime = ({
    letters = () => 0,
    retries = () => ({}),
    lag = 0,
    disturbedAt = 0,
    returned = 'unknown',
    spacing = 20,
  }: History) => {
    let samples: readonly Sample[] = [];
    for (let checks = 1; checks * spacing < 3 * hour; checks += 1) {
      const now = checks * spacing;
      const deliveredUntil = (now - lag) * 1_000;
      const queues = Object.entries(retries(now)).map(([delay, count]) => ({ delay: Number(delay) * 1_000, count }));
      const checked: MissingEvents = {
        ...nothingMissing,
        disturbedAt: disturbedAt * 1_000,
        samples,
        deliveredUntil,
        entries: [{ ...suspect, returned, checks: Math.min(checks, checksUntilLost) }],
      };
      const missing = addSample(
        checked,
        { at: now * 1_000, deliveredUntil, waiting: lag, retries: queues, unlisted: 0, deadLetters: letters(now) },
        intervalMs,
      );
      samples = missing.samples ?? [];
      expect(samples).to.have.length.at.most(100);
      if (findNewLosses(missing, intervalMs).length > 0) return now;
    }
    return undefined;
  };

  const losses: Record<string, History> = {
    'the retry queues are empty': {},
    'the queue is always a few seconds behind': { lag: 5 },
    'other events keep failing once, and succeed a minute later': { retries: () => ({ [minute]: 60 }) },
    'no instance has retried it, whatever the backlog and the other retries': {
      returned: 'never',
      lag: hour,
      retries: (now) => ({ [hour]: now }),
    },
  };
  for (const [name, history] of Object.entries(losses))
    it(`is lost in less than five minutes if ${name}`, () => {
      expect(findVerdictTime(history)).to.be.at.most(5 * minute - 20);
    });

  /** In each of these, the event is a retry that arrives at the given time. */
  const retriesOnTheirWay: Record<string, readonly [arrivesAt: number, History]> = {
    'waits in a retry queue for an hour': [hour, { retries: (now) => (now < hour ? { [hour]: 1 } : {}) }],
    'waits for a fifth longer, because of its jitter': [1.2 * hour + 180, { retries: () => ({ [hour]: 1 }) }],
    'was a dead letter that was redriven into a backlog': [
      50 + 10 * minute,
      { returned: 'never', lag: 10 * minute, letters: (now) => (now < 50 ? 1 : 0) },
    ],
    'was hidden by a restart of RabbitMQ just as it became due': [
      minute + 190,
      { retries: (now) => (now < minute ? { [minute]: 1 } : {}) },
    ],
    'was hidden by a restart, while other events keep failing': [minute + 190, { retries: () => ({ [minute]: 5 }) }],
    'was hidden by a restart, while several consoles check': [180, { spacing: 15 }],
    'was hidden by a restart after an hour in its retry queue': [
      hour + 190,
      { retries: (now) => (now < hour ? { [hour]: 1 } : {}) },
    ],
    'has returned to the end of a backlog of an hour': [
      minute + hour,
      { lag: hour, retries: (now) => (now < minute ? { [minute]: 1 } : {}) },
    ],
    'may have failed again while no check read the lists': [
      20 * minute,
      { disturbedAt: 11 * minute, retries: () => ({ [10 * minute]: 1 }) },
    ],
  };
  for (const [name, [arrivesAt, history]] of Object.entries(retriesOnTheirWay))
    it(`is lost only after the time at which it would have arrived if it ${name}`, () => {
      expect(findVerdictTime(history)).to.be.above(arrivesAt);
    });

  it('is not lost while a dead letter that the console could not read can explain it', () => {
    const entries: Entry[] = [{ ...suspect, returned: 'never', checks: checksUntilLost }];
    expect(findNewLosses({ ...nothingMissing, entries, letters: { length: 1, unread: 1 } }, intervalMs)).to.deep.equal([]);
  });
});
