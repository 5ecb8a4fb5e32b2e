// Every payment balances: the money that has gone back to the customer equals the money that should go back. This rule checks the result
// of all other rules, whatever led to it. It only reports, and never moves money. Numbers are in minor units.
import { type Money, parseMoney } from '@ordermill/kernel';
import { chargedBackBy } from '../disputes/stored-disputes.js';
import { inMinorUnits, receivedOf, type StoredPayment } from '../payment.js';
import { isPaid, type Refund } from '../refunds/refund.js';
import { findRefund, refundsOf, refundsOfOrder } from '../refunds/stored-refunds.js';

/** The money that paid an order, or the order's surpluses in one currency. */
interface Account {
  readonly received: number;
  /** What should go back to the customer. */
  readonly meant: number;
  /** What has gone back, through refunds and lost disputes. */
  readonly paidBack: number;
  /** Refunds that are under way, or that have stopped and so are cases of their own. */
  readonly unpaid: number;
  /** The part of `unpaid` that would pay a refund for the second time. It may still fail or be discarded. */
  readonly unpaidRepeats: number;
  /** What the cases `won_after_loss` have told an admin about, whether they are open or closed. */
  readonly inOtherCases: number;
}

/**
 * What the shop holds beyond what it should hold. Negative if it holds too little. Unpaid refunds may or may not be paid, so each
 * direction counts only the difference that they cannot explain.
 */
export const balanceOf = ({ received, meant, paidBack, unpaid, unpaidRepeats, inOtherCases }: Account): number => {
  const stillDue = Math.min(meant, received) - paidBack;

  // The shop holds too much if money is due that neither an unpaid refund nor another case accounts for.
  const unaccounted = stillDue - unpaid - inOtherCases;
  if (unaccounted > 0) return unaccounted;

  // It holds too little if more has left, or is about to leave, than is due. Unpaid refunds count here too, because they are in
  // `meant` and would otherwise hide an earlier overpayment. They cannot take more than the shop still holds.
  const stillHeld = Math.max(0, received - paidBack);
  const aboutToLeave = Math.min(unpaid - unpaidRepeats, stillHeld);
  return Math.min(0, stillDue - aboutToLeave);
};

/** The balances of a payment that are not zero. There is one per currency, because a surplus can be in any currency. */
export const differencesOf = (payment: StoredPayment): readonly Money[] => {
  const { refunds, intents, claims, surpluses } = payment;
  const isOrdinary = refunds.length === 0 && !intents && !claims && !surpluses;
  if (isOrdinary) return [];

  const currencies = new Set([payment, ...(surpluses ?? [])].map(({ currency }) => currency));
  return [...currencies].flatMap((currency) => {
    const ofOrder = currency === payment.currency && hasMoney(payment) ? balanceOf(orderAccountOf(payment)) : 0;
    const minor = ofOrder + balanceOf(surplusAccountOf(payment, currency));
    return minor === 0 ? [] : [{ minor, currency }];
  });
};

/** False for an unpaid order or invoice, and for an approval without money. */
const hasMoney = ({ reference, receipt }: StoredPayment): boolean => reference !== null || receipt !== null;

export const orderAccountOf = (payment: StoredPayment): Account => {
  const { intents = [], disputes = [], owedInClosedCases = 0 } = payment;
  const received = receivedOf(payment).minor;
  const meant = sum(intents.map(({ minor }) => minor)) + lostInDisputes(payment) + chargedForRemovedItems(payment);
  return {
    received,
    meant: payment.isCancelled ? received : meant,
    ...sumRefunds(payment, refundsOfOrder(payment)),
    inOtherCases: sum(disputes.map(({ owed }) => inMinorUnits(payment, owed))) + owedInClosedCases,
  };
};

/** A surplus that an admin has recorded is left out, because it exists only together with its refund. */
const surplusAccountOf = (payment: StoredPayment, currency: string): Account => {
  const charges = (payment.surpluses ?? []).filter((charge) => charge.currency === currency);
  const received = sum(charges.map(({ amount }) => parseMoney(amount, currency).minor));
  const refunds = refundsOf(payment).filter(
    ({ isOfSurplus, kind, charge }) => isOfSurplus && kind !== 'manual-surplus' && charge.currency === currency,
  );
  return { received, meant: received, ...sumRefunds(payment, refunds), inOtherCases: 0 };
};

/** A loss still counts during its appeal. What a bank takes beyond the payment is the case `paid_twice`. */
const lostInDisputes = (payment: StoredPayment): number => {
  const { disputes = [], surplusDisputes = [] } = payment;
  const lost = disputes.filter(
    ({ id, status }) => !surplusDisputes.includes(id) && (status === 'lost' || findRefund(payment, id)),
  );
  return sum(lost.map((dispute) => chargedBackBy(payment, { ...dispute, status: 'lost' })));
};

/**
 * Items that leave an unpaid order get no refund, but a payment page that was open by then still takes the whole price. If it takes
 * 100, the order keeps items for 60, and refunds for items ask for 15, then the customer was charged 25 too much.
 */
const chargedForRemovedItems = (payment: StoredPayment): number => {
  const { reference, amount, claims = [] } = payment;
  const isPaidAtProvider = reference !== null;
  const withPrice = claims.filter(({ kept }) => kept !== undefined);
  if (!isPaidAtProvider || withPrice.length === 0) return 0;

  // Claims can arrive out of order, but the price only falls, so the lowest is the newest.
  const keptPrice = Math.min(...withPrice.map(({ kept }) => inMinorUnits(payment, kept)));
  const removedValue = inMinorUnits(payment, amount) - keptPrice;
  // What claims have asked for is among the intents already. Claims after the last known price are not part of `removedValue`.
  const lastWithPrice = claims.findLastIndex(({ kept }) => kept !== undefined);
  const claimed = sum(claims.slice(0, lastWithPrice + 1).map((claim) => inMinorUnits(payment, claim.amount)));
  return Math.max(0, removedValue - claimed);
};

const sumRefunds = ({ intents = [] }: StoredPayment, refunds: readonly Refund[]) => {
  const unpaid = refunds.filter((refund) => !isPaid(refund));
  const isRepeat = ({ id }: Refund): boolean => intents.some(({ ids, isRepeated }) => isRepeated && ids.includes(id));
  return { paidBack: total(refunds.filter(isPaid)), unpaid: total(unpaid), unpaidRepeats: total(unpaid.filter(isRepeat)) };
};

const total = (refunds: readonly Refund[]): number =>
  sum(refunds.map(({ amount, charge }) => parseMoney(amount, charge.currency).minor));

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
