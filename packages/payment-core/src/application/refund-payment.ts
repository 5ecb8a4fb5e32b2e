import { isPseudonym, type Refund } from '@ordermill/contracts';
import { type Clock, formatMoney, type IdGenerator, invalidField, parseMoney } from '@ordermill/kernel';
import { decide } from '../domain/decide.js';
import type { EventMetadata, PaymentEvent } from '../domain/events.js';
import { conflict, paymentNotFound, type StoredPayment } from '../domain/payment.js';
import { confirmRefund, discardRefund, refundOf, retryRefund } from '../domain/refunds.js';
import type { CarryOutRefunds } from './carry-out-refunds.js';
import type { PaymentGateway, PaymentRepository, RefundNotes } from './ports.js';

export interface RefundPaymentInput {
  readonly orderId: string;
  /** The admin who requests the refund. */
  readonly requestedBy: string;
  /** By default all that is left. */
  readonly amount?: string | number | undefined;
  /** For admins only. */
  readonly note?: string | undefined;
}

/** A refund, and its payment after the change. */
export interface ChangedRefund {
  readonly payment: StoredPayment;
  readonly refund: Refund;
}

/** Records a refund. CarryOutRefunds sends it to the gateway. Run it in one unit of work, so that its note is stored with it. */
export class RefundPayment {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: PaymentGateway,
    private readonly notes: RefundNotes,
    private readonly ids: IdGenerator,
    private readonly clock: Clock,
  ) {}

  async execute({ orderId, requestedBy, amount, note }: RefundPaymentInput): Promise<ChangedRefund> {
    const at = this.clock.now().toISOString();
    const refundId = this.ids.next();
    const payment = await this.payments.change(orderId, (state) => {
      if (!state) throw paymentNotFound();
      if (note && isPseudonym(state.userId))
        throw conflict('order_erased', 'The personal data of this order was erased. Refund it without a note.');
      const { currency, reference } = state;
      const request = { refundId, reason: 'requested', amount: amountOf(amount, currency) };
      if (
        request.amount !== undefined &&
        reference !== null &&
        !this.gateway.supportsAmount({ amount: request.amount, currency })
      )
        throw invalidField('amount', `must be an amount that the payment gateway can refund in ${currency}, with fewer decimals`);
      return decide({ type: 'refund', request, actor: requestedBy, at }, state);
    });
    if (!payment) throw paymentNotFound();
    if (note) await this.notes.add(orderId, { refundId, note, notedBy: requestedBy });
    return changed(payment, refundId);
  }
}

const changed = (payment: StoredPayment, refundId: string): ChangedRefund => ({ payment, refund: refundOf(payment, refundId) });

const amountOf = (amount: string | number | undefined, currency: string): string | undefined => {
  if (amount === undefined) return undefined;
  const money = parseMoney(amount, currency);
  if (money.minor === 0) throw invalidField('amount', 'must be more than zero');
  return formatMoney(money);
};

export interface StoppedRefundInput {
  readonly orderId: string;
  readonly refundId: string;
  readonly admin: string;
}

/** What an admin can do with a refund that has failed. */
export class ResolveStoppedRefund {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly refunds: CarryOutRefunds,
    private readonly clock: Clock,
  ) {}

  async retry(input: StoppedRefundInput): Promise<ChangedRefund> {
    const { refundId } = input;
    return changed(await this.change(input, (payment, metadata) => retryRefund(payment, refundId, metadata)), refundId);
  }

  /** `reference` identifies the money that was returned outside the gateway. */
  async confirm(input: StoppedRefundInput & { readonly reference: string }): Promise<ChangedRefund> {
    await this.askGateway(input);
    return changed(await this.change(input, (payment, metadata) => confirmRefund(payment, input, metadata)), input.refundId);
  }

  async discard(input: StoppedRefundInput): Promise<StoredPayment> {
    await this.askGateway(input);
    return this.change(input, (payment, metadata) => discardRefund(payment, input.refundId, metadata));
  }

  /** Commits on its own, so that the news stay when the admin's request is refused. */
  private async askGateway({ orderId }: StoppedRefundInput): Promise<void> {
    await this.payments.commit(
      orderId,
      () => [],
      () => this.refunds.reconcile(orderId),
    );
  }

  private async change(
    { orderId, admin }: StoppedRefundInput,
    decideOn: (payment: StoredPayment, metadata: EventMetadata) => readonly PaymentEvent[],
  ): Promise<StoredPayment> {
    const metadata = { time: this.clock.now().toISOString(), actor: admin };
    const payment = await this.payments.change(orderId, (state) => (state ? decideOn(state, metadata) : []));
    if (!payment) throw paymentNotFound();
    return payment;
  }
}
