// Reads and writes what a payment stores about its disputes, in the words of `late-wins.ts`. Numbers are in minor units.
import { decimalsOf, formatMoney } from '@ordermill/kernel';
import { inMinorUnits, lostDisputesOf, type Payment, type StoredDispute, type StoredPayment } from '../payment.js';
import type { Refund } from '../refunds/refund.js';
import { refundsOfOrder } from '../refunds/stored-refunds.js';

export const findDispute = ({ disputes }: StoredPayment, disputeId: string): StoredDispute | undefined =>
  disputes?.find(({ id }) => id === disputeId);

export const changeDispute = (
  payment: StoredPayment,
  disputeId: string,
  change: (dispute: StoredDispute) => StoredDispute,
): StoredPayment => ({
  ...payment,
  disputes: (payment.disputes ?? []).map((dispute) => (dispute.id === disputeId ? change(dispute) : dispute)),
});

/** The first loss of the money that paid the order. */
export const lossOf = (payment: StoredPayment): Refund | undefined =>
  refundsOfOrder(payment).find(({ kind }) => kind === 'dispute-loss');

/** Whether the payment has several disputes, of which one is lost and not repaid. */
export const hasFurtherLoss = (payment: StoredPayment): boolean =>
  (payment.disputes ?? []).length > 1 && lostDisputesOf(payment).some(({ isRepaid }) => !isRepaid);

/** Whether a lost dispute can be the case `paid_twice`: it took money that had been refunded, or more than was left. */
export const mayHavePaidTwice = (
  { refunds }: StoredPayment,
  { id, amount, returned, refundedBefore }: StoredDispute,
): boolean => {
  const loss = Number(refunds.find((refund) => refund.id === id)?.amount ?? 0);
  // The dispute may be over a surplus in another currency. No currency has more than four decimals.
  const beyondLoss = Number((Number(amount) - Number(returned ?? 0) - loss).toFixed(4));
  return beyondLoss > 0 || Number(refundedBefore ?? 0) > Number(returned ?? 0);
};

export const coveredOf = (payment: StoredPayment): number => payment.displaced ?? 0;

export const withCovered = (payment: StoredPayment, covered: number): StoredPayment => ({ ...payment, displaced: covered });

export const owedOf = (payment: StoredPayment, disputeId: string): number =>
  inMinorUnits(payment, findDispute(payment, disputeId)?.owed);

export const totalOwedOf = (payment: StoredPayment): number =>
  (payment.disputes ?? []).reduce((total, { owed }) => total + inMinorUnits(payment, owed), 0);

/** How much of a repayment a late win has made owed. */
export const owedPartOf = (payment: StoredPayment, amount: string): number =>
  Math.max(0, inMinorUnits(payment, amount) - coveredOf(payment));

/** Owing nothing ends the case. */
export const withOwed = (payment: StoredPayment, disputeId: string, minor: number): StoredPayment =>
  changeDispute(payment, disputeId, ({ owed: _owed, ...dispute }) =>
    minor > 0 ? { ...dispute, owed: formatMoney({ minor, currency: payment.currency }) } : dispute,
  );

/** The newest dispute that was won after its loss. `kept` includes what was kept of other disputes. */
export const lateWinOf = ({ lateWin }: StoredPayment): { readonly disputeId: string; readonly kept: number } | undefined =>
  lateWin && { disputeId: lateWin.disputeId, kept: lateWin.unclaimed };

export const withLateWin = (payment: StoredPayment, disputeId: string, kept: number): StoredPayment => ({
  ...payment,
  lateWin: { disputeId, unclaimed: kept },
});

/** What the bank has taken because of a dispute and not returned. A loss still counts during its appeal. */
export const chargedBackBy = ({ refunds, currency }: Payment, dispute: StoredDispute): number => {
  const { id, amount, status, withdrawn, returned, returnedWhileOpen, refundedBefore } = dispute;
  if (status === 'won') return 0;
  const wasEverLost = status === 'lost' || refundedBefore !== undefined || refunds.some((refund) => refund.id === id);
  const wasTakenWhileOpen = withdrawn === true || returnedWhileOpen !== undefined;
  if (!wasEverLost && !wasTakenWhileOpen) return 0;
  // An appeal that says nothing about money leaves what was returned of the loss.
  const returnedSoFar = status === 'open' && wasTakenWhileOpen ? returnedWhileOpen : returned;
  // A dispute over a surplus may be in another currency, whose decimals `parseMoney` would refuse.
  return Math.round((Number(amount) - Number(returnedSoFar ?? 0)) * 10 ** decimalsOf(currency));
};
