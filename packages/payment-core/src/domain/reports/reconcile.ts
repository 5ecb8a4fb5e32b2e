import type { EventMetadata, PaymentEvent } from '../events.js';
import { withAssumedRefunds } from './assumed-refunds.js';
import type { StoredCapture, StoredPayment } from '../payment.js';
import { isReversed, reversed } from '../refunds/reversal.js';
import { announceDisputes, bookLosses, closeDispute, findNewOutcomes, undoLossesOfWonDisputes } from './follow-disputes.js';
import { followRefunds } from './follow-refunds.js';
import { Reconciliation } from './reconciliation.js';
import { type GatewayReport, withOwnIds, withUniqueIds } from './report.js';
import { reviewUnsentRefunds } from './review-unsent-refunds.js';

/** The events that make a payment agree with the gateway's report on one charge. The same report again yields none. */
export const reconcile = (
  payment: StoredPayment,
  capture: StoredCapture,
  report: GatewayReport,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const renamed = withOwnIds(payment, withUniqueIds(payment, capture, report));
  const run = new Reconciliation(payment, capture, withAssumedRefunds(payment, capture, renamed), metadata);

  // 1. Disputes come first. A late win frees money that a refund in the same report may have used, and a dispute that we first see at its
  // end must be opened before it can be lost.
  undoLossesOfWonDisputes(run);
  const outcomes = findNewOutcomes(run);
  announceDisputes(run, outcomes);

  // 2. The refunds that the gateway has are facts, so everything after them must fit around them.
  followRefunds(run);

  // 3. A loss counts only up to the money that those refunds have left.
  bookLosses(run);

  // 4. Only now do we know how much the gateway still has for the refunds that it has not accepted yet.
  reviewUnsentRefunds(run, outcomes);

  // 5. Outcomes come last. The end of a dispute releases the order's hold, so it must say whether all money has gone back.
  if (!isReversed(payment) && isReversed(run.payment)) {
    const hasLoss = outcomes.some(({ type }) => type !== 'win');
    run.add(reversed(run.payment, hasLoss ? 'dispute_lost' : 'refunded_at_gateway', metadata));
  }
  for (const outcome of outcomes) closeDispute(run, outcome);
  return run.events;
};
