import { setTimeout as sleep } from 'node:timers/promises';
import type { ArchivedEvent } from '@ordermill/contracts/internal';
import type { EventBus } from '@ordermill/eventing/event-sourcing';
import type { ServiceQueues } from '../../application/ports/replays.js';

// New events wait behind at most this many replayed events: two batches of a consumer.
const maxQueued = 400;
const minBatch = 100;
// For all replays together, so that new orders are not delayed.
const eventsPerSecond = 2_500;
const pollMs = 10;
const maxWaitMs = 1_000;

/** Sends events through the bus. Limits the speed of replays and the length of queues, so that new events are handled soon. */
export class EventBusQueues implements ServiceQueues {
  private readonly unconfirmed = new Map<string, number>();
  private nextAt = 0;

  constructor(private readonly bus: EventBus) {}

  async capacity(service: string, signal: AbortSignal): Promise<number> {
    const began = performance.now();
    await pause(this.nextAt - began, signal);
    while (!signal.aborted && performance.now() - began < maxWaitMs) {
      const capacity = maxQueued - (await this.bus.waiting(service)) - (this.unconfirmed.get(service) ?? 0);
      if (capacity >= minBatch) return capacity;
      await pause(pollMs, signal);
    }
    return 0;
  }

  async send(
    service: string,
    { position: _position, ...event }: ArchivedEvent,
    mayBeRepeat: boolean,
    isForced = false,
  ): Promise<void> {
    this.addUnconfirmed(service, 1);
    this.nextAt = Math.max(this.nextAt, performance.now()) + 1_000 / eventsPerSecond;
    try {
      await this.bus.send(service, event, mayBeRepeat, isForced);
    } finally {
      this.addUnconfirmed(service, -1);
    }
  }

  private addUnconfirmed(service: string, change: number): void {
    this.unconfirmed.set(service, (this.unconfirmed.get(service) ?? 0) + change);
  }
}

const pause = (ms: number, signal: AbortSignal): Promise<void> =>
  sleep(Math.max(0, ms), undefined, { signal }).catch(() => undefined);
