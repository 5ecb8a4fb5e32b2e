import { findIntent } from '../balance/intents.js';
import { allows, beginsAtGateway, failures, hasRequest, isPending, isStopped, type Refund } from '../refunds/refund.js';
import { notePendingReason } from '../refunds/sending.js';
import type { Reconciliation } from './reconciliation.js';
import { refusalsBefore, type ReportedRefund } from './report.js';

/** Gives each refund the amount and the state that the gateway reports. */
export const followRefunds = (run: Reconciliation): void => {
  addRefundsMadeAtGateway(run);
  noteRepeats(run);
  for (const refund of run.refunds()) {
    const accepted = run.acceptedEntryOf(refund);
    if (accepted) followAccepted(run, refund, accepted);
    else stopIfFailed(run, refund);
  }
};

/** Money that the gateway returns without a request of ours, or for the second time, becomes a refund with the gateway's id. */
const addRefundsMadeAtGateway = (run: Reconciliation): void => {
  const knownIds = new Set(run.refunds().flatMap((refund) => [refund.id, run.acceptedEntryOf(refund)?.id]));
  for (const { id, amount, status } of run.report.refunds)
    if (status !== 'failed' && !knownIds.has(id)) run.addRefund(id, amount, 'refunded_at_gateway');
};

/** If a refund with the gateway's id answers a request of ours, it repeats our refund, so the balance must count one intent for both. */
const noteRepeats = (run: Reconciliation): void => {
  for (const { id: refundId, amount } of run.refunds().filter(({ isOfSurplus }) => !isOfSurplus)) {
    const repeats = run.report.refunds.find(({ id }) => id === refundId)?.request?.refundId;
    if (repeats === undefined) continue;
    const original = findIntent(run.payment, repeats);
    const own = findIntent(run.payment, refundId);
    if (original && own && original !== own)
      run.add({ type: 'payment.refund-resized', ...run.metadata, data: { refundId, amount, repeats } });
  }
};

const followAccepted = (run: Reconciliation, refund: Refund, entry: ReportedRefund): void => {
  run.resize(refund, run.minor(entry.amount));
  if (!allows(refund, 'pay')) return;

  // An admin has repeated a refund that was made at the gateway, but the original is back, so the repeat must not be sent.
  if (beginsAtGateway(refund.kind) && hasRequest(refund) && entry.id === refund.id)
    run.add({ type: 'payment.refund-pending', ...run.metadata, data: { refundId: refund.id, requestId: null } });

  if (entry.status === 'succeeded') {
    run.pay(refund.id);
    return;
  }
  // The refund takes the idempotency key of the accepted request, so that no other request is sent.
  const refusals = refusalsBefore(entry, refund.id);
  if (isStopped(refund) || refusals !== refund.refusals) run.resume(refund.id, refusals);
  run.add(...notePendingReason(run.payment, refund.id, entry.pendingReason, run.metadata));
};

/** For a refund whose entries have all failed, or that has none. */
const stopIfFailed = (run: Reconciliation, refund: Refund): void => {
  const code = findFailureCode(refund, run.entriesOf(refund));
  if (code !== undefined) run.stop(refund.id, code);
};

const findFailureCode = (refund: Refund, failed: readonly ReportedRefund[]): string | undefined => {
  // We never send this refund, so nothing will pay it, even if it has only left the report.
  if (refund.state === 'reported') return failed.at(-1)?.code ?? failures.notReported;
  // The customer's bank has sent the money back.
  if (refund.state === 'paid') return failed.at(-1)?.code;
  // Only the newest request counts, because a repeated refund ignores its earlier failures.
  if (isPending(refund)) return failed.findLast((entry) => refusalsBefore(entry, refund.id) === refund.refusals)?.code;
  return undefined;
};
