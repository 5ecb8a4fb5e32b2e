import type { Clock } from '@ordermill/kernel';
import { decide } from '../../domain/decide.js';
import {
  type AtProvider,
  chargeOf,
  failures,
  isSameCharge,
  mayStillBePaid,
  type PaymentState,
  requestIdOf,
} from '../../domain/payment.js';
import { notePendingReason, refundsToSend } from '../../domain/refunds/refunds.js';
import type { GatewayReport } from '../../domain/reports/report.js';
import type { GatewayRefund } from '../ports/payment-gateway.js';
import type { RoutedGateway } from '../ports/providers.js';
import type { PaymentRepository } from '../ports/repositories.js';
import { atProviderOf, type ProviderFilter, type RecordedReports, recordReports } from '../record-reports.js';

/** How long a payment may stay unchanged while its provider calls a refund pending but does not list it. A list can lag behind. */
const maxUnlistedMs = 86_400_000;

/**
 * Keeps the refunds and disputes of a payment in step with the gateway. Run each method in one unit of work. It then starts again if the payment
 * changes while the gateway answers, so an old answer never replaces a newer one.
 */
export class CarryOutRefunds {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: RoutedGateway,
    private readonly clock: Clock,
  ) {}

  /** Reads the gateway's state, then sends the refunds that are still due. Safe to repeat, because each has an idempotency key. */
  async execute({ orderId }: { readonly orderId: string }): Promise<PaymentState> {
    const before = await this.payments.read(orderId);
    const stored = dueRefunds(before);
    let known = await this.read(orderId, chooseBusyProviders(before));
    // A refund that has just changed is not committed yet. Its change sets a timer, which sends it.
    for (const due of stored) if (needsRequest(known, due)) known = await this.send(due, known);
    return known.payment;
  }

  async reconcile(orderId: string, isWanted?: ProviderFilter): Promise<PaymentState> {
    return (await this.read(orderId, isWanted)).payment;
  }

  private async send(due: DueRefund, known: RecordedReports): Promise<RecordedReports> {
    const { refundId, request } = due;
    const { orderId } = request;
    const outcome = await this.gateway.refund(request);
    const now = this.clock.now();
    const at = now.toISOString();
    if (outcome.status === 'failed') {
      await this.stop(due, outcome.code);
      // The cause may be a refund or dispute that came after the first reading.
      return this.readAgain(due, known);
    }
    const payment = await this.payments.change(orderId, (state) => {
      if (outcome.status === 'succeeded') return decide({ type: 'refund-succeeded', refundId, at }, state);
      return state ? notePendingReason(state, refundId, outcome.pendingReason, { time: at, actor: 'payment' }) : [];
    });
    const isOld = now.getTime() - Date.parse(payment?.updatedAt ?? at) > maxUnlistedMs;
    if (outcome.status === 'pending' && isOld && findReport(known, due)) return this.stopIfUnlisted(due, known);
    return { ...known, payment };
  }

  /** A provider that has deleted a refund may repeat its first answer for as long as it knows the key, so the refund would never end. */
  private async stopIfUnlisted(due: DueRefund, before: RecordedReports): Promise<RecordedReports> {
    const known = await this.readAgain(due, before);
    return needsRequest(known, due) ? { ...known, payment: await this.stop(due, failures.notReported) } : known;
  }

  private stop({ refundId, request: { orderId, refusals } }: DueRefund, code: string): Promise<PaymentState> {
    const at = this.clock.now().toISOString();
    return this.payments.change(orderId, (state) => decide({ type: 'refund-failed', refundId, refusals, code, at }, state));
  }

  /** Replaces the reports of the refund's provider. */
  private async readAgain({ request }: DueRefund, before: RecordedReports): Promise<RecordedReports> {
    const isWanted = atProviderOf(request);
    const { payment, reports } = await this.read(request.orderId, isWanted);
    return { payment, reports: [...before.reports.filter(({ capture }) => !isWanted(capture)), ...reports] };
  }

  private read(orderId: string, isWanted: ProviderFilter | undefined): Promise<RecordedReports> {
    return recordReports(this.payments, this.gateway, this.clock, orderId, isWanted);
  }
}

/** The providers at which a refund or a dispute is open, or else all of them. */
const chooseBusyProviders = (payment: PaymentState): ProviderFilter => {
  const refunds = payment?.refunds.filter(mayStillBePaid).map((refund) => chargeOf(payment, refund)) ?? [];
  const disputes = payment?.disputes?.filter(({ status }) => status === 'open') ?? [];
  const busy = [...refunds, ...disputes];
  return (charge) => busy.length === 0 || busy.some(({ provider }) => provider === charge.provider);
};

interface DueRefund {
  /** The refund's id in the payment. Its request can have another one. */
  readonly refundId: string;
  readonly request: GatewayRefund & AtProvider;
}

/** The only source of refund requests. It leaves out the refunds that Ordermill has not asked for. */
const dueRefunds = (payment: PaymentState): readonly DueRefund[] => {
  if (!payment) return [];
  return refundsToSend(payment).flatMap((refund) => {
    const { id, amount } = refund;
    const { reference, ...charge } = chargeOf(payment, refund);
    const requestId = requestIdOf(payment, refund);
    if (reference === null || requestId === undefined) return [];
    const refusals = payment.refusals[id] ?? 0;
    const request = { orderId: payment.orderId, refundId: requestId, refusals, reference, amount, ...charge };
    return { refundId: id, request };
  });
};

/** A refund that its provider lists is only followed, because the provider may have forgotten its idempotency key. */
const needsRequest = (known: RecordedReports, due: DueRefund): boolean => {
  const { refundId, refusals, amount } = due.request;
  const isOurs = (request: Pick<GatewayRefund, 'refundId' | 'refusals'> | null): boolean =>
    request?.refundId === refundId && request.refusals === refusals;
  const isUnchanged = dueRefunds(known.payment).some(({ request }) => isOurs(request) && request.amount === amount);
  // A refund that was first reported without our request is recorded by its own id, and no longer answers for ours.
  const isRecorded = (id: string): boolean =>
    known.payment?.refunds.some((refund) => refund.id === id && id !== due.refundId) ?? false;
  const isListed = findReport(known, due)?.refunds.some(({ id, request }) => isOurs(request) && !isRecorded(id)) ?? false;
  return isUnchanged && !isListed;
};

const findReport = ({ reports }: RecordedReports, { request }: DueRefund): GatewayReport | undefined =>
  reports.find(({ capture }) => isSameCharge(capture, request))?.report;
