import type { Queryable } from '../core/database-client.js';
import { gathered } from '../core/gathered.js';
import type { Failure, Message, Outcome, Processor } from '../core/ports.js';
import { afterError, defaultRetryPolicy, done, release } from '../handling/retries.js';
import type { Work } from '../handling/scheduler.js';
import type { Watchdog } from '../handling/watchdog.js';
import type { Parameter } from '../outbox/log-mark.js';
import {
  type Arrival,
  type Claimed,
  claimSubjects,
  completeClaims,
  holdEvents,
  postponeClaims,
  type Postponement,
  renewClaims,
  retryHeldEvent,
} from './held-events.js';
import { postponedOf } from './stored-messages.js';
import { claimMs, type Settling, type Table, TableQueue, type TableQueueOptions } from './table-queue.js';

interface OrderedQueueOptions extends TableQueueOptions, Pick<Work, 'decode' | 'onOutcome'> {
  readonly database: Queryable;
  readonly consumer: string;
  readonly watchdog: Watchdog;
  /** Stores a dead letter. */
  readonly park: (message: Message, failure: Failure, signal: AbortSignal) => Promise<void>;
}

const mostStoredBytes = 4 * 1024 * 1024;

/**
 * The queue of an ordered consumer, in PostgreSQL.
 *
 * - One instance at a time receives the messages of the broker. It stores them in their order, and only then are they acknowledged. With
 *   `broker: 'postgres'`, the relay stores them.
 * - Any instance claims the first event of a subject. The event is removed after it was handled, so the next one cannot begin before.
 * - Every step can happen twice. A repeated event comes after its first copy, and the inbox removes it. So an instance that has lost its claim
 *   cannot commit an event after a later one.
 */
export class OrderedQueue implements Table<Claimed> {
  readonly queue: TableQueue<Claimed>;
  private readonly complete = gathered((claims: readonly Claimed[]) => completeClaims(this.options.database, claims));
  private readonly postpone = gathered((changes: readonly Postponement[]) => postponeClaims(this.options.database, changes));
  private receiving = 0;

  constructor(private readonly options: OrderedQueueOptions) {
    this.queue = new TableQueue(this, options);
  }

  /** Whether messages of the broker wait to be stored. */
  get isReceiving(): boolean {
    return this.receiving > 0;
  }

  /** Stores messages. One that cannot be read has no subject: it becomes a dead letter and holds nothing. */
  readonly receive: Processor = async (messages, signal) => {
    const { database, consumer, decode, onOutcome, watchdog } = this.options;
    const { queue } = this;
    const outcomes: Outcome[] = [];
    const arrivals: Arrival[] = [];
    let bytes = 0;
    const store = async (): Promise<void> => {
      if (arrivals.length > 0) await queue.repeat(() => holdEvents(database, consumer, arrivals), signal);
      arrivals.length = bytes = 0;
    };
    const read = (message: Message): Outcome => {
      try {
        arrivals.push({ message, event: decode(message) });
        return done;
      } catch (error) {
        const outcome = afterError({ ...defaultRetryPolicy, delays: [] }, error, 1, message);
        onOutcome?.(outcome, undefined);
        return outcome;
      }
    };
    watchdog.begin();
    this.receiving += 1;
    try {
      for (const message of messages) {
        const letterId = message.earlier?.letterId;
        const isFirst =
          letterId && (await queue.repeat(() => retryHeldEvent(database, consumer, letterId, message.body, message), signal));
        outcomes.push(isFirst ? done : read(message));
        bytes += message.body.length;
        if (bytes > mostStoredBytes) await store();
      }
      await store();
    } catch (error) {
      this.options.onError(error);
      return messages.map(() => release);
    } finally {
      this.receiving -= 1;
    }
    watchdog.progress();
    queue.expect();
    return outcomes;
  };

  firstDue(parameter: Parameter): string {
    return `select due from eventing.held_subjects where consumer = ${parameter(this.options.consumer)}::text order by due limit 1`;
  }

  claim(limit: number, ms: number): ReturnType<Table<Claimed>['claim']> {
    return claimSubjects(this.options.database, this.options.consumer, limit, ms);
  }

  renew(claims: readonly Claimed[], ms: number): Promise<void> {
    return renewClaims(this.options.database, claims, ms);
  }

  async settle(claimed: Claimed, outcome: Outcome, { repeat, aside, signal }: Settling): Promise<void> {
    const { id, claim, message } = claimed;
    const postpone = (change: Omit<Postponement, 'id' | 'claim'>): Promise<boolean> =>
      repeat(() => this.postpone({ id, claim, ...change }));
    if (outcome.type === 'release' && outcome.postponement)
      await postpone({ ms: outcome.postponement.ms, postponed: postponedOf(outcome.postponement) });
    else if (!message || outcome.type === 'release') await postpone({ ms: 0 });
    else if (outcome.type === 'done') await repeat(() => this.complete(claimed));
    else if (outcome.type === 'retry')
      await postpone({ ms: outcome.delay.ms, error: outcome.failure.error, isCounted: !outcome.uncounted });
    // The subject names its dead letter first, so that a redrive finds it. It keeps its claim, so that a crash leaves none without a letter.
    else if (await postpone({ ms: claimMs, error: outcome.failure.error, isParking: true })) {
      await aside(repeat(() => this.options.park(message, { ...outcome.failure, letterId: claim }, signal)));
      await postpone({ ms: null });
    }
    // The next event of the subject is due now.
    if (!message || outcome.type === 'done') this.queue.expect();
  }
}
