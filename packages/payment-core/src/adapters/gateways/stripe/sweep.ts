import { createHash } from 'node:crypto';
import type { Database } from '@ordermill/eventing/event-sourcing';
import type { Stripe } from 'stripe';
import { withSafeErrors } from './errors.js';

export const sweepEveryMs = 300_000;

// The overlap is for clocks that differ, and for events that Stripe lists late.
const overlapSeconds = 600;

const types: readonly Stripe.Event.Type[] = [
  'checkout.session.completed',
  'checkout.session.async_payment_succeeded',
  'checkout.session.async_payment_failed',
  'payment_intent.succeeded',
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

interface Turn {
  /** In seconds since 1970, as are Stripe's times. */
  readonly now: number;
  readonly since: number;
  /** The ids of the events since then that need no further handling. */
  readonly handled: readonly string[];
}

/** Returns a row only to the first instance that asks in each period of `$2` milliseconds. */
const takeTurn = `
  insert into gateway_sweeps as sweep (key_hash, turn, since)
  values ($1, floor(extract(epoch from now()) * 1000 / $2), now() - interval '3 days')
  on conflict (key_hash) do update set turn = excluded.turn where sweep.turn < excluded.turn
  returning floor(extract(epoch from now()))::float8 as now, floor(extract(epoch from since))::float8 as since, handled`;

/**
 * Finds refunds, disputes and payments whose webhook was lost. It lists events, because other lists are sorted by creation and would hide the change of
 * an old object. Stripe rations reads, so the instances take turns, and store how far they have got. If two sweeps overlap, handling an event again
 * changes nothing.
 */
export class StripeSweep {
  /** Another key may belong to another account, so each key starts with the last three days. */
  private readonly keyHash: string;
  private interval: NodeJS.Timeout | undefined;
  private running: Promise<void> | undefined;
  private isStopping = false;

  constructor(
    private readonly stripe: Stripe,
    private readonly database: Pick<Database, 'query'>,
    secretKey: string,
    private readonly handle: HandleEvent,
  ) {
    this.keyHash = createHash('sha256').update(secretKey).digest('hex').slice(0, 16);
  }

  start(onError: OnError): void {
    this.interval = setInterval(() => {
      this.running ??= withSafeErrors(() => this.sweep(onError))
        .catch(onError)
        .finally(() => {
          this.running = undefined;
        });
    }, sweepEveryMs).unref();
  }

  async drain(): Promise<void> {
    this.isStopping = true;
    clearInterval(this.interval);
    await this.running;
  }

  /** An event that fails does not hold up the others. The next sweep reads it again. */
  private async sweep(onError: OnError): Promise<void> {
    const [turn] = await this.database.query<Turn>({ text: takeTurn, values: [this.keyHash, sweepEveryMs] });
    if (!turn) return;
    const handledBefore = new Set(turn.handled);
    const handled: Pick<Stripe.Event, 'id' | 'created'>[] = [];
    let nextSince = turn.now - overlapSeconds;
    for await (const event of this.stripe.events.list({ types: [...types], created: { gte: turn.since }, limit: 100 })) {
      if (this.isStopping) return;
      try {
        if (!handledBefore.has(event.id)) await this.handle(event, onError);
        handled.push({ id: event.id, created: event.created });
      } catch (error) {
        nextSince = Math.min(nextSince, event.created);
        onError(error);
      }
    }
    await this.database.query({
      text: 'update gateway_sweeps set since = to_timestamp($2), handled = $3 where key_hash = $1',
      values: [this.keyHash, nextSince, handled.filter(({ created }) => created >= nextSince).map(({ id }) => id)],
    });
  }
}
