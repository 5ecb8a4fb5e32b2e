import { inChunks } from '../core/collections.js';
import { done, type Message, type Outcome, release } from '../core/ports.js';
import { afterError, defaultRetryPolicy } from '../engine/retry-policy.js';
import type { Work } from '../engine/tasks.js';
import type { Watchdog } from '../engine/watchdog.js';
import { type Arrival, holdEvents, retryHeldEvent } from '../queue/ordered.js';
import type { QueueReader } from '../queue/reader.js';
import type { Stage } from './stages.js';

interface OrderedIntakeOptions extends Pick<Work, 'decode' | 'onOutcome'> {
  readonly reader: QueueReader;
  readonly watchdog: Watchdog;
}

/**
 * Moves the messages of a bus into the tables of an ordered consumer. One instance at a time receives them. It stores them in their order, and
 * only then are they acknowledged. With `broker: 'postgres'`, the relay stores them instead.
 */
export class OrderedIntake {
  private receiving = 0;

  constructor(private readonly options: OrderedIntakeOptions) {}

  /** Whether messages wait to be stored. */
  get isReceiving(): boolean {
    return this.receiving > 0;
  }

  /** Passes no message on to the next stage. */
  readonly storeInOrder: Stage = () => async (messages, signal) => {
    const { reader, watchdog } = this.options;
    const { database, consumer, onError } = reader.options;
    const outcomes: Outcome[] = [];
    watchdog.begin();
    this.receiving += 1;
    try {
      for (const chunk of inChunks(messages, ({ body }) => body.length)) {
        const arrivals: Arrival[] = [];
        for (const message of chunk) {
          const letterId = message.earlier?.letterId;
          // A redriven dead letter that holds its subject runs before the waiting events, instead of being added behind them.
          const resumesSubject =
            letterId && (await reader.repeat(() => retryHeldEvent(database, consumer, letterId, message.body, message), signal));
          outcomes.push(resumesSubject ? done : this.decodeInto(arrivals, message));
        }
        if (arrivals.length > 0) await reader.repeat(() => holdEvents(database, consumer, arrivals), signal);
      }
    } catch (error) {
      onError(error);
      return messages.map(() => release);
    } finally {
      this.receiving -= 1;
    }
    watchdog.progress();
    reader.expect();
    return outcomes;
  };

  /** A message that cannot be decoded has no subject, so it becomes a dead letter without holding back other events. */
  private decodeInto(arrivals: Arrival[], message: Message): Outcome {
    const { decode, onOutcome } = this.options;
    try {
      const { id, type, source, subject } = decode(message);
      arrivals.push({ message, event: { id, type, source, subject } });
      return done;
    } catch (error) {
      const outcome = afterError({ ...defaultRetryPolicy, delays: [] }, error, 1, message);
      onOutcome?.(outcome, undefined);
      return outcome;
    }
  }
}
