import { defaultRetryPolicy, type EventKey, readInFlight } from '@ordermill/eventing/internal';
import { wasHandled } from '../database/tables.js';
import type { RabbitMqBroker } from '../rabbitmq/broker.js';
import { PublisherView } from './publisher-view.js';
import type { Publisher, Subscription } from './subscription.js';

export interface Instances {
  /** The ids of the events that the consumer's instances have received and not finished. */
  readonly inFlight: ReadonlySet<string>;
  /** How many more events they hold without listing their ids. */
  readonly unlisted: number;
  /** Changes whenever messages may have returned to the queue. */
  readonly epoch: string;
  readonly recordsRetries: boolean;
  readonly lastStart: Subscription['lastStart'];
}

export interface Queue {
  readonly readAt: number;
  /** Whether RabbitMQ has delivered all its messages. */
  readonly isEmpty: boolean;
  /** The length of the dead-letter queue on RabbitMQ. */
  readonly deadLetters: number;
}

export type HandledEvent = Pick<EventKey, 'source' | 'id' | 'time'>;

/** Reads what a check needs to know of a consumer. All times are by the clock of its database, which all consoles share. */
export class ConsumerView {
  readonly publishers: readonly PublisherView[];
  readonly maxRetryMs: number;

  /** Without `broker`, the consumer has its queue in a table, where nothing is out of the console's sight. */
  constructor(
    private readonly subscription: Subscription,
    publishers: readonly Publisher[],
    private readonly broker: RabbitMqBroker | undefined,
  ) {
    this.publishers = publishers.map((publisher) => new PublisherView(publisher, subscription));
    this.maxRetryMs = Math.max(0, ...subscription.delays) * (1 + defaultRetryPolicy.jitter);
  }

  now(): number {
    return Date.now() + this.subscription.clockOffsetMs;
  }

  /** Undefined if no instance runs, or if one does not say which messages it holds. */
  async readInstances(): Promise<Instances | undefined> {
    const { database, consumer, lastStart, canReadRetries } = this.subscription;
    if (!this.broker)
      return { inFlight: new Set(), unlisted: 0, epoch: '', recordsRetries: true, lastStart: { at: 0, isRunning: true } };
    const found = await readInFlight(database, consumer);
    if (!found) return undefined;
    return {
      inFlight: new Set(found.ids),
      unlisted: found.unlisted,
      epoch: found.epoch ?? '',
      lastStart,
      recordsRetries: found.recordsRetries === true && canReadRetries,
    };
  }

  async readQueue(): Promise<Queue> {
    const readAt = this.now();
    if (!this.broker) return { readAt, isEmpty: true, deadLetters: 0 };
    const queues = await this.broker.lengths(this.subscription.consumer, []);
    const { ready = 0, consumers = 0 } = queues.find(({ role }) => role === 'events') ?? {};
    const deadLetters = queues.find(({ role }) => role === 'dead letters')?.ready ?? 0;
    // A quorum queue without a leader looks empty, but has no consumers either.
    return { readAt, isEmpty: consumers > 0 && ready === 0, deadLetters };
  }

  /** Undefined if reading could delete letters. It also reads a queue that looks empty, because another console's read hides the letters. */
  async readDeadLetterIds(): Promise<ReadonlySet<string | null> | undefined> {
    return this.broker ? this.broker.deadLetters.readEventIds(this.subscription.consumer) : new Set();
  }

  /**
   * Finds how far the consumer has come: for each publisher, the newest event that it began to handle after the time `after`. The next call can
   * continue from `handledUntil`.
   *
   * Busier consumers may share the inbox, so the search goes back at most an hour, and is skipped while the consumer is paused. `coalesce` hides
   * the other conditions from the planner, so that PostgreSQL uses the index on `handled_at` even without statistics.
   */
  async readNewestHandled(after: number): Promise<{ events: readonly HandledEvent[]; handledUntil: number }> {
    const { database, consumer } = this.subscription;
    const events = await database.query<HandledEvent & { until: number }>({
      text: `select distinct on (source) source, id, round(date_part('epoch', event_time) * 1000) as time,
               ceil(date_part('epoch', max(handled_at) over ()) * 1000) as until
             from (select source, id, event_time, handled_at from ${await database.handledMessages()}
                   where handled_at > $2 and coalesce(service = $1 and source = any($3), false) and event_time is not null and ${wasHandled}
                     and not exists (select from eventing.pauses where consumer = $1 and until > now())
                   order by handled_at desc limit 5000) recent
             order by source, event_time desc, handled_at desc, length(id)`,
      values: [consumer, new Date(Math.max(after, this.now() - 3_600_000)), this.publishers.map(({ source }) => source)],
    });
    return { events, handledUntil: events[0]?.until ?? after };
  }

  /** Whether the last week saw an update from a schema without `eventing.retries`, so unrecorded retries may still wait. A new database has one `applied_at`. */
  async wasUpdated(): Promise<boolean> {
    if (!this.broker) return false;
    const text = `select 1 from eventing.schema_versions where version <= 11
                  having count(distinct applied_at) > 1 and max(applied_at) > now() - interval '7 days'`;
    return (await this.subscription.database.query({ text })).length > 0;
  }
}
