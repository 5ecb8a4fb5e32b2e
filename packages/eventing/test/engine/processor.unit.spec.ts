import { inspect } from 'node:util';
import { DomainError } from '@ordermill/kernel';
import { InMemoryInbox, testCatalog, testEvent } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import sinon from 'sinon';
import fc from 'fast-check';
import type { Outcome } from '../../src/core/ports.js';
import { crashKeysOf } from '../../src/engine/crashes.js';
import { delayAfter } from '../../src/engine/retry-delays.js';
import {
  byType,
  type CloudEvent,
  createProcessor,
  dataSchemaOf,
  defaultRetryPolicy,
  encodeEvent,
  type Message,
} from '../../src/event-sourcing/index.js';
import type { ProcessorOptions } from '../../src/engine/processor.js';

const policy = { immediateTries: 3, delays: [1_000], jitter: 0 };
const never = new AbortController().signal;
const outage = new DomainError('unavailable', 'store_unavailable', 'the database is away');

const message = (event: CloudEvent, failedDeliveries = 0): Message => ({
  body: encodeEvent(event),
  failedDeliveries,
  redelivered: false,
});
const redelivered = (event: CloudEvent): Message => ({ ...message(event), redelivered: true });
const unreadable: Message = { body: Buffer.from('?'), failedDeliveries: 0, redelivered: false };
const typesOf = (outcomes: readonly Outcome[]): readonly string[] => outcomes.map(({ type }) => type);
const numbered = (count: number): readonly CloudEvent[] =>
  Array.from({ length: count }, (_, n) => testEvent('stock.moved', `subject-${n}`, n));
const batchOf = (count: number, failedDeliveries = 0): readonly Message[] =>
  numbered(count).map((event) => message(event, failedDeliveries));

/** Records the size of each batch. First rejects with each of `failures`. */
class FailingInbox extends InMemoryInbox {
  readonly calls: number[] = [];

  constructor(private readonly failures: unknown[] = []) {
    super();
  }

  override async once(
    events: readonly CloudEvent[],
    handle: (event: CloudEvent) => Promise<unknown>,
  ): Promise<readonly CloudEvent[]> {
    this.calls.push(events.length);
    if (this.failures.length > 0) throw this.failures.shift();
    return super.once(events, handle);
  }
}

const build = (
  options: Partial<ProcessorOptions> = {},
  handle: (event: CloudEvent<{ n: number }>) => unknown = () => undefined,
) => {
  const inbox = new FailingInbox();
  const run = async (event: CloudEvent<never>): Promise<void> => {
    await handle(event);
  };
  return {
    inbox,
    process: createProcessor({ catalog: testCatalog, handle: byType({ 'stock.moved': run }), inbox, policy, ...options }),
  };
};

const failing =
  (...numbers: readonly number[]) =>
  (event: CloudEvent<{ n: number }>): void => {
    if (numbers.includes(event.data.n)) throw new Error(`no ${event.data.n}`);
  };

describe('createProcessor', () => {
  it('handles a batch in one transaction', async () => {
    const { process, inbox } = build();
    expect(typesOf(await process(batchOf(5), never))).to.deep.equal(Array(5).fill('done'));
    expect(inbox.calls).to.deep.equal([5]);
  });

  it('retries only the failed event of a batch and later ones of its subject, and returns outcomes in order', async () => {
    const { process, inbox } = build({}, failing(2));
    const events = [...numbered(4), testEvent('stock.moved', 'subject-2', 4)];
    const outcomes = await process([...events.map((event) => message(event)), unreadable], never);
    expect(typesOf(outcomes)).to.deep.equal(['done', 'done', 'retry', 'done', 'done', 'park']);
    expect(inbox.calls).to.deep.equal([5, 1, 1, 1, 1]);
    expect(inbox.handled.all.map(({ data }) => data)).to.deep.equal([0, 1, 3, 4].map((n) => ({ n })));
  });

  it('halves a batch that cannot be committed until it finds the cause', async () => {
    const inbox = new FailingInbox([new Error('no'), new Error('no'), new Error('no')]);
    const { process } = build({ inbox });
    const outcomes = await process(batchOf(8), never);
    expect(typesOf(outcomes)).to.deep.equal(Array(8).fill('done'));
    expect(inbox.calls).to.deep.equal([8, 4, 2, 1, 1, 2, 4]);
  });

  it('counts the tries of all deliveries, and parks after the last delay', async () => {
    const { process } = build({}, failing(0));
    const [first] = await process(batchOf(1), never);
    expect(first).to.deep.include({ type: 'retry', delay: { tier: 1_000, ms: 1_000 } });
    expect(first).to.have.nested.property('failure.tries', 3);
    const [last] = await process(batchOf(1, 1), never);
    expect(last).to.deep.include({ type: 'park' });
    expect(last).to.have.nested.property('failure.tries', 6);
    expect(last).to.have.nested.property('failure.reason', 'exhausted');
    expect(last).to.have.nested.property('failure.error', 'Error: no 0');
    expect(last).to.have.nested.property('failure.stack').that.includes('processor.unit.spec');
  });

  it('reports no failure when a later try succeeds', async () => {
    let left = 2;
    const { process } = build({}, () => {
      if (left-- > 0) throw new Error('not yet');
    });
    expect(typesOf(await process(batchOf(1), never))).to.deep.equal(['done']);
  });

  it('does not retry after a permanent error', async () => {
    const { process, inbox } = build({}, () => {
      throw new DomainError('conflict', 'too_late', 'too late');
    });
    const [outcome] = await process(batchOf(1), never);
    expect(outcome).to.deep.include({ type: 'park' });
    expect(outcome).to.have.nested.property('failure.reason', 'rejected');
    expect(inbox.calls).to.deep.equal([1]);
  });

  it('waits while the database is unavailable, and counts no try', async () => {
    const inbox = new FailingInbox([outage, outage]);
    const seen: unknown[] = [];
    const { process } = build({ inbox, onFailure: (outcome) => seen.push(outcome) });
    const began = performance.now();
    expect(typesOf(await process(batchOf(3), never))).to.deep.equal(['done', 'done', 'done']);
    expect(inbox.calls).to.deep.equal([3, 3, 3]);
    expect(performance.now() - began).to.be.at.least(299);
    expect(seen).to.deep.equal([]);
  });

  it('releases all messages when it is aborted while the database is unavailable', async () => {
    const abort = new AbortController();
    const inbox = new FailingInbox([outage, outage, outage]);
    const { process } = build({ inbox });
    const outcomes = process(batchOf(3), abort.signal);
    abort.abort();
    expect(typesOf(await outcomes)).to.deep.equal(['release', 'release', 'release']);
  });

  it('finishes the current event when it is aborted, and releases the others', async () => {
    const abort = new AbortController();
    const { process } = build({}, ({ data }) => {
      if (data.n === 1) {
        abort.abort();
        throw new Error('no');
      }
    });
    const outcomes = await process(batchOf(3), abort.signal);
    expect(typesOf(outcomes)).to.deep.equal(['done', 'release', 'done']);
    const fresh = build({}, ({ data }) => (data.n === 0 ? abort.abort() : undefined));
    expect(typesOf(await fresh.process(batchOf(3), new AbortController().signal))).to.deep.equal(['done', 'done', 'done']);
  });

  describe('when a delivery takes too long', () => {
    /** The clock stands, so that only a handler's `tick` passes time. */
    const stopClock = () => sinon.useFakeTimers({ toFake: ['performance'] });
    afterEach(() => sinon.restore());
    const messages = numbered(3).map((event) => message({ ...event, subject: 'one' }));

    it('releases the remaining messages', async () => {
      const seen: number[] = [];
      const clock = stopClock();
      const { process } = build({ longestDeliveryMs: 50 }, ({ data }) => {
        seen.push(data.n);
        clock.tick(60);
      });
      const again = messages.map((each) => ({ ...each, redelivered: true }));
      expect(typesOf(await process(again, never))).to.deep.equal(['done', 'release', 'release']);
      expect(typesOf(await process(messages.slice(1), never))).to.deep.equal(['done', 'release']);
      expect(seen).to.deep.equal([0, 1]);
    });

    it('retries a failed message after a delay instead of at once', async () => {
      const clock = stopClock();
      const { process, inbox } = build({ longestDeliveryMs: 50 }, () => {
        clock.tick(60);
        throw new Error('no');
      });
      expect(typesOf(await process(messages.slice(0, 1), never))).to.deep.equal(['retry']);
      expect(inbox.calls).to.deep.equal([1]);
    });

    it('releases all messages while the database is unavailable', async () => {
      const { process } = build({ longestDeliveryMs: 50, inbox: new FailingInbox([outage, outage, outage]) });
      expect(typesOf(await process(messages, never))).to.deep.equal(['release', 'release', 'release']);
    });
  });

  it('retries an event whose row is locked, without counting a try', async () => {
    const cause = Object.assign(new Error('canceling statement due to lock timeout'), { code: '55P03' });
    const locked = new DomainError('unavailable', 'store_unavailable', 'another transaction holds a lock', { cause });
    const { process } = build({ inbox: new FailingInbox([locked]) });
    expect(await process(batchOf(1), never))
      .to.have.nested.property('[0]')
      .that.include({ type: 'retry', uncounted: true });
  });

  for (const [what, body] of Object.entries({
    'a type without a handler': encodeEvent(testEvent('shop.opened', 'one', 1)),
    'an unknown type': encodeEvent({ ...testEvent('stock.moved', 'one', 1), type: 'stall.opened' }),
    'a newer version': encodeEvent({ ...testEvent('stock.moved', 'one', 1), dataschema: dataSchemaOf('stock.moved', 2) }),
    'an event about a subject that a newer version has changed': encodeEvent(testEvent('stock.moved', 'changed', 1)),
  }))
    it(`retries ${what} soon and without counting an attempt, and parks it after ten minutes`, async () => {
      const { process } = build({ policy: { ...policy, delays: [1_000, 60_000] } }, ({ subject }) => {
        if (subject === 'changed') throw new DomainError('unavailable', 'newer_version', 'a newer replica can read it');
      });
      const seen = (minutes: number): Message => ({
        body,
        failedDeliveries: 1,
        redelivered: false,
        firstFailedAt: new Date(Date.now() - minutes * 60_000),
      });
      const [first, last, parked] = await process(
        [{ body, failedDeliveries: 0, redelivered: false }, seen(10), seen(10.1)],
        never,
      );
      for (const outcome of [first, last])
        expect(outcome).to.deep.include({ type: 'retry', delay: { tier: 1_000, ms: 1_000 }, uncounted: true });
      expect(parked).to.include({ type: 'park' }).and.to.have.nested.property('failure.reason', 'unknown_type');
    });

  it('lets an unknown type wait for ten minutes beyond the delays of earlier failures, but a timer for the longest delay', async () => {
    const { process } = build({ policy: { ...policy, delays: [3_600_000] } });
    const event = testEvent('shop.opened', 'one', 1);
    const [late] = await process([{ ...message(event, 1), firstFailedAt: new Date(Date.now() - 3_600_000) }], never);
    expect(late).to.deep.include({ type: 'retry', delay: { tier: 5_000, ms: 5_000 }, uncounted: true });
    const timers = build({ policy: { ...policy, delays: [3_600_000] }, decode: () => ({ ...event, source: '/timers' }) });
    const [timer] = await timers.process([message(event)], never);
    expect(timer).to.deep.include({ type: 'retry', delay: { tier: 3_600_000, ms: 3_600_000 }, uncounted: true });
  });

  it('ends a batch at 8 MiB', async () => {
    const { process, inbox } = build();
    const large = numbered(10).map((event) => message({ ...event, data: { n: 1, text: 'x'.repeat(1_000_000) } }));
    expect(typesOf(await process(large, never))).to.deep.equal(Array(10).fill('done'));
    expect(inbox.calls).to.deep.equal([8, 2]);
  });

  describe('with redelivered messages', () => {
    const firstEvent = testEvent('stock.moved', 'first', 1);
    const first = redelivered(firstEvent);
    const [key, aloneKey] = crashKeysOf(firstEvent.id, first.body);

    it('handles them together, but one by one after another crash', async () => {
      const { process, inbox } = build();
      const all = [message(testEvent('stock.moved', 'zeroth', 0)), first, redelivered(testEvent('stock.moved', 'second', 2))];
      expect(typesOf(await process(all, never))).to.deep.equal(['done', 'done', 'done']);
      await inbox.countTry(key);
      expect(typesOf(await process(all, never))).to.deep.equal(['done', 'done', 'done']);
      expect(inbox.calls).to.deep.equal([3, 1, 1, 1]);
    });

    it('parks a message without handling it after several crashes', async () => {
      const { process, inbox } = build();
      for (const crash of [key, aloneKey, aloneKey, aloneKey]) await inbox.countTry(crash);
      const [outcome] = await process([first], never);
      expect(outcome).to.deep.include({ type: 'park' }).and.to.have.nested.property('failure.reason', 'crashed');
      expect(inbox.calls).to.deep.equal([]);
    });

    it('counts a try before the handler runs, and deletes the count after it', async () => {
      const during: number[] = [];
      const { process, inbox } = build({}, async () => void during.push(await inbox.countTry(key)));
      await process([first], never);
      expect(during).to.deep.equal([2]);
      expect(await inbox.countTry(key)).to.equal(1);
    });

    it('does not count an outage as a crash', async () => {
      const inbox = new FailingInbox([outage, outage]);
      const { process } = build({ inbox });
      expect(typesOf(await process([first], never))).to.deep.equal(['done']);
      expect(await inbox.countTry(key)).to.equal(1);
    });
  });

  it('finds no handler for types such as "toString"', async () => {
    const definition = testCatalog['stock.moved'];
    const catalog = Object.fromEntries(
      ['toString', 'constructor'].map((type) => [type, { ...definition, type }]),
    ) as typeof testCatalog;
    const events = Object.keys(catalog).map((type) => message({ ...testEvent('stock.moved', type, 1), type }));
    const outcomes = await build({ catalog }).process(events, never);
    for (const outcome of outcomes) expect(outcome).to.have.nested.property('failure.reason', 'unknown_type');
  });

  it('reports every failure once, with its event if it could be read', async () => {
    const seen: (string | undefined)[] = [];
    const { process } = build({ onFailure: ({ type }, event) => seen.push(`${type} ${event?.subject}`) }, failing(1));
    await process([unreadable, ...batchOf(2)], never);
    expect(seen).to.deep.equal(['park undefined', 'retry subject-1']);
  });

  for (const thrown of ['a string', undefined, { code: 7 }, Object.create(null) as unknown]) {
    it(`retries after a handler has thrown ${inspect(thrown)}`, async () => {
      const { process } = build({}, () => {
        throw thrown;
      });
      expect(typesOf(await process(batchOf(1), never))).to.deep.equal(['retry']);
    });
  }
});

const policies = fc.record({
  immediateTries: fc.integer({ min: 1, max: 5 }),
  delays: fc.array(fc.integer({ min: 1, max: 3_600_000 }), { maxLength: 6 }),
  jitter: fc.double({ min: 0, max: 1, noNaN: true }),
});
const randoms = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });

describe('delayAfter', () => {
  it('returns the delay of the round in whole milliseconds, within its jitter', () => {
    fc.assert(
      fc.property(policies, fc.integer({ min: 1, max: 6 }), randoms, (retries, failedDeliveries, random) => {
        const delay = delayAfter(retries, failedDeliveries, random);
        const tier = retries.delays[failedDeliveries - 1];
        expect(delay?.tier).to.equal(tier);
        if (!delay || tier === undefined) return;
        expect(delay.ms).to.satisfy(Number.isInteger);
        expect(delay.ms).to.be.within(Math.floor(tier * (1 - retries.jitter)), Math.ceil(tier * (1 + retries.jitter)));
      }),
      { seed: 23 },
    );
  });

  it('returns the exact delay without jitter, and uses the whole range with jitter', () => {
    const retries = { immediateTries: 1, delays: [1_000], jitter: 0.2 };
    expect(delayAfter({ ...retries, jitter: 0 }, 1, 0.9)?.ms).to.equal(1_000);
    expect([0, 0.5, 0.999_999].map((random) => delayAfter(retries, 1, random)?.ms)).to.deep.equal([800, 1_000, 1_200]);
  });

  it('returns undefined after the last delay', () => {
    fc.assert(
      fc.property(policies, fc.nat(1_000), randoms, (retries, more, random) => {
        expect(delayAfter(retries, retries.delays.length + 1 + more, random)).to.equal(undefined);
      }),
      { seed: 23 },
    );
  });

  it('has delays of 1, 10 and 60 seconds by default', () => {
    expect(defaultRetryPolicy.delays).to.deep.equal([1_000, 10_000, 60_000]);
  });
});
