import type { Clock } from '@ordermill/kernel';
import { decide } from '../../domain/decide.js';
import { openAttempt, type PaymentState } from '../../domain/payment.js';
import type { RoutedGateway } from '../ports/providers.js';
import type { PaymentRepository } from '../ports/repositories.js';
import type { PaymentSettings } from '../ports/settings.js';
import type { RecordReports } from '../record-reports.js';
import { describeCharge } from './pay-by-card.js';

export interface ResolveAttemptInput {
  readonly orderId: string;
  readonly attemptId: string;
}

/** Asks the gateway for the outcome of an attempt that is still open, for example after a crash. Never charges the card. */
export class ResolveAttempt {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: Pick<RoutedGateway, 'resolve'>,
    private readonly recordReports: RecordReports,
    private readonly clock: Clock,
    private readonly settings: Pick<PaymentSettings, 'waiverLimits'>,
  ) {}

  async execute({ orderId, attemptId }: ResolveAttemptInput): Promise<PaymentState> {
    const payment = await this.payments.read(orderId);
    const attempt = payment && openAttempt(payment);
    if (!payment || attempt?.id !== attemptId) return payment;
    const outcome = await this.gateway.resolve(describeCharge(payment, attemptId, attempt.createdAt));
    const at = this.clock.now().toISOString();
    const { waiverLimits } = this.settings;
    await this.payments.change(orderId, (state) => decide({ type: 'settle', attemptId, outcome, waiverLimits, at }, state));
    return (await this.recordReports.execute(orderId)).payment;
  }
}
