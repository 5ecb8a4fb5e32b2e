import { setTimeout as sleep } from 'node:timers/promises';
import type { Database } from '@ordermill/eventing/event-sourcing';
import type { Clock } from '@ordermill/kernel';
import {
  type GatewayCharge,
  type GatewayRefund,
  gatewayUnavailable,
  PaymentGateway,
  type RefundOutcome,
} from '../../../application/ports/payment-gateway.js';
import type { ChargeOutcome } from '../../../domain/collecting/attempts.js';
import type { Card } from '../../../domain/collecting/card.js';
import { declineCode, prefixFor, refusingPrefix, usualPrefix } from './cards.js';
import { SimulatedPages } from './pages.js';

export abstract class SimulatedGatewaySettings {
  /** Milliseconds before each answer. */
  abstract readonly delayMs: number;
  /** Share of calls that fail without an answer, from 0 to 1. Half of them fail after the money has moved. */
  abstract readonly failureRate: number;
}

/**
 * A payment gateway for development and tests. Like a remote one, it has its own tables and transactions, and gives the same answer to a
 * repeated key. It stores no card numbers.
 */
export class SimulatedGateway extends PaymentGateway {
  override readonly pages: SimulatedPages;

  constructor(
    private readonly database: Database,
    private readonly clock: Clock,
    private readonly settings: SimulatedGatewaySettings,
    private readonly random: () => number = Math.random,
  ) {
    super();
    this.pages = new SimulatedPages(database, clock, (work) => this.call(work));
  }

  override charge(charge: GatewayCharge, card: Card): Promise<ChargeOutcome> {
    const details = card.details();
    return this.call(() => this.storeOutcome(charge, prefixFor(details), declineCode(details, this.clock.now())));
  }

  override resolve(charge: GatewayCharge): Promise<ChargeOutcome> {
    return this.call(() => this.storeOutcome(charge, usualPrefix, 'not_processed'));
  }

  override refund({ refundId, refusals, reference, amount, currency }: GatewayRefund): Promise<RefundOutcome> {
    return this.call(async () => {
      if (reference.startsWith(refusingPrefix) && refusals === 0) return { status: 'failed', code: 'refund_failed' };
      await this.database.query({
        text: `insert into simulated_refunds (refund_id, reference, amount, currency, tries) values ($1, $2, $3, $4, 1)
               on conflict (refund_id) do update set tries = simulated_refunds.tries + 1`,
        values: [refundId, reference, amount, currency],
      });
      return { status: 'succeeded' };
    });
  }

  /** Stores the outcome of an attempt, or returns the one that is stored already. Without a decline code, the money is captured. */
  private async storeOutcome(charge: GatewayCharge, prefix: string, code: string | undefined): Promise<ChargeOutcome> {
    const { attemptId, orderId, amount, currency } = charge;
    const [stored] = await this.database.query<{ readonly reference: string | null; readonly code: string | null }>({
      text: `with added as (
               insert into simulated_charges (attempt_id, order_id, amount, currency, reference, code)
               values ($1, $2, $3, $4, case when $5::text is null then $6 || $1 end, $5) on conflict do nothing
               returning reference, code)
             select reference, code from added
             union all select reference, code from simulated_charges where attempt_id = $1`,
      values: [attemptId, orderId, amount, currency, code ?? null, prefix],
    });
    // Another call stored the outcome after this statement began.
    if (!stored) return this.storeOutcome(charge, prefix, code);
    return stored.reference === null
      ? { status: 'declined', code: stored.code ?? 'card_declined' }
      : { status: 'captured', reference: stored.reference };
  }

  private async call<Answer>(work: () => Promise<Answer>): Promise<Answer> {
    const { delayMs, failureRate } = this.settings;
    await sleep(delayMs);
    const chance = this.random();
    if (chance < failureRate / 2) throw gatewayUnavailable();
    const answer = await work();
    if (chance < failureRate) throw gatewayUnavailable();
    return answer;
  }
}
