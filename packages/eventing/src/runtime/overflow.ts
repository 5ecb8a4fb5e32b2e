import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Queryable } from '../core/database-client.js';
import { gathered } from '../core/gathered.js';
import type { Message, Outcome, Postponement, Processor, Retry } from '../core/ports.js';
import { done, release } from '../handling/retries.js';
import type { Work } from '../handling/scheduler.js';
import type { Watchdog } from '../handling/watchdog.js';
import type { Job } from '../postgres/jobs.js';
import { type PostponedMessage, storePostponed } from '../postgres/postponed.js';
import type { TableQueue } from '../postgres/table-queue.js';

interface OverflowOptions extends Pick<Work, 'decode'> {
  readonly database: Queryable;
  readonly consumer: string;
  readonly jobs: () => Pick<TableQueue<Job>, 'repeat' | 'expect'>;
  readonly watchdog: Watchdog;
  /** Whether messages go to the table at once. */
  readonly isDiverting: () => boolean;
  /** Called when `isBehind` has changed. */
  readonly onChange: () => void;
}

/**
 * Moves postponed messages of a bus to eventing.jobs. The bus takes them for handled only then, so they count towards none of its limits.
 * If its acknowledgement is lost, the inbox removes the repeat.
 */
export class Overflow {
  /** Until when, in milliseconds since 1970, the table has messages that go before those of the bus. */
  private behindUntil: number | undefined;
  private storing = 0;
  private arrived = 0;
  private turn: Promise<unknown> | undefined;

  constructor(private readonly options: OverflowOptions) {}

  /** Whether messages that were given back still wait in the table. Later ones must not overtake them. */
  get isBehind(): boolean {
    return this.behindUntil !== undefined;
  }

  get isStoring(): boolean {
    return this.storing > 0;
  }

  around(process: Processor): Processor {
    return async (messages, signal) => {
      const first = this.arrived;
      this.arrived += messages.length;
      const outcomes = this.options.isDiverting() ? messages.map(() => diverted) : await process(messages, signal);
      if (!outcomes.some(postponementOf)) return outcomes;
      return Promise.all(
        messages.map(async (message, index) => {
          const outcome = outcomes[index] ?? release;
          const postponement = postponementOf(outcome);
          return postponement ? this.move(message, postponement, first + index, signal) : outcome;
        }),
      );
    };
  }

  /** Stores messages that a bus would try again. */
  readonly storeRetries = async (retries: readonly Retry[]): Promise<void> => {
    const { database, consumer, jobs } = this.options;
    const all = retries.map(({ message, ms, error }) => {
      return { message, error, event: this.read(message), postponement: { ms, postponed: undefined } };
    });
    await storePostponed(database, consumer, all);
    for (const { ms } of retries) jobs().expect(Date.now() + ms);
  };

  /** The table may have older messages than the bus. */
  fallBehind(): void {
    const wasBehind = this.isBehind;
    this.behindUntil = Date.now();
    if (!wasBehind) this.options.onChange();
    this.options.jobs().expect();
  }

  /** The jobs that were due by this time are claimed. */
  reach(time: number): void {
    if (this.behindUntil === undefined || time < this.behindUntil || this.isStoring) return;
    this.behindUntil = undefined;
    this.options.onChange();
  }

  private async move(message: Message, postponement: Postponement, place: number, signal: AbortSignal): Promise<Outcome> {
    const { jobs, watchdog } = this.options;
    const { ms } = postponement;
    watchdog.begin();
    this.storing += 1;
    if (ms === 0 && !this.isBehind) this.fallBehind();
    try {
      // Messages that are given back together keep their order.
      await (this.turn ??= nextTurn().then(() => (this.turn = undefined)));
      const postponed = { message, postponement, place, event: this.read(message) };
      await jobs().repeat(() => this.store(postponed), signal);
      watchdog.progress();
      return done;
    } catch {
      // This instance stops, or cannot use the database.
      return release;
    } finally {
      this.storing -= 1;
      if (ms === 0) this.fallBehind();
      else jobs().expect(this.isBehind ? undefined : Date.now() + ms);
    }
  }

  /** A message that cannot be read becomes a dead letter when it is claimed. */
  private read(message: Message): PostponedMessage['event'] {
    try {
      const { id, type, subject } = this.options.decode(message);
      return { id, type, subject };
    } catch {
      return { id: '', type: '', subject: '' };
    }
  }

  private readonly store = gathered(async (all: readonly (PostponedMessage & { readonly place: number })[]) => {
    const { database, consumer } = this.options;
    await storePostponed(
      database,
      consumer,
      all.toSorted((a, b) => a.place - b.place),
    );
    return [];
  });
}

const diverted: Outcome = { type: 'release', postponement: { ms: 0, postponed: undefined } };

const postponementOf = (outcome: Outcome): Postponement | undefined =>
  outcome.type === 'release' ? outcome.postponement : undefined;
