import { Arrivals, type DeadLetter, InMemoryDeadLetterStore, testEvent } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import fc from 'fast-check';
import { InProcessEventBus, type Processor } from '../../../src/event-sourcing/index.js';
import { matchesTopic } from '../../../src/core/topics.js';
import { InProcessQueue } from '../../../src/transports/in-process/queue.js';
import { DeadLetterStore } from '../../../src/core/ports.js';
import type { BusHarness } from '../conformance/fixtures.js';
import { eventBusConformance } from '../conformance/suite.js';

const harness: BusHarness = {
  broker: 'none',
  open: () => {
    const deadLetters = new InMemoryDeadLetterStore();
    const errors = new Arrivals<unknown>();
    const bus = new InProcessEventBus(deadLetters, { onError: (error) => errors.add(error) });
    return Promise.resolve({
      bus,
      errors,
      inject: (service, body) => bus.deliver(service, body),
      parked: async (service, count) => {
        const ofService = (letters: readonly DeadLetter[]) => letters.filter((letter) => letter.service === service);
        return ofService(await deadLetters.parked.until((letters) => ofService(letters).length >= count));
      },
      close: () => bus.close(),
    });
  },
};

eventBusConformance('InProcessEventBus', harness);

const process: Processor = (messages) =>
  Promise.resolve(
    messages.map(() => ({ type: 'park', failure: { reason: 'rejected', error: 'Error: no', stack: '', tries: 1 } })),
  );

/** Rejects the first `times` calls. */
class UnreachableDeadLetterStore extends DeadLetterStore {
  readonly calls = new Arrivals<string>();

  constructor(private readonly times: number) {
    super();
  }

  override async park(service: string): Promise<void> {
    this.calls.add(service);
    if (this.calls.all.length <= this.times) throw new Error('the database is away');
  }
}

describe('InProcessEventBus with an unreachable dead letter store', () => {
  let bus: InProcessEventBus;
  afterEach(() => bus.close());

  const open = async (times: number) => {
    const deadLetters = new UnreachableDeadLetterStore(times);
    const errors = new Arrivals<unknown>();
    bus = new InProcessEventBus(deadLetters, { onError: (error) => errors.add(error) });
    const consumer = await bus.subscribe({ service: 'one', patterns: ['#'], process, batchSize: 1 });
    return { consumer, deadLetters, errors };
  };

  it('parks again until it succeeds, and then confirms the event', async () => {
    const { deadLetters, errors } = await open(2);
    await bus.publish(testEvent('stock.moved', 'one', 1));
    expect(deadLetters.calls.all).to.deep.equal(['one', 'one', 'one']);
    expect(errors.all.map(String)).to.deep.equal(Array(2).fill('Error: the database is away'));
  });

  it('rejects the event when it is drained before the message is parked', async () => {
    const { consumer, errors } = await open(Infinity);
    const published = bus.publish(testEvent('stock.moved', 'one', 1)).then(
      () => 'confirmed',
      () => 'rejected',
    );
    await errors.count(1);
    await consumer.drain();
    expect(await published).to.equal('rejected');
  });
});

const fakeConsumer = () => ({
  notified: 0,
  notify(): void {
    this.notified += 1;
  },
});

const textOf = (deliveries: readonly { readonly body: Uint8Array }[]): string =>
  deliveries.map(({ body }) => Buffer.from(body).toString()).join('');

describe('InProcessQueue', () => {
  it('returns messages to the front and notifies the other consumers', async () => {
    const queue = new InProcessQueue('one');
    const [leaving, staying] = [fakeConsumer(), fakeConsumer()];
    queue.attach(leaving);
    queue.attach(staying);
    const published = Promise.all(['a', 'b', 'c'].map((text) => queue.put(Buffer.from(text))));
    const taken = queue.take(2);
    const before = staying.notified;
    queue.requeue(taken, leaving);
    queue.detach(leaving);
    expect(staying.notified).to.be.above(before);
    const rest = queue.take(10);
    expect(textOf(rest)).to.equal('abc');
    for (const { resolve } of rest) resolve();
    await published;
  });

  it('rejects remaining and later messages when the last consumer has left', async () => {
    const queue = new InProcessQueue('one');
    const last = fakeConsumer();
    queue.attach(last);
    const published = [queue.put(Buffer.from('a'))];
    queue.requeue(queue.take(1), last);
    queue.detach(last);
    published.push(queue.put(Buffer.from('b')));
    expect((await Promise.allSettled(published)).map(({ status }) => status)).to.deep.equal(['rejected', 'rejected']);
  });
});

const regular = new Map([
  ['*', '[abc]\\.'],
  ['#', '([abc]\\.)*'],
]);

describe('matchesTopic', () => {
  for (const [pattern, type, matches] of [
    ['order.created', 'order.created', true],
    ['order.created', 'order.created.again', false],
    ['order.*', 'order.created', true],
    ['order.*', 'order', false],
    ['order.*', 'order.item.added', false],
    ['*.created', 'order.created', true],
    ['*', 'order', true],
    ['*', 'order.created', false],
    ['#', 'order.item.added', true],
    ['order.#', 'order', true],
    ['order.#', 'order.item.added', true],
    ['#.added', 'added', true],
    ['#.item.#', 'order.item.added', true],
    ['#.item.#', 'order.added', false],
    ['#.*', 'order', true],
    ['*.#.added', 'added', false],
    ['order', 'ordered', false],
    ['or*', 'order', false],
  ] as const) {
    it(`${matches ? 'matches' : 'does not match'} ${type} with ${pattern}`, () =>
      expect(matchesTopic(pattern, type)).to.equal(matches));
  }

  it('agrees with an equivalent regular expression', () => {
    const words = fc.array(fc.constantFrom('a', 'b', 'c'), { minLength: 1, maxLength: 6 });
    const patterns = fc.array(fc.constantFrom('a', 'b', '*', '#'), { minLength: 1, maxLength: 6 });
    fc.assert(
      fc.property(patterns, words, (pattern, type) => {
        // A dot follows every word, so that an empty pattern needs no special case.
        const expression = pattern.map((word) => regular.get(word) ?? `${word}\\.`).join('');
        expect(matchesTopic(pattern.join('.'), type.join('.'))).to.equal(
          new RegExp(`^${expression}$`).test(`${type.join('.')}.`),
        );
      }),
      { seed: 23, numRuns: 1_000 },
    );
  });
});
