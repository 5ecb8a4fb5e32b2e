import type { EventBus } from '@ordermill/eventing/event-sourcing';
import { withFakeTime } from '@ordermill/testbed/unit';
import { expect } from 'chai';
import { EventBusQueues } from '../../../src/adapters/queues/event-bus-queues.js';

const { signal } = new AbortController();
const event = { position: 1 } as Parameters<EventBusQueues['send']>[1];

const queuesWith = (waiting: readonly number[], sent: () => Promise<void> = () => Promise.resolve()): EventBusQueues => {
  const left = [...waiting];
  const bus: Pick<EventBus, 'send' | 'waiting'> = {
    send: sent,
    waiting: () => Promise.resolve(left.length > 1 ? (left.shift() ?? 0) : (left[0] ?? 0)),
  };
  return new EventBusQueues(bus as EventBus);
};

describe('EventBusQueues', () => {
  it('returns the events that fit into the queue, and counts unconfirmed ones', async () => {
    const queues = queuesWith([100], () => new Promise(() => undefined));
    expect(await queues.capacity('voucher', signal)).to.equal(300);
    for (let index = 0; index < 50; index += 1) void queues.send('voucher', event, false);
    expect(await queues.capacity('voucher', signal)).to.equal(250);
    expect(await queues.capacity('order', signal)).to.equal(300);
  });

  it('waits until the queue is short, and returns 0 after a timeout', () =>
    withFakeTime(async () => {
      expect(await queuesWith([400, 350, 50]).capacity('voucher', signal)).to.equal(350);
      expect(await queuesWith([400]).capacity('voucher', signal)).to.equal(0);
    }));

  it('pauses after many events, even if the queues are empty', () =>
    withFakeTime(async () => {
      const queues = queuesWith([0]);
      const began = performance.now();
      for (let index = 0; index < 600; index += 1) await queues.send('voucher', event, false);
      expect(await queues.capacity('order', signal)).to.equal(400);
      expect(performance.now() - began).to.be.greaterThan(200);
    }));

  it('returns 0 when it is aborted', async () => {
    const queues = queuesWith([0]);
    for (let index = 0; index < 9_000; index += 1) void queues.send('voucher', event, false);
    expect(await queues.capacity('voucher', AbortSignal.timeout(20))).to.equal(0);
  });
});
