import type { InProcessEventBus } from '@ordermill/eventing/event-sourcing';
import type { Queryable } from '@ordermill/eventing/internal';
import { type DeadLetter, type LetterOutcome, type LetterSelection, uuidOf } from '../dead-letters/dead-letters.js';
import { StoredDeadLetters } from '../dead-letters/stored-letters.js';
import type { Broker, QueueStatus } from './broker.js';

export interface InProcessBrokerOptions {
  readonly bus: InProcessEventBus;
  readonly databaseOf: (service: string) => Queryable;
  /** Called when a letter could not be sent or deleted. It stays a dead letter. */
  readonly onError: (error: unknown) => void;
}

/** The in-process bus: its queues are in memory, its dead letters in the databases of the services. */
export class InProcessBroker implements Broker {
  readonly deadLetters: PostgresDeadLetters;

  constructor(private readonly options: InProcessBrokerOptions) {
    this.deadLetters = new PostgresDeadLetters(options);
  }

  async queues(services: readonly string[]): Promise<ReadonlyMap<string, readonly QueueStatus[]>> {
    const { bus } = this.options;
    const found = services.map(async (service) => {
      const { waiting, delayed, consumers } = bus.lengthsOf(service);
      const letters = await this.deadLetters.count(service);
      const queues: readonly QueueStatus[] = [
        { queue: service, role: 'events', ready: waiting, consumers, inMemory: true },
        { queue: `${service}.retry`, role: 'retry', ready: delayed, consumers: 0, inMemory: true },
        { queue: `${service}.dlq`, role: 'dead letters', ready: letters, consumers: 0, inDatabase: true },
      ];
      // As on RabbitMQ, a service without handlers has no queues, so it lacks no consumer.
      const hasSubscribed = (await bus.findQueue(service)) !== undefined;
      return [service, hasSubscribed ? queues : queues.filter(({ ready }) => ready > 0)] as const;
    });
    return new Map(await Promise.all(found));
  }
}

class PostgresDeadLetters extends StoredDeadLetters {
  constructor(private readonly options: InProcessBrokerOptions) {
    super(options.databaseOf);
  }

  override async redrive(service: string, selection: LetterSelection, body?: Uint8Array): Promise<LetterOutcome> {
    const { matched, letters } = await this.choose(service, selection);
    for (const letter of letters) this.send(letter, body ?? letter.body);
    return { matched, done: letters.length };
  }

  /** Delivers a letter again and deletes it when it was handled, or is a dead letter again. */
  private send(letter: DeadLetter, body: Uint8Array): void {
    const { bus, onError } = this.options;
    const { id, service, tries, firstFailedAt } = letter;
    const sending = bus
      .deliver(service, body, { tries, firstFailedAt, letterId: uuidOf(letter) })
      .then(() => this.delete(service, [letter]))
      .catch(onError)
      .then(() => {
        this.sent.delete(id);
      });
    this.sent.set(id, sending);
  }
}
