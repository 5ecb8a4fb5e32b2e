import type { Clock } from '@ordermill/kernel';
import { closeCase } from '../domain/cases.js';
import { paymentNotFound, type StoredPayment } from '../domain/payment.js';
import type { PaymentRepository } from './ports.js';

export interface CloseCaseInput {
  readonly orderId: string;
  readonly disputeId: string;
  readonly admin: string;
}

/** Records that an admin has dealt with what a dispute has left. Moves no money. */
export class CloseCase {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly clock: Clock,
  ) {}

  async execute({ orderId, disputeId, admin }: CloseCaseInput): Promise<StoredPayment> {
    const metadata = { time: this.clock.now().toISOString(), actor: admin };
    const payment = await this.payments.change(orderId, (state) => (state ? closeCase(state, disputeId, metadata) : []));
    if (!payment) throw paymentNotFound();
    return payment;
  }
}
