// Money for an order that this shop does not have is only reported, and never refunded, because the order may belong to another shop that uses the same
// Stripe account. `listUnknownPayments` shows it to operators.
import type { Database } from '@ordermill/eventing/event-sourcing';
import { formatMoney, parseMoney, subtractMoney } from '@ordermill/kernel';
import type { Stripe } from 'stripe';
import { z } from 'zod';
import { type Capture, sumOf } from '../../../domain/payment.js';
import { fromStripeAmount } from './amounts.js';
import { withSafeErrors } from './errors.js';
import { readReport } from './refunds.js';

/** A paid Checkout session, or a payment intent that has succeeded. */
const paidObject = z.union([
  z
    .object({ payment_intent: z.string(), amount_total: z.int(), currency: z.string() })
    .transform(({ payment_intent: id, amount_total: amount, currency }) => ({ id, amount, currency })),
  z.object({ id: z.string(), amount: z.int(), currency: z.string() }),
]);

export class UnknownPayments {
  constructor(
    private readonly stripe: Stripe,
    private readonly database: Pick<Database, 'query'>,
  ) {}

  /** `object` comes from the event that announces the money. Events come in any order, so the money may have gone back already. */
  async add(orderId: string, object: unknown): Promise<void> {
    const paid = paidObject.safeParse(object).data;
    if (!paid) return;
    const currency = paid.currency.toUpperCase();
    await this.database.query({
      text: `insert into unknown_payments (reference, order_id, amount, remaining, currency) values ($1, $2, $3, $3, $4)
             on conflict do nothing`,
      values: [paid.id, orderId, fromStripeAmount(paid.amount, currency), currency],
    });
    await this.update(orderId);
  }

  /** Asks Stripe how much of the order's money has not gone back. */
  async update(orderId: string): Promise<void> {
    const captures = await this.database.query<Capture>({
      text: 'select reference, amount::text, currency from unknown_payments where order_id = $1',
      values: [orderId],
    });
    for (const capture of captures) {
      const { reference, amount, currency } = capture;
      const { refunds, disputes } = await withSafeErrors(() => readReport(this.stripe, capture));
      const returned = [
        ...refunds.filter(({ status }) => status !== 'failed'),
        ...disputes.filter(({ status }) => status === 'lost'),
      ];
      const remaining = formatMoney(subtractMoney(parseMoney(amount, currency), sumOf(returned, currency)));
      await this.database.query({
        text: 'update unknown_payments set remaining = $2 where reference = $1',
        values: [reference, remaining],
      });
    }
  }
}
