import { EventEmitter, once } from 'node:events';
import { type CloudEvent, EventBus } from '../../src/event-sourcing/index.js';
import type { Receiver as Consumer } from '../../src/core/ports.js';

/** A bus that records published events. */
export class RecordingBus extends EventBus {
  readonly published: CloudEvent[] = [];
  isConnected = true;
  private readonly arrivals = new EventEmitter();

  /** `confirm` settles each publication. */
  constructor(private readonly confirm: (event: CloudEvent) => Promise<void> = () => Promise.resolve()) {
    super();
  }

  override get connected(): boolean {
    return this.isConnected;
  }

  override publish(event: CloudEvent): Promise<void> {
    this.published.push(event);
    this.arrivals.emit('publish');
    return this.confirm(event);
  }

  /** Resolves when at least `least` events were published, including repeats. */
  async count(least: number): Promise<readonly CloudEvent[]> {
    while (this.published.length < least) await once(this.arrivals, 'publish');
    return this.published;
  }

  override send(): Promise<void> {
    return Promise.reject(new Error('only publishes'));
  }

  override waiting(): Promise<number> {
    return Promise.reject(new Error('only publishes'));
  }

  override subscribe(): Promise<Consumer> {
    return Promise.reject(new Error('only publishes'));
  }

  override close(): Promise<void> {
    return Promise.resolve();
  }
}
