import { expect } from 'chai';
import { type SinonFakeTimers, useFakeTimers } from 'sinon';
import type { CloudEvent } from '../../src/core/event.js';
import { crashKeysOf } from '../../src/engine/crashes.js';
import { processorOfBatches } from '../../src/engine/processor.js';
import { defaultRetryPolicy } from '../../src/engine/retry-policy.js';
import { Scheduler } from '../../src/engine/scheduler.js';
import { gate } from '../support/services.js';

describe('A suspect of a crash', () => {
  let clock: SinonFakeTimers;
  const counts = new Map<string, number>();
  const running = new Map<string, () => void>();
  const outcomes: Promise<unknown>[] = [];
  beforeEach(() => {
    clock = useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    counts.clear();
  });
  afterEach(async () => {
    while (running.size > 0) await end(...running.keys());
    await Promise.all(outcomes.splice(0));
    clock.restore();
  });

  const body = Buffer.from('{}');
  const keysOf = (id: string) => crashKeysOf(id, body).map(String);
  const inbox = {
    countTry: (key: Uint8Array) =>
      Promise.resolve(counts.set(String(key), (counts.get(String(key)) ?? 0) + 1).get(String(key)) ?? 0),
    forgetTries: (key: Uint8Array) => Promise.resolve(void counts.delete(String(key))),
  };

  /** Each message goes to a consumer of its own. Its handler runs until `end`. */
  const deliver = (id: string, crashes = 0): void => {
    const scheduler = new Scheduler({ name: id, policy: defaultRetryPolicy, inbox });
    const run = async () => {
      const { open, opened } = gate();
      running.set(id, open);
      await opened;
      return undefined;
    };
    if (crashes > 1) counts.set(keysOf(id)[0] ?? '', crashes - 1);
    const process = processorOfBatches(scheduler, { decode: () => ({ id, subject: id }) as CloudEvent, run });
    outcomes.push(process([{ body, redelivered: crashes > 0, failedDeliveries: 0 }], new AbortController().signal));
  };
  const end = async (...ids: string[]): Promise<void> => {
    for (const id of ids) {
      running.get(id)?.();
      running.delete(id);
    }
    await clock.tickAsync(300);
  };
  /** The handlers that run. A star marks those against which a crash would count now. */
  const after = async (ms: number): Promise<string> => {
    await clock.tickAsync(ms);
    return [...running.keys()].map((id) => (counts.has(keysOf(id)[1] ?? '') ? `${id}*` : id)).join();
  };

  it('waits for running handlers, and then runs alone', async () => {
    deliver('earlier');
    deliver('suspect', 2);
    expect(await after(100)).to.equal('earlier');
    deliver('later');
    await end('earlier');
    expect(await after(0)).to.equal('suspect*');
    await end('suspect');
    expect(await after(0)).to.equal('later');
  });

  it('is not blamed once other handlers run beside it', async () => {
    deliver('long', 2);
    expect(await after(100)).to.equal('long*');
    deliver('other');
    expect(await after(2_500)).to.equal('long,other');
  });

  it('is not blamed beside a handler that does not end', async () => {
    deliver('long');
    deliver('suspect', 2);
    expect(await after(2_500)).to.equal('long,suspect');
  });

  it('runs alone for longer after each crash, and after suspects with fewer crashes', async () => {
    deliver('long', 4);
    deliver('short', 3);
    expect(await after(7_000)).to.equal('short*');
    await end('short');
    expect(await after(30_000)).to.equal('long*');
  });
});
