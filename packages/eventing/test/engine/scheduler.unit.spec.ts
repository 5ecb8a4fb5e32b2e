import { InMemoryInbox } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import type { CloudEvent } from '../../src/core/event.js';
import { type Claim, done, type RetryPolicy } from '../../src/core/ports.js';
import { crashed, maxCrashes } from '../../src/engine/crashes.js';
import { processorOfBatches } from '../../src/engine/processor.js';
import { defaultRetryPolicy } from '../../src/engine/retry-policy.js';
import { Scheduler } from '../../src/engine/scheduler.js';

describe('Scheduler', () => {
  it('counts the crashes of events apart, although their bodies are equal', async () => {
    const counts = new InMemoryInbox();
    // A process that crashes never deletes its counts.
    const inbox = { countTry: (key: Uint8Array) => counts.countTry(key), forgetTries: () => Promise.resolve() };
    const scheduler = new Scheduler({ name: 'shop', policy: defaultRetryPolicy, inbox });
    const redeliver = async (id: string) => {
      const event = { id, type: 'order.changed', subject: '1' } as CloudEvent;
      const process = processorOfBatches(scheduler, { decode: () => event, run: () => Promise.resolve(undefined) });
      const message = { body: Buffer.from('{"orderId":"1"}'), redelivered: true, failedDeliveries: 0 };
      return (await process([message], new AbortController().signal))[0];
    };

    for (let crash = 0; crash < maxCrashes; crash += 1) expect(await redeliver('placed-1')).to.equal(done);
    expect(await redeliver('placed-1')).to.deep.nested.include({ 'failure.reason': crashed.failure.reason });
    expect(await redeliver('paid-1')).to.equal(done);
  });

  describe('when a claim lapses while its handler runs', () => {
    const deliver = async (policy: RetryPolicy, readsSignal: boolean) => {
      const scheduler = new Scheduler({ name: 'shop', policy, inbox: new InMemoryInbox() });
      const claim: Claim = { expiresAt: Infinity };
      const event = { id: '1', type: 'order.changed', subject: '1' } as CloudEvent;
      let calls = 0;
      const handle = (signal: AbortSignal | undefined): never => {
        calls += 1;
        claim.expiresAt = 0;
        claim.attempt?.noteLapse(new Error('the claim has lapsed'));
        throw new Error(signal?.aborted ? 'aborted' : 'its own error');
      };
      const process = processorOfBatches(scheduler, {
        decode: () => event,
        run: (attempt) => attempt.call(event, () => handle(readsSignal ? attempt.signal : undefined)),
      });
      const message = { body: Buffer.alloc(0), redelivered: false, failedDeliveries: 0, claim };
      const [outcome] = await process([message], new AbortController().signal);
      return [outcome?.type, calls];
    };

    it("counts the handler's own error, and makes no further attempt without a claim", async () => {
      expect(await deliver({ immediateTries: 1, delays: [], jitter: 0 }, false)).to.deep.equal(['park', 1]);
      expect(await deliver(defaultRetryPolicy, false)).to.deep.equal(['retry', 1]);
    });

    it('does not count the error of a handler that was aborted', async () => {
      expect(await deliver({ immediateTries: 1, delays: [], jitter: 0 }, true)).to.deep.equal(['release', 1]);
    });
  });
});
