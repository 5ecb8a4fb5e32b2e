import { type Refund, refundBody } from '@ordermill/contracts';
import { isPseudonym, orderIdParam, text } from '@ordermill/contracts/internal';
import { type Clock, DomainError, formatMoney, invalidField, parseCall, parseMoney } from '@ordermill/kernel';
import { decide } from '../../domain/decide.js';
import { conflict, onlyProvider, type Payment, type StoredPayment, sumOf } from '../../domain/payment.js';
import { idOfPartByHand } from '../../domain/refunds/new-refunds.js';
import { findRefund, getStoredRefund, wasRemoved } from '../../domain/refunds/stored-refunds.js';
import { changeAsAdmin } from '../change-as-admin.js';
import type { RoutedGateway } from '../ports/providers.js';
import type { RefundIds, RefundNotes } from '../ports/refunds.js';
import type { PaymentRepository, UnitOfWork } from '../ports/repositories.js';

export interface RefundPaymentInput {
  readonly orderId: string;
  /** The admin or service that requests the refund. */
  readonly requestedBy: string;
  /** By default all that is left. */
  readonly amount?: string | number | undefined;
  /** For admins only. */
  readonly note?: string | undefined;
  /**
   * Makes the call safe to repeat: another call with this key and order returns the first refund. In a handler, pass the event's
   * id. The key never expires. If the first refund has another amount or was discarded, the call rejects with
   * `idempotency_key_reused`.
   */
  readonly idempotencyKey?: string | undefined;
}

export interface RefundPaymentResult {
  /** The payment after the change. */
  readonly payment: Payment;
  readonly refund: Refund;
}

const refundInput = refundBody.extend({
  orderId: orderIdParam,
  requestedBy: text(255).min(1),
  idempotencyKey: text(255).min(1).optional(),
});

/**
 * Records a refund together with its note. A timer sends the refund to the gateway afterwards. The event `payment.refunded` or
 * `payment.refund-failed` tells you the outcome.
 *
 * @example
 * await get(paymentModule, RefundPayment).execute({ orderId, amount: '5.00', requestedBy: 'support', idempotencyKey: ticket.id });
 */
export class RefundPayment {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: RoutedGateway,
    private readonly notes: RefundNotes,
    private readonly ids: RefundIds,
    private readonly clock: Clock,
    private readonly unitOfWork: UnitOfWork,
  ) {}

  async execute(input: RefundPaymentInput): Promise<RefundPaymentResult> {
    const { idempotencyKey, ...request } = parseCall(refundInput, input);
    const refundId = this.ids.create(request.orderId, idempotencyKey);
    return this.unitOfWork.run(async () => {
      if (idempotencyKey !== undefined) {
        const payment = await this.payments.read(request.orderId);
        if (payment && wasRemoved(payment, refundId)) throw keyReused('a refund that was removed later');
        if (payment && findRefund(payment, refundId)) return repeatResult(payment, refundId, request);
      }
      return this.record(refundId, request);
    });
  }

  private async record(refundId: string, input: RefundPaymentInput): Promise<RefundPaymentResult> {
    const { orderId, requestedBy, note } = input;
    const payment = await changeAsAdmin(this.payments, this.clock, { orderId, admin: requestedBy }, (stored, { time, actor }) => {
      if (note && isPseudonym(stored.userId))
        throw conflict('order_erased', 'The personal data of this order was erased. Refund it without a note.');
      const amount = parseAmount(input.amount, stored.currency);
      if (amount !== undefined) expectRefundable(this.gateway, stored, amount);
      return decide({ type: 'refund', request: { refundId, reason: 'requested', amount }, actor, at: time }, stored);
    });
    if (note) await this.notes.add(orderId, { refundId, note, notedBy: requestedBy });
    return { payment, refund: getStoredRefund(payment, refundId) };
  }
}

/** Answers a repeated call. Throws DomainError if it asks for another amount than the refund has. */
const repeatResult = (payment: StoredPayment, refundId: string, { amount }: RefundPaymentInput): RefundPaymentResult => {
  const refund = getStoredRefund(payment, refundId);
  const partsByHand = payment.refunds.filter(({ id }) => id === idOfPartByHand(refundId));
  const total = formatMoney(sumOf([refund, ...partsByHand], payment.currency));
  if (amount !== undefined && parseAmount(amount, payment.currency) !== total)
    throw keyReused(`a refund of ${total} ${payment.currency}`);
  return { payment, refund };
};

const keyReused = (earlierUse: string): DomainError => {
  const message = `The idempotencyKey was used for ${earlierUse}. Use a new key for a new refund.`;
  return new DomainError('unprocessable', 'idempotency_key_reused', message);
};

const parseAmount = (amount: string | number | undefined, currency: string): string | undefined => {
  if (amount === undefined) return undefined;
  const money = parseMoney(amount, currency);
  if (money.minor === 0) throw invalidField('amount', 'must be more than zero');
  return formatMoney(money);
};

const expectRefundable = (gateway: RoutedGateway, payment: StoredPayment, amount: string): void => {
  const { currency } = payment;
  const wasPaidAtGateway = payment.reference !== null;
  if (wasPaidAtGateway && !gateway.supportsAmount({ amount, currency, ...onlyProvider(payment) }))
    throw invalidField('amount', `must be an amount that the payment gateway can refund in ${currency}, with fewer decimals`);
};
