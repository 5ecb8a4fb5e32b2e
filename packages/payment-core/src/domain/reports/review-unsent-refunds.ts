// What happens to a refund that the gateway has not accepted yet, when a lost dispute or a refund at the gateway takes money first:
//
// - It shrinks to what the gateway still has, and disappears if that is nothing.
// - The rest of a mandatory refund is sent, because the customer is due all of that charge.
// - Any other refund stops if it has shrunk or a dispute was lost. An admin decides, because the customer may have got that
//   money for the very same thing. `disputes/late-wins.ts` says what follows if the dispute is won later.
import { hasChargeback } from '../payment.js';
import { allows, failures, hasRequest, isPending, isStopped, type Refund } from '../refunds/refund.js';
import { isMandatory } from '../refunds/reversal.js';
import { type DisputeOutcome, refundedBeside, returnedOf } from './follow-disputes.js';
import type { Reconciliation } from './reconciliation.js';
import type { ReportedDispute } from './report.js';

export const reviewUnsentRefunds = (run: Reconciliation, outcomes: readonly DisputeOutcome[]): void => {
  const newlyLost = outcomes.filter(({ type }) => type === 'first-loss').map(({ dispute }) => dispute);
  shrinkToFit(run, newlyLost.length > 0);

  for (const dispute of run.report.disputes.filter(({ status }) => status === 'lost')) {
    // An admin who refunds after a loss knows of it. So an older loss stops only a refund whose refusal has reached us late.
    const affected = newlyLost.includes(dispute) ? run.refunds() : refundsToResume(run);
    stopForLoss(run, dispute, affected);
  }

  // While a chargeback is open, the resumed refunds wait for its end.
  for (const { id, refusals } of refundsToResume(run)) run.resume(id, refusals);
};

/** Stopped refunds shrink first, and then the newest ones. */
const shrinkToFit = (run: Reconciliation, hasNewLoss: boolean): void => {
  const newestFirst = run.refunds().toReversed();
  for (const refund of [...newestFirst.filter(isStopped), ...newestFirst.filter((each) => !isStopped(each))]) {
    const excess = -run.left();
    if (excess <= 0) return;
    if (run.isSent(refund)) continue;
    const rest = Math.max(0, run.minor(refund.amount) - excess);
    run.resize(refund, rest);
    if (rest === 0) continue;

    if (isMandatory(run.payment, refund)) {
      requestRest(run, refund);
    } else if (allows(refund, 'stop')) {
      // A stopped refund for items would count towards a reversal, unless it names the loss as its cause.
      run.stop(refund.id, hasNewLoss && refund.kind === 'items' ? failures.chargedBack : failures.reduced);
    }
  }
};

const requestRest = (run: Reconciliation, refund: Refund): void => {
  if (!hasRequest(refund)) return;
  if (isPending(refund)) {
    // The gateway may have refused the larger amount without our knowing, and would refuse that idempotency key again.
    run.resume(refund.id, refund.refusals + 1);
    return;
  }
  // A request that left no entry was probably refused for its amount. We repeat it if no admin had to ask for it in the first place.
  const wasRefusedOutright = refund.failureCode !== failures.unknown && run.entriesOf(refund).length === 0;
  const isAutomatic = refund.kind === 'order-cancelled' || refund.isOfSurplus;
  if (wasRefusedOutright && isAutomatic) run.resume(refund.id, refund.refusals);
};

const stopForLoss = (run: Reconciliation, dispute: ReportedDispute, refunds: readonly Refund[]): void => {
  const toStop = refunds.filter((refund) => allows(refund, 'stop') && !run.isSent(refund) && !isMandatory(run.payment, refund));
  // If the bank has returned enough for all refunds, the loss has paid for none of them.
  if (refundedBeside(run, dispute) + run.sum(toStop) <= returnedOf(run, dispute)) return;
  for (const { id } of toStop) run.stop(id, failures.chargedBack);
};

/** The refunds that the gateway refused because of a dispute. A refusal can arrive after its dispute has ended, so each dispute allows one more request. */
const refundsToResume = (run: Reconciliation): readonly Refund[] => {
  const refused = run.refunds().filter((refund) => refund.state === 'refused-for-dispute' && hasRequest(refund));
  return hasChargeback(run.payment) ? refused : refused.filter(({ refusals }) => refusals <= run.report.disputes.length);
};
