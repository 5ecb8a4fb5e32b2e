import { confirmBody, orderIdParam, text } from '@ordermill/contracts';
import { type Clock, DomainError, formatMoney, parseInput } from '@ordermill/kernel';
import { decideCredit } from '../../domain/credit.js';
import { canTryAgain, type Receipt } from '../../domain/collecting/attempts.js';
import { decide } from '../../domain/decide.js';
import {
  type AtProvider,
  leftOf,
  onlyProvider,
  openAttempt,
  type Payment,
  paymentNotFound,
  type PaymentState,
  type StoredPayment,
} from '../../domain/payment.js';
import type { Card } from '../../domain/collecting/card.js';
import { commitWhenPayable } from './commit-when-payable.js';
import type { PayOnPage } from './pay-on-page.js';
import { amountTooSmall, type CreditRepository, type GatewayCharge, type PaymentRepository } from '../ports/payment-gateway.js';
import type { RoutedGateway } from '../ports/providers.js';
import { recordReports } from '../record-reports.js';
import type { PaymentSettings } from './request-payment.js';

export interface PayByCardInput {
  readonly orderId: string;
  readonly userId: string;
  readonly card: Card;
  /** A repeated request has the same id, and does not charge the card again. */
  readonly attemptId: string;
}

/**
 * Records the attempt, calls the gateway, then records the outcome. No transaction is open during the call. If the process crashes in between,
 * a timer calls ResolveAttempt.
 */
export class PayByCard {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: RoutedGateway,
    private readonly clock: Clock,
    private readonly settings: Pick<PaymentSettings, 'waiverLimits'> = {},
  ) {}

  /** Rejects with DomainError `payment-required` if the card is declined. */
  async execute({ orderId, userId, card, attemptId }: PayByCardInput): Promise<Payment> {
    const started = await commitWhenPayable(this.payments, this.clock, orderId, (payment, at) => {
      if (payment.userId !== userId) throw paymentNotFound();
      return decide({ type: 'attempt', attemptId, card: card.summary, actor: userId, at, ...this.gateway.forCards }, payment);
    });
    const attempt = started.attempts.find(({ id }) => id === attemptId);
    // Gateways forget idempotency keys, so a repeated request gets the recorded outcome.
    if (attempt?.status === 'succeeded') return started;
    if (attempt?.status === 'declined') throw declined(attempt.reason ?? 'card_declined', started);
    const outcome = await this.gateway.charge(describeCharge(started, attemptId, attempt?.createdAt ?? started.updatedAt), card);
    const at = this.clock.now().toISOString();
    const { waiverLimits } = this.settings;
    const payment = await this.payments.change(orderId, (state) =>
      decide({ type: 'settle', attemptId, outcome, waiverLimits, at }, state),
    );
    if (!payment) throw paymentNotFound();
    if (outcome.status === 'declined' && !payment.waived) throw declined(outcome.code, payment);
    return payment;
  }
}

export interface ResolveAttemptInput {
  readonly orderId: string;
  readonly attemptId: string;
}

/** Asks the gateway for the outcome of an attempt that is still open, for example after a crash. Never charges the card. */
export class ResolveAttempt {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: RoutedGateway,
    private readonly clock: Clock,
    private readonly settings: Pick<PaymentSettings, 'waiverLimits'> = {},
  ) {}

  async execute({ orderId, attemptId }: ResolveAttemptInput): Promise<PaymentState> {
    const payment = await this.payments.read(orderId);
    const attempt = payment && openAttempt(payment);
    if (!payment || attempt?.id !== attemptId) return payment;
    const outcome = await this.gateway.resolve(describeCharge(payment, attemptId, attempt.createdAt));
    const at = this.clock.now().toISOString();
    const { waiverLimits } = this.settings;
    await this.payments.change(orderId, (state) => decide({ type: 'settle', attemptId, outcome, waiverLimits, at }, state));
    return (await recordReports(this.payments, this.gateway, this.clock, orderId)).payment;
  }
}

/** The request for the newest attempt, which must be the same whenever it is repeated. */
const describeCharge = (payment: StoredPayment, attemptId: string, startedAt: string): GatewayCharge & AtProvider => {
  const { orderId, amount, currency, attemptLabel: label, attemptProvider: provider } = payment;
  return { attemptId, orderId, amount, currency, startedAt, label, ...onlyProvider({ provider }) };
};

/** A gateway has more reasons than the API has codes. */
const declined = (reason: string, payment: StoredPayment): DomainError => {
  if (reason === 'amount_too_small') return amountTooSmall(payment);
  const known = Object.hasOwn(messages, reason) ? reason : 'card_declined';
  const code = reason === 'not_processed' ? 'processing_error' : known;
  const message = messages[code] ?? '';
  return new DomainError('payment-required', code, canTryAgain(payment) ? `${message} The order can still be paid.` : message);
};

const messages: Readonly<Record<string, string>> = {
  card_declined: 'The card was declined.',
  lost_card: 'The card was declined.',
  stolen_card: 'The card was declined.',
  insufficient_funds: 'The card has insufficient funds.',
  expired_card: 'The card has expired.',
  incorrect_number: 'The card number is wrong.',
  incorrect_cvc: 'The security code is wrong.',
  processing_error: 'The card could not be charged. Try again in a moment.',
};

export interface ConfirmPaymentInput extends Receipt {
  readonly orderId: string;
  /** The admin or service that confirms it. */
  readonly confirmedBy: string;
}

const confirmInput = confirmBody.extend({ orderId: orderIdParam, confirmedBy: text(255).min(1), again: confirmBody.shape.late });

/** Records money that was received outside the gateway. If the order was on credit, its customer can use the credit again. */
export class ConfirmPayment {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly credits: CreditRepository,
    private readonly payOnPage: Pick<PayOnPage, 'follow'>,
    private readonly clock: Clock,
  ) {}

  /** Safe to repeat with the same `reference`. */
  async execute(input: ConfirmPaymentInput): Promise<Payment> {
    const { orderId, reference, amount, late, again, confirmedBy } = parseInput(confirmInput, input);
    // The page may be paid although its webhook has not come. That payment is committed even if this request is then refused.
    await this.payments.commit(
      orderId,
      () => [],
      () => this.payOnPage.follow(orderId),
    );
    const freeCredit = async (payment: PaymentState): Promise<void> => {
      if (!payment) return;
      const { userId, currency } = payment;
      // What was taken off the invoice is no longer owed either.
      const received = { refundId: reference, amount: formatMoney(leftOf({ ...payment, waived: null })), currency };
      const at = this.clock.now().toISOString();
      await this.credits.change(userId, (credit) => decideCredit({ type: 'free', orderId, ...received, at }, credit));
    };
    const receive = (payment: StoredPayment, at: string) =>
      decide({ type: 'receive', reference, amount, late, again, actor: confirmedBy, at }, payment);
    return commitWhenPayable(this.payments, this.clock, orderId, receive, { also: freeCredit });
  }
}
