// The phases of `reconcile` that record disputes and their losses, in the order in which they run. Numbers are in minor units.
//
//   dispute    What the gateway reports now. `known` is the same dispute as the payment has stored it.
//   loss       What the bank took in a lost dispute. It is stored as a paid refund with the id of the dispute.
//   returned   What the bank has given back to the merchant without a full win. Of a dispute over 100.00 with 40.00 returned, 60.00 are lost.
//   appeal     A lost dispute that is open again.
import type { EventData } from '@ordermill/contracts';
import { findDispute } from '../disputes/stored-disputes.js';
import { onlyProvider } from '../payment.js';
import type { Refund } from '../refunds/refund.js';
import { isReversed } from '../refunds/reversal.js';
import type { Reconciliation } from './reconciliation.js';
import type { ReportedDispute } from './report.js';

/** The end of a dispute that the payment does not know yet. A loss is repeated after an appeal, if its amount changes, or if the bank returns a part of it. */
export interface DisputeOutcome {
  readonly type: 'win' | 'first-loss' | 'repeated-loss';
  readonly dispute: ReportedDispute;
}

export const undoLossesOfWonDisputes = (run: Reconciliation): void => {
  for (const dispute of run.report.disputes) {
    const loss = findLoss(run, dispute);
    if (dispute.status !== 'won' || !loss) continue;
    closeDispute(run, { type: 'win', dispute });
    // `winDispute` has removed the loss already. The log records the removal too, as it does for every other refund.
    run.resize(loss, 0);
    // All of a surplus belongs to the customer, so what the merchant regains of it is refunded.
    if (loss.isOfSurplus) run.addRefund(`${dispute.id}-won`, loss.amount, 'dispute_won');
  }
};

export const findNewOutcomes = (run: Reconciliation): readonly DisputeOutcome[] =>
  run.report.disputes.flatMap((dispute) => {
    const type = newOutcomeOf(run, dispute);
    return type ? [{ type, dispute }] : [];
  });

const newOutcomeOf = (run: Reconciliation, dispute: ReportedDispute): DisputeOutcome['type'] | undefined => {
  const known = findDispute(run.payment, dispute.id);
  if (dispute.status === 'open') return undefined;
  if (dispute.status === 'won') return known?.status === 'won' ? undefined : 'win';
  // The dispute is lost. If it is not stored as lost but has a loss already, an appeal has failed.
  if (known?.status !== 'lost') return findLoss(run, dispute) ? 'repeated-loss' : 'first-loss';
  const isSame = Number(dispute.amount) === Number(known.amount) && returnedOf(run, dispute) === run.minor(known.returned);
  return isSame ? undefined : 'repeated-loss';
};

/** An open dispute is announced again when its terms change, as when it is answered or an inquiry becomes a chargeback. */
export const announceDisputes = (run: Reconciliation, outcomes: readonly DisputeOutcome[]): void => {
  for (const dispute of run.report.disputes) {
    const known = findDispute(run.payment, dispute.id);
    const opening = describeOpening(run, dispute);
    const isNewlyOpen = dispute.status === 'open' && !isOpenOnTerms(run, opening);
    // A dispute can open and end between two reports, also after an earlier win. Its opening must still come before its end.
    const hasEndedUnseen = outcomes.some((each) => each.dispute === dispute) && (!known || known.status === 'won');
    if (isNewlyOpen || hasEndedUnseen) run.add({ type: 'payment.disputed', ...run.metadata, data: opening });
  }
};

const describeOpening = (run: Reconciliation, dispute: ReportedDispute): EventData<'payment.disputed'> => {
  const { id, status, reason, refundable = false, dueBy = null, withdrawn, answered } = dispute;
  const known = findDispute(run.payment, id);
  // A report with neither `withdrawn` nor `returned` says nothing about money, so what was known stays, as it does in the ledger.
  const keepsKnownMoney = known?.status === 'open' && !withdrawn && run.minor(dispute.returned) === 0;
  const money = keepsKnownMoney ? { withdrawn: known.withdrawn, returned: known.returnedWhileOpen } : dispute;
  const returnedWhileOpen = status === 'open' ? money.returned : undefined;
  // The merchant keeps a returned part during an appeal, even if the gateway does not repeat it.
  const returned = run.minor(returnedWhileOpen ?? known?.returned);
  return {
    ...describeDispute(run, dispute),
    reason,
    refundable,
    withdrawn: money.withdrawn ?? false,
    ...(dueBy !== null && { dueBy }),
    ...(status === 'open' && answered && { answered }),
    ...(returned > 0 && { returned: run.format(returned) }),
  };
};

/** Whether the dispute is stored as open with exactly these terms, so that there is nothing new to announce. */
const isOpenOnTerms = (run: Reconciliation, terms: EventData<'payment.disputed'>): boolean => {
  const known = findDispute(run.payment, terms.disputeId);
  return (
    known?.status === 'open' &&
    Number(known.amount) === Number(terms.amount) &&
    known.refundable === terms.refundable &&
    known.dueBy === (terms.dueBy ?? null) &&
    (known.withdrawn ?? false) === terms.withdrawn &&
    known.answered === terms.answered &&
    run.minor(known.returnedWhileOpen) === run.minor(terms.returned)
  );
};

/** Books what each lost dispute has taken as a paid refund of the kind `dispute-loss`. A loss still counts during its appeal. */
export const bookLosses = (run: Reconciliation): void => {
  // Losses shrink first, because another dispute may have taken the money that this frees.
  for (const dispute of run.report.disputes) {
    const loss = findLoss(run, dispute);
    if (loss) resizeLoss(run, loss, Math.min(run.minor(loss.amount), sizeOfLoss(run, dispute)));
  }
  for (const dispute of run.report.disputes) {
    const loss = findLoss(run, dispute);
    if (loss) resizeLoss(run, loss, sizeOfLoss(run, dispute));
    else if (dispute.status === 'lost') addLoss(run, dispute, sizeOfLoss(run, dispute));
  }
};

/** Refunds never add up to more than their charge. If 30.00 of 100.00 were refunded and the bank takes all 100.00, the loss is 70.00. */
const sizeOfLoss = (run: Reconciliation, dispute: ReportedDispute): number => {
  const taken = run.minor(dispute.amount) - returnedOf(run, dispute);
  const notRefunded = run.minor(run.capture.amount) - refundedBeside(run, dispute);
  return Math.max(0, Math.min(taken, notRefunded));
};

const addLoss = (run: Reconciliation, { id }: ReportedDispute, size: number): void => {
  if (size === 0) return;
  run.addRefund(id, run.format(size), 'dispute_lost');
  run.pay(id);
};

const resizeLoss = (run: Reconciliation, loss: Refund, size: number): void => {
  run.resize(loss, size);
  // As after a win, what the merchant regains of a surplus belongs to the customer.
  const hasRegainedSurplus = loss.isOfSurplus && size < run.minor(loss.amount) && run.left() > 0;
  if (hasRegainedSurplus) run.addRefund(`${loss.id}-won-${run.payment.version}`, run.format(run.left()), 'dispute_won');
};

export const closeDispute = (run: Reconciliation, { type, dispute }: DisputeOutcome): void => {
  const returned = type === 'win' ? 0 : returnedOf(run, dispute);
  const refundedBefore = type === 'first-loss' ? refundedBeside(run, dispute) : 0;
  const known = findDispute(run.payment, dispute.id);
  // An admin is told when a dispute becomes lost or its amount grows, but not when the bank only returns a part.
  const opensCase = type !== 'win' && (known?.status !== 'lost' || Number(dispute.amount) > Number(known.amount));
  const data: EventData<'payment.dispute-closed'> = {
    ...describeDispute(run, dispute),
    outcome: type === 'win' ? 'won' : 'lost',
    reversed: isReversed(run.payment),
    ...(returned > 0 && { returned: run.format(returned) }),
    ...(refundedBefore > 0 && { refundedBefore: run.format(refundedBefore) }),
    ...(opensCase && { opensCase: true }),
  };
  run.add({ type: 'payment.dispute-closed', ...run.metadata, data });
};

/** The money of this charge that has left, or is leaving, in other ways than by this dispute. */
export const refundedBeside = (run: Reconciliation, dispute: ReportedDispute): number =>
  run.sum(run.refunds().filter((refund) => refund.id !== dispute.id && run.isSent(refund)));

/** The part of a lost dispute that the bank has returned to the merchant. During an appeal, it stays what it was. */
export const returnedOf = (run: Reconciliation, dispute: ReportedDispute): number => {
  const returned = dispute.status === 'lost' ? dispute.returned : findDispute(run.payment, dispute.id)?.returned;
  return Math.min(run.minor(returned), run.minor(dispute.amount));
};

const findLoss = (run: Reconciliation, dispute: ReportedDispute): Refund | undefined =>
  run.refunds().find(({ id }) => id === dispute.id);

type DisputeData = Omit<EventData<'payment.dispute-closed'>, 'outcome' | 'reversed'>;

const describeDispute = (run: Reconciliation, { id, amount }: ReportedDispute): DisputeData => ({
  userId: run.payment.userId,
  amount,
  currency: run.capture.currency,
  disputeId: id,
  ...(run.isOfSurplus() && { surplus: true, gatewayId: run.capture.reference }),
  ...onlyProvider(run.capture),
});
