import { pauseBefore } from '../core/background.js';
import type { Problem } from '../core/ports.js';
import { shorten } from '../core/shorten.js';
import type { DecodedTask } from './tasks.js';

export interface SlowdownOptions {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly name: string;
  /** How many deliveries of one event type must fail in a row before that type is slowed down. */
  readonly afterFailures: number;
  /** How many deliveries can fail at the same time. */
  readonly concurrency: number;
  /** In milliseconds. It includes the time by which tests have moved the clock. */
  readonly now: () => number;
}

interface FailingType {
  failures: number;
  lastError: string;
  /** New events and retries have separate turns, so that a few events that always fail do not delay the healthy events of their type. */
  readonly turns: Record<'newEvents' | 'retries', Turns>;
}

interface Turns {
  /** When the next event may be attempted. */
  nextAt: number;
  /** When the event that was postponed last is due again. */
  lastDueAt: number;
}

const pauseMs = { first: 100, longest: 10_000 };
/** Postponed events are due this far apart, so that a large backlog does not keep the consumer busy with postponing it again. */
const spacingMs = 5;
export const maxSlowedDownMs = 300_000;
/** Another instance may handle the remaining events, so a type is forgotten after a quiet time that is longer than the last default retry delay. */
const quietMs = 90_000;

/**
 * Slows down an event type whose handlers keep failing, so that a fault does not dead-letter all events of that type. One event at a time is
 * attempted, after a growing pause, until one succeeds. The others wait in PostgreSQL, where they hold up no other type.
 */
export class Slowdown {
  private readonly types = new Map<string, FailingType>();

  constructor(private readonly options: SlowdownOptions) {}

  get hasFailures(): boolean {
    return this.types.size > 0;
  }

  /** Returns 0 if the event may be attempted now, and otherwise the milliseconds by which it must be postponed. */
  takeTurn(one: DecodedTask): number {
    const failing = this.types.get(one.event.type);
    if (!failing || !this.isSlowedDown(failing) || !canSlowDown(one) || one.hasTurn) return 0;
    const now = this.options.now();
    const turns = turnsOf(failing, one);
    if (now >= turns.nextAt) {
      turns.nextAt = now + this.pauseOf(failing);
      one.hasTurn = true;
      return 0;
    }
    turns.lastDueAt = Math.min(Math.max(turns.nextAt, turns.lastDueAt + spacingMs), now + maxSlowedDownMs);
    return Math.ceil(turns.lastDueAt - now);
  }

  noteFailure(one: DecodedTask, error: string): void {
    if (!canSlowDown(one)) return;
    const failing = this.types.get(one.event.type) ?? {
      failures: 0,
      lastError: error,
      turns: { newEvents: { nextAt: 0, lastDueAt: 0 }, retries: { nextAt: 0, lastDueAt: 0 } },
    };
    this.types.set(one.event.type, failing);
    failing.failures += 1;
    failing.lastError = error;
    turnsOf(failing, one).nextAt = this.options.now() + this.pauseOf(failing);
  }

  noteSuccess(tasks: readonly DecodedTask[]): void {
    if (!this.hasFailures) return;
    for (const one of tasks) if (canSlowDown(one)) this.types.delete(one.event.type);
  }

  /** Call it every second. */
  forgetQuietTypes(): void {
    const quietSince = this.options.now() - quietMs;
    for (const [type, { turns }] of this.types) {
      const isQuiet = Object.values(turns).every(({ nextAt, lastDueAt }) => Math.max(nextAt, lastDueAt) < quietSince);
      if (isQuiet) this.types.delete(type);
    }
  }

  problems(): readonly Problem[] {
    return [...this.types]
      .filter(([, failing]) => this.isSlowedDown(failing))
      .map(([type, { failures, lastError }]) => ({
        code: 'slowed_down',
        message: `${this.options.name} has slowed down for ${type}, because ${failures} deliveries of that type failed in a row. These events wait until one of them succeeds, and other types are not affected. Fix the cause of the last error: ${shorten(lastError, 300)}`,
      }));
  }

  private isSlowedDown({ failures }: FailingType): boolean {
    return failures >= this.options.afterFailures;
  }

  /** The pause doubles once per `concurrency` failures, because that many events can fail at the same time. */
  private pauseOf({ failures }: FailingType): number {
    const { afterFailures, concurrency } = this.options;
    return pauseBefore(Math.floor(Math.max(0, failures - afterFailures) / concurrency), 1, pauseMs);
  }
}

/** Timers, runs of schedules and calls of `onDeadLetter` can have the type of an event, but they say nothing about its handlers. */
const canSlowDown = ({ task: { work } }: DecodedTask): boolean => !work.isUrgent;

const turnsOf = ({ turns }: FailingType, { task }: DecodedTask): Turns =>
  task.message.failedDeliveries === 0 ? turns.newEvents : turns.retries;
