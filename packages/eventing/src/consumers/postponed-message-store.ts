import { setImmediate as nextTurn } from 'node:timers/promises';
import { batched } from '../core/collections.js';
import type { Queryable } from '../core/database-client.js';
import { done, type Message, type Outcome, type Postponement, release, type Retry } from '../core/ports.js';
import type { Work } from '../engine/tasks.js';
import type { Watchdog } from '../engine/watchdog.js';
import { type PostponedMessage, storePostponed, withoutStoredCopies } from '../queue/events.js';
import type { QueueReader } from '../queue/reader.js';
import type { Stage } from './stages.js';

interface PostponedMessageStoreOptions extends Pick<Work, 'decode'> {
  readonly database: Queryable;
  readonly consumer: string;
  /** The reader of eventing.jobs. Undefined for a consumer without handlers, which gets no messages. */
  readonly events: () => QueueReader | undefined;
  readonly watchdog: Watchdog;
  /** Whether messages go to the table at once. */
  readonly isDiverting: () => boolean;
  /** Called when `isBehind` has changed. */
  readonly onChange: () => void;
}

/**
 * Moves the postponed messages of a bus to eventing.jobs and then acknowledges them, so that they no longer count towards the bus's
 * limits. If the acknowledgement is lost, the inbox removes the duplicate.
 */
export class PostponedMessageStore {
  /** Jobs in the table that are due by this time, in milliseconds since 1970, must run before new messages from the bus. */
  private behindUntil: number | undefined;
  private storing = 0;
  /** Counts the messages, so that each has a position by which they are stored in order. */
  private arrived = 0;

  constructor(private readonly options: PostponedMessageStoreOptions) {}

  /** Whether messages that were released still wait in the table. Later ones must not overtake them. */
  get isBehind(): boolean {
    return this.behindUntil !== undefined;
  }

  get isStoring(): boolean {
    return this.storing > 0;
  }

  readonly storePostponed: Stage = (next) => async (messages, signal) => {
    const first = this.arrived;
    this.arrived += messages.length;
    const outcomes = this.options.isDiverting() ? messages.map(() => diverted) : await next(messages, signal);
    if (!outcomes.some(postponementOf)) return outcomes;
    return Promise.all(
      messages.map(async (message, index) => {
        const outcome = outcomes[index] ?? release;
        const postponement = postponementOf(outcome);
        return postponement ? this.move(message, postponement, first + index, signal) : outcome;
      }),
    );
  };

  /** Stores the retries that an in-memory bus is holding. */
  readonly storeRetries = async (retries: readonly Retry[]): Promise<void> => {
    const { database, consumer, events } = this.options;
    const all = retries.map(({ message, ms, error }) => {
      return { message, error, event: this.read(message), postponement: { ms, postponed: undefined } };
    });
    await storePostponed(database, consumer, await withoutStoredCopies(database, consumer, all));
    for (const { ms } of retries) events()?.expect(Date.now() + ms);
  };

  /** Records that the table may have older messages than the bus. */
  fallBehind(): void {
    const wasBehind = this.isBehind;
    this.behindUntil = Date.now();
    if (!wasBehind) this.options.onChange();
    this.options.events()?.expect();
  }

  /**
   * Call it when all jobs that were due by `time` have been claimed. If that includes the released messages, the bus may deliver
   * again.
   */
  reach(time: number): void {
    if (this.behindUntil === undefined || time < this.behindUntil || this.isStoring) return;
    this.behindUntil = undefined;
    this.options.onChange();
  }

  private async move(message: Message, postponement: Postponement, position: number, signal: AbortSignal): Promise<Outcome> {
    const { events, watchdog } = this.options;
    const { ms } = postponement;
    watchdog.begin();
    this.storing += 1;
    // A message without a delay keeps its position, so later messages must queue behind it in the table.
    if (ms === 0 && !this.isBehind) this.fallBehind();
    try {
      const postponed = { message, postponement, position, event: this.read(message) };
      const reader = events();
      if (!reader) return release;
      await reader.repeat(() => this.store(postponed), signal);
      watchdog.progress();
      return done;
    } catch {
      // This instance is stopping or cannot use the database, so the message returns to the bus.
      return release;
    } finally {
      this.storing -= 1;
      // The second call moves `behindUntil` past the time at which the message was stored.
      if (ms === 0) this.fallBehind();
      else events()?.expect(this.isBehind ? undefined : Date.now() + ms);
    }
  }

  /** A message that cannot be read becomes a dead letter when it is claimed. */
  private read(message: Message): PostponedMessage['event'] {
    try {
      const { id, type, subject, source } = this.options.decode(message);
      return { id, type, subject, source };
    } catch {
      return { id: '', type: '', subject: '' };
    }
  }

  /** Messages that are released in one turn of the event loop are stored together, so that they keep their order. */
  private readonly store = batched(async (all: readonly (PostponedMessage & { readonly position: number })[]) => {
    const { database, consumer } = this.options;
    await storePostponed(
      database,
      consumer,
      all.toSorted((a, b) => a.position - b.position),
    );
    return [];
  }, nextTurn);
}

const diverted: Outcome = { type: 'release', postponement: { ms: 0, postponed: undefined } };

const postponementOf = (outcome: Outcome): Postponement | undefined =>
  outcome.type === 'release' ? outcome.postponement : undefined;
