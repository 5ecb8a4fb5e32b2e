// A body takes many times its size in memory until its request ends. So all services of a process share one limit for large bodies.
import { HttpProblem } from './errors.js';

const mebibyte = 1024 * 1024;

const defaultLimits = {
  totalBytes: 12 * mebibyte,
  /** Less than the total, so that one user cannot hold up the others. */
  bytesPerUser: 4 * mebibyte,
  /** Well below the gateway's timeout, so that a request does not begin after its client has been told that it failed. */
  waitMs: 10_000,
};

/** A body up to this size never waits, and does not count. */
export const smallBytes = 32 * 1024;

/** Reduces a reservation to `bytes`, and returns what it still holds. Call it with 0 when the request has ended. */
type Shrink = (bytes: number) => number;

export class BodyBudget {
  private totalBytes = 0;
  private readonly bytesByUser = new Map<string, number>();
  /** Oldest first. Each function starts its request if there is room for it. */
  private readonly waiting = new Set<() => void>();

  constructor(private readonly limits = defaultLimits) {}

  /** Resolves when there is room for the body. Rejects with `rate_limited` if that takes too long. */
  async reserve(user: string, bytes: number): Promise<Shrink> {
    if (bytes <= smallBytes) return () => 0;
    if (!this.take(user, bytes)) await this.waitForRoom(user, bytes);
    let held = bytes;
    return (smaller) => {
      const kept = smaller <= smallBytes ? 0 : Math.min(smaller, held);
      this.add(user, kept - held);
      held = kept;
      for (const startIfRoom of this.waiting) startIfRoom();
      return held;
    };
  }

  private waitForRoom(user: string, bytes: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const timeout = setTimeout(() => {
        this.waiting.delete(startIfRoom);
        reject(new HttpProblem(429, 'rate_limited', 'Too many large requests are in progress.', { 'Retry-After': '5' }));
      }, this.limits.waitMs);
      const startIfRoom = (): void => {
        if (!this.take(user, bytes)) return;
        this.waiting.delete(startIfRoom);
        clearTimeout(timeout);
        resolve();
      };
      this.waiting.add(startIfRoom);
    });
  }

  private take(user: string, bytes: number): boolean {
    const { totalBytes, bytesPerUser } = this.limits;
    const hasRoom = this.totalBytes + bytes <= totalBytes && (this.bytesByUser.get(user) ?? 0) + bytes <= bytesPerUser;
    if (hasRoom) this.add(user, bytes);
    return hasRoom;
  }

  private add(user: string, bytes: number): void {
    const ofUser = (this.bytesByUser.get(user) ?? 0) + bytes;
    this.totalBytes += bytes;
    if (ofUser > 0) this.bytesByUser.set(user, ofUser);
    else this.bytesByUser.delete(user);
  }
}
