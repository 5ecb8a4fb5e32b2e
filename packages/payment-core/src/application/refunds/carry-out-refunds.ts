import type { Clock } from '@ordermill/kernel';
import { decide } from '../../domain/decide.js';
import { type AtProvider, isSameCharge, type PaymentState } from '../../domain/payment.js';
import { failures, mayBePaidByGateway } from '../../domain/refunds/refund.js';
import { notePendingReason } from '../../domain/refunds/sending.js';
import { refundsOf } from '../../domain/refunds/stored-refunds.js';
import type { GatewayReport, ReportedRefund } from '../../domain/reports/report.js';
import type { GatewayRefund, RefundOutcome } from '../ports/payment-gateway.js';
import type { RoutedGateway } from '../ports/providers.js';
import type { PaymentRepository } from '../ports/repositories.js';
import { atProviderOf, type ProviderFilter, type RecordedReports, type RecordReports } from '../record-reports.js';

/** How long a payment may stay unchanged while its provider calls a refund pending but does not list it. A list can lag behind. */
const maxUnlistedMs = 86_400_000;

/**
 * Keeps the refunds and disputes of a payment in step with the gateway. Run each method in one unit of work. It then starts again if the payment
 * changes while the gateway answers, so an old answer never replaces a newer one.
 */
export class CarryOutRefunds {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: Pick<RoutedGateway, 'refund'>,
    private readonly recordReports: RecordReports,
    private readonly clock: Clock,
  ) {}

  /** Reads the gateway's state, then sends the refunds that are still due. Safe to repeat, because each has an idempotency key. */
  async execute({ orderId }: { readonly orderId: string }): Promise<PaymentState> {
    const committed = await this.payments.read(orderId);
    let known = await this.recordReports.execute(orderId, chooseBusyProviders(committed));
    // Only committed refunds are sent. If a report has just added or changed a refund, a follow-up of that change sends it.
    for (const refund of dueRefunds(committed)) {
      if (needsRequest(refund, known)) known = await this.send(refund, known);
    }
    return known.payment;
  }

  /** Records the gateway's state, and sends nothing. */
  async reconcile(orderId: string, isWanted?: ProviderFilter): Promise<PaymentState> {
    return (await this.recordReports.execute(orderId, isWanted)).payment;
  }

  private async send(refund: DueRefund, known: RecordedReports): Promise<RecordedReports> {
    const outcome = await this.gateway.refund(refund.request);
    const payment = await this.record(refund, outcome);
    // The cause of a refusal may be a refund or dispute that came after the first reading.
    if (outcome.status === 'failed') return this.readAgain(refund, known);

    const isOverdue = payment !== undefined && this.clock.now().getTime() - Date.parse(payment.updatedAt) > maxUnlistedMs;
    const givesReports = findReport(refund, known) !== undefined;
    if (outcome.status === 'pending' && isOverdue && givesReports) return this.stopIfUnlisted(refund, known);
    return { ...known, payment };
  }

  /** A provider that has deleted a refund may repeat its first answer for as long as it knows the key, so the refund would never end. */
  private async stopIfUnlisted(refund: DueRefund, before: RecordedReports): Promise<RecordedReports> {
    const known = await this.readAgain(refund, before);
    if (!needsRequest(refund, known)) return known;
    return { ...known, payment: await this.record(refund, { status: 'failed', code: failures.notReported }) };
  }

  private record({ refundId, request: { orderId, refusals } }: DueRefund, outcome: RefundOutcome): Promise<PaymentState> {
    const at = this.clock.now().toISOString();
    return this.payments.change(orderId, (payment) => {
      switch (outcome.status) {
        case 'succeeded':
          return decide({ type: 'refund-succeeded', refundId, at }, payment);
        case 'failed':
          return decide({ type: 'refund-failed', refundId, refusals, code: outcome.code, at }, payment);
        case 'pending':
          return payment ? notePendingReason(payment, refundId, outcome.pendingReason, { time: at, actor: 'payment' }) : [];
      }
    });
  }

  /** Replaces the reports of the refund's provider. */
  private async readAgain({ request }: DueRefund, before: RecordedReports): Promise<RecordedReports> {
    const isWanted = atProviderOf(request);
    const { payment, reports } = await this.recordReports.execute(request.orderId, isWanted);
    return { payment, reports: [...before.reports.filter(({ capture }) => !isWanted(capture)), ...reports] };
  }
}

/** The providers at which a refund or a dispute is open, or all providers if nothing is open. */
const chooseBusyProviders = (payment: PaymentState): ProviderFilter => {
  const refunds = payment ? refundsOf(payment).filter(mayBePaidByGateway) : [];
  const disputes = payment?.disputes?.filter(({ status }) => status === 'open') ?? [];
  const busy = [...refunds.map(({ charge }) => charge), ...disputes];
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
  return refundsOf(payment).flatMap((refund) => {
    const { id, state, amount, requestId, refusals } = refund;
    const { reference, ...charge } = refund.charge;
    if (state !== 'requested' || requestId === undefined || reference === null) return [];
    const request = { orderId: payment.orderId, refundId: requestId, refusals, reference, amount, ...charge };
    return { refundId: id, request };
  });
};

/** A refund that its provider lists is only followed, because the provider may have forgotten its idempotency key. */
const needsRequest = (refund: DueRefund, known: RecordedReports): boolean =>
  isStillDue(refund, known.payment) && !isListed(refund, known);

const isStillDue = ({ request }: DueRefund, payment: PaymentState): boolean =>
  dueRefunds(payment).some((due) => hasSameKey(due.request, request) && due.request.amount === request.amount);

const isListed = (refund: DueRefund, known: RecordedReports): boolean => {
  const listed = findReport(refund, known)?.refunds ?? [];
  // A refund that was first reported without our request is recorded by its own id, and no longer answers for ours.
  const otherIds = new Set(known.payment?.refunds.map(({ id }) => id).filter((id) => id !== refund.refundId));
  return listed.some(({ id, request }) => hasSameKey(request, refund.request) && !otherIds.has(id));
};

/** Whether two requests have the same idempotency key. */
const hasSameKey = (one: ReportedRefund['request'], other: GatewayRefund): boolean =>
  one?.refundId === other.refundId && one.refusals === other.refusals;

const findReport = ({ request }: DueRefund, { reports }: RecordedReports): GatewayReport | undefined =>
  reports.find(({ capture }) => isSameCharge(capture, request))?.report;
