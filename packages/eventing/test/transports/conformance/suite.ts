import { deepStrictEqual, ok, rejects, strictEqual } from 'node:assert/strict';
import { setTimeout as sleep, setImmediate as turn } from 'node:timers/promises';
import { Arrivals, testEvent, testEvents, type TestType } from '@ordermill/testbed/eventing';
import { groupBy } from '../../../src/core/collections.js';
import type { Outcome, Processor } from '../../../src/core/ports.js';
import { type BusHarness, type BusUnderTest, Gate, type OpenBus, publishSurely, serve, testPolicy } from './fixtures.js';
import { broker, brokerless, failure, poison } from './failures.js';

/** Defines the mocha tests that every EventBus must pass. The harness opens a bus for each test. */
export const eventBusConformance = (name: string, harness: BusHarness): void => {
  describe(`${name} as an event bus`, () => {
    const opened: BusUnderTest[] = [];
    const open: OpenBus = async (services) => {
      const bus = await harness.open(services, testPolicy.delays);
      opened.push(bus);
      return bus;
    };
    afterEach(async () => {
      for (const bus of opened.splice(0)) await bus.close();
    });

    describe('routes', () => routing(open));
    describe('sends', () => sending(open));
    describe('delivers', () => delivery(open));
    describe('handles failures', () => failure(open));
    describe('handles unreadable messages', () => poison(open));
    describe('drains', () => draining(open));
    const control = harness.broker;
    if (control === 'none') describe('has no broker', () => brokerless(open));
    else describe('survives its broker', () => broker(open, control));
  });
};

const routing = (open: OpenBus): void => {
  const types: readonly TestType[] = ['shop.opened', 'stock.moved', 'stock.item.counted', 'shop.closed', 'day.ended'];
  const cases: Readonly<Record<string, readonly [patterns: readonly string[], received: readonly TestType[]]>> = {
    exact: [
      ['shop.opened', 'day.ended'],
      ['shop.opened', 'day.ended'],
    ],
    star: [
      ['stock.*', 'day.ended'],
      ['stock.moved', 'day.ended'],
    ],
    hash: [
      ['stock.#', 'day.ended'],
      ['stock.moved', 'stock.item.counted', 'day.ended'],
    ],
    middle: [
      ['*.item.*', 'day.*'],
      ['stock.item.counted', 'day.ended'],
    ],
    all: [['#'], types],
    overlapping: [['shop.*', '#', 'shop.opened'], types],
  };

  it('delivers to each service the events that match its patterns, once each', async () => {
    const services = Object.fromEntries(Object.entries(cases).map(([service, [patterns]]) => [service, patterns]));
    const { bus } = await open(services);
    const running = Object.entries(cases).map(async ([service, [patterns, received]]) => {
      const { handled } = await serve(bus, { service, patterns });
      return { service, received, handled };
    });
    const all = await Promise.all(running);
    await publishSurely(
      bus,
      types.map((type, n) => testEvent(type, 'one', n)),
    );
    for (const { service, received, handled } of all) {
      const events = await handled.until((list) => list.some(({ type }) => type === 'day.ended'));
      deepStrictEqual(
        events.map(({ type }) => type),
        received,
        service,
      );
    }
  });

  it('distributes the messages of a service among its consumers', async () => {
    const { bus } = await open({ one: ['#'] });
    const gate = new Gate();
    const options = { batchSize: 1, handle: () => gate.pass() };
    const consumers = await Promise.all([serve(bus, options), serve(bus, options)]);
    const events = testEvents(20, 20);
    const published = publishSurely(bus, events);
    await Promise.all(consumers.map(({ tries }) => tries.count(1)));
    gate.open();
    await published;
    await gate.arrivals.count(events.length);
    for (const { consumer } of consumers) await consumer.drain();
    const handled = consumers.flatMap((service) => service.handled.all.map(({ id }) => id));
    deepStrictEqual(handled.sort(), events.map(({ id }) => id).sort());
  });

  it('delivers an event with all its attributes', async () => {
    const { bus } = await open({ one: ['#'] });
    const { handled } = await serve(bus);
    const event = { ...testEvent('stock.moved', 'ä/1 🛒', 7), causationid: 'cause', actor: 'user', traceparent: '00-1-2-03' };
    await publishSurely(bus, [event]);
    const [received] = await handled.count(1);
    deepStrictEqual(received, event);
    strictEqual(handled.all.length, 1);
  });
};

const sending = (open: OpenBus): void => {
  it('sends an event to one service only, whatever its patterns', async () => {
    const { bus } = await open({ one: ['shop.*'], two: ['#'] });
    const [one, two] = await Promise.all([
      serve(bus, { service: 'one', patterns: ['shop.*'] }),
      serve(bus, { service: 'two', patterns: ['#'] }),
    ]);
    const sent = testEvent('stock.moved', 'ä/1 🛒', 7);
    await bus.send('one', sent);
    const published = testEvent('shop.opened', 'one', 1);
    await publishSurely(bus, [published]);
    deepStrictEqual(await one.handled.count(2), [sent, published]);
    deepStrictEqual(await two.handled.count(1), [published]);
  });

  it('sends the events of each subject in order', async () => {
    const { bus } = await open({ one: ['day.*'] });
    const { handled } = await serve(bus, { patterns: ['day.*'], batchSize: 16, handle: () => turn() });
    const events = testEvents(200, 5);
    await Promise.all(events.map((event) => bus.send('one', event)));
    const bySubject = groupBy(await handled.count(events.length), ({ subject }) => subject);
    for (const [subject, ofOne] of bySubject)
      deepStrictEqual(
        ofOne.map(({ id }) => id),
        events.filter((event) => event.subject === subject).map(({ id }) => id),
        subject,
      );
  });

  it('rejects an event that is sent to a service without a queue', async () => {
    const { bus } = await open({ one: ['#'] });
    await serve(bus);
    await rejects(bus.send('missing', testEvent('stock.moved', 'one', 1)));
    await rejects(bus.waiting('missing'));
    strictEqual(await bus.waiting('one'), 0, 'a missing queue does not affect others');
  });

  it('counts the messages that wait for a service', async () => {
    const { bus } = await open({ one: ['#'] });
    const gate = new Gate();
    const { handled } = await serve(bus, { batchSize: 1, handle: () => gate.pass() });
    const first = publishSurely(bus, [testEvent('stock.moved', 'zero', 0)]);
    await gate.arrivals.count(1);
    const events = testEvents(50, 50);
    const sent = Promise.all(events.map((event) => bus.send('one', event)));
    let waiting = 0;
    // The consumer may have prefetched up to two of the events, which then no longer count as waiting.
    while (waiting < events.length - 2) waiting = await bus.waiting('one');
    ok(waiting <= events.length);
    gate.open();
    await Promise.all([first, sent]);
    await handled.count(events.length + 1);
    strictEqual(await bus.waiting('one'), 0);
  });
};

const delivery = (open: OpenBus): void => {
  const answersFirst: Readonly<Record<string, () => Promise<readonly Outcome[]>>> = {
    'a message that is released': () => Promise.resolve([{ type: 'release' }]),
    'a message without an outcome': () => Promise.resolve([]),
    'a message whose processor rejects': () => Promise.reject(new Error('must not happen')),
  };
  for (const [what, first] of Object.entries(answersFirst)) {
    it(`redelivers ${what}`, async () => {
      const { bus } = await open({ one: ['#'] });
      const deliveries = new Arrivals<number>();
      const process: Processor = (messages) => {
        for (const { failedDeliveries } of messages) deliveries.add(failedDeliveries);
        return deliveries.all.length === 1 ? first() : Promise.resolve(messages.map(() => ({ type: 'done' })));
      };
      await bus.subscribe({ service: 'one', patterns: ['#'], process, batchSize: 1 });
      await publishSurely(bus, [testEvent('stock.moved', 'one', 1)]);
      deepStrictEqual(await deliveries.count(2), [0, 0]);
    });
  }

  it('keeps the order of each subject over many batches', async () => {
    const { bus } = await open({ one: ['#'] });
    const service = await serve(bus, { batchSize: 16, handle: () => turn() });
    const events = testEvents(500, 20);
    await publishSurely(bus, events);
    const handled = await service.handled.count(events.length);
    const bySubject = groupBy(handled, ({ subject }) => subject);
    strictEqual(bySubject.size, 20);
    for (const [subject, ofOne] of bySubject) {
      deepStrictEqual(
        ofOne.map(({ id }) => id),
        events.filter((event) => event.subject === subject).map(({ id }) => id),
        subject,
      );
    }
    ok(Math.max(...service.batches.all) > 1, 'waiting messages are handled in batches');
  });

  it('processes one batch at a time', async () => {
    const { bus } = await open({ one: ['#'] });
    const gate = new Gate();
    const service = await serve(bus, { batchSize: 10, handle: () => gate.pass() });
    const events = testEvents(300, 300);
    const published = publishSurely(bus, events);
    await service.tries.count(1);
    for (let turns = 0; turns < 50; turns += 1) await turn();
    strictEqual(service.batches.all.length, 1, 'a busy consumer gets no other batch');
    gate.open();
    await published;
    await service.handled.count(events.length);
    strictEqual(service.concurrency(), 1);
    ok(Math.max(...service.batches.all) <= 10, 'no batch is larger than `batchSize`');
    ok(service.batches.all.length < events.length, 'waiting messages are handled in batches');
  });
};

// Milliseconds. A drain that does not wait takes much less.
const briefly = 200;

const draining = (open: OpenBus): void => {
  it('finishes its batch and leaves all other messages to the next consumer', async () => {
    const { bus } = await open({ one: ['#'] });
    const events = testEvents(200, 8);
    const first = await serve(bus, { batchSize: 5, handle: () => turn() });
    const published = publishSurely(bus, events);
    await first.handled.count(40);
    await first.consumer.drain();
    strictEqual(first.consumer.attached, false);
    const before = first.handled.all.length;
    const second = await serve(bus, { batchSize: 5 });
    await second.handled.count(events.length - before);
    await published;
    strictEqual(first.handled.all.length, before, 'a drained consumer gets no more messages');
    const handled = [...first.handled.all, ...second.handled.all].map(({ id }) => id);
    deepStrictEqual(handled.sort(), events.map(({ id }) => id).sort());
    ok(before < events.length, 'it was drained under load');
  });

  it('waits for the running handler', async () => {
    const { bus } = await open({ one: ['#'] });
    const gate = new Gate();
    const { consumer, handled } = await serve(bus, { handle: () => gate.pass() });
    const published = publishSurely(bus, [testEvent('stock.moved', 'one', 1)]);
    await gate.arrivals.count(1);
    const drained = consumer.drain().then(() => 'drained');
    strictEqual(await Promise.race([drained, sleep(briefly, 'waiting')]), 'waiting');
    gate.open();
    await drained;
    await published;
    strictEqual(handled.all.length, 1);
  });

  it('aborts the signal of the processor', async () => {
    const { bus } = await open({ one: ['#'] });
    const signals = new Arrivals<AbortSignal>();
    const process: Processor = async (messages, signal) => {
      signals.add(signal);
      while (!signal.aborted) await turn();
      return messages.map(() => ({ type: 'done' }));
    };
    const consumer = await bus.subscribe({ service: 'one', patterns: ['#'], process, batchSize: 1 });
    const published = publishSurely(bus, [testEvent('stock.moved', 'one', 1)]);
    await signals.count(1);
    await consumer.drain();
    await published;
  });

  it('can be drained when idle, and more than once', async () => {
    const { bus } = await open({ one: ['#'] });
    const { consumer } = await serve(bus);
    await Promise.all([consumer.drain(), consumer.drain()]);
    await consumer.drain();
    strictEqual(consumer.attached, false);
  });

  it('rejects events after it is closed', async () => {
    const { bus } = await open({ one: ['#'] });
    await serve(bus);
    await bus.close();
    const published = await bus.publish(testEvent('stock.moved', 'one', 1)).then(
      () => true,
      () => false,
    );
    strictEqual(published, false);
  });
};
