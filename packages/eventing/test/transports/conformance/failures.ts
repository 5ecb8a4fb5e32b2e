import { deepStrictEqual, ok, strictEqual } from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { DomainError } from '@ordermill/kernel';
import { testEvent, testEvents } from '@ordermill/testbed/eventing';
import { encodeEvent } from '../../../src/core/codec.js';
import type { CloudEvent } from '../../../src/core/event.js';
import { type BrokerUnderTest, Gate, type OpenBus, publishSurely, serve, testPolicy } from './fixtures.js';

// A broker counts whole milliseconds, and a Node timer may fire a fraction of a millisecond early.
const clockGranularityMs = 1;
const maxLatenessMs = 2_000;

export const failure = (open: OpenBus): void => {
  it('handles the events of a failed batch one by one, and retries only those that fail', async () => {
    const { bus } = await open({ one: ['#'] });
    const gate = new Gate();
    const [first, ...others] = testEvents(6, 6);
    const failing = others[2];
    let isFailing = true;
    const handle = async (event: CloudEvent): Promise<void> => {
      if (event.id === first?.id) await gate.pass();
      if (event.id === failing?.id && isFailing) throw new Error('not yet');
    };
    const service = await serve(bus, { handle });
    const published = publishSurely(bus, first ? [first, ...others] : []);
    await gate.arrivals.count(1);
    gate.open();
    await service.failures.count(1);
    isFailing = false;
    await published;
    const handled = await service.handled.count(6);
    ok(Math.max(...service.batches.all) > 1, 'events were handled in a batch');
    strictEqual(handled.at(-1)?.id, failing?.id, 'the other events did not wait for it');
    strictEqual(service.failures.all.length, 1);
    deepStrictEqual(service.failures.all[0]?.failure.tries, testPolicy.immediateTries);
  });

  it('retries at once, then after each delay with jitter, then dead-letters the message with its error', async () => {
    const { bus, parked } = await open({ one: ['#'] });
    const { tries, failures } = await serve(bus, { handle: () => Promise.reject(new Error('never')) });
    const event = testEvent('stock.moved', 'one', 1);
    await publishSurely(bus, [event]);
    const [letter] = await parked('one', 1);
    deepStrictEqual(letter && { ...letter.failure, body: JSON.parse(Buffer.from(letter.body).toString()) as unknown }, {
      reason: 'exhausted',
      error: 'Error: never',
      tries: 6,
      body: event,
    });
    deepStrictEqual(
      failures.all.map((outcome) => [outcome.type, outcome.failure.tries]),
      [
        ['retry', 2],
        ['retry', 4],
        ['park', 6],
      ],
    );
    const { immediateTries, delays, jitter } = testPolicy;
    for (const [round, tier] of delays.entries()) {
      const outcome = failures.all[round];
      const ms = outcome?.type === 'retry' ? outcome.delay.ms : NaN;
      ok(ms >= tier * (1 - jitter) && ms <= tier * (1 + jitter), `${ms} ms is within the jitter of ${tier} ms`);
      const before = tries.all[(round + 1) * immediateTries - 1]?.at ?? NaN;
      const waited = (tries.all[(round + 1) * immediateTries]?.at ?? NaN) - before;
      ok(waited >= ms - clockGranularityMs, `waited ${waited} ms of ${ms} ms`);
      ok(waited < ms + maxLatenessMs, `waited ${waited} ms instead of ${ms} ms`);
    }
  });

  it('retries after an outage, and dead-letters nothing once the handler succeeds', async () => {
    const { bus, parked } = await open({ one: ['#'] });
    let left = 3;
    const unavailable = new DomainError('unavailable', 'gateway_unavailable', 'not now');
    const handle = () => (left-- > 0 ? Promise.reject(unavailable) : undefined);
    const { handled } = await serve(bus, { handle });
    await publishSurely(bus, [testEvent('stock.moved', 'one', 1)]);
    await handled.count(1);
    deepStrictEqual(await parked('one', 0), []);
  });

  it('dead-letters a message at once after a DomainError', async () => {
    const { bus, parked } = await open({ one: ['#'] });
    const { tries } = await serve(bus, { handle: () => Promise.reject(new DomainError('conflict', 'closed', 'it is closed')) });
    await publishSurely(bus, [testEvent('stock.moved', 'one', 1)]);
    const [letter] = await parked('one', 1);
    deepStrictEqual(letter?.failure, { reason: 'rejected', error: 'DomainError: it is closed', tries: 1 });
    strictEqual(tries.all.length, 1);
  });

  it('dead-letters a message with a very long error', async () => {
    const { bus, parked } = await open({ one: ['#'] });
    const handle = () => Promise.reject(new DomainError('conflict', 'long', 'é\0'.repeat(500_000)));
    await serve(bus, { handle });
    await publishSurely(bus, [testEvent('stock.moved', 'one', 1)]);
    const [letter] = await parked('one', 1);
    ok(letter?.failure.error.startsWith('DomainError: é'));
  });
};

export const poison = (open: OpenBus): void => {
  const good = testEvent('stock.moved', 'one', 1);
  const bodies: Readonly<Record<string, readonly [body: Uint8Array, reason: string]>> = {
    'an empty body': [Buffer.alloc(0), 'unparseable'],
    'a body that is not UTF-8': [Buffer.from([0xff, 0xfe, 0x00, 0x22]), 'unparseable'],
    'a body of 2 MiB and a byte': [Buffer.alloc(2 * 1024 * 1024 + 1), 'too_large'],
    'a body that is not an event': [Buffer.from('[]'), 'invalid'],
    'an event with invalid data': [encodeEvent({ ...good, data: { n: 'one' } }), 'invalid'],
    'an event from another source': [encodeEvent({ ...good, source: '/nobody' }), 'invalid'],
  };
  for (const [what, [body, reason]] of Object.entries(bodies)) {
    it(`dead-letters ${what} at once, and handles other messages`, async () => {
      const { bus, inject, parked } = await open({ one: ['#'] });
      const { handled } = await serve(bus);
      const [before, after] = [testEvent('stock.moved', 'two', 1), testEvent('stock.moved', 'two', 2)];
      await publishSurely(bus, [before]);
      await Promise.all([inject('one', body), publishSurely(bus, [after])]);
      const [letter] = await parked('one', 1);
      deepStrictEqual(letter && { body: Buffer.from(letter.body), reason: letter.failure.reason, tries: letter.failure.tries }, {
        body: Buffer.from(body),
        reason,
        tries: 1,
      });
      const others = await handled.count(2);
      deepStrictEqual(others.map(({ id }) => id).sort(), [before.id, after.id].sort());
    });
  }
};

const pollMs = 10;

export const broker = (open: OpenBus, { cut, restart }: BrokerUnderTest): void => {
  it('keeps events that are published before the first consumer starts', async () => {
    const { bus } = await open({ one: ['#'] });
    const events = testEvents(10, 2);
    await publishSurely(bus, events);
    const { handled } = await serve(bus);
    deepStrictEqual(
      (await handled.count(10)).map(({ id }) => id),
      events.map(({ id }) => id),
    );
  });

  it('loses no event when the broker crashes and restarts under load', async () => {
    const { bus } = await open({ one: ['#'], two: ['#'] });
    const services = await Promise.all([serve(bus, { service: 'one' }), serve(bus, { service: 'two' })]);
    const events = testEvents(2_000, 10);
    const published = publishSurely(bus, events);
    await services[0].handled.count(100);
    await restart();
    await published;
    for (const { handled, consumer } of services) {
      await handled.count(events.length);
      deepStrictEqual(handled.all.map(({ id }) => id).sort(), events.map(({ id }) => id).sort());
      ok(consumer.attached);
    }
  });

  it('keeps waiting retries through a crash of the broker', async () => {
    const { bus } = await open({ one: ['#'] });
    let failing = true;
    const { handled, failures } = await serve(bus, {
      handle: () => (failing ? Promise.reject(new Error('not yet')) : undefined),
      // So many retries that no event becomes a dead letter before the crash.
      policy: { ...testPolicy, delays: Array.from({ length: 500 }, () => testPolicy.delays).flat() },
    });
    await publishSurely(bus, testEvents(5, 5));
    await failures.count(5);
    await restart();
    failing = false;
    await handled.count(5);
  });

  it('does not settle messages of a lost connection on the next one', async () => {
    const { bus, errors } = await open({ one: ['#'] });
    const gate = new Gate();
    const { consumer, handled, tries } = await serve(bus, { batchSize: 2, handle: () => gate.pass() });
    await publishSurely(bus, testEvents(6, 6));
    await tries.count(1);
    cut();
    await errors.count(1);
    do await sleep(pollMs);
    while (!consumer.attached);
    const reported = errors.all.length;
    gate.open();
    await handled.count(6);
    await publishSurely(bus, [testEvent('day.ended', 'one', 1)]);
    await handled.count(7);
    deepStrictEqual(errors.all.slice(reported), [], 'no channel was closed');
    strictEqual(new Set(handled.all.map(({ id }) => id)).size, 7);
    strictEqual(handled.all.length, 7, 'repeats were detected');
  });

  it('delivers to every consumer after repeated losses of the connection', async () => {
    const { bus } = await open({ one: ['#'], two: ['#'] });
    const services = await Promise.all([serve(bus, { service: 'one' }), serve(bus, { service: 'two' })]);
    for (let losses = 1; losses <= 3; losses += 1) {
      cut();
      await publishSurely(bus, [testEvent('stock.moved', 'one', losses)]);
      for (const { handled } of services) await handled.count(losses);
    }
  });

  it('drains while the connection is lost', async () => {
    const { bus } = await open({ one: ['#'] });
    const gate = new Gate();
    const { consumer, handled } = await serve(bus, { handle: () => gate.pass() });
    await publishSurely(bus, [testEvent('stock.moved', 'one', 1)]);
    await gate.arrivals.count(1);
    cut();
    const drained = consumer.drain();
    gate.open();
    await drained;
    strictEqual(handled.all.length, 1);
  });
};

/** Tests of a bus without a broker. It confirms an event when it is handled, and rejects it when no consumer is left. */
export const brokerless = (open: OpenBus): void => {
  it('confirms an event only after every service has handled it', async () => {
    const { bus } = await open({ one: ['#'], two: ['#'] });
    const gate = new Gate();
    await serve(bus, { service: 'one' });
    const { handled } = await serve(bus, { service: 'two', handle: () => gate.pass() });
    let confirmed = false;
    const published = Promise.all(testEvents(1, 1).map((event) => bus.publish(event))).then(() => (confirmed = true));
    await gate.arrivals.count(1);
    strictEqual(confirmed, false);
    gate.open();
    await published;
    strictEqual(handled.all.length, 1);
  });

  it('rejects waiting events and waiting retries when the last consumer is drained', async () => {
    const { bus } = await open({ one: ['#'] });
    const gate = new Gate();
    const { consumer, failures } = await serve(bus, {
      batchSize: 1,
      policy: { immediateTries: 1, delays: [60_000], jitter: 0 },
      handle: async ({ subject }) => {
        if (subject === 'subject-0') throw new Error('not now');
        await gate.pass();
      },
    });
    const published = Promise.allSettled(testEvents(3, 3).map((event) => bus.publish(event)));
    await failures.count(1);
    await gate.arrivals.count(1);
    const drained = consumer.drain();
    gate.open();
    await drained;
    deepStrictEqual(
      (await published).map(({ status }) => status),
      ['rejected', 'fulfilled', 'rejected'],
    );
  });

  it('rejects an event when its service has no consumer left', async () => {
    const { bus } = await open({ one: ['#'] });
    const { consumer } = await serve(bus);
    await consumer.drain();
    const [result] = await Promise.allSettled(testEvents(1, 1).map((event) => bus.publish(event)));
    strictEqual(result?.status, 'rejected');
  });
};
