import { formatMoney, parseMoney } from '@ordermill/kernel';
import { isSameCharge, type StoredCapture, type StoredPayment } from '../payment.js';
import { beginsAtGateway, type Refund } from '../refunds/refund.js';
import { refundsOfOrder } from '../refunds/stored-refunds.js';
import { type GatewayReport, refusalsBefore, type ReportedRefund } from '../reports/report.js';

/**
 * A build of 0.1.0 recorded a refund as succeeded when the gateway answered that the charge was refunded already. This moves its amount from the
 * refunds that were made at the gateway to an answer of its own, so that the money counts once.
 */
export const withAssumedRefunds = (payment: StoredPayment, capture: StoredCapture, report: GatewayReport): GatewayReport => {
  if (!isSameCharge(capture, payment)) return report;
  const paid = refundsOfOrder(payment).filter(({ state, kind }) => state === 'paid' && !beginsAtGateway(kind));
  return { ...report, refunds: paid.reduce((reported, refund) => withAnswerTo(refund, payment, reported), report.refunds) };
};

const withAnswerTo = (
  refund: Refund,
  { refunds, currency }: StoredPayment,
  reported: readonly ReportedRefund[],
): readonly ReportedRefund[] => {
  const { id, amount, refusals } = refund;
  const answers = reported.filter((each) => each.id === id || each.request?.refundId === id);
  if (answers.some((each) => each.status !== 'failed' || refusalsBefore(each, id) === refusals)) return reported;
  const minorOf = (money: { readonly amount: string } | undefined): number => parseMoney(money?.amount ?? 0, currency).minor;
  let missing = minorOf(refund);
  const others = reported.flatMap((each) => {
    if (each.request || each.status === 'failed') return each;
    const unrecorded = minorOf(each) - minorOf(refunds.find((known) => known.id === each.id));
    const taken = Math.max(0, Math.min(missing, unrecorded));
    missing -= taken;
    return taken === minorOf(each) ? [] : { ...each, amount: formatMoney({ minor: minorOf(each) - taken, currency }) };
  });
  if (missing === 0) return [...others, { id, amount, status: 'succeeded', request: null, code: '' }];
  const rejected = reported.find(({ request, status }) => !request && status === 'failed');
  return rejected ? [{ ...rejected, id, amount }, ...reported] : reported;
};
