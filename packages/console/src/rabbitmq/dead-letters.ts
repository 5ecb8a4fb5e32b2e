import { hasReplyCode, namesOf } from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import type { ConsumeMessage } from 'amqplib';
import type { ServiceDatabase } from '../database/service-database.js';
import {
  ChosenLetters,
  type DeadLetter,
  DeadLetters,
  type LetterOutcome,
  type LetterSelection,
  serviceOf,
} from '../dead-letters/dead-letters.js';
import { BrokerUnavailable, describeMissing, replyCodes } from './connection.js';
import { sendCopies } from './copies.js';
import { DeliveryLimit } from './delivery-limit.js';
import { letterOf, redriveCopy } from './letter.js';
import { readQueue } from './queue-reader.js';

interface Chosen {
  readonly message: ConsumeMessage;
  readonly letter: DeadLetter;
}

interface SharedRead {
  readonly visits: ((letter: DeadLetter) => void)[];
  readonly done: Promise<void>;
}

/** Dead letters in the queues `NAMESPACE.SERVICE.dlq`. */
export class RabbitMqDeadLetters extends DeadLetters {
  /** Each open console adds its databases, which know whether a consumer is running and so must have a dead-letter queue. */
  readonly databases = new Set<ServiceDatabase>();
  /** Reads that have not started, by service. */
  private readonly waiting = new Map<string, SharedRead>();
  private readonly limits = new Map<string, DeliveryLimit>();

  constructor(
    private readonly urls: readonly string[],
    private readonly namespace: string,
  ) {
    super();
  }

  /** Only one reader at a time can see the dead letters, so all calls that are waiting for their turn share one read. */
  override read(service: string, visit: (letter: DeadLetter) => void): Promise<void> {
    const next = this.waiting.get(service);
    if (next) {
      next.visits.push(visit);
      return next.done;
    }
    const visits = [visit];
    // A call that arrives after the read has begun would miss letters, so it must start a read of its own.
    const stopSharing = (): void => {
      if (this.waiting.get(service)?.visits === visits) this.waiting.delete(service);
    };
    const done = readQueue(this.urls, this.limitOf(service), 'look', (reader) => {
      stopSharing();
      return reader.each((message) => {
        const letter = letterOf(service, message);
        for (const each of visits) each(letter);
      });
    }).catch((error: unknown) => this.allowMissingQueue(service, error));
    this.waiting.set(service, { visits, done });
    done.then(stopSharing, stopSharing);
    return done;
  }

  /** For checks of running consumers. Resolves with undefined, without reading, unless the queue is known to have no delivery limit. */
  async readEventIds(service: string): Promise<ReadonlySet<string | null> | undefined> {
    const ids = new Set<string | null>();
    try {
      await readQueue(this.urls, this.limitOf(service), 'background', (reader) =>
        reader.each((message) => ids.add(letterOf(service, message).eventId)),
      );
      return ids;
    } catch (error) {
      if (error instanceof DomainError && error.code === 'dead_letters_limited') return undefined;
      throw error;
    }
  }

  override redrive(service: string, selection: LetterSelection, body?: Uint8Array): Promise<LetterOutcome> {
    return this.act(service, selection, (chosen, onDone) => {
      const copies = chosen.map((one) => ({ one, ...redriveCopy(one.message, one.letter, body) }));
      return sendCopies(this.urls, namesOf(this.namespace, service).queue, copies, ({ one }) => onDone(one));
    });
  }

  override discard(service: string, selection: LetterSelection): Promise<LetterOutcome> {
    return this.act(service, selection, async (chosen, onDone) => chosen.forEach(onDone));
  }

  private limitOf(service: string): DeliveryLimit {
    const limit = this.limits.get(service) ?? new DeliveryLimit(this.urls, namesOf(this.namespace, service).deadLetters);
    this.limits.set(service, limit);
    return limit;
  }

  /** `settle` calls `onDone` for each letter that may leave the queue. If it fails after some letters, those still count as done. */
  private act(
    service: string,
    selection: LetterSelection,
    settle: (chosen: readonly Chosen[], onDone: (one: Chosen) => void) => Promise<void>,
  ): Promise<LetterOutcome> {
    return readQueue(this.urls, this.limitOf(service), 'change', async (reader) => {
      const chosen = new ChosenLetters<Chosen>(selection);
      await reader.each((message) => {
        const letter = letterOf(service, message);
        chosen.offer(letter, { message, letter });
      });
      const { items, matched } = chosen;
      if (items.length === 0) return { matched, done: 0 };
      await selection.beforehand(items.map(({ letter }) => letter));
      const settled = new Set<Chosen>();
      await settle(items, (one) => void settled.add(one)).catch((error: unknown) => {
        if (settled.size === 0) throw error instanceof DomainError ? error : new BrokerUnavailable(error);
      });
      for (const one of items) if (settled.has(one)) reader.remove(one.message);
      return { matched, done: settled.size };
    }).catch(async (error: unknown) => {
      await this.allowMissingQueue(service, error);
      return { matched: 0, done: 0 };
    });
  }

  /** A service without handlers has no queues, and neither has a retired consumer. */
  private async allowMissingQueue(service: string, error: unknown): Promise<void> {
    if (!hasReplyCode(error, replyCodes.notFound)) throw error;
    const database = [...this.databases].find((each) => each.service === serviceOf(service));
    if ((await database?.consumersOnBroker())?.includes(service))
      throw new DomainError('unavailable', 'broker_unavailable', describeMissing(this.limitOf(service).queue));
  }
}
