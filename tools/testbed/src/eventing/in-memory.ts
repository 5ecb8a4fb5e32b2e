import { EventEmitter, once } from 'node:events';
import { type CloudEvent, DeadLetterStore, type Failure, Inbox } from '@ordermill/eventing/event-sourcing';

/** A list that a test can wait for. */
export class Arrivals<Item> {
  private readonly items: Item[] = [];
  private readonly events = new EventEmitter().setMaxListeners(0);

  get all(): readonly Item[] {
    return this.items;
  }

  add(item: Item): void {
    this.items.push(item);
    this.events.emit('arrival');
  }

  /** Resolves with the list once it has at least `least` items. */
  async count(least: number): Promise<readonly Item[]> {
    return this.until((items) => items.length >= least);
  }

  async until(condition: (items: readonly Item[]) => boolean): Promise<readonly Item[]> {
    while (!condition(this.items)) await once(this.events, 'arrival');
    return [...this.items];
  }
}

const keyOf = ({ source, id }: CloudEvent): string => `${source} ${id}`;

/** Keeps handled events in memory. Each event has its own transaction. */
export class InMemoryInbox extends Inbox {
  override readonly service = 'in-memory';
  /** Handled events in order. */
  readonly handled = new Arrivals<CloudEvent>();
  private readonly known = new Set<string>();
  private readonly tries = new Map<string, number>();

  override async once(
    events: readonly CloudEvent[],
    handle: (event: CloudEvent) => Promise<unknown>,
  ): Promise<readonly CloudEvent[]> {
    const remaining = new Set(events);
    const bySubject = new Map(events.map(({ subject }): [string, CloudEvent[]] => [subject, []]));
    for (const event of events) bySubject.get(event.subject)?.push(event);
    const runs = [...bySubject.values()].map(async (ofOneSubject) => {
      for (const event of ofOneSubject) {
        if (!this.known.has(keyOf(event))) {
          await handle(event);
          this.known.add(keyOf(event));
          this.handled.add(event);
        }
        remaining.delete(event);
      }
    });
    // Only a single event's error is thrown. In a batch, the failed events are returned with the other unhandled ones.
    for (const result of await Promise.allSettled(runs))
      if (result.status === 'rejected' && events.length === 1) throw result.reason;
    return [...remaining];
  }

  override countTry(body: Uint8Array): Promise<number> {
    const key = Buffer.from(body).toString('base64');
    const tries = (this.tries.get(key) ?? 0) + 1;
    this.tries.set(key, tries);
    return Promise.resolve(tries);
  }

  override forgetTries(body: Uint8Array): Promise<void> {
    this.tries.delete(Buffer.from(body).toString('base64'));
    return Promise.resolve();
  }
}

export interface DeadLetter {
  readonly service: string;
  readonly body: Uint8Array;
  readonly failure: Pick<Failure, 'reason' | 'error' | 'tries'>;
}

export class InMemoryDeadLetterStore extends DeadLetterStore {
  readonly parked = new Arrivals<DeadLetter>();

  override park(service: string, body: Uint8Array, { reason, error, tries }: Failure): Promise<void> {
    this.parked.add({ service, body, failure: { reason, error, tries } });
    return Promise.resolve();
  }
}
