// Every payment balances: the money that has gone back to the customer equals the money that should go back. This rule checks the result
// of all other rules, whatever led to it. It only reports, and never moves money. Numbers are in minor units.
//
//   claim    The order's request to refund a cancellation or a return.
//   intent   One decision to refund an amount, which follows a claim, or comes from an admin or the provider's dashboard.
//   due      All that should go back to the customer: the intents, lost disputes, and what was paid beyond the kept goods.
//   owed     Only the amount of a case `won_after_loss`, as in `disputes/late-wins.ts`.
import { type Money, parseMoney } from '@ordermill/kernel';
import { owedPartOf, totalOwedOf } from '../disputes/stored-disputes.js';
import { firstPaymentOf, inMinorUnits, lostAmountOf, netRepaymentOf, receivedOf, type StoredPayment, sumOf } from '../payment.js';
import { isPaid, type Refund } from '../refunds/refund.js';
import { refundsOf, refundsOfOrder } from '../refunds/stored-refunds.js';

/** The money that paid an order, or the order's surpluses in one currency. */
interface Account {
  readonly received: number;
  /** What should go back to the customer. Negative if they have paid too little. */
  readonly due: number;
  /** What has gone back, through refunds and lost disputes. */
  readonly paidBack: number;
  /** Refunds that are under way, or that have stopped and so are cases of their own. */
  readonly unpaid: number;
  /** The part of `unpaid` that would pay a refund for the second time. It may still fail or be discarded. */
  readonly unpaidRepeats: number;
  /** What the cases `won_after_loss` have told an admin about, whether they are open or closed. */
  readonly owed: number;
}

/**
 * What the shop holds beyond what it should hold. Negative if it holds too little. Unpaid refunds may or may not be paid, so each
 * direction counts only the difference that they cannot explain.
 */
export const balanceOf = ({ received, due, paidBack, unpaid, unpaidRepeats, owed }: Account): number => {
  const stillDue = Math.min(due, received) - paidBack;

  // The shop holds too much if money is due that neither an unpaid refund nor another case accounts for.
  const unaccounted = stillDue - unpaid - owed;
  if (unaccounted > 0) return unaccounted;

  // It holds too little if more has left, or is about to leave, than is due. Unpaid refunds count here too, because they are in
  // `due` and would otherwise hide an earlier overpayment. They cannot take more than the shop still holds.
  const stillHeld = Math.max(0, received - paidBack);
  const aboutToLeave = Math.min(unpaid - unpaidRepeats, stillHeld);
  return Math.min(0, stillDue - aboutToLeave);
};

/** The balances of a payment that are not zero. There is one per currency, because a surplus can be in any currency. */
export const differencesOf = (payment: StoredPayment): readonly Money[] => {
  const { refunds, intents, claims, surpluses, repayment } = payment;
  const isOrdinary = refunds.length === 0 && !intents && !claims && !surpluses && !repayment;
  if (isOrdinary) return [];

  const currencies = new Set([payment, ...(surpluses ?? [])].map(({ currency }) => currency));
  return [...currencies].flatMap((currency) => {
    const ofOrder = currency === payment.currency && hasMoney(payment) ? balanceOf(orderAccountOf(payment)) : 0;
    const minor = ofOrder + balanceOf(surplusAccountOf(payment, currency));
    return minor === 0 ? [] : [{ minor, currency }];
  });
};

/** False for an unpaid order or invoice, for an approval without money, and for a cancelled order that was settled with 0. */
const hasMoney = ({ status, reference, receipt }: StoredPayment): boolean =>
  status !== 'voided' && (reference !== null || receipt !== null);

export const orderAccountOf = (payment: StoredPayment): Account => {
  const { intents = [], owedInClosedCases = 0 } = payment;
  const received = receivedOf(payment).minor;
  const dueOtherwise = sum(intents.map(({ minor }) => minor)) + paidBeyondKeptGoods(payment);
  const due = dueOtherwise + dueForDisputes(payment, dueOtherwise);
  return {
    received,
    due: payment.isCancelled ? received : due,
    ...sumRefunds(payment, refundsOfOrder(payment)),
    owed: totalOwedOf(payment) + owedInClosedCases,
  };
};

/** A surplus that an admin has recorded is left out, because it exists only together with its refund. */
const surplusAccountOf = (payment: StoredPayment, currency: string): Account => {
  const charges = (payment.surpluses ?? []).filter((charge) => charge.currency === currency);
  const received = sum(charges.map(({ amount }) => parseMoney(amount, currency).minor));
  const refunds = refundsOf(payment).filter(
    ({ isOfSurplus, kind, charge }) => isOfSurplus && kind !== 'manual-surplus' && charge.currency === currency,
  );
  return { received, due: received, ...sumRefunds(payment, refunds), owed: 0 };
};

/**
 * What a bank takes beyond the payment is the case `paid_twice`. A customer who repays has paid twice, so that amount always counts as
 * due. The chargeback has already returned it, but if the dispute is won later, the shop must refund it.
 */
const dueForDisputes = (payment: StoredPayment, dueOtherwise: number): number => {
  const { repayment } = payment;
  if (!repayment) return lostAmountOf(payment);
  const netRepayment = netRepaymentOf(payment);
  // What banks took beyond the payment is left out of `received`. A further dispute can add to it after the repayment.
  const excess = inMinorUnits(payment, repayment.amount) - netRepayment;
  const lost = lostAmountOf(payment) - Math.max(repayment.intentsInLoss, excess);
  // Losses and the gateway's refunds share one charge. If they do not fit into it, a loss has paid the rest of those refunds.
  const refundsByHand = payment.refunds.filter(({ ofRepayment }) => ofRepayment);
  const dueAtGateway = dueOtherwise - sumOf(refundsByHand, payment.currency).minor;
  const restOfCharge = firstPaymentOf(payment).minor - dueAtGateway;
  // The part of the repayment that a late win has made owed is due beside the losses that remain.
  const owedOfRepayment = owedPartOf(payment, repayment.amount);
  return Math.max(Math.min(lost + owedOfRepayment, restOfCharge), netRepayment);
};

/**
 * Items that leave an unpaid order get no refund, so the customer should pay that much less. If an order of 100 keeps items for 60, and
 * claims ask for 15, then 75 should arrive. The result is 25 if a payment page still takes 100, and -70 if an admin records 5.
 */
const paidBeyondKeptGoods = (payment: StoredPayment): number => {
  const { amount, waived, receipt, paymentMode, claims = [] } = payment;
  const withPrice = claims.filter(({ kept }) => kept !== undefined);
  // If a claim has no price, an admin may have deducted its items from the amount, and that cannot be judged.
  const maybeUnpaid = paymentMode === 'auto' ? claims : claims.filter(({ awaitsMoney }) => awaitsMoney);
  const lacksPrice = receipt !== null && maybeUnpaid.some((claim) => claim.kept === undefined && Number(claim.amount) === 0);
  if (withPrice.length === 0 || lacksPrice) return 0;

  // Claims can arrive out of order, but the price only falls, so the lowest is the newest.
  const keptPrice = Math.min(...withPrice.map(({ kept }) => inMinorUnits(payment, kept)));
  const removedValue = inMinorUnits(payment, amount) - keptPrice;
  // What claims have asked for is among the intents already. Claims after the last known price are not part of `removedValue`.
  const lastWithPrice = claims.findLastIndex(({ kept }) => kept !== undefined);
  const claimed = sumOf(claims.slice(0, lastWithPrice + 1), payment.currency).minor;
  // What is waived first replaces the refunds of claims that waited for money.
  const waiting = sumOf(
    claims.filter(({ awaitsMoney }) => awaitsMoney),
    payment.currency,
  ).minor;
  return Math.max(0, removedValue - claimed) - Math.max(0, inMinorUnits(payment, waived) - waiting);
};

const sumRefunds = ({ intents = [] }: StoredPayment, refunds: readonly Refund[]) => {
  const unpaid = refunds.filter((refund) => !isPaid(refund));
  const isRepeat = ({ id }: Refund): boolean => intents.some(({ ids, isRepeated }) => isRepeated && ids.includes(id));
  return { paidBack: total(refunds.filter(isPaid)), unpaid: total(unpaid), unpaidRepeats: total(unpaid.filter(isRepeat)) };
};

const total = (refunds: readonly Refund[]): number =>
  sum(refunds.map(({ amount, charge }) => parseMoney(amount, charge.currency).minor));

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
