import type { Clock } from '@ordermill/kernel';
import type { Stripe } from 'stripe';
import { withSafeErrors } from './errors.js';

export const sweepEveryMs = 300_000;

// The overlap is for clocks that differ, and for events that Stripe lists late.
const seconds = { beforeStart: 3 * 86_400, overlap: 600 };

const types: readonly Stripe.Event.Type[] = [
  'checkout.session.completed',
  'checkout.session.async_payment_succeeded',
  'charge.refunded',
  'refund.created',
  'refund.updated',
  'refund.failed',
  'charge.dispute.created',
  'charge.dispute.updated',
  'charge.dispute.closed',
  'charge.dispute.funds_withdrawn',
  'charge.dispute.funds_reinstated',
];

type OnError = (error: unknown) => void;

/** Rejects if the event must be handled again, and calls `report` for a problem that only a person can solve. */
export type HandleEvent = (event: Stripe.Event, report: OnError) => Promise<void>;

/**
 * Finds refunds, disputes and payments on closed pages whose webhook was lost. It lists events, because other lists are sorted by creation and would
 * hide the change of an old object. Each instance sweeps: handling an event again changes nothing.
 */
export class StripeSweep {
  private since: number;
  private handled: ReadonlySet<string> = new Set();
  private interval: NodeJS.Timeout | undefined;
  private running: Promise<void> | undefined;
  private isStopping = false;

  constructor(
    private readonly stripe: Stripe,
    private readonly clock: Clock,
    private readonly handle: HandleEvent,
  ) {
    this.since = this.secondsAgo(seconds.beforeStart);
  }

  start(onError: OnError): void {
    this.interval = setInterval(() => {
      this.running ??= withSafeErrors(() => this.sweep(onError))
        .catch(onError)
        .finally(() => (this.running = undefined));
    }, sweepEveryMs).unref();
  }

  async drain(): Promise<void> {
    this.isStopping = true;
    clearInterval(this.interval);
    await this.running;
  }

  /** An event that fails does not hold up the others. The next sweep reads it again. */
  private async sweep(onError: OnError): Promise<void> {
    let next = this.secondsAgo(seconds.overlap);
    const handled = new Set<string>();
    for await (const event of this.stripe.events.list({ types: [...types], created: { gte: this.since }, limit: 100 })) {
      if (this.isStopping) return;
      try {
        if (!this.handled.has(event.id)) await this.handle(event, onError);
        handled.add(event.id);
      } catch (error) {
        next = Math.min(next, event.created);
        onError(error);
      }
    }
    this.since = next;
    this.handled = handled;
  }

  private secondsAgo(count: number): number {
    return Math.floor(this.clock.now().getTime() / 1_000) - count;
  }
}
