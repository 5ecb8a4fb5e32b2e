import type { EventData, Refund } from '@ordermill/contracts';
import { formatMoney, parseMoney } from '@ordermill/kernel';
import type { EventMetadata, PaymentEvent } from '../events.js';
import { after } from '../evolve.js';
import { withAssumedRefunds } from '../legacy/assumed-refunds.js';
import {
  failures,
  hasChargeback,
  isForeign,
  isForItems,
  isSameCharge,
  onlyProvider,
  refundsOfCharge,
  requestIdOf,
  type StoredCapture,
  type StoredDispute,
  type StoredPayment,
  sumOf,
} from '../payment.js';
import {
  goesThroughGateway,
  isOwed,
  isReversed,
  notePendingReason,
  refunded,
  refundOf,
  reversed,
  stopped,
} from '../refunds/refunds.js';
import {
  type GatewayReport,
  refusalsBefore,
  type ReportedDispute,
  type ReportedRefund,
  withOwnNames,
  withUniqueIds,
} from './report.js';

/** The events that make a payment agree with the gateway. The same report again yields none. */
export const reconcile = (
  payment: StoredPayment,
  capture: StoredCapture,
  report: GatewayReport,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const named = withOwnNames(payment, withUniqueIds(payment, capture, report));
  const complete = isSameCharge(capture, payment) ? withAssumedRefunds(payment, named) : named;
  return new Reconciliation(payment, capture, complete, metadata).run();
};

/** Each step sees the payment after the events of the steps before it. */
class Reconciliation {
  private readonly events: PaymentEvent[] = [];

  constructor(
    private payment: StoredPayment,
    private readonly capture: StoredCapture,
    private readonly report: GatewayReport,
    private readonly metadata: EventMetadata,
  ) {}

  run(): readonly PaymentEvent[] {
    const wasReversed = isReversed(this.payment);
    const { disputes } = this.report;
    for (const dispute of disputes) if (dispute.status === 'won') this.winBack(dispute);
    const changed = disputes.filter((dispute) => this.hasNewOutcome(dispute));
    const firstLosses = changed.filter((dispute) => this.isFirstLoss(dispute));
    for (const dispute of disputes) if (dispute.status === 'open' || changed.includes(dispute)) this.openDispute(dispute);
    this.addForeignRefunds();
    for (const refund of this.refunds()) this.followRefund(refund);
    // A loss still counts during its appeal.
    for (const dispute of disputes) if (dispute.status === 'lost' || this.lossOf(dispute)) this.countAsRefunded(dispute);
    this.reduceUnpaidRefunds(firstLosses.length > 0);
    for (const dispute of disputes)
      if (dispute.status === 'lost') this.stopWaitingRefunds(dispute, firstLosses.includes(dispute));
    for (const refund of this.refunds()) if (this.waitsForDispute(refund)) this.resume(refund);
    if (!wasReversed && isReversed(this.payment)) {
      const reason = changed.some(({ status }) => status === 'lost') ? 'dispute_lost' : 'refunded_at_gateway';
      this.add(reversed(this.payment, reason, this.metadata));
    }
    for (const dispute of changed) this.closeDispute(dispute, firstLosses.includes(dispute));
    return this.events;
  }

  /** The gateway can return a part of a lost dispute some time after it has closed the dispute. */
  private hasNewOutcome(dispute: ReportedDispute): boolean {
    const known = this.known(dispute.id);
    if (known?.status !== dispute.status) return true;
    return dispute.status === 'lost' && this.returnedOf(dispute) !== this.minor({ amount: known.returned ?? '0' });
  }

  private isFirstLoss(dispute: ReportedDispute): boolean {
    return dispute.status === 'lost' && this.known(dispute.id)?.status !== 'lost' && !this.lossOf(dispute);
  }

  /** A win after a loss brings the money back, so the loss no longer counts as a refund. A surplus payment then goes back to the customer. */
  private winBack(dispute: ReportedDispute): void {
    const loss = this.lossOf(dispute);
    if (!loss) return;
    this.closeDispute(dispute);
    // Closing has removed the refund already. The log records the removal too, as it does for every other refund.
    this.resize(loss, 0);
    if (loss.surplus) this.addRefund(`${dispute.id}-won`, loss.amount, 'dispute_won');
  }

  /** An open dispute is announced again when its terms change, as when it is answered or an inquiry becomes a chargeback, and so is the appeal of a lost one. */
  private openDispute(dispute: ReportedDispute): void {
    const { id, status, reason, refundable = false, dueBy = null, withdrawn = false } = dispute;
    const answered = status === 'open' && (dispute.answered ?? false);
    const known = this.known(id);
    // The merchant keeps a returned part during an appeal, also if the gateway does not repeat it.
    const returned = this.minor({ amount: (status === 'open' ? dispute.returned : null) ?? known?.returned ?? '0' });
    const isNewEnd = status !== 'open' && (known?.status === 'open' || known?.status === 'lost');
    const hasSameTerms =
      known?.refundable === refundable &&
      known.dueBy === dueBy &&
      (known.withdrawn ?? false) === withdrawn &&
      (known.answered ?? false) === answered &&
      this.minor({ amount: known.returnedWhileOpen ?? '0' }) === returned;
    if (isNewEnd || (known?.status === 'open' && hasSameTerms)) return;
    const data = {
      ...this.dataOf(dispute),
      reason,
      refundable,
      withdrawn,
      ...(dueBy !== null && { dueBy }),
      ...(answered && { answered }),
      ...(returned > 0 && { returned: this.format(returned) }),
    };
    this.add({ type: 'payment.disputed', ...this.metadata, data });
  }

  private closeDispute(dispute: ReportedDispute, isFirstLoss = false): void {
    if (dispute.status === 'open') return;
    const returned = dispute.status === 'lost' ? this.returnedOf(dispute) : 0;
    const refundedBefore = isFirstLoss ? this.refundedBeside(dispute) : 0;
    const data = {
      ...this.dataOf(dispute),
      outcome: dispute.status,
      reversed: isReversed(this.payment),
      ...(returned > 0 && { returned: this.format(returned) }),
      ...(refundedBefore > 0 && { refundedBefore: this.format(refundedBefore) }),
    };
    this.add({ type: 'payment.dispute-closed', ...this.metadata, data });
  }

  /** Money that the gateway returns without a refund of ours, or for the second time, becomes a refund with the gateway's id. */
  private addForeignRefunds(): void {
    const known = new Set(this.refunds().flatMap((refund) => [refund.id, this.liveAnswerTo(refund)?.id]));
    for (const { id, amount, status } of this.report.refunds)
      if (status !== 'failed' && !known.has(id)) this.addRefund(id, amount, 'refunded_at_gateway');
  }

  private followRefund(refund: Refund): void {
    const { id: refundId, status } = refund;
    const live = this.liveAnswerTo(refund);
    if (live) {
      this.resize(refund, this.minor(live));
      if (live.id === refundId && status !== 'succeeded') this.withdrawRequest(refund);
      if (live.status === 'succeeded' && status !== 'succeeded') this.succeed(refundId);
      const refusals = refusalsBefore(live, refundId);
      if (live.status === 'pending' && status !== 'succeeded' && (status === 'failed' || refusals !== this.refusalsOf(refund)))
        this.resume(refund, refusals);
      for (const event of notePendingReason(this.payment, refundId, live.pendingReason, this.metadata)) this.add(event);
      return;
    }
    if (status === 'pending' && !this.isRequested(refund)) {
      // Nothing will pay it, so an admin has to decide.
      this.stop(refund, this.answersTo(refund).at(-1)?.code ?? failures.notReported);
      return;
    }
    // A refund that an admin has repeated ignores its earlier failures.
    const failure = this.answersTo(refund).findLast(
      (answer) => status === 'succeeded' || refusalsBefore(answer, refundId) === this.refusalsOf(refund),
    );
    if (failure && status !== 'failed') this.stop(refund, failure.code);
  }

  /** A refund that was made at the gateway is alive again, so an admin's request to repeat it must not be sent. */
  private withdrawRequest(refund: Refund): void {
    if (!isForeign(refund) || !this.isRequested(refund)) return;
    this.add({ type: 'payment.refund-pending', ...this.metadata, data: { refundId: refund.id, requestId: null } });
  }

  /** A bank can dispute the whole charge after a partial refund, so a dispute counts only up to the money that remains. */
  private countAsRefunded(dispute: ReportedDispute): void {
    const taken = this.minor(dispute) - this.returnedOf(dispute);
    const minor = Math.min(taken, this.minor(this.capture) - this.refundedBeside(dispute));
    const counted = this.lossOf(dispute);
    if (counted) return this.resizeLoss(counted, Math.max(0, minor));
    if (minor <= 0) return;
    this.addRefund(dispute.id, this.format(minor), 'dispute_lost');
    this.succeed(dispute.id);
  }

  /** All of a surplus payment belongs to the customer, so a part of its loss that comes back is refunded. */
  private resizeLoss(loss: Refund, minor: number): void {
    this.resize(loss, minor);
    if (!loss.surplus || minor >= this.minor(loss)) return;
    const rest = this.minor(this.capture) - sumOf(this.refunds(), this.capture.currency).minor;
    if (rest > 0) this.addRefund(`${loss.id}-won-${this.payment.version}`, this.format(rest), 'dispute_won');
  }

  /**
   * The customer may have disputed the very thing that a waiting refund is for, so an admin decides whether it is still due. The refund goes on if all
   * money is owed anyway, or if the gateway has returned enough to pay it. A refund also counts as waiting if we learn only after the loss that
   * the gateway refused it because of the dispute.
   */
  private stopWaitingRefunds(dispute: ReportedDispute, isFirstLoss: boolean): void {
    const waiting = this.refunds()
      .filter((refund) => this.isWaiting(refund) && !isOwed(this.payment, refund))
      .filter((refund) => isFirstLoss || this.waitsForDispute(refund));
    const allRefunds = this.refundedBeside(dispute) + sumOf(waiting, this.capture.currency).minor;
    if (allRefunds <= this.returnedOf(dispute)) return;
    for (const refund of waiting) this.stop(refund, failures.chargedBack);
  }

  /** Refunds never ask for more than the gateway still has. Stopped ones give way first, then the newest. */
  private reduceUnpaidRefunds(isAfterLoss: boolean): void {
    const stoppedLast = this.refunds().toSorted((a, b) => Number(a.status === 'failed') - Number(b.status === 'failed'));
    for (const refund of stoppedLast.toReversed()) {
      const excess = sumOf(this.refunds(), this.capture.currency).minor - this.minor(this.capture);
      if (excess <= 0) return;
      if (this.movesMoney(refund)) continue;
      const rest = Math.max(0, this.minor(refund) - excess);
      this.resize(refund, rest);
      if (rest > 0) this.resumeOrStop(refund, isAfterLoss && isForItems(refund) ? failures.chargedBack : failures.reduced);
    }
  }

  /** The rest of a partial refund waits for an admin: sending it would return the whole charge. */
  private resumeOrStop(refund: Refund, code: string): void {
    const { status, reason, surplus, failureReason } = refund;
    if (!isOwed(this.payment, refund)) {
      if (this.isWaiting(refund)) this.stop(refund, code);
      return;
    }
    if (!this.isRequested(refund)) return;
    const wasRefused = status === 'failed' && failureReason !== failures.unknown && this.answersTo(refund).length === 0;
    if (wasRefused && (reason === 'order_cancelled' || surplus)) this.resume(refund);
    // The gateway may have refused the larger amount without our knowing. It would refuse that key again.
    if (status === 'pending') this.resume(refund, this.refusalsOf(refund) + 1);
  }

  /** A refusal can reach us after its dispute has ended, so each dispute allows one more request. */
  private waitsForDispute(refund: Refund): boolean {
    const mayRepeat = hasChargeback(this.payment) || this.refusalsOf(refund) <= this.report.disputes.length;
    return refund.failureReason === failures.disputed && mayRepeat && this.isRequested(refund);
  }

  /** Whether Ordermill has asked for a refund. Any other refund is only followed. */
  private isRequested(refund: Refund): boolean {
    return requestIdOf(this.payment, refund) !== undefined;
  }

  /** Whether a refund has not reached the gateway, and would be sent without an admin. */
  private isWaiting(refund: Refund): boolean {
    return (refund.status === 'pending' || refund.failureReason === failures.disputed) && !this.movesMoney(refund);
  }

  /** The money of this charge that has left, or is leaving, in other ways than by this dispute. */
  private refundedBeside(dispute: ReportedDispute): number {
    const others = this.refunds().filter((refund) => refund.id !== dispute.id && this.movesMoney(refund));
    return sumOf(others, this.capture.currency).minor;
  }

  /** The part of a lost dispute that the merchant got back. During an appeal, the loss stays what it was. */
  private returnedOf(dispute: ReportedDispute): number {
    const returned = dispute.status === 'lost' ? dispute.returned : this.known(dispute.id)?.returned;
    return Math.min(this.minor({ amount: returned ?? '0' }), this.minor(dispute));
  }

  /** Whether the money of a refund has left, or is leaving. */
  private movesMoney(refund: Refund): boolean {
    return (
      refund.status === 'succeeded' ||
      refund.reason === 'dispute_lost' ||
      !goesThroughGateway(this.payment, refund) ||
      this.liveAnswerTo(refund) !== undefined
    );
  }

  /** The refunds at the gateway that belong to one of ours. It has several if it was repeated. */
  private answersTo(refund: Refund): readonly ReportedRefund[] {
    if (!goesThroughGateway(this.payment, refund)) return [];
    const isRecorded = (id: string): boolean => this.payment.refunds.some((each) => each.id === id);
    return this.report.refunds.filter(
      ({ id, request }) => id === refund.id || (request?.refundId === refund.id && !isRecorded(id)),
    );
  }

  private liveAnswerTo(refund: Refund): ReportedRefund | undefined {
    return this.answersTo(refund).find(({ status }) => status !== 'failed');
  }

  /** The refunds of this charge. */
  private refunds(): readonly Refund[] {
    return refundsOfCharge(this.payment, this.capture);
  }

  private isSurplus(): boolean {
    return !isSameCharge(this.capture, this.payment);
  }

  private addRefund(refundId: string, amount: string, reason: string): void {
    const { reference, currency } = this.capture;
    const ofSurplus = { surplus: { reference, currency }, ...onlyProvider(this.capture) };
    const data = { refundId, amount, reason, ...(this.isSurplus() && ofSurplus) };
    this.add({ type: 'payment.refund-requested', ...this.metadata, data });
  }

  private resize(refund: Refund, minor: number): void {
    if (minor === this.minor(refund)) return;
    const amount = this.format(minor);
    this.add({ type: 'payment.refund-resized', ...this.metadata, data: { refundId: refund.id, amount } });
    // Other services know only the published amount.
    if (refund.status === 'succeeded' && minor > 0) this.succeed(refund.id);
  }

  private resume(refund: Refund, refusals = this.refusalsOf(refund)): void {
    this.add({ type: 'payment.refund-pending', ...this.metadata, data: { refundId: refund.id, refusals } });
  }

  private stop({ id: refundId }: Refund, code: string): void {
    this.add(stopped(this.payment, refundId, code, this.metadata));
  }

  private succeed(refundId: string): void {
    this.add(refunded(this.payment, refundOf(this.payment, refundId), this.metadata));
  }

  private add(event: PaymentEvent): void {
    this.events.push(event);
    this.payment = after(this.payment, [event]);
  }

  private refusalsOf({ id }: Refund): number {
    return this.payment.refusals[id] ?? 0;
  }

  private known(disputeId: string): StoredDispute | undefined {
    return this.payment.disputes?.find(({ id }) => id === disputeId);
  }

  /** The refund that stands for the loss of a dispute. */
  private lossOf(dispute: ReportedDispute): Refund | undefined {
    return this.refunds().find(({ id }) => id === dispute.id);
  }

  private dataOf({ id: disputeId, amount }: ReportedDispute): Omit<EventData<'payment.dispute-closed'>, 'outcome' | 'reversed'> {
    return {
      userId: this.payment.userId,
      amount,
      currency: this.capture.currency,
      disputeId,
      ...(this.isSurplus() && { surplus: true }),
      ...onlyProvider(this.capture),
    };
  }

  private format(minor: number): string {
    return formatMoney({ minor, currency: this.capture.currency });
  }

  private minor({ amount }: { readonly amount: string }): number {
    return parseMoney(amount, this.capture.currency).minor;
  }
}
