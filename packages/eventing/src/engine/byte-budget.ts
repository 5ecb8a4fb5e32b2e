/** Each consumer may always hold this many bytes, so that the large messages of others never delay its small ones. */
export const smallBytes = 256 * 1024;

/** One consumer's part of a budget. */
export interface ByteShare {
  readonly bytes: number;
  /** Whether the consumer may take a message of this size now. The message that exhausts the budget is still admitted. */
  admits(bytes: number): boolean;
  add(bytes: number): void;
  remove(bytes: number): void;
}

/** Limits the bytes that all consumers of the process hold together, because they share one heap. */
export class ByteBudget {
  used = 0;
  private readonly waiting = new Set<() => void>();

  constructor(public limit: number) {}

  get isSpent(): boolean {
    return this.used >= this.limit;
  }

  share(): ByteShare {
    const share = {
      bytes: 0,
      admits: (bytes: number): boolean => share.bytes + bytes <= smallBytes || !this.isSpent,
      add: (bytes: number): void => {
        share.bytes += bytes;
        this.used += bytes;
      },
      remove: (bytes: number): void => {
        share.add(-bytes);
        this.wake();
      },
    };
    return share;
  }

  /** Calls `listener` once, when there is room again. Listeners take turns, so a busy consumer cannot starve the others. */
  whenFree(listener: () => void): void {
    this.waiting.add(listener);
  }

  private wake(): void {
    for (const listener of this.waiting) {
      if (this.isSpent) return;
      this.waiting.delete(listener);
      listener();
    }
  }
}
