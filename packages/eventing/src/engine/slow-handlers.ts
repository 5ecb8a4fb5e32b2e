import type { CloudEvent } from '../core/event.js';
import type { Problem } from '../core/ports.js';
import type { Attempt, HandlerTimeout } from './attempt.js';

const slowMs = 60_000;
/**
 * If another instance gets the retry, this instance never learns how it ended, so a timeout is reported only for this long. That
 * covers the last default delay and a second timeout.
 */
const timeoutReportMs = 150_000;

/** Reports the handlers of a consumer that run for long, and those that timed out and wait for their retry. */
export class SlowHandlers {
  /** By the id of the event, the newest last. */
  private readonly timeouts = new Map<string, { readonly problem: Problem; readonly at: number }>();

  constructor(private readonly consumer: string) {}

  noteTimeout(event: CloudEvent, error: HandlerTimeout): void {
    const message = `A handler of ${this.consumer} was given up on ${describeEvent(event)}: ${error.message}. It will be retried. Check what it waits for, or raise the limit.`;
    const problem = { code: 'handler_timeout', message, consumer: this.consumer, eventId: event.id };
    this.timeouts.delete(event.id);
    this.timeouts.set(event.id, { problem, at: performance.now() });
  }

  /** Call it when an event is handled or has become a dead letter. */
  forgetTimeout(event: CloudEvent): void {
    this.timeouts.delete(event.id);
  }

  problems(attempts: Iterable<Attempt>): readonly Problem[] {
    return [...[...attempts].flatMap((attempt) => this.problemsOfAttempt(attempt)), ...this.problemsOfTimeouts()];
  }

  private problemsOfAttempt({ begunAt = Infinity, isRunning, events: [event] }: Attempt): readonly Problem[] {
    const ms = performance.now() - begunAt;
    if (!event || !isRunning || ms <= slowMs) return [];
    const message = `A handler of ${this.consumer} has run for ${Math.round(ms / 1_000)} seconds on ${describeEvent(event)}. To limit that, set timeoutMs.`;
    return [{ code: 'slow_handler', message, consumer: this.consumer, eventId: event.id }];
  }

  private problemsOfTimeouts(): readonly Problem[] {
    for (const [id, { at }] of this.timeouts) if (performance.now() - at > timeoutReportMs) this.timeouts.delete(id);
    const newest = [...this.timeouts.values()].at(-1);
    return newest ? [newest.problem] : [];
  }
}

const describeEvent = ({ type, id, subject }: CloudEvent): string => `${type} ${id} (subject ${subject})`;
