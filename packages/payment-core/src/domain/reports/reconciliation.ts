import { formatMoney, parseMoney } from '@ordermill/kernel';
import type { EventMetadata, PaymentEvent } from '../events.js';
import { after } from '../evolve.js';
import { isSameCharge, onlyProvider, type StoredCapture, type StoredPayment, sumOf } from '../payment.js';
import { refundPaid, refundResized, refundStopped } from '../refunds/refund-events.js';
import { isPaid, type Refund } from '../refunds/refund.js';
import { findRefund, getRefund, refundsOfCharge } from '../refunds/stored-refunds.js';
import type { GatewayReport, ReportedRefund } from './report.js';

/**
 * One run of `reconcile`: the events so far, and the payment after them, so that each phase sees what the earlier ones decided.
 * Numbers are in minor units of the charge's currency.
 */
export class Reconciliation {
  readonly events: PaymentEvent[] = [];

  constructor(
    public payment: StoredPayment,
    readonly capture: StoredCapture,
    readonly report: GatewayReport,
    readonly metadata: EventMetadata,
  ) {}

  isOfSurplus(): boolean {
    return !isSameCharge(this.capture, this.payment);
  }

  /** The refunds of this charge. */
  refunds(): readonly Refund[] {
    return refundsOfCharge(this.payment, this.capture);
  }

  /** What those refunds leave of the charge. It is negative if they ask for too much. */
  left(): number {
    return this.minor(this.capture.amount) - this.sum(this.refunds());
  }

  /** The entries of the report that belong to a refund. It has several if it was repeated. */
  entriesOf(refund: Refund): readonly ReportedRefund[] {
    if (refund.state === 'paid-elsewhere') return [];
    // An entry that has become a refund of its own no longer counts for the request that it names.
    return this.report.refunds.filter(
      ({ id, request }) => id === refund.id || (request?.refundId === refund.id && !findRefund(this.payment, id)),
    );
  }

  /** The entry of a refund that the gateway has paid, or is paying. Any further one becomes a refund of its own. */
  acceptedEntryOf(refund: Refund): ReportedRefund | undefined {
    const accepted = this.entriesOf(refund).filter(({ status }) => status !== 'failed');
    const succeeded = accepted.filter(({ status }) => status === 'succeeded');
    const fitting = isPaid(refund) && succeeded.length > 0 ? succeeded : accepted;
    // The entry with the refund's own id could not become another refund.
    return fitting.find(({ id }) => id === refund.id) ?? fitting[0];
  }

  /** Whether the money of a refund has left or is leaving, so that we can no longer change the refund. */
  isSent(refund: Refund): boolean {
    return isPaid(refund) || refund.kind === 'dispute-loss' || this.acceptedEntryOf(refund) !== undefined;
  }

  add(...events: readonly PaymentEvent[]): void {
    this.events.push(...events);
    this.payment = after(this.payment, events);
  }

  addRefund(refundId: string, amount: string, reason: string): void {
    const { reference, currency } = this.capture;
    const ofSurplus = { surplus: { reference, currency }, ...onlyProvider(this.capture) };
    const data = { refundId, amount, reason, ...(this.isOfSurplus() && ofSurplus) };
    this.add({ type: 'payment.refund-requested', ...this.metadata, data });
  }

  resize(refund: Refund, minor: number): void {
    if (minor === this.minor(refund.amount)) return;
    this.add(refundResized(refund.id, { minor, currency: this.capture.currency }, this.metadata));
    // That event stays in our own log, so other services learn the new amount of a paid refund from a second `payment.refunded`.
    if (isPaid(refund) && minor > 0) this.pay(refund.id);
  }

  resume(refundId: string, refusals: number): void {
    this.add({ type: 'payment.refund-pending', ...this.metadata, data: { refundId, refusals } });
  }

  stop(refundId: string, code: string): void {
    this.add(refundStopped(this.payment, getRefund(this.payment, refundId), code, this.metadata));
  }

  pay(refundId: string): void {
    this.add(refundPaid(this.payment, getRefund(this.payment, refundId), this.metadata));
  }

  sum(refunds: readonly Refund[]): number {
    return sumOf(refunds, this.capture.currency).minor;
  }

  minor(amount: string | null | undefined): number {
    return parseMoney(amount ?? 0, this.capture.currency).minor;
  }

  format(minor: number): string {
    return formatMoney({ minor, currency: this.capture.currency });
  }
}
