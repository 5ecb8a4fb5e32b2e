import { setMaxListeners } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { keepRunning, pauseBefore, pausedFor, Signal } from '../core/background.js';
import type { Queryable } from '../core/database-client.js';
import { gathered } from '../core/gathered.js';
import type { Failure, Message, Outcome, Processor } from '../core/ports.js';
import { afterError, defaultRetryPolicy, done, release } from '../handling/retries.js';
import type { Work } from '../handling/scheduler.js';
import type { Watchdog } from '../handling/watchdog.js';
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

interface OrderedQueueOptions extends Pick<Work, 'decode' | 'onOutcome'> {
  readonly database: Queryable;
  readonly consumer: string;
  readonly process: Processor;
  /** The most subjects that this instance claims now. */
  readonly capacity: () => number;
  readonly hasFreePlace: () => boolean;
  readonly watchdog: Watchdog;
  /** Stores a dead letter. */
  readonly park: (message: Message, failure: Failure, signal: AbortSignal) => Promise<void>;
  readonly onError: (error: unknown) => void;
}

const claimMs = 9_000;
const polling = { first: 50, longest: 2_000 };
const mostParking = 1_000;
const mostBytes = { stored: 4 * 1024 * 1024, claimed: 64 * 1024 * 1024 };

/**
 * The queue of an ordered consumer, in PostgreSQL.
 *
 * - One instance at a time receives the messages of the broker. It stores them in their order, and only then are they acknowledged.
 * - Any instance claims the first event of a subject. The event is removed after it was handled, so the next one cannot begin before.
 * - Every step can happen twice. A repeated event comes after its first copy, and the inbox removes it. So an instance that has lost its claim
 *   cannot commit an event after a later one.
 */
export class OrderedQueue {
  private readonly signal = new Signal();
  private readonly stopping = new AbortController();
  private readonly claims = new Map<Claimed, Promise<void>>();
  private readonly complete = gathered((claims: readonly Claimed[]) => completeClaims(this.options.database, claims));
  private readonly postpone = gathered((changes: readonly Postponement[]) => postponeClaims(this.options.database, changes));
  /** Claims that only wait for the broker to store their dead letter. */
  private parking = 0;
  private claimedBytes = 0;
  private receiving = 0;
  private running: Promise<void> | undefined;
  private renewal: NodeJS.Timeout | undefined;

  constructor(private readonly options: OrderedQueueOptions) {
    setMaxListeners(0, this.stopping.signal);
  }

  /** Whether messages of the broker wait to be stored. */
  get isReceiving(): boolean {
    return this.receiving > 0;
  }

  /** Call it when the capacity has changed. */
  wake(): void {
    this.signal.notify();
  }

  /** Stores messages. One that cannot be read has no subject: it becomes a dead letter and holds nothing. */
  readonly receive: Processor = async (messages, signal) => {
    const { database, consumer, decode, onOutcome, watchdog } = this.options;
    const outcomes: Outcome[] = [];
    const arrivals: Arrival[] = [];
    let bytes = 0;
    const store = async (): Promise<void> => {
      if (arrivals.length > 0) await this.repeat(() => holdEvents(database, consumer, arrivals), signal);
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
          letterId && (await this.repeat(() => retryHeldEvent(database, consumer, letterId, message.body, message), signal));
        outcomes.push(isFirst ? done : read(message));
        bytes += message.body.length;
        if (bytes > mostBytes.stored) await store();
      }
      await store();
    } catch (error) {
      this.options.onError(error);
      return messages.map(() => release);
    } finally {
      this.receiving -= 1;
    }
    watchdog.progress();
    this.signal.notify();
    return outcomes;
  };

  start(): void {
    const { database, onError } = this.options;
    let renewing: Promise<unknown> | undefined;
    this.renewal = setInterval(() => {
      if (this.claims.size > 0)
        renewing ??= renewClaims(database, [...this.claims.keys()], claimMs)
          .catch(onError)
          .then(() => (renewing = undefined));
    }, claimMs / 3);
    this.running = keepRunning(() => this.run(), { signal: this.stopping.signal, onError: this.onError });
  }

  /** Finishes the events that have begun, and releases the others. */
  async drain(): Promise<void> {
    this.stopping.abort();
    this.signal.notify();
    await this.running;
    await Promise.all(this.claims.values());
    clearInterval(this.renewal);
  }

  private async run(): Promise<void> {
    const { database, consumer, onError } = this.options;
    for (let misses = 0; !this.stopping.signal.aborted; misses += 1) {
      const capacity = this.options.capacity();
      const room = capacity - this.claims.size + Math.min(this.parking, mostParking);
      // While all places are busy, this waits until one statement can claim many.
      const isWorthIt = room >= capacity / 2 || (room > 0 && this.options.hasFreePlace());
      const hasRoom = capacity > 0 && isWorthIt && this.claimedBytes < mostBytes.claimed;
      const { claims, next } = hasRoom ? await claimSubjects(database, consumer, room, claimMs) : { claims: [], next: Infinity };
      for (const claimed of claims) {
        const bytes = claimed.message?.body.length ?? 0;
        const handling = this.handle(claimed)
          .catch(onError)
          .then(() => {
            this.claims.delete(claimed);
            this.claimedBytes -= bytes;
            this.signal.notify();
          });
        this.claims.set(claimed, handling);
        this.claimedBytes += bytes;
        misses = 0;
      }
      // The limit of bytes may have ended the claim.
      if (claims.length > 0 && this.claimedBytes > mostBytes.stored) this.signal.notify();
      await this.signal.wait(Math.min(next, pauseBefore(misses, 1, polling)));
      await nextTurn();
    }
  }

  private async handle(claimed: Claimed): Promise<void> {
    const { process, park } = this.options;
    const { id, claim, message } = claimed;
    const { signal } = this.stopping;
    const postpone = (change: Omit<Postponement, 'id' | 'claim'>): Promise<boolean> =>
      this.repeat(() => this.postpone({ id, claim, ...change }), signal);
    const [outcome = release] = message ? await process([message], signal) : [];
    if (!message || outcome.type === 'release') await postpone({ ms: 0 });
    else if (outcome.type === 'done') await this.repeat(() => this.complete(claimed), signal);
    else if (outcome.type === 'retry')
      await postpone({ ms: outcome.delay.ms, error: outcome.failure.error, isCounted: !outcome.uncounted });
    // The subject names its dead letter first, so that a redrive finds it. It keeps its claim, so that a crash leaves none without a letter.
    else if (await postpone({ ms: claimMs, error: outcome.failure.error, isParking: true })) {
      this.parking += 1;
      this.signal.notify();
      await this.repeat(() => park(message, { ...outcome.failure, letterId: claim }, signal), signal).finally(
        () => (this.parking -= 1),
      );
      await postpone({ ms: null });
    }
  }

  private readonly onError = (error: unknown): void => {
    this.options.watchdog.note(error);
    this.options.onError(error);
  };

  /** Repeats `work` until it succeeds. Rejects with its error once aborted, or when this instance gives back its events. */
  private async repeat<Result>(work: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
    for (let attempt = 0; ; attempt += 1) {
      try {
        return await work();
      } catch (error) {
        if (signal.aborted || this.options.watchdog.isSuspended) throw error;
        this.onError(error);
        await pausedFor(pauseBefore(attempt, Math.random()), signal);
      }
    }
  }
}
