import { expect } from 'chai';
import type { CloudEvent } from '../src/core/event.js';
import { crashed, crashesBeforeParking, defaultRetryPolicy, done } from '../src/handling/retries.js';
import { Scheduler } from '../src/handling/scheduler.js';

describe('Scheduler', () => {
  it('counts the crashes of events apart, although their bodies are equal', async () => {
    const counts = new Map<string, number>();
    const count = (kind: string) => (key: Uint8Array) => {
      const name = `${kind} ${Buffer.from(key).toString()}`;
      counts.set(name, (counts.get(name) ?? 0) + 1);
      return Promise.resolve(counts.get(name) ?? 0);
    };
    // A process that crashes never deletes its counts.
    const crashes = { countTry: count('together'), countTryAlone: count('alone'), forgetTries: () => Promise.resolve() };
    const scheduling = { concurrency: 1, batchSize: 1, timeoutMs: undefined, throttleAfter: Infinity };
    const scheduler = new Scheduler({ ...scheduling, name: 'shop', policy: defaultRetryPolicy, crashes });
    const redeliver = async (id: string) => {
      const event = { id, type: 'order.changed', subject: '1' } as CloudEvent;
      const process = scheduler.processorOf({ decode: () => event, run: () => Promise.resolve() });
      const message = { body: Buffer.from('{"orderId":"1"}'), redelivered: true, failedDeliveries: 0 };
      return (await process([message], new AbortController().signal))[0];
    };

    for (let crash = 0; crash < crashesBeforeParking; crash += 1) expect(await redeliver('placed-1')).to.equal(done);
    expect(await redeliver('placed-1')).to.deep.nested.include({ 'failure.reason': crashed.failure.reason });
    expect(await redeliver('paid-1')).to.equal(done);
  });
});
