import { InMemoryInbox, testEvent } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { type CloudEvent, timerSource } from '../../src/core/event.js';
import type { Outcome } from '../../src/core/ports.js';
import { PermanentError } from '../../src/engine/failures.js';
import { processorOfBatches, workOf } from '../../src/engine/processor.js';
import { Scheduler } from '../../src/engine/scheduler.js';
import { Slowdown } from '../../src/engine/slowdown.js';
import { decodeEnvelope, encodeEvent } from '../../src/event-sourcing/index.js';

const never = new AbortController().signal;
const policy = { immediateTries: 1, delays: [1_000, 1_000], jitter: 0 };

/** A service of the shop that slows down after two failures. An event is written as its type and whether it is `good`, `bad` or `rejected`. */
const createService = () => {
  const clock = { ms: 0 };
  const inbox = new InMemoryInbox();
  const slowdown = new Slowdown({ name: 'shop', afterFailures: 2, concurrency: 1, now: () => clock.ms });
  const scheduler = new Scheduler({ name: 'shop', policy, inbox, slowdown });
  const handle = ({ subject }: CloudEvent): Promise<void> => {
    if (subject.startsWith('rejected')) return Promise.reject(new PermanentError('never'));
    return subject.startsWith('bad') ? Promise.reject(new Error('no code')) : Promise.resolve();
  };
  const work = workOf({ catalog: {}, handle, inbox, decode: decodeEnvelope });
  const deliver = async (events: readonly string[], { failedDeliveries = 0, isTimer = false } = {}) => {
    const messages = events.map((text, index) => {
      const [type = '', quality] = text.split(' ');
      const event = { ...testEvent('stock.moved', `${quality}-${index}`, 0), type, ...(isTimer && { source: timerSource }) };
      return { body: encodeEvent(event), failedDeliveries, redelivered: false };
    });
    return (await processorOfBatches(scheduler, { ...work, isUrgent: isTimer })(messages, never)).map(describeOutcome);
  };
  return { clock, slowdown, deliver };
};

const describeOutcome = (outcome: Outcome): string =>
  outcome.type === 'release' ? `wait ${outcome.postponement?.ms}` : outcome.type;

describe('Slowdown', () => {
  it('postpones the events of the failing type in their order, and handles other types and timers at once', async () => {
    const { deliver, slowdown } = createService();
    expect(await deliver(['sent bad', 'sent bad', 'sent bad'])).to.deep.equal(['retry', 'retry', 'wait 100']);
    expect(await deliver(['sent bad', 'placed good', 'sent bad'])).to.deep.equal(['wait 105', 'done', 'wait 110']);
    expect(await deliver(['sent good'], { isTimer: true })).to.deep.equal(['done']);
    const [problem, ...others] = slowdown.problems();
    expect([problem?.code, others]).to.deep.equal(['slowed_down', []]);
    expect(problem?.message).to.match(/^shop has slowed down for sent, .* no code$/);
  });

  it('attempts one event after each pause, which grows to 10 seconds', async () => {
    const { deliver, clock } = createService();
    await deliver(['sent bad', 'sent bad']);
    for (const ms of [100, 200, 400, 800, 1_600, 3_200, 6_400, 10_000, 10_000]) {
      clock.ms += 10_000;
      expect(await deliver(['sent bad', 'placed good', 'sent bad'])).to.deep.equal(['retry', 'done', `wait ${ms}`]);
    }
  });

  it('lets a new event pass the retries, and ends with its success', async () => {
    const { deliver, slowdown } = createService();
    expect(await deliver(['sent bad', 'sent bad', 'sent bad'], { failedDeliveries: 1 })).to.include('wait 100');
    expect(await deliver(['sent good'])).to.deep.equal(['done']);
    expect(slowdown.problems()).to.deep.equal([]);
    expect(await deliver(['sent good', 'sent good'], { failedDeliveries: 1 })).to.deep.equal(['done', 'done']);
  });

  it('counts the failures beside successes of other types, but not beside those of the same type', async () => {
    const { deliver, slowdown } = createService();
    await deliver(['sent good', 'sent bad', 'sent bad', 'sent bad']);
    expect(slowdown.problems()).to.have.length(0);
    await deliver(['placed good', 'sent bad', 'sent bad']);
    expect(slowdown.problems()).to.have.length(1);
  });

  it('does not count permanent errors or failed timers', async () => {
    const { deliver, slowdown } = createService();
    expect(await deliver(['sent rejected', 'sent rejected', 'sent rejected'])).to.deep.equal(['park', 'park', 'park']);
    expect(await deliver(['due bad', 'due bad', 'due bad'], { isTimer: true })).to.deep.equal(['retry', 'retry', 'retry']);
    expect(slowdown.problems()).to.deep.equal([]);
  });

  it('forgets a type whose events no longer arrive', async () => {
    const { deliver, slowdown, clock } = createService();
    await deliver(['sent bad', 'sent bad']);
    const countProblemsAt = (ms: number): number => {
      clock.ms = ms;
      slowdown.forgetQuietTypes();
      return slowdown.problems().length;
    };
    expect([countProblemsAt(80_000), countProblemsAt(100_000)]).to.deep.equal([1, 0]);
  });
});
