import { cursorAt, isComplete, isLater, isRead, type LogCursor } from '@ordermill/eventing/event-sourcing';
import type { OrderChange, OrderChanges } from '../../../application/ports/order-changes.js';

/** A change, with the cursor from which a client resumes after it. */
export interface SentChange extends OrderChange {
  readonly cursor: LogCursor;
}

export interface Listener {
  /** Takes all changes. Returns false when its buffer is full: wait for `writable` before you send more. */
  send(changes: readonly SentChange[]): boolean;
  writable(): Promise<void>;
  readonly gone: AbortSignal;
}

export type ChangeSource = Pick<OrderChanges, 'listen' | 'read'>;

const pageSize = 200;

/**
 * Sends a listener every change of a user's orders after a cursor in the log, in order and once. If the listener is slow, reads the missed changes
 * from the log later, so that none are buffered in memory.
 */
export class ChangeFeed {
  /** Whether new changes are sent directly, instead of being read from the log. `take` clears it when the listener's buffer is full. */
  private live = false;
  /** `take` counts the batches that arrive while the feed is not live, so that `catchUp` notices a batch that arrives during its read. */
  private missed = 0;
  private resume: () => void = () => undefined;

  constructor(
    private readonly source: ChangeSource,
    private readonly userId: string,
    private readonly listener: Listener,
    private sent: LogCursor,
  ) {}

  /** Everything up to here has been sent. */
  get cursor(): LogCursor {
    return this.sent;
  }

  private get isOver(): boolean {
    return this.listener.gone.aborted;
  }

  /** Resolves when the listener is gone. Rejects when the log cannot be read. */
  async run(): Promise<void> {
    const { gone } = this.listener;
    const stop = await this.source.listen((changes, reached) => this.take(changes, reached));
    const disconnected = new Promise<void>((resolve) => gone.addEventListener('abort', () => resolve(), { once: true }));
    try {
      while (!this.isOver) {
        await this.catchUp();
        if (this.live) await Promise.race([disconnected, this.waitUntilBehind()]);
        await Promise.race([disconnected, this.listener.writable()]);
      }
    } finally {
      stop();
    }
  }

  /** Resolves when the feed stops being live, because the listener's buffer is full. */
  private waitUntilBehind(): Promise<void> {
    return new Promise((resolve) => {
      this.resume = resolve;
    });
  }

  /** Sends the changes in the log, then goes live. Returns early when the listener's buffer is full. */
  private async catchUp(): Promise<void> {
    let missedBefore: number;
    let usedOldSnapshot: boolean;
    do {
      missedBefore = this.missed;
      usedOldSnapshot = !isComplete(this.sent);
      const { changes, reached } = await this.source.read(this.userId, this.sent, pageSize);
      if (!this.send(changes, reached)) return;
      // Reads again if this read only finished an earlier snapshot, if it left a further page, or if changes arrived meanwhile.
    } while (!this.isOver && (usedOldSnapshot || !isComplete(this.sent) || this.missed > missedBefore));
    this.live = true;
  }

  private take(changes: readonly OrderChange[], reached: LogCursor): void {
    if (!this.live) {
      if (changes.length > 0) this.missed += 1;
      return;
    }
    const own = changes.filter((change) => change.userId === this.userId && !isRead(this.sent, change));
    if (this.send(own, reached)) return;
    this.live = false;
    this.resume();
  }

  /** Advances the cursor, and returns whether the listener has room for more. A `ChangeCursor` explains `last`, `next` and `position`. */
  private send(changes: readonly OrderChange[], { last, next, position }: LogCursor): boolean {
    const before = this.sent.last;
    const withCursors = changes.map((change) => ({ ...change, cursor: { last: before, next, position: change.position } }));
    // Changes that were read from the log may be ahead of the live ones.
    if (!isLater(before, next)) this.sent = last === next ? cursorAt(next) : { last: before, next, position };
    return withCursors.length === 0 || this.listener.send(withCursors);
  }
}
