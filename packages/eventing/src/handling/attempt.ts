import { DatabaseUnavailable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';

/** A handler has run for longer than `timeoutMs`. */
export class HandlerTimeout extends Error {
  override readonly name = 'HandlerTimeout';
}

export const stoppingError = (): Error => new DatabaseUnavailable('the service is stopping');

/** One call of the handlers of an event, or of a batch. Its time runs from the start of the handler, not while it waits for a transaction. */
export class Attempt {
  /** When the handler began, by the clock of `performance.now()`. */
  begunAt: number | undefined;
  /** Why the handler was abandoned. */
  reason: Error | undefined;
  /** The events are recorded as handled, although the handler may still run. */
  isCommitted = false;
  private controller: AbortController | undefined;
  private readonly listeners: ((reason: Error) => void)[] = [];
  private timeout: NodeJS.Timeout | undefined;

  constructor(
    readonly events: readonly CloudEvent[],
    /** Counts from 1 over all deliveries of an event. */
    readonly numberOf: (event: CloudEvent) => number,
    /** Once it is aborted, the handler does not begin. */
    readonly stopping: AbortSignal,
    private readonly timeoutMs: number | undefined,
  ) {}

  /** Created at its first use, because that is slow and most handlers need none. */
  get signal(): AbortSignal {
    this.controller ??= new AbortController();
    if (this.reason) this.controller.abort(this.reason);
    return this.controller.signal;
  }

  /** Throws when no more work of this attempt may begin. */
  check(): void {
    if (this.reason) throw this.reason;
    if (this.begunAt === undefined && this.stopping.aborted) throw stoppingError();
  }

  /** Runs a handler against the clock. */
  async timed<Result>(handler: () => Promise<Result>): Promise<Result> {
    const { timeoutMs } = this;
    this.check();
    this.begunAt = performance.now();
    if (timeoutMs !== undefined)
      this.timeout = setTimeout(
        () => this.abandon(new HandlerTimeout(`the handler timed out after ${timeoutMs} ms (timeoutMs)`)),
        timeoutMs,
      );
    try {
      return await handler();
    } finally {
      clearTimeout(this.timeout);
    }
  }

  /** Settles as `work` does, but rejects at once when the attempt is abandoned. */
  unlessAbandoned<Result>(work: Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.reason) reject(this.reason);
      this.listeners.push(reject);
      work.then(resolve, reject);
    });
  }

  abandon(reason: Error): void {
    this.reason ??= reason;
    clearTimeout(this.timeout);
    for (const listener of this.listeners) listener(reason);
    this.controller?.abort(reason);
  }
}
