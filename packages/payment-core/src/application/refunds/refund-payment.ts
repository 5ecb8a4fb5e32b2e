import { isPseudonym, orderIdParam, type Refund, refundBody, text } from '@ordermill/contracts';
import { type Clock, DomainError, formatMoney, invalidField, parseInput, parseMoney } from '@ordermill/kernel';
import { decide } from '../../domain/decide.js';
import { conflict, onlyProvider, type Payment, paymentNotFound, type StoredPayment } from '../../domain/payment.js';
import { refundOf } from '../../domain/refunds/refunds.js';
import type { PaymentGateway } from '../ports/payment-gateway.js';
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
  /** Makes the call safe to repeat: another call with this key and order returns the first refund. In a handler, pass the event's id. */
  readonly idempotencyKey?: string | undefined;
}

export interface RefundPaymentResult {
  /** The payment after the change. */
  readonly payment: Payment;
  readonly refund: Refund;
}

/** A refund, and its payment after the change. */
export interface ChangedRefund {
  readonly payment: StoredPayment;
  readonly refund: Refund;
}

const refundInput = refundBody.extend({
  orderId: orderIdParam,
  requestedBy: text(255).min(1),
  idempotencyKey: text(255).min(1).optional(),
});

/**
 * Records a refund together with its note. A timer sends the refund to the gateway afterwards.
 *
 * @example
 * await get(paymentModule, RefundPayment).execute({ orderId, amount: '5.00', requestedBy: 'support', idempotencyKey: ticket.id });
 */
export class RefundPayment {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: PaymentGateway | RoutedGateway,
    private readonly notes: RefundNotes,
    private readonly ids: RefundIds,
    private readonly clock: Clock,
    private readonly unitOfWork: UnitOfWork,
  ) {}

  async execute(input: RefundPaymentInput): Promise<RefundPaymentResult> {
    const { idempotencyKey, ...request } = parseInput(refundInput, input);
    const refundId = this.ids.create(request.orderId, idempotencyKey);
    return this.unitOfWork.run(async () => {
      const payment = idempotencyKey === undefined ? undefined : await this.payments.read(request.orderId);
      const earlier = payment && findEarlierRefund(payment, refundId, request.amount);
      return earlier ?? this.record(refundId, request);
    });
  }

  private async record(refundId: string, { orderId, requestedBy, amount, note }: RefundPaymentInput): Promise<ChangedRefund> {
    const at = this.clock.now().toISOString();
    const payment = await this.payments.change(orderId, (state) => {
      if (!state) throw paymentNotFound();
      if (note && isPseudonym(state.userId))
        throw conflict('order_erased', 'The personal data of this order was erased. Refund it without a note.');
      const { currency, reference } = state;
      const request = { refundId, reason: 'requested', amount: amountOf(amount, currency) };
      if (
        request.amount !== undefined &&
        reference !== null &&
        !this.gateway.supportsAmount({ amount: request.amount, currency, ...onlyProvider(state) })
      )
        throw invalidField('amount', `must be an amount that the payment gateway can refund in ${currency}, with fewer decimals`);
      return decide({ type: 'refund', request, actor: requestedBy, at }, state);
    });
    if (!payment) throw paymentNotFound();
    if (note) await this.notes.add(orderId, { refundId, note, notedBy: requestedBy });
    return changed(payment, refundId);
  }
}

/** Throws DomainError if the refund of an earlier call is no longer the one that this call asks for. */
const findEarlierRefund = (
  payment: StoredPayment,
  refundId: string,
  amount: RefundPaymentInput['amount'],
): ChangedRefund | undefined => {
  const refund = payment.refunds.find(({ id }) => id === refundId);
  if (!refund && !Object.hasOwn(payment.refusals, refundId)) return undefined;
  if (refund && (amount === undefined || amountOf(amount, payment.currency) === refund.amount)) return { payment, refund };
  const earlier = refund ? `a refund of ${refund.amount} ${payment.currency}` : 'a refund that was removed later';
  throw new DomainError(
    'unprocessable',
    'idempotency_key_reused',
    `The idempotencyKey was used for ${earlier}. Use a new key for a new refund.`,
  );
};

export const changed = (payment: StoredPayment, refundId: string): ChangedRefund => ({
  payment,
  refund: refundOf(payment, refundId),
});

const amountOf = (amount: string | number | undefined, currency: string): string | undefined => {
  if (amount === undefined) return undefined;
  const money = parseMoney(amount, currency);
  if (money.minor === 0) throw invalidField('amount', 'must be more than zero');
  return formatMoney(money);
};
