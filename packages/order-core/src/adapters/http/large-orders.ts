import { HttpProblem } from '@ordermill/service-kit';

const maxItemsUnpaced = 100;

/** Milliseconds of a user's turn for each item. An order that is placed also passes through every other service. */
const turnMsPerItem = { place: 0.2, list: 0.04 };

/** Well below the timeout of the gateway, so that an order is not placed after its request has failed. */
const maxWaitMs = 15_000;

/** Spaces out one user's requests for large orders, so that they leave time for other users. Other requests never wait. */
export class LargeOrderPace {
  /** By user: when the last turn ends. */
  private readonly busyUntil = new Map<string, number>();

  /** Resolves when the earlier turns of the user have ended. Rejects with `rate_limited` if that would take too long. */
  async takeTurn(
    userId: string,
    work: keyof typeof turnMsPerItem,
    orders: readonly { readonly items?: readonly unknown[] | undefined }[],
  ): Promise<void> {
    const count = orders.reduce((sum, { items = [] }) => sum + (items.length > maxItemsUnpaced ? items.length : 0), 0);
    if (count === 0) return;
    const now = performance.now();
    for (const [user, end] of this.busyUntil) if (end <= now) this.busyUntil.delete(user);
    const waitMs = (this.busyUntil.get(userId) ?? now) - now;
    if (waitMs > maxWaitMs) {
      const detail = `Too many requests at once for orders of more than ${maxItemsUnpaced} items.`;
      throw new HttpProblem(429, 'rate_limited', detail, { 'Retry-After': String(Math.ceil(waitMs / 1_000)) });
    }
    this.busyUntil.set(userId, now + waitMs + count * turnMsPerItem[work]);
    if (waitMs > 0) await new Promise((resolve) => setTimeout(resolve, waitMs));
  }
}
