import { type Clock, DomainError } from '@ordermill/kernel';
import { canTryAgain } from '../../domain/collecting/attempts.js';
import type { Card } from '../../domain/collecting/card.js';
import { decide } from '../../domain/decide.js';
import { type AtProvider, onlyProvider, type Payment, paymentNotFound, type StoredPayment } from '../../domain/payment.js';
import { amountTooSmall, type GatewayCharge } from '../ports/payment-gateway.js';
import type { RoutedGateway } from '../ports/providers.js';
import type { PaymentRepository } from '../ports/repositories.js';
import type { PaymentSettings } from '../ports/settings.js';
import { commitWhenPayable } from './commit-when-payable.js';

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
    private readonly gateway: Pick<RoutedGateway, 'forCards' | 'charge'>,
    private readonly clock: Clock,
    private readonly settings: Pick<PaymentSettings, 'waiverLimits'>,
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

/** The request for the newest attempt, which must be the same whenever it is repeated. */
export const describeCharge = (payment: StoredPayment, attemptId: string, startedAt: string): GatewayCharge & AtProvider => {
  const { orderId, amount, currency, attemptLabel: label, attemptProvider: provider } = payment;
  return { attemptId, orderId, amount, currency, startedAt, label, ...onlyProvider({ provider }) };
};

const declined = (reason: string, payment: StoredPayment): DomainError => {
  if (reason === 'amount_too_small') return amountTooSmall(payment);
  const code = toApiCode(reason);
  const message = messages[code] ?? '';
  return new DomainError('payment-required', code, canTryAgain(payment) ? `${message} The order can still be paid.` : message);
};

/** A gateway has more reasons than the API has codes. */
const toApiCode = (reason: string): string => {
  if (reason === 'not_processed') return 'processing_error';
  return Object.hasOwn(messages, reason) ? reason : 'card_declined';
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
