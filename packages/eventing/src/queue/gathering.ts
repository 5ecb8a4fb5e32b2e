const maxWaitMs = 50;

/**
 * Lets finished jobs wait for each other, so that one statement completes many. The wait is about 2 ms per job of the previous
 * batch, so it is short at low rates.
 *
 * The wait ends early once as many jobs have finished as are still running. The next claim needs their slots, and later jobs of
 * their subjects or groups may be waiting for them.
 */
export class Gathering<Item> {
  private readonly waiting: Item[] = [];
  private timer: NodeJS.Timeout | undefined;
  private lastSize = 1;

  constructor(private readonly onBatch: (items: readonly Item[]) => void) {}

  join(item: Item, waitMs = Math.min(2 * this.lastSize - 1, maxWaitMs)): void {
    this.waiting.push(item);
    this.timer ??= setTimeout(this.release, waitMs);
  }

  /** Call this whenever a job has ended, also if it has not joined. `unfinished` is the number of jobs that may still join. */
  releaseIfEnough(unfinished: number): void {
    if (this.waiting.length > 0 && this.waiting.length >= unfinished) this.release();
  }

  private readonly release = (): void => {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.lastSize = this.waiting.length;
    this.onBatch(this.waiting.splice(0));
  };
}
