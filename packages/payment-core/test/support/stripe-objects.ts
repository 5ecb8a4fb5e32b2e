import { randomUUID } from 'node:crypto';
import type { Stripe } from 'stripe';

export interface Answer {
  readonly status: number;
  readonly body: object;
}

export type Form = Readonly<Record<string, string>>;

type Shared = 'id' | 'object' | 'amount' | 'currency' | 'status';
type Intent = Pick<Stripe.PaymentIntent, Shared | 'description' | 'metadata' | 'last_payment_error'> &
  Partial<Pick<Stripe.PaymentIntent, 'next_action'>>;
type StripeRefund = Pick<Stripe.Refund, Shared | 'payment_intent' | 'failure_reason' | 'pending_reason'> & {
  readonly metadata: Stripe.Metadata;
};
type Dispute = Pick<Stripe.Dispute, Shared | 'payment_intent' | 'reason' | 'is_charge_refundable'> & {
  readonly balance_transactions: readonly Pick<Stripe.BalanceTransaction, 'amount' | 'exchange_rate'>[];
  readonly evidence_details: Pick<Stripe.Dispute.EvidenceDetails, 'due_by'>;
};
type Decline = Pick<Stripe.PaymentIntent.LastPaymentError, 'decline_code'> & {
  readonly code: Stripe.PaymentIntent.LastPaymentError.Code;
};

export type Announce = (type: Stripe.Event.Type, object: object) => void;

// https://docs.stripe.com/testing
const declines: Readonly<Record<string, Decline>> = {
  4000000000000002: { code: 'card_declined', decline_code: 'generic_decline' },
  4000000000009995: { code: 'card_declined', decline_code: 'insufficient_funds' },
  4000000000009979: { code: 'card_declined', decline_code: 'stolen_card' },
  4000000000000069: { code: 'expired_card', decline_code: 'expired_card' },
  4000000000000127: { code: 'incorrect_cvc', decline_code: 'incorrect_cvc' },
  4000000000000119: { code: 'processing_error', decline_code: 'processing_error' },
};
export const disputeDeadline = '2034-01-31T23:59:59.000Z';
const refundPending = '4000000000007726';
const refundFails = '4000000000005126';
const debit = 'sepa_debit';
const wrongNumber = '4242424242424241';
const notPermitted = '4111111111111111';

/** Payment intents, cards, refunds and disputes in memory. */
export class StripeObjects {
  readonly intents = new Map<string, Intent>();
  readonly refunds = new Map<string, StripeRefund>();
  /** While it is set, Stripe holds new refunds, as it does when the merchant's balance is too low. */
  lacksFunds = false;
  private readonly cards = new Map<string, string>();
  private readonly paidWith = new Map<string, string>();

  /** By payment intent. */
  private readonly disputes = new Map<string, Dispute>();

  constructor(private readonly announce: Announce) {}

  createIntent(form: Form): Answer {
    const amount = Number(form['amount']);
    if (amount < 50) return invalid('amount_too_small');
    return this.save({
      id: `pi_${randomUUID()}`,
      object: 'payment_intent',
      amount,
      currency: form['currency'] ?? '',
      description: form['description'] ?? null,
      metadata: metadataOf(form),
      status: 'requires_payment_method',
      last_payment_error: null,
    });
  }

  createMethod(form: Form): Answer {
    const number = form['card[number]'] ?? '';
    const expires = Date.UTC(Number(form['card[exp_year]']), Number(form['card[exp_month]']));
    const sent = `${number} ${form['card[cvc]']}`;
    if (number === notPermitted) return refused(402, 'invalid_request_error', '', sent);
    if (number === wrongNumber) return refused(402, 'card_error', 'incorrect_number', sent);
    if (expires < Date.now()) return refused(402, 'card_error', 'invalid_expiry_year', sent);
    const id = `pm_${randomUUID()}`;
    this.cards.set(id, number);
    return { status: 200, body: { id, object: 'payment_method', type: 'card' } };
  }

  intent(id: string): Answer {
    const intent = this.intents.get(id);
    return intent ? { status: 200, body: intent } : invalid('resource_missing', 404);
  }

  confirm(id: string, form: Form): Answer {
    const intent = this.intents.get(id);
    const number = this.cards.get(form['payment_method'] ?? '');
    if (!intent || !number) return invalid('resource_missing', 404);
    if (intent.status !== 'requires_payment_method') return invalid('payment_intent_unexpected_state');
    const decline = declines[number];
    this.paidWith.set(id, number);
    if (!decline) return this.save({ ...intent, status: 'succeeded' });
    this.save({ ...intent, last_payment_error: { type: 'card_error', ...decline } });
    return refused(402, 'card_error', decline.code, number, decline);
  }

  /** A debit is `processing` for days. A failed one needs a payment method again. */
  changeDebit(id: string, status: Intent['status'], action: Intent['next_action'] = null): void {
    const intent = this.intents.get(id);
    if (!intent) throw new Error(`There is no payment intent ${id}`);
    this.paidWith.set(id, debit);
    const error = status === 'requires_payment_method' ? ({ type: 'card_error', code: 'insufficient_funds' } as const) : null;
    const { body } = this.save({ ...intent, status, next_action: action, last_payment_error: error });
    if (status === 'requires_payment_method') this.announce('payment_intent.payment_failed', body);
  }

  cancel(id: string): Answer {
    const intent = this.intents.get(id);
    if (intent?.status !== 'requires_payment_method') return invalid('payment_intent_unexpected_state');
    return this.save({ ...intent, status: 'canceled' });
  }

  search(query: string): readonly Intent[] {
    const [, key = '', value] = /^metadata\['(\w+)'\]:'([^']*)'$/.exec(query) ?? [];
    return [...this.intents.values()].filter(({ metadata }) => metadata[key] === value);
  }

  refundsOf(intent: string): readonly StripeRefund[] {
    return [...this.refunds.values()].filter(({ payment_intent }) => payment_intent === intent);
  }

  createRefund(form: Form): Answer {
    const { payment_intent: of = '', amount } = form;
    const intent = this.intents.get(of);
    if (intent?.status !== 'succeeded') return invalid('resource_missing', 404);
    if (/^(appeal_)?(needs_response|under_review)$/.test(this.disputes.get(of)?.status ?? '')) return invalid('charge_disputed');
    const others = [...this.refunds.values()].filter(
      (each) => each.payment_intent === of && !['failed', 'canceled'].includes(each.status ?? ''),
    );
    const refunded = others.reduce((sum, each) => sum + each.amount, 0);
    if (refunded + Number(amount) > intent.amount)
      return invalid(refunded === intent.amount ? 'charge_already_refunded' : 'amount_too_large');
    const number = this.paidWith.get(of);
    const failsNow = number === refundFails && this.refunds.size === 0;
    const refund: StripeRefund = {
      id: `re_${randomUUID()}`,
      object: 'refund',
      payment_intent: of,
      amount: Number(amount),
      currency: intent.currency,
      metadata: metadataOf(form),
      status: failsNow ? 'failed' : number === refundPending || number === debit || this.lacksFunds ? 'pending' : 'succeeded',
      pending_reason: this.lacksFunds ? 'insufficient_funds' : 'processing',
    };
    this.refunds.set(refund.id, refund);
    this.announce('refund.created', refund);
    return { status: 200, body: refund };
  }

  /** Oldest first. */
  refundsFor(orderId: string): readonly StripeRefund[] {
    const charges = this.chargesFor(orderId);
    return [...this.refunds.values()].filter((refund) => charges.some(({ id }) => id === refund.payment_intent));
  }

  chargesFor(orderId: string): readonly Intent[] {
    return [...this.intents.values()].filter(({ status, metadata }) => status === 'succeeded' && metadata['orderId'] === orderId);
  }

  refundInDashboard(orderId: string, amount: number): void {
    this.createRefund({ payment_intent: this.chargesFor(orderId)[0]?.id ?? '', amount: String(amount) });
  }

  completeRefunds(): void {
    for (const refund of this.refunds.values()) if (refund.status === 'pending') this.update({ ...refund, status: 'succeeded' });
  }

  /** As when a merchant cancels refunds, or a bank rejects them days after they succeeded. */
  failRefunds(orderId: string, change: Pick<StripeRefund, 'status' | 'failure_reason' | 'pending_reason'>): void {
    for (const refund of this.refundsFor(orderId)) this.update({ ...refund, ...change });
  }

  /** Opens or changes the dispute of an order. */
  dispute(orderId: string, status: Dispute['status'], amount?: number, charge = this.chargesFor(orderId)[0]): void {
    if (!charge) throw new Error(`Order ${orderId} has no charge`);
    const earlier = this.disputes.get(charge.id);
    const disputed = amount ?? (earlier ?? charge).amount;
    // Stripe withdraws the money when a chargeback opens, and reinstates it after a win. An inquiry moves none.
    const reinstated =
      status === 'won' ? [{ amount: disputed, exchange_rate: null }] : (earlier?.balance_transactions.slice(1) ?? []);
    const transactions = status.startsWith('warning_') ? [] : [{ amount: -disputed, exchange_rate: null }, ...reinstated];
    const dispute: Dispute = {
      id: earlier?.id ?? `du_${randomUUID()}`,
      object: 'dispute',
      payment_intent: charge.id,
      amount: disputed,
      currency: charge.currency,
      status,
      reason: 'fraudulent',
      balance_transactions: transactions,
      is_charge_refundable: status.startsWith('warning_') || status === 'won',
      evidence_details: { due_by: Date.parse(disputeDeadline) / 1_000 },
    };
    this.disputes.set(charge.id, dispute);
    const change = /^(won|lost|warning_closed)$/.test(status) ? 'charge.dispute.closed' : 'charge.dispute.updated';
    this.announce(earlier ? change : 'charge.dispute.created', dispute);
  }

  /**
   * Ends a dispute as partly won: its status is `lost`, and a second balance transaction reinstates a part. With `rates`, the merchant's account has
   * another currency, and each transaction has the exchange rate of its day.
   */
  winPartOfDispute(charge: string, returned: number, rates?: readonly [withdrawal: number, reinstatement: number]): void {
    const earlier = this.disputes.get(charge);
    if (!earlier) throw new Error(`The charge ${charge} has no dispute`);
    const transactions = [-earlier.amount, returned].map((amount, index) => {
      const rate = rates?.[index] ?? null;
      return { amount: Math.round(amount * (rate ?? 1)), exchange_rate: rate };
    });
    const dispute: Dispute = { ...earlier, status: 'lost', balance_transactions: transactions };
    this.disputes.set(charge, dispute);
    this.announce('charge.dispute.funds_reinstated', dispute);
  }

  /** What the merchant has of an order's charges, in Stripe's smallest unit and without fees. */
  balanceFor(orderId: string): number {
    const charges = this.chargesFor(orderId);
    const refunds = this.refundsFor(orderId).filter(({ status }) => status === 'succeeded' || status === 'pending');
    const transactions = charges.flatMap(({ id }) => this.disputes.get(id)?.balance_transactions ?? []);
    return sumOf(charges) - sumOf(refunds) + sumOf(transactions);
  }

  disputesOf(intent: string): readonly Dispute[] {
    return [this.disputes.get(intent) ?? []].flat();
  }

  private update(refund: StripeRefund): void {
    this.refunds.set(refund.id, refund);
    this.announce(refund.status === 'failed' ? 'refund.failed' : 'refund.updated', refund);
  }

  private save(intent: Intent): Answer {
    this.intents.set(intent.id, intent);
    if (intent.status === 'succeeded') this.announce('payment_intent.succeeded', intent);
    return { status: 200, body: intent };
  }
}

const sumOf = (items: readonly { readonly amount: number }[]): number => items.reduce((sum, { amount }) => sum + amount, 0);

export const metadataOf = (form: Form): Record<string, string> =>
  Object.fromEntries(
    Object.entries(form).flatMap(([name, value]) => {
      const key = /^metadata\[(\w+)\]$/.exec(name)?.[1];
      return key ? [[key, value]] : [];
    }),
  );

export const invalid = (code: string, status = 400): Answer => refused(status, 'invalid_request_error', code);

/** The message repeats what was sent, to prove that the gateway never passes it on. */
export const refused = (status: number, type: string, code: string, sent = '', more: object = {}): Answer => ({
  status,
  body: { error: { type, code, message: `It was not possible: ${sent}`, ...more } },
});
