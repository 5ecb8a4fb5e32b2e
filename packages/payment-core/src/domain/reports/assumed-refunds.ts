import { formatMoney, parseMoney } from '@ordermill/kernel';
import { isSameCharge, type StoredCapture, type StoredPayment } from '../payment.js';
import { beginsAtGateway, type Refund } from '../refunds/refund.js';
import { refundsOfOrder } from '../refunds/stored-refunds.js';
import { type GatewayReport, refusalsBefore, type ReportedRefund } from './report.js';

/**
 * A build of 0.1.0 recorded a refund as succeeded when the gateway answered that the charge was refunded already. The report has no entry for
 * such a refund, so this makes one out of the refunds that were made at the gateway, and the money counts once. For example, if we have recorded
 * 30.00 and the report lists only a refund of 100.00 from the provider's dashboard, the result lists 70.00 from the dashboard and our 30.00.
 */
export const withAssumedRefunds = (payment: StoredPayment, capture: StoredCapture, report: GatewayReport): GatewayReport => {
  if (!isSameCharge(capture, payment)) return report;
  const paid = refundsOfOrder(payment).filter(({ state, kind }) => state === 'paid' && !beginsAtGateway(kind));
  return { ...report, refunds: paid.reduce((reported, refund) => withEntryFor(refund, payment, reported), report.refunds) };
};

const withEntryFor = (
  refund: Refund,
  { refunds, currency }: StoredPayment,
  reported: readonly ReportedRefund[],
): readonly ReportedRefund[] => {
  const { id, amount, refusals } = refund;
  const ownEntries = reported.filter((each) => each.id === id || each.request?.refundId === id);
  // The usual case: the gateway has accepted the refund, or has refused its newest request, so nothing was assumed.
  const isReported = ownEntries.some((each) => each.status !== 'failed' || refusalsBefore(each, id) === refusals);
  if (isReported) return reported;
  const minorOf = (money: { readonly amount: string } | undefined): number => parseMoney(money?.amount ?? 0, currency).minor;

  // Takes the amount out of the entries that were made at the gateway, as far as the payment has not recorded them as refunds of their own.
  let missing = minorOf(refund);
  const others = reported.flatMap((each) => {
    if (each.request || each.status === 'failed') return each;
    const unrecorded = minorOf(each) - minorOf(refunds.find((known) => known.id === each.id));
    const taken = Math.max(0, Math.min(missing, unrecorded));
    missing -= taken;
    return taken === minorOf(each) ? [] : { ...each, amount: formatMoney({ minor: minorOf(each) - taken, currency }) };
  });
  if (missing === 0) return [...others, { id, amount, status: 'succeeded', request: null, code: '' }];

  // Those entries do not cover the refund. If a refund that was made at the gateway has failed, ours is reported as failed in the same way.
  const rejected = reported.find(({ request, status }) => !request && status === 'failed');
  return rejected ? [{ ...rejected, id, amount }, ...reported] : reported;
};
