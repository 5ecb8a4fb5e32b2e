import type { DeadLetters } from '../dead-letters/dead-letters.js';

export interface QueueStatus {
  readonly queue: string;
  readonly role: 'events' | 'retry' | 'dead letters';
  /** Waiting messages. */
  readonly ready: number;
  readonly consumers: number;
  /** A queue of the in-process bus is `inMemory`, and one in a service's tables is `inDatabase`. A RabbitMQ queue is neither. */
  readonly inMemory?: boolean;
  readonly inDatabase?: boolean;
  /** The queue is missing or could not be counted, so its numbers mean nothing. */
  readonly unknown?: boolean;
}

/** What operators can read and change of a bus. */
export interface Broker {
  readonly namespace?: string;
  readonly deadLetters: DeadLetters;
  /** The queues of some consumers, by consumer. `delays` has their retry delays, if they are known. Rejects with a DomainError when the broker cannot be reached. */
  queues(
    services: readonly string[],
    delays?: ReadonlyMap<string, readonly number[]>,
    running?: readonly string[],
  ): Promise<ReadonlyMap<string, readonly QueueStatus[]>>;
}
