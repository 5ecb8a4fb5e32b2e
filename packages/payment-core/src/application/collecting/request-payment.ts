import type { EventData } from '@ordermill/contracts';
import type { Clock } from '@ordermill/kernel';
import { nothingToPay } from '../../domain/collecting/policy.js';
import { creditVerdict, decideCredit } from '../../domain/credit.js';
import { decide, type PaymentTerms } from '../../domain/decide.js';
import { chargeFor, isFree, type PaymentState } from '../../domain/payment.js';
import type { CreditRepository, PaymentRepository } from '../ports/repositories.js';
import type { PaymentSettings } from '../ports/settings.js';

export interface RequestPaymentInput {
  readonly orderId: string;
  readonly order: Pick<
    EventData<'order.created'>,
    'userId' | 'amount' | 'currency' | 'discount' | 'description' | 'paymentMode' | 'customer'
  >;
}

/** Creates the payment of an order, once. */
export class RequestPayment {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly credits: CreditRepository,
    private readonly clock: Clock,
    private readonly settings: PaymentSettings,
  ) {}

  async execute({ orderId, order }: RequestPaymentInput): Promise<PaymentState> {
    const now = this.clock.now();
    const at = now.toISOString();
    const charge = chargeFor(order);
    const { policy, seed, expiry } = this.settings;
    // Asks for the terms only if there is no payment yet, so that a policy decides once.
    const request = (termsOf: () => PaymentTerms): Promise<PaymentState> =>
      this.payments.start(orderId, (payment) =>
        payment ? [] : decide({ type: 'request', charge, terms: termsOf(), at }, payment),
      );

    if (isFree(charge)) return request(() => ({ paymentMode: 'auto', verdict: nothingToPay }));
    if (order.paymentMode === 'manual' || policy === 'card') {
      const { discount, customer } = order;
      const expiresAt = new Date(now.getTime() + expiry).toISOString();
      return request(() => ({
        paymentMode: 'manual',
        expiresAt,
        ...(Number(discount) > 0 && { discount }),
        ...(customer?.email && { email: customer.email }),
      }));
    }
    if (typeof policy === 'function') {
      const { description } = order;
      return request(() => ({ paymentMode: 'auto', verdict: policy({ orderId, description, charge, seed }) }));
    }
    // An order that is known already, or was cancelled before it arrived, must not use credit.
    const known = await this.payments.read(orderId);
    if (known) return known;
    // Credit and payment change atomically, in the transaction of the message.
    const credit = await this.credits.change(charge.userId, (before) =>
      decideCredit({ type: 'use', orderId, charge, limit: policy, at }, before),
    );
    return request(() => ({ paymentMode: 'auto', verdict: creditVerdict(orderId, charge, policy, credit) }));
  }
}
