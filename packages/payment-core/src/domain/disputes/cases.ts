import { sentUnpaidCase, undecidedCase } from '@ordermill/contracts/internal';
import { DomainError } from '@ordermill/kernel';
import { closeUndecidedCase } from '../collecting/processing.js';
import { closeUnpaidCase } from '../collecting/withdrawal.js';
import type { EventMetadata, PaymentEvent } from '../events.js';
import { capturesOf, conflict, isSameCharge, type StoredCapture, type StoredDispute, type StoredPayment } from '../payment.js';
import { hasRequest, mayBePaidByGateway, type Refund } from '../refunds/refund.js';
import { refundsOfCharge } from '../refunds/stored-refunds.js';
import { reconcile } from '../reports/reconcile.js';
import { type ChargeReport, type GatewayReport, type ReportedRefund, withUniqueIds } from '../reports/report.js';
import { findDispute, mayHavePaidTwice } from './stored-disputes.js';

/**
 * Closes the case of unpaid goods or undecided money, or the one that a dispute has left after its end. Throws DomainError if
 * there is no such dispute, or if it is still open.
 */
export const closeCase = (payment: StoredPayment, caseId: string, metadata: EventMetadata): readonly PaymentEvent[] => {
  if (caseId === sentUnpaidCase) return closeUnpaidCase(payment, metadata);
  if (caseId === undecidedCase) return closeUndecidedCase(payment, metadata);
  const dispute = getDispute(payment, caseId);
  if (dispute.status === 'open')
    throw conflict(
      'payment_disputed',
      'The dispute is still open. Answer it at the payment gateway, and wait for its end. If the gateway no longer reports it, send its outcome.',
    );
  const mayBePaidTwice = dispute.status === 'lost' && dispute.caseClosedAs !== 'lost' && mayHavePaidTwice(payment, dispute);
  const mayBeCase = dispute.owed !== undefined || dispute.isNewLoss === true || mayBePaidTwice;
  return mayBeCase ? [{ type: 'payment.case-closed', ...metadata, data: { disputeId: caseId } }] : [];
};

export interface DisputeEnd {
  readonly disputeId: string;
  readonly outcome: 'won' | 'lost';
}

/**
 * Books the outcome that an admin has entered for an open dispute, as if its provider had reported it. Throws DomainError if one of the current
 * `reports` lists the dispute, because the provider would overrule the admin, or if the dispute has ended otherwise.
 */
export const endUnreportedDispute = (
  payment: StoredPayment,
  { disputeId, outcome }: DisputeEnd,
  reports: readonly ChargeReport[],
  { time, actor }: EventMetadata,
): readonly PaymentEvent[] => {
  const dispute = getDispute(payment, disputeId);
  if (dispute.status === outcome) return [];
  if (dispute.status !== 'open') throw conflict('dispute_ended', `The dispute has ended already, and was ${dispute.status}.`);
  const isListed = ({ capture, report }: ChargeReport): boolean =>
    withUniqueIds(payment, capture, report).disputes.some(({ id }) => id === disputeId);
  if (reports.some(isListed))
    throw conflict(
      'payment_disputed',
      'The payment gateway still reports this dispute as open. Answer it there, and wait for its end.',
    );

  const capture = findDisputedCharge(payment, dispute);
  const current = reports.find((each) => isSameCharge(each.capture, capture))?.report;
  const { refunds, disputes } = current ?? assumeReport(payment, capture, dispute);
  const { amount, reason, returnedWhileOpen: returned } = dispute;
  const ended = { id: disputeId, amount, reason, status: outcome, returned };
  // The admin decides only the outcome. A refund that shrinks because of it is not one that the admin has discarded.
  const events = reconcile(payment, capture, { refunds, disputes: [...disputes, ended] }, { time, actor: 'payment' });
  return events.map((event) => {
    if (event.type !== 'payment.dispute-closed' || event.data.disputeId !== disputeId) return event;
    // The admin needs no case to learn of this loss.
    const { opensCase: _opensCase, ...data } = event.data;
    return { ...event, actor, data };
  });
};

/**
 * For a provider that cannot be asked. A refund that was under way before the dispute may have been paid, so a loss must not cover it. It
 * then stops, and an admin looks it up.
 */
const assumeReport = (payment: StoredPayment, capture: StoredCapture, dispute: StoredDispute): GatewayReport => {
  const mayBeSent = ({ createdAt }: Refund): boolean => dispute.refundable === true || createdAt < dispute.createdAt;
  const refunds = refundsOfCharge(payment, capture)
    .filter((refund) => mayBePaidByGateway(refund) && mayBeSent(refund) && hasRequest(refund))
    .map(({ id, amount, refusals }): ReportedRefund => {
      const request = { refundId: id, refusals };
      return { id: `assumed-${id}`, amount, status: 'pending', request, code: '' };
    });
  return { refunds, disputes: [] };
};

const getDispute = (payment: StoredPayment, disputeId: string): StoredDispute => {
  const dispute = findDispute(payment, disputeId);
  if (!dispute) throw new DomainError('not-found', 'dispute_not_found', 'The payment has no dispute with this id.');
  return dispute;
};

/** If a dispute over a surplus does not name its charge, the surplus with the same amount is preferred, as in the ledger. */
const findDisputedCharge = (payment: StoredPayment, { id, provider, amount, gatewayId }: StoredDispute): StoredCapture => {
  const surpluses = (payment.surpluses ?? []).filter((each) => each.provider === provider);
  const named = surpluses.find(({ reference }) => reference === gatewayId);
  const surplus = named ?? surpluses.find((each) => Number(each.amount) === Number(amount)) ?? surpluses[0];
  const capture = payment.surplusDisputes?.includes(id) ? surplus : capturesOf(payment)[0];
  if (!capture) throw new TypeError(`The dispute ${id} has no charge`);
  return capture;
};
