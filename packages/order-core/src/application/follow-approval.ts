import type { OrderSteps } from './order-steps.js';
import type { ApprovalAnswers, ReceivedEvent } from './ports/history.js';

/**
 * Records the answer of an approving service, and releases or cancels the order. An answer changes nothing if it is not the service's
 * first, or if the order is cancelled or does not wait for that service. Each method runs in the transaction of the answer's message, so
 * the record and the change of the order commit together.
 */
export class FollowApproval {
  constructor(
    private readonly steps: OrderSteps,
    private readonly answers: ApprovalAnswers,
  ) {}

  async approved(answer: ReceivedEvent, approver: string): Promise<void> {
    await this.answers.record(answer);
    await this.steps.take(answer.subject, { type: 'approve', approver });
  }

  async rejected(answer: ReceivedEvent, approver: string, reason: string | null): Promise<void> {
    await this.answers.record(answer);
    const rejection = { type: 'reject', approver, detail: reason ?? undefined } as const;
    const { status } = await this.steps.take(answer.subject, { ...rejection, wasOvertaken: false });
    if (status === 'cancelled') return;

    // Another replica may have handled a later approval first. The rejection then still wins, unless the order has been sent meanwhile.
    // That approval's transaction has stored its record together with its release of the order, so `wasOvertaken` sees the record by now.
    if (await this.answers.wasOvertaken(answer)) await this.steps.take(answer.subject, { ...rejection, wasOvertaken: true });
  }
}
